// Parses the Envoy configuration that a user has written as proto-JSON, and reports all problems with their paths.
import { type DescField, type DescMessage, fromJson, type JsonValue, type Message } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import { protoRegistry, typeNameOf, typeUrl } from "../../core/proto/index.ts";
import { messageOf } from "../../core/lib/index.ts";
import { isTypedStruct, typeKeyOf, unwrapTypedStruct } from "../../filters/index.ts";
import { normalizeDurations } from "./durations.ts";
import { isJson, isPlainObject, sortKeys } from "./json.ts";
import { hasSpecialJsonEncoding, leafValueProblem, mapKeyProblem } from "./leaf.ts";
import { type ConfigLocation, jsonKeysOf, withField, withIndex, withKey } from "./config-path.ts";
import type { ExtensionProblemReason } from "../../core/ir/index.ts";

/** A problem whose path is not yet in the author's spelling. */
export type ConfigFinding = {
  readonly reason: ExtensionProblemReason;
  readonly location: ConfigLocation;
  readonly message: string;
};

export type ParsedConfig =
  | { readonly kind: "message"; readonly message: Message }
  | { readonly kind: "invalid"; readonly findings: readonly ConfigFinding[] };

/** The caller must check the size first. */
export function readProtoJson(desc: DescMessage, json: unknown): ParsedConfig {
  const findings: ConfigFinding[] = [];
  readMessage(desc, unwrapTypedStruct(json), [], findings, isPlainObject(json) && Object.hasOwn(json, "@type"));
  if (findings.length > 0 || !isJson(json)) return { kind: "invalid", findings };
  try {
    return {
      kind: "message",
      message: fromJson(desc, sortKeys(normalizeDurations(desc, withoutType(unwrapTypedStructs(json)))), {
        registry: protoRegistry(),
      }),
    };
  } catch (error) {
    // An error that the walk above does not detect.
    const message = messageOf(error);
    return { kind: "invalid", findings: [{ reason: "InvalidValue", location: [], message }] };
  }
}

function unwrapTypedStructs(json: JsonValue): JsonValue {
  if (Array.isArray(json)) return json.map(unwrapTypedStructs);
  if (!isPlainObject(json)) return json;
  const inner = Object.fromEntries(Object.entries(json).map(([key, value]) => [key, unwrapTypedStructs(value)]));
  const content = isTypedStruct(inner) ? unwrapTypedStruct(inner) : undefined;
  return content !== undefined && isJson(content) ? content : inner;
}

function withoutType(json: JsonValue): JsonValue {
  if (!isPlainObject(json)) return json;
  return Object.fromEntries(Object.entries(json).filter(([key]) => key !== "@type"));
}

function readMessage(
  desc: DescMessage,
  json: unknown,
  location: ConfigLocation,
  findings: ConfigFinding[],
  hasTypeKey = false,
): void {
  if (!isPlainObject(json)) {
    findings.push({ reason: "InvalidValue", location, message: `must be an object (${desc.name})` });
    return;
  }
  const seenFields = new Set<DescField>();
  for (const [key, value] of Object.entries(json)) {
    if (hasTypeKey && key === "@type") continue;
    const field = desc.fields.find((candidate) => jsonKeysOf(candidate).includes(key));
    if (field === undefined) {
      findings.push({
        reason: "UnknownField",
        location: withField(location, key),
        message: unknownFieldMessage(desc, key),
      });
      continue;
    }
    const fieldLocation = withField(location, key);
    if (seenFields.has(field))
      findings.push({ reason: "InvalidValue", location: fieldLocation, message: "is given in both spellings" });
    // Proto-JSON treats null as an absent field.
    if (value === null && field.message?.typeName !== "google.protobuf.Value") continue;
    const sameOneof = field.oneof && [...seenFields].find((other) => other !== field && other.oneof === field.oneof);
    if (sameOneof !== undefined) {
      const message = `cannot be given together with ${jsonKeysOf(sameOneof).find((name) => Object.hasOwn(json, name)) ?? sameOneof.name}`;
      findings.push({ reason: "InvalidValue", location: fieldLocation, message });
    }
    seenFields.add(field);
    readField(field, value, fieldLocation, findings);
  }
}

