// Converts durations such as `250ms` and `1m` to proto-JSON's seconds. People paste them from Istio, which accepts
// them.
import type { DescMessage, JsonValue } from "@bufbuild/protobuf";
import { AnySchema, DurationSchema } from "@bufbuild/protobuf/wkt";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { textOf } from "../../core/lib/index.ts";
import { protoRegistry, typeNameOf } from "../../core/proto/index.ts";
import { isPlainObject } from "./json.ts";
import { jsonKeysOf } from "./config-path.ts";

/** Rewrites all durations in a message of the type `desc` in seconds. Everything else stays as it is. */
export function normalizeDurations(desc: DescMessage | undefined, json: JsonValue): JsonValue {
  if (desc === undefined) return json;
  if (desc.typeName === DurationSchema.typeName) {
    const ms = parseDurationMs(textOf(json));
    return ms === undefined ? json : `${ms / 1000}s`;
  }
  if (!isPlainObject(json)) return json;
  const actualType =
    desc.typeName === AnySchema.typeName ? protoRegistry().getMessage(typeNameOf(textOf(json["@type"]))) : desc;
  // The user chooses the keys of a Struct, so they are not fields.
  if (actualType === undefined || actualType.typeName.startsWith("google.protobuf.")) return json;
  return mapValues(json, (value, key) => {
    const field = actualType.fields.find((each) => jsonKeysOf(each).includes(key));
    const convert = (item: JsonValue) => normalizeDurations(field?.message, item);
    if (Array.isArray(value)) return value.map(convert);
    return field?.fieldKind === "map" && isPlainObject(value) ? mapValues(value, convert) : convert(value);
  });
}

const mapValues = (object: Readonly<Record<string, JsonValue>>, change: (value: JsonValue, key: string) => JsonValue) =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, change(value, key)]));
