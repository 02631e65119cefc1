import type { DescField, DescMessage } from "@bufbuild/protobuf";

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields => typeof value === "object" && value !== null;

/** The paths of the fields in `config` that the message does not have. Protobuf's `create` would silently drop them. */
export function unknownFields(schema: DescMessage, config: unknown, at = ""): readonly string[] {
  // A Struct is given as free-form JSON, so none of its fields is unknown.
  if (!isFields(config) || schema.typeName === "google.protobuf.Struct") return [];
  return Object.entries(config).flatMap(([name, value]) => {
    if (value === undefined || name === "$typeName" || name === "$unknown") return [];
    const path = at + name;
    const member = schema.members.find(({ localName }) => localName === name);
    if (member === undefined) return [path];
    if (member.kind === "field") return unknownBelow(member, value, path);
    const { case: chosen, value: inner, ...others } = isFields(value) ? value : {};
    const field = member.fields.find(({ localName }) => localName === chosen);
    return [
      ...Object.keys(others).map((other) => `${path}.${other}`),
      ...(field
        ? unknownBelow(field, inner, `${path}.value`)
        : typeof chosen === "string"
          ? [`${path}.${chosen}`]
          : []),
    ];
  });
}

function unknownBelow({ message, fieldKind }: DescField, value: unknown, path: string): readonly string[] {
  if (message === undefined || !isFields(value)) return [];
  return fieldKind === "message"
    ? unknownFields(message, value, `${path}.`)
    : Object.entries(value).flatMap(([key, item]) => unknownFields(message, item, `${path}[${key}].`));
}
