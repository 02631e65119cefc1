// Reads nulls as the API server does where it decodes into Go's types: in all metadata, and in built-in kinds. YAML
// makes a null of every key without a value, which templates often leave behind.
import type { Schema } from "@gatewright/crd-types/schema";
import { type Fields, isFields } from "../../../core/lib/index.ts";

const texts: Schema = { type: "object", additionalProperties: { type: "string" } };
const structs: Schema = { type: "array", items: { type: "object" } };
const metadataSchema: Schema = {
  properties: { labels: texts, annotations: texts, ownerReferences: structs, managedFields: structs },
};

const zeroValues: Readonly<Record<string, unknown>> = { string: "", integer: 0, boolean: false, object: {}, array: [] };

/** Most objects have none, and need no copy. */
const hasNull = (value: unknown): boolean =>
  value === null || (typeof value === "object" && Object.values(value).some(hasNull));

const memberWithoutNulls = (schema: Schema, value: unknown): unknown =>
  value === null ? (zeroValues[schema.type ?? ""] ?? null) : valueWithoutNulls(schema, value);

function valueWithoutNulls(schema: Schema, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => memberWithoutNulls(schema.items ?? {}, item));
  return isFields(value) ? withoutNulls(schema, value) : value;
}

/** A field that is null is absent. An entry of a map or list that is null stays, with the empty value of its type. */
export function withoutNulls({ properties = {}, additionalProperties }: Schema, fields: Fields): Fields {
  if (!hasNull(fields)) return fields;
  return Object.fromEntries(
    Object.entries(fields).flatMap(([name, value]) => {
      if (typeof additionalProperties === "object") return [[name, memberWithoutNulls(additionalProperties, value)]];
      const schema = Object.hasOwn(properties, name) ? properties[name] : undefined;
      // An unknown field stays, so that it is reported.
      if (schema === undefined) return [[name, value]];
      return value === null ? [] : [[name, valueWithoutNulls(schema, value)]];
    }),
  );
}

export const metadataWithoutNulls = (metadata: Fields): Fields =>
  hasNull(metadata)
    ? withoutNulls(metadataSchema, Object.fromEntries(Object.entries(metadata).filter(([, value]) => value !== null)))
    : metadata;
