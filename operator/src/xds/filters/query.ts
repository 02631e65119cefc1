// A filter of Envoy 1.40 that changes one query parameter decodes all others and does not encode them again: `x=a%26r=1` becomes two
// parameters. A script therefore writes the query (docs/adr/0033-gaps-in-envoys-guards.md).
import type { JsonObject } from "@bufbuild/protobuf";
import {
  KeyValueAppend_KeyValueAppendAction as Action,
  type KeyValueMutation,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { textOf } from "../../core/lib/index.ts";
import type { Prepared } from "../extension/index.ts";
import type { NamedFilter } from "./chain.ts";
import { formatFilterState } from "./filter-state.ts";
import { buildScript } from "./script.ts";

/** The filter, and the scripts that leave other parameters as the client sent them. */
export const preservingQuery = (
  name: string,
  { typedConfig, hiddenParameters = [], queryMutations = [] }: Prepared,
): readonly NamedFilter[] => [...hiding({ name, typedConfig }, hiddenParameters), ...mutating(queryMutations)];

const stateKey = (index: number): string => `gatewright.query.${index}`;

/** If the filter has changed the path, the script starts again from the original one. */
function hiding(filter: NamedFilter, names: readonly string[]): readonly NamedFilter[] {
  if (names.length === 0) return [filter];
  const original = "gatewright.query.path";
  const edits = [...new Set(names)].map((name) => ({ name, removes: true }));
  return [
    formatFilterState({ [original]: "%REQ(:path)%" }),
    filter,
    buildScript("query_credentials", source, { original, edits }),
  ];
}

const actions: Readonly<Record<number, JsonObject>> = {
  [Action.APPEND_IF_EXISTS_OR_ADD]: { addsIfPresent: true, addsIfAbsent: true },
  [Action.ADD_IF_ABSENT]: { addsIfAbsent: true },
  [Action.OVERWRITE_IF_EXISTS_OR_ADD]: { removes: true, addsIfPresent: true, addsIfAbsent: true },
  [Action.OVERWRITE_IF_EXISTS]: { removes: true, addsIfPresent: true },
};

/** Values are format strings, which Envoy evaluates into filter state. */
function mutating(mutations: readonly KeyValueMutation[]): readonly NamedFilter[] {
  if (mutations.length === 0) return [];
  const values = mutations.flatMap(({ append }, index) =>
    append
      ? formatFilterState({ [stateKey(index)]: textOf(append.record?.value?.kind.value) }, { omitEmptyValues: true })
      : [],
  );
  const edits = mutations.map(({ append, remove }, index) =>
    append
      ? { name: append.record?.key ?? "", state: stateKey(index), ...actions[append.action] }
      : { name: remove, removes: true },
  );
  return [...values, buildScript("query_mutation", source, { edits })];
}

const source = `
local function percent(char) return string.format("%%%02X", char:byte()) end
local function character(code) return string.char(tonumber(code, 16)) end
local function encode(text) return (text:gsub("[^%w*._-]", percent)) end
local function name_of(pair) return (pair:match("^[^=]*"):gsub("%+", " "):gsub("%%(%x%x)", character)) end

local function apply(edit, query, state)
  local kept, adds = {}, edit.addsIfAbsent
  for pair in query:gmatch("[^&]+") do
    local is_named = name_of(pair) == edit.name
    if is_named then adds = edit.addsIfPresent end
    if not (is_named and edit.removes) then table.insert(kept, pair) end
  end
  if adds then table.insert(kept, encode(edit.name) .. "=" .. encode(state:get(edit.state) or "")) end
  return table.concat(kept, "&")
end

function envoy_on_request(handle)
  local headers, context, state = handle:headers(), handle:filterContext(), handle:streamInfo():filterState()
  local current, key = headers:get(":path"), context:get("original")
  local original = key and state:get(key)
  if original == current then return end
  local path, query = (original or current):match("^([^?]*)%??(.*)$")
  for _, edit in ipairs(context:get("edits")) do query = apply(edit, query, state) end
  headers:replace(":path", query == "" and path or path .. "?" .. query)
end
`;
