import type { ClientPolicy } from "@gatewright/crd-types/config/v1";
import type { Buffers } from "../core/ir/index.ts";
import { parseDurationMs } from "../core/kubernetes-facts/index.ts";
import { bytesOfSize } from "../filters/index.ts";

const wholeBytes = (size: string | number): number => Math.ceil(bytesOfSize(size));

/** Translates the buffer sizes, HTTP/2 windows and pings of a MeshConfig (clients) or ServicePolicy (backends). */
export function translateBuffers({ bufferSize, http2 }: Pick<ClientPolicy, "bufferSize" | "http2">): {
  readonly buffers?: Buffers;
} {
  const {
    streamWindowSize,
    connectionWindowSize,
    maxConcurrentStreams,
    pingInterval = "",
    pingTimeout = "",
  } = http2 ?? {};
  const intervalMs = parseDurationMs(pingInterval);
  const buffers: Buffers = {
    ...(bufferSize !== undefined && { connectionBytes: wholeBytes(bufferSize) }),
    ...(http2 && {
      http2: {
        ...(streamWindowSize !== undefined && { initialStreamWindowSize: wholeBytes(streamWindowSize) }),
        ...(connectionWindowSize !== undefined && { initialConnectionWindowSize: wholeBytes(connectionWindowSize) }),
        ...(maxConcurrentStreams !== undefined && { maxConcurrentStreams }),
      },
    }),
    ...(intervalMs !== undefined && { pings: { intervalMs, timeoutMs: parseDurationMs(pingTimeout) ?? 5_000 } }),
  };
  return Object.keys(buffers).length === 0 ? {} : { buffers };
}
