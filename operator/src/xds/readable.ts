import type { JsonObject, JsonValue } from "@bufbuild/protobuf";

/** A message as JSON, with `@type` first, where people look for it. */
export function readableMessage(json: JsonValue): JsonObject {
  const sorted = withTypeKeyFirst(json);
  if (typeof sorted !== "object" || sorted === null || Array.isArray(sorted)) throw new TypeError("this is no message");
  return sorted;
}

function withTypeKeyFirst(json: JsonValue): JsonValue {
  if (typeof json !== "object" || json === null) return json;
  if (Array.isArray(json)) return json.map(withTypeKeyFirst);
  const { "@type": type, ...fields } = json;
  const entries = Object.entries(fields).map(([name, value]): [string, JsonValue] => [name, withTypeKeyFirst(value)]);
  return Object.fromEntries(type === undefined ? entries : [["@type", type], ...entries]);
}
