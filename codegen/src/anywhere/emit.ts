// Generates the TypeScript modules `kinds`, `schemas`, `validatorsSource` and `index` for `gatewright-codegen`.
import { importAliasOf } from "../api/emit-module.ts";
import type { ApiModule } from "../api/model.ts";
import {
  constant,
  exportFrom,
  importFrom,
  importTypes,
  interfaceOf,
  jsonParseExpression,
  multilineLiteral,
  property,
  type SourceStatement,
  typeAlias,
} from "../api/source.ts";
import { type Crd, type CrdVersion, type Fields, isFields, moduleNameOf } from "./crd.ts";

const kindsPreamble = `/** A kind and its names. */
export type KindInfo = {
  readonly group: string;
  readonly kind: string;
  readonly listKind: string;
  readonly plural: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly scope: "Namespaced" | "Cluster";
  readonly versions: readonly KindVersion[];
};

export type KindVersion = {
  readonly name: string;
  readonly served: boolean;
  /** Whether the API server stores objects in this version. */
  readonly storage: boolean;
  readonly deprecated: boolean;
  /** Whether status is a subresource. */
  readonly hasStatus: boolean;
  readonly hasScale: boolean;
};`;

/** The name of a kind in one of its versions, for example `source.toolkit.fluxcd.io/v1/Bucket`. */
const objectName = (definition: Crd, version: CrdVersion): string =>
  `${moduleNameOf(definition, version)}/${definition.kind}`;

const mapVersions = <T>(definitions: readonly Crd[], map: (definition: Crd, version: CrdVersion) => T) =>
  definitions.flatMap((definition) => definition.versions.map((version) => map(definition, version)));

/** The module `kinds`: a table of all kinds, and the interface of each version. */
export function emitCrdKinds(definitions: readonly Crd[]): readonly SourceStatement[] {
  const modules = [...new Set(mapVersions(definitions, moduleNameOf))].toSorted();
  const rows = definitions.map((definition) => JSON.stringify(kindInfoOf(definition)));
  const interfaces = mapVersions(definitions, (definition, version) =>
    property(objectName(definition, version), `${importAliasOf(moduleNameOf(definition, version))}.${definition.kind}`),
  );
  return [
    ...modules.map((name) =>
      importFrom(`./types/${name}.ts`, { isTypeOnly: true, namespaceImport: importAliasOf(name) }),
    ),
    kindsPreamble,
    constant("kinds", multilineLiteral("[", rows, "]"), "All kinds.", "readonly KindInfo[]"),
    interfaceOf("ObjectMap", interfaces, "The interface of the objects of each kind, by `group/version/kind`."),
    typeAlias("ObjectName", "keyof ObjectMap"),
    typeAlias("AnyObject", "ObjectMap[ObjectName]", "An object of any of these kinds."),
  ];
}

const kindInfoOf = (definition: Crd): Fields => ({
  group: definition.group,
  kind: definition.kind,
  listKind: definition.listKind,
  plural: definition.plural,
  singular: definition.singular,
  shortNames: definition.shortNames,
  categories: definition.categories,
  scope: definition.isNamespaced ? "Namespaced" : "Cluster",
  versions: definition.versions.map((version) => ({
    name: version.name,
    served: version.isServed,
    storage: version.isStorage,
    deprecated: version.isDeprecated,
    hasStatus: version.hasStatus,
    hasScale: version.hasScale,
  })),
});

/** The generated module `schemas`: the OpenAPI schema of each version of each kind. */
export function emitCrdSchemas(definitions: readonly Crd[]): readonly SourceStatement[] {
  const schemas = Object.fromEntries(
    mapVersions(
      definitions,
      (definition, version) => [objectName(definition, version), withoutDescriptions(version.schema)] as const,
    ),
  );
  return [
    importTypes("@gatewright/crd-types/schema", "Schema"),
    importTypes("./kinds.ts", "ObjectName"),
    constant(
      "schemas",
      jsonParseExpression(schemas),
      "The OpenAPI schema of each kind in each of its versions, without descriptions.",
      "{ readonly [Name in ObjectName]: Schema }",
    ),
  ];
}

