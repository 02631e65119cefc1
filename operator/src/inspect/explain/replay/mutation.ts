import { LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { type FilterReplay, splitPair, splitPath, unknownValue, unpack } from "../../../core/replay/index.ts";

/** The script of `xds/filters/query.ts`. */
export const replayQueryMutation: FilterReplay = (config, request, isSecret) => {
  const { path, query: sent } = splitPath(request.path);
  let pairs = sent.slice(1).split("&").filter(Boolean);
  for (const edit of listOf(unpack(LuaSchema, config).filterContext?.["edits"])) {
    const { name, state, removes, addsIfPresent, addsIfAbsent } = fieldsOf(edit);
    const others = pairs.filter((pair) => decode(splitPair(pair)[0]) !== name);
    const adds = others.length < pairs.length ? addsIfPresent : addsIfAbsent;
    const value = isSecret ? unknownValue : (request.filterState.get(textOf(state)) ?? "");
    if (removes) pairs = others;
    if (adds) pairs.push(`${encode(textOf(name))}=${value === unknownValue ? value : encode(value)}`);
  }
  const query = pairs.length === 0 ? "" : `?${pairs.join("&")}`;
  request.path = path + query;
  return { text: query === sent ? "changes no parameter" : `changes the query to ${query || "none"}` };
};

const decode = (text: string): string => new URLSearchParams(`=${text}`).get("") ?? "";

const encode = (value: string): string => new URLSearchParams([["", value]]).toString().slice(1).replaceAll("+", "%20");
