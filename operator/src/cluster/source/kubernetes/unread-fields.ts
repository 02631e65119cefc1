// Finds the fields that we cannot read, because a cluster's CRDs may be from another release or channel than our
// schemas: gatewayapi/unread-fields.md.
import { kinds } from "@gatewright/crd-types";
import { formatPath, type Schema, type SchemaProblem, unknownFields, validate } from "@gatewright/crd-types/schema";
import { fieldsOf } from "../../../core/lib/index.ts";
import { type StoredKind, storedKinds, type UnreadField } from "../../../core/store/index.ts";

/** Validation stops after this many problems. */
const maxProblems = 100;

/** The fields of an object that translation cannot read. */
export function findUnreadFields(kind: StoredKind, schema: Schema, object: unknown): readonly UnreadField[] {
  if (kinds[kind].source === "kubernetes") return validate(typeOnlySchemaOf(schema), object).map(mistypedField);
  const isStrict = !storedKinds[kind].group.startsWith("gateway.networking.");
  const strict = validate(schema, object);
  const invalid = isStrict || strict.length === 0 ? strict : validate(relaxedSchemaOf(kind, schema), object);
  const unread = [...unknownFields(schema, object), ...invalid].map(unreadField);
  return unread.length < maxProblems
    ? unread
    : [
        { field: "spec", reason: "UnsupportedValue", message: "has too many fields that Gatewright cannot read" },
        ...unread,
      ];
}

function unreadField({ kind, path, message }: SchemaProblem): UnreadField {
  const field = formatPath(path);
  return kind === "unknownField"
    ? { field, reason: "UnknownField", message: "Gatewright does not know this field; the CRD is from another release" }
    : { field, reason: "UnsupportedValue", message: message.replace(`${field}: `, "") };
}

/** The usual message quotes the value, which may be a secret. */
const mistypedField = ({ path }: SchemaProblem): UnreadField => ({
  field: formatPath(path),
  reason: "UnsupportedValue",
  message: "is missing or has the wrong type",
});

const typeSchemas = new WeakMap<Schema, Schema>();

/**
 * Only the types of a built-in kind's schema. The API server validates such kinds in Go, and stores much that their
 * schemas forbid: an empty value in a Secret, an address twice in an EndpointSlice, or a value of a newer release.
 */
function typeOnlySchemaOf(schema: Schema): Schema {
  const known = typeSchemas.get(schema);
  if (known !== undefined) return known;
  const { type, required, items, properties, additionalProperties } = schema;
  const members = Object.entries(properties ?? {}).map(([name, member]) => [name, typeOnlySchemaOf(member)] as const);
  const types: Schema = {
    ...(type !== undefined && { type }),
    ...(required !== undefined && { required }),
    ...(items !== undefined && { items: typeOnlySchemaOf(items) }),
    ...(properties !== undefined && { properties: Object.fromEntries(members) }),
    ...(typeof additionalProperties === "object" && { additionalProperties: typeOnlySchemaOf(additionalProperties) }),
  };
  typeSchemas.set(schema, types);
  return types;
}

/**
 * The pattern for header values that only the CRDs of the experimental channel have. Translation validates header
 * values itself.
 */
const headerValuePattern = String.raw`^[!-~]+([\t ]?[!-~]+)*$`;

const relaxedSchemas = new WeakMap<Schema, Schema>();

/** The schema without the limits in which releases and channels of the Gateway API differ, and which translation does not need. */
function relaxedSchemaOf(kind: StoredKind, schema: Schema): Schema {
  const relax = (key: string, value: unknown): unknown => {
    if (typeof value === "number") return key === "minItems" || key === "maxItems" ? undefined : value;
    if (value === headerValuePattern) return undefined;
    // A TLSRoute's hostnames were optional before v1.
    if (kind === "TLSRoute" && key === "required" && Array.isArray(value))
      return value.filter((name) => name !== "hostnames");
    return value;
  };
  const found: Schema = relaxedSchemas.get(schema) ?? JSON.parse(JSON.stringify(schema, relax));
  relaxedSchemas.set(schema, found);
  return found;
}

const zeroValues: Readonly<Record<string, unknown>> = { string: "", integer: 0, number: 0, boolean: false };

/** Gives a value the types of its schema: a mistyped or missing required value becomes the empty one, as in Go. Lists keep their indexes. */
export function withTypesOf(schema: Schema, value: unknown): unknown {
  const { type = "", items = {}, properties = {}, required = [], additionalProperties } = schema;
  if (type === "array") return Array.isArray(value) ? value.map((item) => withTypesOf(items, item)) : [];
  if (type !== "object")
    return type in zeroValues && typeof value !== typeof zeroValues[type] ? zeroValues[type] : value;
  const fields = fieldsOf(value);
  const other = typeof additionalProperties === "object" ? additionalProperties : {};
  return Object.fromEntries(
    [...new Set([...Object.keys(fields), ...required])].map((name) => [
      name,
      withTypesOf((Object.hasOwn(properties, name) && properties[name]) || other, fields[name]),
    ]),
  );
}
