import type { JsonValue } from "@bufbuild/protobuf";
import { isFields, textOf } from "../../core/lib/index.ts";
import { typeUrl } from "../../core/proto/index.ts";
import { isTypedStruct, knownFilters, typeKeyOf } from "../../filters/index.ts";

const redactorsByTypeUrl = new Map(
  [...knownFilters.values()].map(({ perRoute, redact }) => [typeUrl(perRoute), redact]),
);

/** Removes passwords and API keys from Envoy's configuration before it is printed. */
export function withoutCredentials(json: JsonValue): JsonValue {
  if (Array.isArray(json)) return json.map(withoutCredentials);
  if (!isFields(json)) return json;
  const { value } = json;
  const typedStructRedactor = isTypedStruct(json) ? redactorsByTypeUrl.get(textOf(json[typeKeyOf(json)])) : undefined;
  if (typedStructRedactor !== undefined && isFields(value)) return { ...json, value: typedStructRedactor(value) };
  const redactor = redactorsByTypeUrl.get(textOf(json["@type"]));
  if (redactor !== undefined) return redactor(json);
  return Object.fromEntries(Object.entries(json).map(([name, each]) => [name, withoutCredentials(each)]));
}
