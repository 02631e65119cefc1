// A compressed body has different bytes, so Envoy makes its strong ETag weak. Clients send that back, and the backend
// does not recognize it. Removing each `W/` from requests would break the backend's own weak ETags. So a script marks
// those that Envoy has weakened, and restores only these.
import { buildResponseHeaderMutation, buildScript, luaFiles, type PreparedFilter, writeHeader } from "../kit/index.ts";

const source = luaFiles("compressor/etags.lua");

export const etagsScript = () => buildScript("etags", source);

/** A response first passes the filter that follows the compressor, which copies the backend's ETag for the script. */
export const etagRestoreFilters = (): Partial<PreparedFilter> => ({
  leaders: [etagsScript()],
  followers: [buildResponseHeaderMutation(writeHeader("x-gatewright-etag", "%RESP(etag)%"))],
});
