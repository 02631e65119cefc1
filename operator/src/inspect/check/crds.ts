import { applyDefaults, type Schema, validate } from "@gatewright/crd-types/schema";
import { type CustomKind, readCustom } from "../../cluster/source/index.ts";
import { isFields, messageOf } from "../../core/lib/index.ts";

/** A parsed CustomResourceDefinition. */
export type ParsedCrd =
  | {
      readonly kind: "definition";
      readonly group: string;
      /** The kind of its objects. */
      readonly of: string;
      /** Served versions. */
      readonly versions: ReadonlyMap<string, CustomKind>;
    }
  | { readonly kind: "unusable"; readonly field: string; readonly message: string };

const unusableCrd = (field: string, message: string): ParsedCrd => ({ kind: "unusable", field, message });

/** Reads a CRD; undefined if the value is not one. */
export function parseCrd(value: unknown): ParsedCrd | undefined {
  if (!isFields(value) || value["kind"] !== "CustomResourceDefinition") return undefined;
  const { apiVersion } = value;
  if (typeof apiVersion !== "string" || !apiVersion.startsWith("apiextensions.k8s.io/")) return undefined;
  if (apiVersion !== "apiextensions.k8s.io/v1")
    return unusableCrd("apiVersion", `${apiVersion} is no longer served: use apiextensions.k8s.io/v1`);
  const spec = isFields(value["spec"]) ? value["spec"] : {};
  const names = isFields(spec["names"]) ? spec["names"] : {};
  if (typeof spec["group"] !== "string") return unusableCrd("spec.group", "Required value");
  if (typeof names["kind"] !== "string") return unusableCrd("spec.names.kind", "Required value");
  if (!Array.isArray(spec["versions"])) return unusableCrd("spec.versions", "Required value");
  const versions = new Map<string, CustomKind>();
  for (const [index, version] of spec["versions"].entries()) {
    if (!isFields(version) || typeof version["name"] !== "string") continue;
    if (version["served"] !== true) continue;
    const field = `spec.versions[${index}].schema.openAPIV3Schema`;
    const holder = isFields(version["schema"]) ? version["schema"] : {};
    const schema = holder["openAPIV3Schema"];
    if (!isFields(schema)) return unusableCrd(field, "Required value");
    const custom = { schema: schema as Schema, isNamespaced: spec["scope"] !== "Cluster" };
    const problem = schemaProblem(custom);
    if (problem !== undefined) return unusableCrd(field, problem);
    versions.set(version["name"], custom);
  }
  return { kind: "definition", group: spec["group"], of: names["kind"], versions };
}

/** Why the CRD cannot be used for validation. Its schema may be malformed, so we run it on a dummy object first. */
function schemaProblem({ schema, isNamespaced }: CustomKind): string | undefined {
  try {
    applyDefaults(schema, {});
    validate(schema, {});
    readCustom({ metadata: { name: "x" } }, { schema, isNamespaced });
    return undefined;
  } catch (error) {
    return `objects cannot be checked by this schema: ${messageOf(error)}`;
  }
}
