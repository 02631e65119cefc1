// JSON schemas for editors and kubeconform. Unlike the schemas of CRDs, they reject unknown keys.
import { allDefinitions, type Channel, type Overlay } from "./crds.ts";

type Schema = {
  readonly [keyword: string]: unknown;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly required?: readonly string[];
};

type Crd = {
  readonly spec: {
    readonly group: string;
    readonly names: { readonly kind: string };
    readonly versions: readonly {
      readonly name: string;
      readonly served: boolean;
      readonly schema: { readonly openAPIV3Schema: Schema };
    }[];
  };
};

const isCrd = <Definition extends { readonly kind: string }>(definition: Definition): definition is Definition & Crd =>
  definition.kind === "CustomResourceDefinition";

const $schema = "http://json-schema.org/draft-07/schema#";

const stringMapSchema = { type: "object", additionalProperties: { type: "string" } };
const metadata = {
  type: "object",
  properties: {
    ...Object.fromEntries(
      ["name", "generateName", "namespace", "uid", "resourceVersion"].map((name) => [name, { type: "string" }]),
    ),
    labels: stringMapSchema,
    annotations: stringMapSchema,
    ...Object.fromEntries(
      ["generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink"]
        .concat("finalizers", "ownerReferences", "managedFields")
        .map((name) => [name, {}]),
    ),
  },
};

/**
 * Turns the schema of a CRD into a JSON schema that rejects unknown fields:
 * https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#specifying-a-structural-schema
 */
export function toStrictJsonSchema(schema: Schema): Schema {
  const { properties, additionalProperties, items, required } = schema;
  const isOpen = schema["x-kubernetes-preserve-unknown-fields"] === true;
  const isKubernetesKeyword = ([keyword, value]: readonly [string, unknown]) =>
    keyword.startsWith("x-kubernetes-") || (keyword === "format" && String(value).startsWith("int"));
  return {
    ...Object.fromEntries(Object.entries(schema).filter((entry) => !isKubernetesKeyword(entry))),
    ...(properties && {
      properties: Object.fromEntries(
        Object.entries(properties).map(([name, each]) => [name, toStrictJsonSchema(each)]),
      ),
      additionalProperties: isOpen,
    }),
    // A field with a default is not required, because the API server sets defaults before it validates.
    ...(required && { required: required.filter((name) => properties?.[name]?.["default"] === undefined) }),
    ...(typeof additionalProperties === "object" && { additionalProperties: toStrictJsonSchema(additionalProperties) }),
    ...(items && { items: toStrictJsonSchema(items) }),
  };
}

/**
 * The JSON schemas of all kinds, by path: `GROUP/KIND_VERSION.json`, as kubeconform finds them, and `all.json`, which
 * selects one by an object's kind.
 */
export function jsonSchemas(channel: Channel, overlay?: Overlay): ReadonlyMap<string, string> {
  const kinds = new Map<string, { readonly identity: Record<string, Schema>; readonly schema: Schema }>();
  for (const { spec } of allDefinitions(channel, overlay).filter(isCrd))
    for (const { name, schema } of spec.versions.filter(({ served }) => served)) {
      const identity = { apiVersion: { const: `${spec.group}/${name}` }, kind: { const: spec.names.kind } };
      const root = schema.openAPIV3Schema;
      kinds.set(`${spec.group}/${spec.names.kind.toLowerCase()}_${name}.json`, {
        identity,
        schema: toStrictJsonSchema({ ...root, properties: { ...root.properties, ...identity, metadata } }),
      });
    }
  const allOf = [...kinds].map(([$ref, { identity }]) => ({
    if: { type: "object", properties: identity, required: Object.keys(identity) },
    // oxlint-disable-next-line unicorn/no-thenable -- a keyword of JSON Schema
    then: { $ref },
  }));
  const format = (schema: object) => `${JSON.stringify({ $schema, ...schema }, undefined, 1)}\n`;
  return new Map([
    ...[...kinds].map(([file, { schema }]) => [file, format(schema)] as const),
    ["all.json", format({ allOf })],
  ]);
}

/** Makes each field of a schema's mappings nullable, since a null in Helm's values removes the field. */
export function withNullableFields(schema: Schema): Schema {
  const { properties, additionalProperties } = schema;
  const orNull = (each: Schema): Schema => ({ if: { type: "null" }, else: withNullableFields(each) });
  return {
    ...schema,
    ...(properties && {
      properties: Object.fromEntries(Object.entries(properties).map(([name, each]) => [name, orNull(each)])),
    }),
    ...(typeof additionalProperties === "object" && { additionalProperties: orNull(additionalProperties) }),
  };
}
