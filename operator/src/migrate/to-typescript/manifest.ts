// Prepares an object for cdk8s, which cannot write every JSON value from a construct's props.
import { findKind, groupOf } from "@gatewright/crd-types";
import {
  applyDefaults,
  type Path,
  type Schema,
  type SchemaProblem,
  unknownFields,
  validate,
} from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import { type Fields, fieldsOf, isFields, textOf } from "../../core/lib/index.ts";
import { mapFields } from "./code.ts";

type JsonPatchValue = { readonly pointer: string; readonly value: unknown };

export type PreparedManifest = {
  /** The object that the app must synthesize. */
  readonly whole: Fields;
  /** That object without the parts in `patches`. */
  readonly props: Fields;
  /** The parts that cdk8s would drop, or fail on, if they were in the props. */
  readonly patches: readonly JsonPatchValue[];
  /** Whether the input had values that the cluster sets, which `whole` lacks. */
  readonly wasStored: boolean;
  /** The first value that the types of the kind's construct do not allow. */
  readonly misfit: SchemaProblem | undefined;
};

const serverSetMetadataFields = new Set([
  "creationTimestamp",
  "deletionGracePeriodSeconds",
  "deletionTimestamp",
  "generation",
  "managedFields",
  "resourceVersion",
  "selfLink",
  "uid",
]);
const lastAppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration";

const schemasById: ReadonlyMap<string, Schema> = new Map(Object.entries(schemas));

const isEmpty = (value: unknown): boolean =>
  value === undefined || value === null || (typeof value === "object" && Object.keys(value).length === 0);

function omitFields(fields: Fields, isLeftOut: (value: unknown, key: string) => boolean): Fields {
  const leftOut = new Set(Object.keys(fields).filter((key) => isLeftOut(fields[key], key)));
  return leftOut.size === 0 ? fields : Object.fromEntries(Object.entries(fields).filter(([key]) => !leftOut.has(key)));
}

export function prepareManifest({ status, ...object }: Fields): PreparedManifest {
  const [apiVersion, kind] = [textOf(object["apiVersion"]), textOf(object["kind"])];
  const known = findKind(apiVersion, kind);
  const schema = schemasById.get(known?.id ?? "");
  const isBuiltIn = known?.source === "kubernetes" || /^[^.]*$|\.k8s\.io$/.test(groupOf(apiVersion));
  const declared = fieldsOf(withoutNulls(object["metadata"], {}));
  const { [lastAppliedAnnotation]: applied, ...annotations } = fieldsOf(declared["annotations"]);
  const metadata = omitFields(
    { ...declared, ...(applied !== undefined && { annotations }) },
    (value, key) => serverSetMetadataFields.has(key) || isEmpty(value),
  );
  const content = withoutNulls(object, schema ?? (isBuiltIn ? {} : undefined));
  const whole = { ...fieldsOf(known?.source === "kubernetes" ? stringifyQuantities(content, []) : content), metadata };
  const patches: JsonPatchValue[] = [];
  const props = fieldsOf(extractPatches(whole, [], patches));
  const wasStored =
    !isEmpty(status) || applied !== undefined || Object.keys(declared).some((key) => serverSetMetadataFields.has(key));
  return { whole, props, patches, wasStored, misfit: schema && firstTypeError(schema, props) };
}

/**
 * The API server drops a null in a field that it knows. Where there is no schema, the null may have a meaning, as it
 * has in Helm's values.
 */
function withoutNulls(value: unknown, schema: Schema | undefined): unknown {
  const isSchemaless = schema === undefined || schema["x-kubernetes-preserve-unknown-fields"] === true;
  const inner = (declared: Schema | boolean | undefined) =>
    typeof declared === "object" ? declared : isSchemaless ? undefined : {};
  if (Array.isArray(value)) return value.map((item) => withoutNulls(item, inner(schema?.items)));
  if (!isFields(value)) return value;
  const { properties = {}, additionalProperties } = schema ?? {};
  const schemaAt = (key: string) => inner(Object.hasOwn(properties, key) ? properties[key] : additionalProperties);
  // Go writes `creationTimestamp: null` into every template.
  const isUnset = (item: unknown, key: string) =>
    item === null && (schemaAt(key) !== undefined || key === "creationTimestamp");
  return mapFields(omitFields(value, isUnset), (item, key) => withoutNulls(item, schemaAt(key)));
}

