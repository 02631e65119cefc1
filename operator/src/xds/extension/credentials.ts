import type { JsonValue } from "@bufbuild/protobuf";
import { isFields, textOf } from "../../core/lib/index.ts";
import { typeUrl } from "../../core/proto/index.ts";
import { isTypedStruct, knownFilters, typeKeyOf } from "../../filters/index.ts";

const redactions = new Map([...knownFilters.values()].map(({ perRoute, redact }) => [typeUrl(perRoute), redact]));

/** Removes passwords and API keys from Envoy's configuration before it is printed. */
export function withoutCredentials(json: JsonValue): JsonValue {
  if (Array.isArray(json)) return json.map(withoutCredentials);
  if (!isFields(json)) return json;
  const { value } = json;
  const hideWrapped = isTypedStruct(json) ? redactions.get(textOf(json[typeKeyOf(json)])) : undefined;
  if (hideWrapped !== undefined && isFields(value)) return { ...json, value: hideWrapped(value) };
  const hide = redactions.get(textOf(json["@type"]));
  if (hide !== undefined) return hide(json);
  return Object.fromEntries(Object.entries(json).map(([name, each]) => [name, withoutCredentials(each)]));
}
