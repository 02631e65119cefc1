// References between objects. A target only needs a name: it can come from any release of cdk8s-plus or this package, or be a literal.
import type { ParentReference } from "@gatewright/crd-types/gateway/v1";
import { type ApiObject, type ApiObjectMetadata, Chart } from "cdk8s";
import type { Construct } from "constructs";
import { rejectField } from "./options.ts";

/** A structural type that the constructs of cdk8s and of every cdk8s-plus release satisfy. */
export type NamedObject = {
  readonly name: string;
  readonly kind: string;
  readonly apiGroup: string;
  readonly metadata?: { readonly namespace?: string | undefined } | undefined;
};

/**
 * The target of a policy or filter. The compiler rejects our constructs of other kinds than `Kind`. By the `never`
 * members, it also rejects the workloads, ConfigMaps and Secrets of cdk8s-plus. The kind of any other object is checked
 * only at synthesis.
 */
export type Target<Kind extends string, Shape = NamedObject> = Shape & {
  readonly name: string;
  readonly kindOfTarget?: Kind;
  readonly containers?: never;
  readonly binaryData?: never;
  readonly addStringData?: never;
};

export type BackendKind = "Service" | "ServiceImport" | "XBackend";

/** The group for a reference. cdk8s calls the core group `core`; references leave it empty. */
export const groupOf = ({ apiGroup }: NamedObject): string => (apiGroup === "core" ? "" : apiGroup);

/** The object's namespace, for cross-namespace references. */
export function namespaceOf(object: Pick<NamedObject, "name" | "metadata">): { readonly namespace?: string } {
  // A caller may pass an object literal instead of a construct. Fields of an API reference, such as `namespace`, would
  // be silently dropped from it, so they are rejected.
  if (Object.getPrototypeOf(object) === Object.prototype)
    for (const field of ["group", "namespace", "sectionName", "port", "weight", "key"])
      rejectField(
        `the object ${object.name}`,
        object,
        field,
        "a reference of the API, or metadata.namespace for its namespace",
      );
  const namespace = object.metadata?.namespace;
  return namespace === undefined ? {} : { namespace };
}

/** The namespace that a new object will have. */
export const placeOf = (scope: Construct, metadata: ApiObjectMetadata | undefined): string | undefined =>
  metadata?.namespace ?? Chart.of(scope).namespace;

/** Omits the reference's namespace if it equals `namespace`. */
export function seenFrom<Reference extends { namespace?: string }>(
  namespace: string | undefined,
  reference: Reference,
): Reference {
  if (reference.namespace !== namespace) return reference;
  const copy = { ...reference };
  delete copy.namespace;
  return copy;
}

export type LocalReference = { readonly group: string; readonly kind: string; readonly name: string };

/** Remembers the namespace of each local reference's target, which the reference omits, for `requireSameNamespace`. */
const homes = new WeakMap<object, LocalReference & { readonly namespace: string }>();

/** Makes a reference without a namespace. It is valid only in objects of the target's namespace. */
export function localReference(object: NamedObject): LocalReference {
  const reference = { group: groupOf(object), kind: object.kind, name: object.name };
  const { namespace } = namespaceOf(object);
  if (namespace !== undefined) homes.set(reference, { ...reference, namespace });
  return reference;
}

/**
 * Turns a reference to a Gateway or listener, as used in `parents`, into a target reference, which has no namespace.
 */
export function localParent(parent: ParentReference): LocalReference & { readonly sectionName?: string } {
  const { group: apiGroup = "gateway.networking.k8s.io", kind = "Gateway", name, namespace, sectionName } = parent;
  if (parent.port !== undefined) throw new Error(`a target cannot have a port; name the listener of ${kind} ${name}`);
  const reference = localReference({ apiGroup, kind, name, metadata: { namespace } });
  return Object.assign(reference, sectionName === undefined ? {} : { sectionName });
}

/** Makes synthesis fail if these references point to another namespace. */
export function requireSameNamespace(
  construct: ApiObject,
  field: string,
  references: readonly (object | undefined)[] | undefined,
): void {
  // The value may not be a list yet, because the caller's spec may contain lazy values.
  if (!Array.isArray(references)) return;
  const here = construct.metadata.namespace;
  for (const reference of references) {
    const home = reference === undefined ? undefined : homes.get(reference);
    if (home === undefined || home.namespace === here) continue;
    const message = `${field}: ${home.kind} ${home.name} is in namespace ${home.namespace}, and can only be named from there`;
    construct.node.addValidation({ validate: () => [message] });
  }
}
