import type { Any } from "@bufbuild/protobuf/wkt";
import { LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { type ExtensionCode, isGuardExtension, scriptNameOf, type TrafficExtension } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { sandboxed } from "../../filters/index.ts";

export function buildLua(
  extension: TrafficExtension,
  { source, closesAt, config, ...own }: ExtensionCode & { kind: "lua" },
): Any {
  const { origin, callouts, ofService } = extension;
  const name = scriptNameOf(origin);
  const clusters = Object.fromEntries(callouts.map((cluster) => [cluster, cluster]));
  const script = sandboxed(source, {
    name,
    clusters,
    own,
    parameters: config,
    closesAt: isGuardExtension(extension) ? "error" : closesAt,
  });
  // A Service's script may change the path and headers, but the request must stay with that Service.
  return packAny(LuaSchema, { ...script, ...(ofService && { clearRouteCache: false }) });
}