/** Removes a schema's `description` texts, which are 90 % of its bytes. A property named `description` stays. */
function withoutDescriptions(schema: unknown): unknown {
  if (!isFields(schema)) return schema;
  return Object.fromEntries(
    Object.entries(schema).flatMap(([key, value]): (readonly [string, unknown])[] => {
      switch (key) {
        case "description":
          return [];
        case "properties":
          return [
            [
              key,
              isFields(value)
                ? Object.fromEntries(Object.entries(value).map(([name, member]) => [name, withoutDescriptions(member)]))
                : value,
            ],
          ];
        case "items":
        case "not":
        case "additionalProperties":
          return [[key, withoutDescriptions(value)]];
        case "allOf":
        case "anyOf":
        case "oneOf":
          return [[key, Array.isArray(value) ? value.map(withoutDescriptions) : value]];
        default:
          return [[key, value]];
      }
    }),
  );
}

/** The module `validatorsSource`: validates objects as an API server with these CRDs does. */
export const emitValidators = (): readonly SourceStatement[] => [
  importFrom("@gatewright/crd-types/rules", {
    namedImports: ["completeObject", "type ObjectOptions", "type ObjectProblem", "objectProblems"],
  }),
  importFrom("./kinds.ts", { namedImports: ["type KindInfo", "kinds", "type ObjectMap", "type ObjectName"] }),
  importFrom("./schemas.ts", { namedImports: ["schemas"] }),
  validatorsSource,
];

// This code uses only the library of ES2016, which is the one that cdk8s's template compiles with.
const validatorsSource = `export type { ObjectOptions, ObjectProblem };

type Found = { readonly name: ObjectName; readonly kind: KindInfo; readonly isServed: boolean };

const byName = new Map<string, Found>();
for (const kind of kinds)
  for (const { name: version, served: isServed } of kind.versions) {
    const name = \`\${kind.group}/\${version}/\${kind.kind}\`;
    byName.set(name, { name: name as ObjectName, kind, isServed });
  }

/** Finds the kind of an object by apiVersion and kind. */
function find(object: unknown): Found | undefined {
  if (typeof object !== "object" || object === null) return undefined;
  const { apiVersion, kind } = object as { readonly apiVersion?: unknown; readonly kind?: unknown };
  return byName.get(\`\${String(apiVersion)}/\${String(kind)}\`);
}

/**
 * Validates a new object as an API server with these CRDs does, and returns the problems. It checks the metadata, the schema with
 * defaults, and the schema's CEL rules except for those about changes (\`oldSelf\`).
 *
 * Unknown fields are problems, as for \`kubectl\`; with \`unknownFields: "drop"\` they are ignored, as by the API server itself.
 * Objects of other kinds are problems, too.
 */
export function validate(object: unknown, options: ObjectOptions = {}): readonly ObjectProblem[] {
  const found = find(object);
  if (found === undefined) return [{ path: ["kind"], message: "kind: unknown kind" }];
  if (!found.isServed) {
    const served = found.kind.versions.filter((version) => version.served).map(({ name }) => name);
    return [{ path: ["apiVersion"], message: \`apiVersion: \${found.kind.kind} is not served in this version; served versions: \${served.join(", ") || "none"}\` }];
  }
  return objectProblems(schemas[found.name], found.kind.scope === "Namespaced", object, options);
}

/** Whether an object has this kind, given as \`group/version/kind\`, and is valid. */
export function isValid<Name extends ObjectName>(name: Name, object: unknown, options: ObjectOptions = {}): object is ObjectMap[Name] {
  return find(object)?.name === name && validate(object, options).length === 0;
}

/**
 * Returns the object as an API server would store it: with defaults and without unknown fields. Objects of other kinds are
 * returned unchanged. The input is never modified.
 */
export function complete<T>(object: T): T {
  const found = find(object);
  return found === undefined ? object : (completeObject(schemas[found.name], object) as T);
}`;

/** The index, which exports each module of types under its own name. */
export const emitIndex = (modules: readonly ApiModule[]): readonly SourceStatement[] => [
  ...modules.map(({ name }) => exportFrom(`./types/${name}.ts`, { namespaceExport: importAliasOf(name) })),
  exportFrom("./kinds.ts", {
    namedExports: ["type AnyObject", "type KindInfo", "type KindVersion", "kinds", "type ObjectMap", "type ObjectName"],
  }),
  exportFrom("./schemas.ts", { namedExports: ["schemas"] }),
  exportFrom("./validators.ts", {
    namedExports: ["complete", "isValid", "type ObjectOptions", "type ObjectProblem", "validate"],
  }),
];
