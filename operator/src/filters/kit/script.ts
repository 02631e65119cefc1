import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonObject } from "@bufbuild/protobuf";
import type { Any } from "@bufbuild/protobuf/wkt";
import { LuaPerRouteSchema, LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { packAny } from "../../core/proto/index.ts";
import { unpack } from "../../core/replay/index.ts";
import type { NamedFilter } from "./filter.ts";

/**
 * Runs a fixed Lua script. Users' values are data in `context`, never code. All routes with the same source share one VM.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/lua_filter
 */
export const buildScript = (name: string, source: () => string, context: JsonObject = {}): NamedFilter => ({
  name: `gatewright.${name}`,
  typedConfig: packAny(LuaSchema, {
    defaultSourceCode: { specifier: { case: "inlineString", value: source() } },
    filterContext: context,
    sharedVmId: "gatewright",
    statPrefix: name,
    // The route is kept: with changed headers, a request could match another rule, whose guards it has not passed.
    clearRouteCache: false,
  }),
});

/**
 * Returns a function that reads these Lua files below `filters` on first use. It strips their comments, because Envoy
 * gets the text with each route.
 */
export function luaFiles(...files: readonly string[]): () => string {
  const read = (file: string) =>
    readFileSync(join(import.meta.dirname, "..", file), "utf8").replaceAll(/^ *--.*\n/gm, "");
  let source: string | undefined;
  return () => (source ??= files.map(read).join("\n"));
}

/** The values that `buildScript` gave a script. */
export const luaFilterContextOf = (config: Any): JsonObject => unpack(LuaSchema, config).filterContext ?? {};

/** A script's configuration with the context that a route gives it. */
export function withPerRouteLuaContext(script: Any, perRoute: Any): Any {
  const { filterContext = {} } = unpack(LuaPerRouteSchema, perRoute);
  return packAny(LuaSchema, { ...unpack(LuaSchema, script), filterContext });
}
