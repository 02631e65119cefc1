// Describes the maximum age and the buffers of connections in words, for `gatewright explain`.
import { defaultSettings } from "@gatewright/crd-types/internal";
import type { Buffers, Listener } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { translateBuffers } from "../../gatewayapi/index.ts";
import type { ExplanationDraft } from "./draft.ts";
import type { AcceptedConnection } from "./replay/index.ts";
import { formatMs } from "./retries.ts";

function formatBytes(bytes: number): string {
  if (bytes % 1024 !== 0) return `${bytes} bytes`;
  return bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20}Mi` : `${bytes / 1024}Ki`;
}

export const describeBuffers = ({ connectionBytes, http2 = {} }: Buffers): string =>
  [
    connectionBytes && `a buffer of ${formatBytes(connectionBytes)}`,
    http2.initialStreamWindowSize && `an HTTP/2 window of ${formatBytes(http2.initialStreamWindowSize)} a stream`,
    http2.initialConnectionWindowSize && `an HTTP/2 window of ${formatBytes(http2.initialConnectionWindowSize)} in all`,
    http2.maxConcurrentStreams && `at most ${http2.maxConcurrentStreams} HTTP/2 streams`,
  ]
    .filter(Boolean)
    .join(", ") || "the default buffers";

const areDefault = (buffers: Buffers): boolean => deepEqual({ buffers }, translateBuffers(defaultSettings.clients));

/** Adds the age and the buffers of a client's connection, unless they have their defaults. */
export function explainConnectionSettings(
  draft: ExplanationDraft,
  listener: Listener | undefined,
  accepted: AcceptedConnection | undefined,
): void {
  if (listener?.clients === undefined || listener.udp || accepted === undefined) return;
  const { maxAgeMs, tcpMaxAgeMs, maxStreamAgeMs, buffers } = listener.clients;
  const isHttp = accepted.handler.kind === "http";
  const ageMs = isHttp ? maxAgeMs : tcpMaxAgeMs;
  const parts = [
    ageMs && `is ${isHttp ? "drained" : "closed"} after ${formatMs(ageMs)}`,
    isHttp && maxStreamAgeMs && `ends each request after ${formatMs(maxStreamAgeMs)}`,
    buffers && !areDefault(buffers) && `has ${describeBuffers(isHttp ? buffers : { ...buffers, http2: {} })}`,
  ].filter(Boolean);
  if (parts.length > 0) draft.steps.push({ label: "time", text: `the connection ${parts.join(", and ")}` });
}