function readField(field: DescField, value: unknown, location: ConfigLocation, findings: ConfigFinding[]): void {
  if (field.fieldKind === "list") {
    if (Array.isArray(value))
      value.forEach((item, index) => readItem(field, item, withIndex(location, index), findings));
    else findings.push({ reason: "InvalidValue", location, message: "must be a list" });
  } else if (field.fieldKind === "map") {
    if (isPlainObject(value)) {
      for (const [key, item] of Object.entries(value)) {
        const problem = mapKeyProblem(field, key);
        if (problem !== undefined)
          findings.push({ reason: "InvalidValue", location: withKey(location, key), message: problem });
        else readItem(field, item, withKey(location, key), findings);
      }
    } else findings.push({ reason: "InvalidValue", location, message: "must be an object" });
  } else readItem(field, value, location, findings);
}

function readItem(field: DescField, value: unknown, location: ConfigLocation, findings: ConfigFinding[]): void {
  const { message } = field;
  if (message?.typeName === AnySchema.typeName) readAny(value, location, findings);
  else if (message !== undefined && !hasSpecialJsonEncoding(message)) readMessage(message, value, location, findings);
  else {
    const problem = isJson(value) ? leafValueProblem(field, value) : "is not a JSON value";
    if (problem !== undefined) findings.push({ reason: "InvalidValue", location, message: problem });
  }
}

function readAny(value: unknown, location: ConfigLocation, findings: ConfigFinding[]): void {
  if (!isPlainObject(value)) {
    findings.push({ reason: "InvalidValue", location, message: "must be an object with @type" });
    return;
  }
  const type = readType(value, location);
  if (type.kind === "invalid") findings.push(type.finding);
  // A type with a special JSON form has it under `value`; the library reads that.
  else if (!hasSpecialJsonEncoding(type.desc))
    readMessage(type.desc, unwrapTypedStruct(value), location, findings, true);
}

/** The message type that `@type` names, or for a TypedStruct its `type_url`. */
export function readType(
  json: { readonly [key: string]: unknown },
  location: ConfigLocation,
):
  | { readonly kind: "type"; readonly desc: DescMessage }
  | { readonly kind: "invalid"; readonly finding: ConfigFinding } {
  const fieldLocation = withField(location, "@type");
  const invalid = (reason: ExtensionProblemReason, message: string) =>
    ({ kind: "invalid", finding: { reason, location: fieldLocation, message } }) as const;
  const stray = isTypedStruct(json) ? typedStructProblem(json) : undefined;
  if (stray !== undefined) return { kind: "invalid", finding: { reason: "InvalidValue", location, message: stray } };
  const url = unwrapTypedStruct(json)["@type"];
  if (url === undefined)
    return invalid("MissingField", `is missing: it names the type, as ${typeUrl({ typeName: "…" })}`);
  if (typeof url !== "string") return invalid("InvalidValue", "must be a string");
  const desc = protoRegistry().getMessage(typeNameOf(url));
  if (desc === undefined) return invalid("UnknownType", `${url} is not a type of Envoy's API`);
  if (url !== typeUrl(desc)) return invalid("UnknownType", `must be written as ${typeUrl(desc)}`);
  return { kind: "type", desc };
}

function typedStructProblem(struct: { readonly [key: string]: unknown }): string | undefined {
  const stray = Object.keys(struct).find((key) => !["@type", typeKeyOf(struct), "value"].includes(key));
  if (stray !== undefined) return `is a TypedStruct, which has only type_url and value; put ${stray} below value`;
  const value = struct["value"] ?? {};
  return isPlainObject(value) && !("@type" in value)
    ? undefined
    : "is a TypedStruct, whose value must be an object without @type";
}

function unknownFieldMessage(desc: DescMessage, key: string): string {
  const normalize = (name: string) => name.replaceAll(/[^a-z0-9]/gi, "").toLowerCase();
  const similarField = desc.fields.find(({ name }) => normalize(name) === normalize(key));
  const hint = similarField === undefined ? "" : `; did you mean ${similarField.jsonName}?`;
  return `is not a field of ${desc.typeName}${hint}`;
}
