import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { Buffers } from "../core/ir/index.ts";

/** The options of HTTP/2 that users have set, for clients or for a backend. */
export const statedHttp2 = ({ http2, pings }: Buffers = {}) => ({
  ...http2,
  ...(pings && {
    connectionKeepalive: { interval: durationFromMs(pings.intervalMs), timeout: durationFromMs(pings.timeoutMs) },
  }),
});
