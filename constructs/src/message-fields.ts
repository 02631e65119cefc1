// Inspects a filter's configuration that is written as a protobuf-es message, for `FilterConfig.of`.
import type { DescField, DescMessage } from "@bufbuild/protobuf";
import { Duration } from "cdk8s";
import { isFields } from "./json.ts";

/** Whether a value is written for protobuf-es, and not in the JSON form of the message. */
export function isInit(schema: DescMessage, config: unknown): boolean {
  if (!isFields(config) || schema.typeName === "google.protobuf.Struct") return false;
  if ("$typeName" in config || config instanceof Duration) return "$typeName" in config;
  if (schema.typeName === "google.protobuf.Any") return !("@type" in config);
  if (schema.typeName === "google.protobuf.Value") return isFields(config["kind"]) && "case" in config["kind"];
  // In JSON, these are strings or plain values.
  if (/^google\.protobuf\.(Duration|Timestamp|FieldMask|(?!List)\w+Value)$/.test(schema.typeName)) return true;
  return schema.members.some((member) => {
    const value = config[member.localName];
    if (member.kind === "oneof") return value !== undefined;
    const values = member.fieldKind === "list" || member.fieldKind === "map" ? Object.values(value ?? {}) : [value];
    const { message } = member;
    return values.some(
      (each) => (message ? isInit(message, each) : each instanceof Uint8Array) || typeof each === "bigint",
    );
  });
}

/** The paths of the fields in `config` that the message does not have. Protobuf's `create` would silently drop them. */
export function unknownFields(schema: DescMessage, config: unknown, at = ""): readonly string[] {
  // A Struct is given as free-form JSON, so none of its fields is unknown.
  if (!isFields(config) || schema.typeName === "google.protobuf.Struct") return [];
  return Object.entries(config).flatMap(([name, value]) => {
    if (value === undefined || name === "$typeName" || name === "$unknown") return [];
    const path = at + name;
    const member = schema.members.find(({ localName }) => localName === name);
    if (member === undefined) return [path];
    if (member.kind === "field") return unknownIn(member, value, path);
    const { case: chosen, value: inner, ...others } = isFields(value) ? value : {};
    const field = member.fields.find(({ localName }) => localName === chosen);
    return [
      ...Object.keys(others).map((other) => `${path}.${other}`),
      ...(field ? unknownIn(field, inner, `${path}.value`) : typeof chosen === "string" ? [`${path}.${chosen}`] : []),
    ];
  });
}

function unknownIn({ message, fieldKind }: DescField, value: unknown, path: string): readonly string[] {
  if (message === undefined || !isFields(value)) return [];
  return fieldKind === "message"
    ? unknownFields(message, value, `${path}.`)
    : Object.entries(value).flatMap(([key, item]) => unknownFields(message, item, `${path}[${key}].`));
}
