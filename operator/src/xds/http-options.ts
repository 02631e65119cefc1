import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { PreserveCaseFormatterConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/header_formatters/preserve_case/v3/preserve_case_pb";
import { type Buffers, maxHeaders } from "../core/ir/index.ts";
import { packAny } from "../core/proto/index.ts";

/** The options of HTTP/2 that users have set, for clients or for a backend. */
export const configuredHttp2Options = ({ http2, pings }: Buffers = {}) => ({
  ...http2,
  ...(pings && {
    connectionKeepalive: { interval: durationFromMs(pings.intervalMs), timeout: durationFromMs(pings.timeoutMs) },
  }),
});

/** Envoy's limit of concurrent streams on a connection to a backend. */
const defaultMaxStreams = 1024;

/**
 * The options for a backend. Clients share its connection, and each one that stops reading keeps a stream's worth of the
 * connection's window. Envoy renews that window only when half of it is read, so all streams must fit into the other half.
 */
export function backendHttp2Options(buffers: Buffers = {}) {
  // Envoy's default lets each stream of a slow client buffer megabytes.
  const { initialStreamWindowSize = 512 * 1024, initialConnectionWindowSize: configuredWindow } = buffers.http2 ?? {};
  const initialConnectionWindowSize = 2 ** 30;
  const streamsThatFit = Math.max(1, Math.floor(initialConnectionWindowSize / 2 / initialStreamWindowSize));
  return {
    initialStreamWindowSize,
    initialConnectionWindowSize,
    ...(configuredWindow === undefined &&
      streamsThatFit < defaultMaxStreams && { maxConcurrentStreams: streamsThatFit }),
    // The limit is raised, because a header beyond it closes the connection, which also carries the requests of other
    // clients.
    maxHeaderFieldSizeKb: maxHeaders.kibibytes,
    ...configuredHttp2Options(buffers),
  };
}

/** Options of HTTP/1 with which Envoy remembers the spelling of the headers that it receives. */
export const preserveHeaderCaseOptions = {
  headerKeyFormat: {
    headerFormat: {
      case: "statefulFormatter",
      value: { name: "preserve_case", typedConfig: packAny(PreserveCaseFormatterConfigSchema, {}) },
    },
  },
} as const;
