// A filter of Envoy 1.40 that changes one query parameter decodes all others and does not encode them again:
// `x=a%26r=1` becomes two parameters. A script therefore writes the query.
import type { JsonObject } from "@bufbuild/protobuf";
import {
  KeyValueAppend_KeyValueAppendAction as Action,
  type KeyValueMutation,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { type FilterReplay, splitPair, splitPath, unknownValue } from "../../core/replay/index.ts";
import { buildSetFilterState } from "./filter-state.ts";
import type { NamedFilter } from "./filter.ts";
import type { PreparedFilter } from "./prepared.ts";
import { buildScript, luaFiles, luaFilterContextOf } from "./script.ts";

/**
 * The filter, with scripts that make its changes to the query and leave all other parameters as the client sent them.
 */
export const wrapWithQueryScripts = (
  name: string,
  { typedConfig, hiddenParameters = [], queryMutations = [] }: PreparedFilter,
): readonly NamedFilter[] => [
  ...wrapParameterRemoval({ name, typedConfig }, hiddenParameters),
  ...buildQueryMutation(queryMutations),
];

const stateKey = (index: number): string => `gatewright.query.${index}`;

/**
 * Wraps a filter that removes these query parameters. Envoy's removal garbles the other parameters. So if the filter
 * has changed the path, a script restores the original path and removes just these parameters.
 */
function wrapParameterRemoval(filter: NamedFilter, names: readonly string[]): readonly NamedFilter[] {
  if (names.length === 0) return [filter];
  const edits = [...new Set(names)].map((name) => ({ name, removes: true }));
  return [
    buildSetFilterState({ "gatewright.query.path": "%REQ(:path)%" }),
    filter,
    buildScript("query_credentials", credentialsSource, { edits }),
  ];
}

const scriptEditsByAction: Readonly<Record<number, JsonObject>> = {
  [Action.APPEND_IF_EXISTS_OR_ADD]: { addsIfPresent: true, addsIfAbsent: true },
  [Action.ADD_IF_ABSENT]: { addsIfAbsent: true },
  [Action.OVERWRITE_IF_EXISTS_OR_ADD]: { removes: true, addsIfPresent: true, addsIfAbsent: true },
  [Action.OVERWRITE_IF_EXISTS]: { removes: true, addsIfPresent: true },
};

/**
 * The filters that apply changes to the query. The values are format strings, so Envoy first evaluates them into filter
 * state, where the script reads them.
 */
function buildQueryMutation(mutations: readonly KeyValueMutation[]): readonly NamedFilter[] {
  if (mutations.length === 0) return [];
  const values = mutations.flatMap(({ append }, index) =>
    append
      ? buildSetFilterState({ [stateKey(index)]: textOf(append.record?.value?.kind.value) }, { omitEmptyValues: true })
      : [],
  );
  const edits = mutations.map(({ append, remove }, index) =>
    append
      ? { name: append.record?.key ?? "", state: stateKey(index), ...scriptEditsByAction[append.action] }
      : { name: remove, removes: true },
  );
  return [...values, buildScript("query_mutation", mutationSource, { edits })];
}

const credentialsSource = luaFiles("kit/query.lua", "kit/query-credentials.lua");
const mutationSource = luaFiles("kit/query.lua", "kit/query-mutation.lua");

export const replayQueryMutation: FilterReplay = (config, request, isSecret) => {
  const { path, query: sent } = splitPath(request.path);
  let pairs = sent.slice(1).split("&").filter(Boolean);
  for (const edit of listOf(luaFilterContextOf(config)["edits"])) {
    const { name, state, removes, addsIfPresent, addsIfAbsent } = fieldsOf(edit);
    const otherPairs = pairs.filter((pair) => decode(splitPair(pair)[0]) !== name);
    const adds = otherPairs.length < pairs.length ? addsIfPresent : addsIfAbsent;
    const value = isSecret ? unknownValue : (request.filterState.get(textOf(state)) ?? "");
    if (removes) pairs = otherPairs;
    if (adds) pairs.push(`${encode(textOf(name))}=${value === unknownValue ? value : encode(value)}`);
  }
  const query = pairs.length === 0 ? "" : `?${pairs.join("&")}`;
  request.path = path + query;
  return { text: query === sent ? "changes no parameter" : `changes the query to ${query || "none"}` };
};

const decode = (text: string): string => new URLSearchParams(`=${text}`).get("") ?? "";

const encode = (value: string): string => new URLSearchParams([["", value]]).toString().slice(1).replaceAll("+", "%20");