const quantityPath =
  /\.(?:(?:limits|requests|overhead|capacity)\.[^ ]+|sizeLimit|divisor|target\.(?:value|averageValue))$/;

/** Turns `cpu: 1` into `cpu: "1"`, which is what the API server stores and what the types allow. */
function stringifyQuantities(value: unknown, path: Path): unknown {
  if (Array.isArray(value)) return value.map((item) => stringifyQuantities(item, path));
  if (isFields(value)) return mapFields(value, (item, key) => stringifyQuantities(item, [...path, key]));
  return typeof value === "number" && quantityPath.test(path.join(".")) ? String(value) : value;
}

/**
 * Whether a value must be added by a JSON patch. cdk8s drops nulls, mistakes these keys for members of JavaScript
 * objects, and accepts only strings as labels and annotations.
 */
function needsPatch(value: unknown, path: Path): boolean {
  if (Array.isArray(value)) return value.some((item) => needsPatch(item, []));
  if (!isFields(value)) return value === null;
  const isText = path.length === 2 && path[0] === "metadata";
  return Object.keys(value).some(
    (key) => key === "constructor" || key === "__proto__" || (isText && typeof value[key] !== "string"),
  );
}

function extractPatches(value: unknown, path: Path, patches: JsonPatchValue[]): unknown {
  if (Array.isArray(value)) return value.map((item, index) => extractPatches(item, [...path, index], patches));
  if (!isFields(value)) return value;
  const kept = omitFields(value, (item, key) => {
    const isPatched = needsPatch(item, [...path, key]);
    if (isPatched) patches.push({ pointer: jsonPointerOf([...path, key]), value: item });
    return isPatched;
  });
  return mapFields(kept, (item, key) => extractPatches(item, [...path, key], patches));
}

/** https://www.rfc-editor.org/rfc/rfc6901 */
const jsonPointerOf = (path: Path): string =>
  path.map((part) => `/${String(part).replaceAll("~", "~0").replaceAll("/", "~1")}`).join("");

const typeSchemas = new Map<Schema, Schema>();

/** What the compiler knows of a schema: names, types, enums and required fields, but no formats, limits or unions. */
function typeLevelSchemaOf(schema: Schema): Schema {
  const { format: _format, oneOf: _oneOf, anyOf: _anyOf, allOf: _allOf, not: _not, ...kept } = schema;
  const { items, properties, additionalProperties: values } = schema;
  return {
    ...kept,
    ...(items && { items: typeLevelSchemaOf(items) }),
    ...(typeof values === "object" && { additionalProperties: typeLevelSchemaOf(values) }),
    ...(properties && {
      properties: Object.fromEntries(Object.entries(properties).map(([key, each]) => [key, typeLevelSchemaOf(each)])),
    }),
  };
}

function firstTypeError(schema: Schema, object: Fields): SchemaProblem | undefined {
  const types = typeSchemas.get(schema) ?? typeLevelSchemaOf(schema);
  typeSchemas.set(schema, types);
  return [...unknownFields(types, object), ...validate(types, applyDefaults(types, object))].find(({ kind }) =>
    ["unknownField", "type", "unsupported", "required"].includes(kind),
  );
}

/** The path of the first integer that is too large for JavaScript's numbers, and so may have been rounded. */
export function findUnsafeIntegerPath(value: unknown): Path | undefined {
  if (typeof value === "number") return Math.abs(value) > Number.MAX_SAFE_INTEGER ? [] : undefined;
  if (typeof value !== "object" || value === null) return undefined;
  for (const [key, item] of Object.entries(value)) {
    const path = findUnsafeIntegerPath(item);
    if (path !== undefined) return [Array.isArray(value) ? Number(key) : key, ...path];
  }
  return undefined;
}
