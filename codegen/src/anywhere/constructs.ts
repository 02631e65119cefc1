import { className, constructOf, identityOf, importBase } from "../api/emit-constructs.ts";
import { importFrom, importTypes, type Statement } from "../api/source.ts";
import { type Definition, type DefinitionVersion, fieldsOf, moduleOf } from "./definition.ts";

const base = `import { ApiObject, type ApiObjectMetadata } from "cdk8s";
import type { Construct } from "constructs";

/** The props of an object: all of its fields except for apiVersion, kind and status. */
export type ObjectProps<Manifest> = Omit<Manifest, "apiVersion" | "kind" | "metadata" | "status"> & {
  readonly metadata?: ApiObjectMetadata;
};

/** The base class of all constructs for Kubernetes objects. */
export abstract class KubernetesObject<Props extends { readonly metadata?: ApiObjectMetadata }> extends ApiObject {
  protected constructor(scope: Construct, id: string, identity: { readonly apiVersion: string; readonly kind: string }, props: Props) {
    super(scope, id, { ...props, ...identity });
  }
}`;

/** A construct for each served version of each kind, with one file per group version. */
export function emitConstructs(definitions: readonly Definition[]): ReadonlyMap<string, readonly Statement[]> {
  const files = new Map<string, readonly Statement[]>([["kubernetes-object.ts", [base]]]);
  for (const definition of definitions)
    for (const version of definition.versions) {
      if (!version.isServed) continue;
      const module = moduleOf(definition, version);
      const file = `${module}.ts`;
      files.set(file, [...(files.get(file) ?? imports(module)), ...emitClass(definition, version)]);
    }
  return files;
}

/** The relative path from a module's file to the output folder. */
const up = (module: string) => "../".repeat(module.split("/").length);

const imports = (module: string) => [
  importTypes("constructs", "Construct"),
  importFrom(`${up(module)}types/${module}.ts`, { isTypeOnly: true, namespaceImport: "manifests" }),
  importBase(up(module).slice(3) || "./"),
];

function emitClass(definition: Definition, version: DefinitionVersion): readonly Statement[] {
  const { kind } = definition;
  const { description } = fieldsOf(version.schema);
  const identity = `${className(kind)}.identity`;
  return constructOf({
    kind,
    doc: typeof description === "string" ? description : "",
    manifest: `manifests.${kind}`,
    identity,
    statics: { identity: identityOf(moduleOf(definition, version), kind) },
    merged: `{ ...props, ...${identity} }`,
  });
}
