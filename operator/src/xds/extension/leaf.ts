// Checks scalars, enums and well-known types in a user's proto-JSON, and words the error for an invalid value.
import { type DescField, type DescMessage, fromJson, type JsonValue, ScalarType } from "@bufbuild/protobuf";
import { isWrapperDesc } from "@bufbuild/protobuf/wkt";
import { normalizeDurations } from "./durations.ts";

/** Messages that proto-JSON encodes specially, not as an object of their fields, each with a description for errors. */
const specialJsonTypes: ReadonlyMap<string, string> = new Map([
  ["google.protobuf.Duration", 'a duration, such as "1.5s" or "250ms"'],
  ["google.protobuf.Timestamp", 'a time, such as "2026-01-31T08:00:00Z"'],
  ["google.protobuf.FieldMask", 'names of fields, such as "a,b.c"'],
  ["google.protobuf.Struct", "an object"],
  ["google.protobuf.ListValue", "a list"],
  ["google.protobuf.Value", "any JSON value"],
]);

const integerDescription = "a whole number";
const scalarDescriptions: { readonly [type in ScalarType]: string } = {
  [ScalarType.STRING]: "a string",
  [ScalarType.BYTES]: "bytes in base64",
  [ScalarType.BOOL]: "true or false",
  [ScalarType.DOUBLE]: "a number",
  [ScalarType.FLOAT]: "a number",
  [ScalarType.INT32]: integerDescription,
  [ScalarType.INT64]: integerDescription,
  [ScalarType.SINT32]: integerDescription,
  [ScalarType.SINT64]: integerDescription,
  [ScalarType.SFIXED32]: integerDescription,
  [ScalarType.SFIXED64]: integerDescription,
  [ScalarType.UINT32]: "a whole number from 0",
  [ScalarType.UINT64]: "a whole number from 0",
  [ScalarType.FIXED32]: "a whole number from 0",
  [ScalarType.FIXED64]: "a whole number from 0",
};

export const hasSpecialJsonEncoding = (message: DescMessage): boolean =>
  specialJsonTypes.has(message.typeName) || isWrapperDesc(message);

/**
 * Describes the expected value if this one is invalid for the field. We ask the protobuf library, so that every value
 * that passes here can be parsed later.
 */
export function leafValueProblem(field: DescField, value: JsonValue): string | undefined {
  if (typeof value === "string" && !value.isWellFormed()) return "must be valid Unicode";
  return canParse(field.parent, { [field.jsonName]: wrapAsFieldValue(field, normalizeDurations(field.message, value)) })
    ? undefined
    : `must be ${describeExpectedValue(field)}`;
}

export function mapKeyProblem(field: DescField & { fieldKind: "map" }, key: string): string | undefined {
  // This name is special in JavaScript.
  if (key === "__proto__") return "is not allowed as a key";
  return field.mapKey === ScalarType.STRING ||
    canParse(field.parent, { [field.jsonName]: { [key]: sampleMapValue(field) } })
    ? undefined
    : `must have keys that are ${scalarDescriptions[field.mapKey]}`;
}

function canParse(desc: DescMessage, json: JsonValue): boolean {
  try {
    fromJson(desc, json);
    return true;
  } catch {
    return false;
  }
}

function wrapAsFieldValue(field: DescField, value: JsonValue): JsonValue {
  if (field.fieldKind === "list") return [value];
  if (field.fieldKind === "map") return { [field.mapKey === ScalarType.BOOL ? "true" : "0"]: value };
  return value;
}

function sampleMapValue(field: DescField & { fieldKind: "map" }): JsonValue {
  if (field.mapKind === "message") return {};
  return field.mapKind === "scalar" && field.scalar === ScalarType.BOOL ? false : 0;
}

function describeExpectedValue(field: DescField): string {
  const { message } = field;
  if (field.enum !== undefined) return oneOf(field.enum.values.map(({ name }) => name));
  if (field.scalar !== undefined) return scalarDescriptions[field.scalar];
  if (message === undefined) return "something else";
  const wrapped = isWrapperDesc(message) ? message.fields[0]?.scalar : undefined;
  return wrapped === undefined
    ? (specialJsonTypes.get(message.typeName) ?? "something else")
    : scalarDescriptions[wrapped];
}

const oneOf = (names: readonly string[]) => (names.length > 1 ? `one of ${names.join(", ")}` : names.join());
