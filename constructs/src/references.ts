// Helpers for the object references that hand-written constructs and factories build. resolve.ts builds all others.
import { type ApiObjectMetadata, Chart } from "cdk8s";
import { Construct } from "constructs";
import { isNamedObject, type Origin, originOf, originOfReference, withOrigin, wrongKind } from "./origins.ts";
import type { NamedObject } from "./shapes.ts";

/**
 * The target of a policy or filter. The `never` members make the compiler reject the workloads, ConfigMaps and Secrets
 * of cdk8s-plus, whose kinds it does not know.
 */
export type Target<Reference> = Reference & {
  readonly containers?: never;
  readonly binaryData?: never;
  readonly addStringData?: never;
};

export type Targets<Spec extends { readonly targetRefs?: readonly unknown[] }> = readonly Target<
  NonNullable<Spec["targetRefs"]>[number]
>[];

export const backendKinds: readonly string[] = ["Service", "ServiceImport", "XBackend", "InferencePool"];

/** The kinds of backends that choose their own ports, so that a reference states none. */
export const portlessKinds: readonly string[] = ["InferencePool"];

/** What a reference to this object points to. Throws unless the object is of one of these kinds. */
export function requireKind(caller: string, object: NamedObject, kinds: readonly string[]): Origin {
  const origin = originOf(object);
  const wrong = wrongKind(origin, kinds);
  if (wrong !== undefined) throw new TypeError(`${caller}: ${wrong}`);
  return origin;
}

/** The name of the object, and its namespace if it has one. */
export const nameOf = ({ name, namespace }: Origin): { readonly name: string; readonly namespace?: string } => ({
  name,
  ...(namespace !== undefined && { namespace }),
});

/** The namespace that a new object will have. */
export const placeOf = (scope: Construct, metadata: ApiObjectMetadata | undefined): string | undefined =>
  metadata?.namespace ?? Chart.of(scope).namespace;

/** Omits the reference's namespace if it equals `namespace`. */
export function seenFrom<Reference extends object>(namespace: string | undefined, reference: Reference): Reference {
  const isOwn = typeof reference === "object" && "namespace" in reference && reference.namespace === namespace;
  if (
    !isOwn ||
    Construct.isConstruct(reference) ||
    isNamedObject(reference) ||
    isNamedObject(Reflect.get(reference, "name"))
  )
    return reference;
  const copy = { ...reference };
  Reflect.deleteProperty(copy, "namespace");
  return withOrigin(copy, originOfReference(reference));
}

export type LocalReference = { readonly group: string; readonly kind: string; readonly name: string };

/** Makes a reference without a namespace. Synthesis fails if an object in another namespace uses it. */
export const localReference = (origin: Origin): LocalReference =>
  withOrigin({ group: origin.group, kind: origin.kind, name: origin.name }, origin);
