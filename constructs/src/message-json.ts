// Converts an Envoy filter's configuration to JSON for `FilterConfig.of`, from protobuf-es values or Envoy's JSON.
import type { DescMessage, JsonValue } from "@bufbuild/protobuf";
import { placeholdersIn } from "@gatewright/crd-types/internal";
import { Duration } from "cdk8s";
import { millisecondsOf } from "./duration.ts";
import { camelCase, isFields, isNotFinite, isUnset, partsOf } from "./json.ts";
import { create, fromJson, toJson } from "./libraries.ts";
import { isInit, unknownFields } from "./message-fields.ts";

/**
 * A message in the JSON form that Envoy's documentation shows: with names in snake_case or camelCase, the cases of a
 * oneof as fields, durations such as `"1.5s"` or a `Duration`, and the names of enum values.
 */
export type EnvoyJson<Message> = { readonly "@type"?: string } & {
  readonly [Entry in EntriesOf<Message> as Entry["name"] | SnakeCase<Entry["name"]>]?: ValueJson<Entry["value"]>;
};

/** The fields of a message, with each case of a oneof as a field of its own. */
type EntriesOf<Message> = {
  [Name in Exclude<keyof Message & string, `$${string}`>]: EntryOf<Name, NonNullable<Message[Name]>>;
}[Exclude<keyof Message & string, `$${string}`>];

type EntryOf<Name extends string, Value> = Value extends { case: undefined }
  ? never
  : Value extends { case: infer Case extends string; value: infer Inner }
    ? { name: Case; value: Inner }
    : { name: Name; value: Value };

type SnakeCase<Name extends string, Done extends string = ""> = Name extends `${infer First}${infer Rest}`
  ? SnakeCase<Rest, `${Done}${First extends Lowercase<First> ? First : `_${Lowercase<First>}`}`>
  : Done;

type ValueJson<Value> = [Value] extends [number]
  ? number extends Value
    ? number
    : Uppercase<string>
  : OtherJson<Value>;

type OtherJson<Value> = Value extends { $typeName: infer Type }
  ? Type extends keyof WellKnown
    ? WellKnown[Type]
    : EnvoyJson<Value>
  : Value extends bigint
    ? number | string
    : Value extends Uint8Array
      ? string
      : Value extends readonly (infer Item)[]
        ? readonly ValueJson<Item>[]
        : Value extends { [key: string]: infer Item }
          ? { readonly [key: string]: JsonValue extends Item ? unknown : ValueJson<Item> }
          : Value;

type WellKnown = {
  "google.protobuf.Any": { readonly "@type": string; readonly [field: string]: unknown };
  "google.protobuf.Duration": `${number}s` | Duration;
  "google.protobuf.Timestamp": string;
  "google.protobuf.FieldMask": string;
  "google.protobuf.Value": unknown;
  "google.protobuf.ListValue": readonly unknown[];
  "google.protobuf.BoolValue": boolean;
  "google.protobuf.StringValue": string;
  "google.protobuf.UInt32Value": number;
  "google.protobuf.UInt64Value": number | string;
};

/** Returns the fields of the message in their JSON form, or throws if the message has no such fields or values. */
export function messageJson(schema: DescMessage, config: object): object {
  try {
    const json = withUnsetFields(
      isInit(schema, config) ? initToJson(schema, config) : checkedJson(schema, config),
      config,
    );
    return isFields(json) && !Array.isArray(json) ? json : { value: json };
  } catch (error) {
    throw new TypeError(`FilterConfig.of: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
  }
}

function initToJson(schema: DescMessage, config: object): JsonValue {
  rejectValues(config, Number.isNaN);
  const unknown = unknownFields(schema, config);
  if (unknown.length === 0) return toJson(schema, create(schema, { ...config }));
  throw new TypeError(
    `${schema.typeName} has no field ${unknown.join(", ")}. The configuration has values of protobuf-es, such as { case, value } or { seconds }, so it cannot also use the JSON form`,
  );
}

function checkedJson(schema: DescMessage, config: object): JsonValue {
  rejectValues(config, isNotFinite);
  const text = JSON.stringify(config, inSeconds);
  // Only the checks at synthesis know all the messages that an Any can hold, and the values of placeholders.
  if (text.includes('"@type":')) return JSON.parse(text);
  try {
    return toJson(schema, fromJson(schema, JSON.parse(text)));
  } catch (error) {
    if (partsOf(config, "").some(({ value }) => placeholdersIn(value).length > 0)) return JSON.parse(text);
    // The protobuf library's error names the list or map, but not the entry.
    if (String(error).endsWith("must not be null")) rejectValues(config, (value) => value === null);
    throw error;
  }
}

const inSeconds = (_key: string, value: unknown): unknown =>
  value instanceof Duration ? `${millisecondsOf(value) / 1000}s` : value;

/**
 * Throws for the first value that the message cannot represent. It would be written as null, which could turn into a
 * default such as 0.
 */
function rejectValues(config: object, isInvalid: (value: unknown) => boolean): void {
  for (const { field, value } of partsOf(config, ""))
    if (isInvalid(value) || (value === undefined && field.endsWith("]")))
      throw new TypeError(`${field.slice(1)} is ${String(value)}`);
}

/**
 * Copies the fields that are undefined or null in `given` into `json`. cdk8s drops them later, but the checks must see
 * them first.
 */
function withUnsetFields(json: unknown, given: unknown): unknown {
  if (!isFields(json) || !isFields(given)) return json;
  if (Array.isArray(json)) return json.map((item, index) => withUnsetFields(item, given[index]));
  const fields = Object.entries(given).flatMap(([stated, part]) => {
    const isOneof = isFields(part) && typeof part["case"] === "string" && !Object.hasOwn(json, stated);
    const [name, value] = isOneof ? [String(part["case"]), part["value"]] : [stated, part];
    const key = Object.hasOwn(json, name) ? name : camelCase(name);
    if (Object.hasOwn(json, key)) return [[key, withUnsetFields(json[key], value)]];
    return isLeftUnset(value) ? [[key, undefined]] : [];
  });
  return { ...json, ...Object.fromEntries(fields) };
}

/** Whether a value is unset, or is a map whose entries are all unset, which a message leaves out too. */
function isLeftUnset(value: unknown): boolean {
  const parts = isFields(value) ? Object.values(value) : [value];
  return parts.length > 0 && parts.every(isUnset);
}
