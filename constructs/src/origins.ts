// Tracks the target (`Origin`) of each reference that was made from a construct, since the API's references have no
// room for what synthesis must know. A product is an object that a controller creates, such as a Certificate's Secret.
import { findKindInGroup, groupOf } from "@gatewright/crd-types";
import { ApiObject } from "cdk8s";
import { Construct } from "constructs";
import { rejectField } from "./options.ts";
import type { NamedObject } from "./shapes.ts";
import { manifestOf } from "./unchanged.ts";

export type Origin = {
  readonly group: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
  /** The object, if the app defines it. Otherwise the app's author has said that the cluster has it. */
  readonly object?: ApiObject | undefined;
  /** Set if a controller creates the object for one that the app defines. */
  readonly isProduct?: true;
  /** What the app's author has passed. */
  readonly source?: NamedObject;
};

export const isNamedObject = (value: unknown): value is NamedObject =>
  typeof value === "object" && value !== null && "apiGroup" in value;

/** Completes an object that has no group. If it has no kind either, it is taken to be of `kind`. */
export const withKind = (object: Pick<NamedObject, "name" | "metadata">, kind: string): NamedObject =>
  isNamedObject(object) ? object : { apiGroup: "", kind, ...object };

/** The ApiObject of a construct. The constructs of cdk8s-plus have theirs as a child. */
export function apiObjectOf(value: unknown): ApiObject | undefined {
  const found = ApiObject.isApiObject(value) || !Construct.isConstruct(value) ? value : value.node.defaultChild;
  return ApiObject.isApiObject(found) ? found : undefined;
}

/** The construct that the app's author has created for an ApiObject. */
export function ownerOf(object: ApiObject): Construct & NamedObject {
  const { scope } = object.node;
  return isNamedObject(scope) && scope.node.defaultChild === object && !ApiObject.isApiObject(scope) ? scope : object;
}

/** An object, with the fields of other projects' objects that `productOf` reads. */
export type Manifest = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly spec?: {
    readonly secretName?: string;
    readonly target?: { readonly name?: string };
    readonly [field: string]: unknown;
  };
};

/** Kinds whose controllers create an object that references can name, with the kind of that object. */
const products: Readonly<Record<string, string>> = {
  "cert-manager.io/Certificate": "Secret",
  "external-secrets.io/ExternalSecret": "Secret",
  "bitnami.com/SealedSecret": "Secret",
  "trust.cert-manager.io/Bundle": "ConfigMap",
  "serving.knative.dev/Service": "Service",
};

export function productOf({ apiVersion, kind, metadata, spec }: Manifest): Origin | undefined {
  const product = products[`${groupOf(apiVersion)}/${kind}`];
  if (product === undefined) return undefined;
  const name = spec?.secretName ?? spec?.target?.name ?? metadata.name;
  // A Bundle has no namespace: its ConfigMap is in all of them.
  return { group: "", kind: product, name, namespace: kind === "Bundle" ? undefined : metadata.namespace };
}

/** What a reference to this construct points to. */
export function originOf(source: NamedObject): Origin {
  const { apiGroup, kind, name } = source;
  const [group, object] = [apiGroup === "core" ? "" : apiGroup, apiObjectOf(source)];
  const product = object && `${group}/${kind}` in products ? productOf(manifestOf(object)) : undefined;
  if (product !== undefined) return { ...product, source, isProduct: true };
  // cdk8s gives a chart's namespace to all its objects.
  const isGlobal = findKindInGroup(group, kind)?.scope === "Cluster";
  return { group, kind, name, namespace: isGlobal ? undefined : namespaceOf(source), object, source };
}

/** A ServiceAccount that cdk8s-plus has imported has no metadata. */
type Subject = { readonly toSubjectConfiguration?: () => { readonly namespace?: string } };

function namespaceOf(object: NamedObject & Subject): string | undefined {
  // A caller may pass an object literal instead of a construct. Fields of an API reference, such as `namespace`, would
  // be silently dropped from it, so they are rejected.
  if (!Construct.isConstruct(object))
    for (const field of ["group", "namespace", "sectionName", "port", "weight", "key"])
      rejectField(
        `the object ${object.name}`,
        object,
        field,
        `{ name: object, ${field} }, or metadata.namespace for its namespace`,
      );
  return object.metadata === undefined ? object.toSubjectConfiguration?.().namespace : object.metadata.namespace;
}

/** Whether a kind belongs neither to Kubernetes nor to the kinds that we know. */
export const isOfOtherProject = (group: string, kind: string): boolean =>
  group.includes(".") && !/(\.k8s\.io|aether\.io)$/.test(group) && findKindInGroup(group, kind) === undefined;

/** Whether a kind is of the Gateway API, so that any controller may serve its objects. */
export const isPortable = (apiVersion: string): boolean => /^gateway\.networking\.(x-)?k8s\.io\//.test(apiVersion);

/** Says why the object is not of one of these kinds, or returns undefined if it is. */
export function wrongKind({ group, kind, name, object }: Origin, kinds: readonly string[]): string | undefined {
  const isForeign = kinds.includes(kind) && object !== undefined && findKindInGroup(group, kind) === undefined;
  if (kinds.includes(kind) && !isForeign) return undefined;
  const wanted = kinds.join(", ").replace(/, (?=\w+$)/, " or ");
  return `needs the kind ${wanted}, but ${object ? ownerOf(object).node.path : name} is of the kind ${kind}${isForeign ? ` of ${group}` : ""}`;
}

const origins = new WeakMap<object, Origin>();

export function withOrigin<Reference extends object>(reference: Reference, origin: Origin | undefined): Reference {
  if (origin !== undefined) origins.set(reference, origin);
  return reference;
}

/**
 * The references that were made from a construct. They include a namespace only if it differs from the referring
 * object's.
 */
export const relative = new WeakSet<object>();

/** Records for a copy what is known about its original. */
export function withOriginOf<Reference extends object>(original: object, copy: Reference): Reference {
  if (relative.has(original)) relative.add(copy);
  return withOrigin(copy, originOfReference(original));
}

/** The target of a reference, unless the app's author has written the reference by hand. */
export const originOfReference = (reference: object): Origin | undefined => origins.get(reference);
