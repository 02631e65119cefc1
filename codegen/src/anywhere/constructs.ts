// Generates cdk8s construct classes for CRDs, for `gatewright-codegen --constructs`.
import { emitConstructClass, emitIdentity, localClassName } from "../api/emit-constructs.ts";
import { importFrom, type SourceStatement } from "../api/source.ts";
import { emitBaseClass } from "./base-class.ts";
import { type Crd, type CrdVersion, fieldsOf, isFields, moduleNameOf, textsOf } from "./crd.ts";

/** A construct for each served version of each kind, with one file per group version. */
export function emitCrdConstructs(definitions: readonly Crd[]): ReadonlyMap<string, readonly SourceStatement[]> {
  const files = new Map<string, readonly SourceStatement[]>([["kubernetes-object.ts", emitBaseClass()]]);
  for (const definition of definitions)
    for (const version of definition.versions) {
      if (!version.isServed) continue;
      const module = moduleNameOf(definition, version);
      const file = `${module}.ts`;
      files.set(file, [...(files.get(file) ?? importStatements(module)), ...emitClass(definition, version)]);
    }
  return files;
}

const pathToRoot = (module: string) => "../".repeat(module.split("/").length);

const importStatements = (module: string) => [
  importFrom(`${pathToRoot(module)}types/${module}.ts`, { isTypeOnly: true, namespaceImport: "manifests" }),
  importFrom(`${pathToRoot(module).slice(3) || "./"}kubernetes-object.ts`, { namespaceImport: "base" }),
];

/** The paths of required fields that have a default. A path passes through lists, and has `*` for the key of a map. */
function defaultedPaths(schema: unknown, path: readonly string[] = []): readonly (readonly string[])[] {
  if (!isFields(schema)) return [];
  const properties = fieldsOf(schema["properties"]);
  const defaulted = textsOf(schema["required"]).filter((name) => "default" in fieldsOf(properties[name]));
  return [
    ...defaulted.map((name) => [...path, name]),
    ...Object.entries(properties).flatMap(([name, member]) => defaultedPaths(member, [...path, name])),
    ...defaultedPaths(schema["items"], path),
    ...defaultedPaths(schema["additionalProperties"], [...path, "*"]),
  ];
}

function emitClass(definition: Crd, version: CrdVersion): readonly SourceStatement[] {
  const { kind } = definition;
  const { description } = fieldsOf(version.schema);
  const identity = `${localClassName(kind)}.identity`;
  const paths = defaultedPaths(version.schema).map((path) => JSON.stringify(path));
  return emitConstructClass({
    base: "base.",
    kind,
    doc: typeof description === "string" ? description : "",
    manifest: paths.length === 0 ? `manifests.${kind}` : `base.WithDefaults<manifests.${kind}, ${paths.join(" | ")}>`,
    identity,
    statics: { identity: emitIdentity(moduleNameOf(definition, version), kind) },
    merged: `{ ...props, ...${identity} }`,
  });
}
