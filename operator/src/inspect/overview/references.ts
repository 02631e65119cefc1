// Finds the references between Kubernetes objects, such as from a route to its Services, for offline analysis.
import { fieldOf, type Fields, isFields, textOf } from "../../core/lib/index.ts";
import { namespaceOf, objectKey } from "../../core/kubernetes-facts/index.ts";
import { isStoredKind, type Store, storedKinds } from "../../core/store/index.ts";
import { defaultRateLimitService, selectsLabels, sliceLabelsByKind } from "../../gatewayapi/index.ts";

export type ObjectFieldRef = { readonly kind: string; readonly key: string; readonly field?: string | undefined };

/** A reference from one object to another. `from.field` is its path, and `fields` are its members, such as `port`. */
export type ObjectReference = { readonly from: ObjectFieldRef; readonly to: ObjectFieldRef; readonly fields: Fields };

export const getStoredObject = ({ objects }: Store, { kind, key }: ObjectFieldRef): unknown =>
  isStoredKind(kind) ? objects[kind].get(key) : undefined;

/** The default kind of a reference, by the name of its field. */
const defaultKinds: readonly (readonly [RegExp, string])[] = [
  [/^parentRefs?$/, "Gateway"],
  [/^((backend|target)Refs?|rateLimitService|failover|endpointPickerRef)$/, "Service"],
  [/^clusterTrustBundleRef$/, "ClusterTrustBundle"],
  [/(Refs?|From)$/, "Secret"],
];

/** All references of an object, found by the API convention that their fields end in Ref, Refs or From. */
export function findReferences({ kind, key }: ObjectFieldRef, object: unknown): readonly ObjectReference[] {
  const found: ObjectReference[] = [];
  function add(field: string, fields: Fields, defaultKind: string): void {
    const target = textOf(fields["kind"]) || defaultKind;
    const name = textOf(fields["name"]);
    const isClusterScoped = isStoredKind(target) && !storedKinds[target].namespaced;
    const to = {
      kind: target,
      key: isClusterScoped ? name : objectKey(textOf(fields["namespace"]) || namespaceOf(key), name),
    };
    if (name !== "") found.push({ from: { kind, key, field }, to, fields });
  }
  function visit(value: unknown, field: string, name: string): void {
    if (Array.isArray(value)) for (const [index, item] of value.entries()) visit(item, `${field}[${index}]`, name);
    if (name === "gatewayClassName") add(field, { name: value }, "GatewayClass");
    if (name === "imagePullSecret") add(field, { name: value }, "Secret");
    if (!isFields(value) || name.endsWith("Config") || name === "filterContext") return;
    const defaultKind = defaultKinds.find(([pattern]) => pattern.test(name))?.[1];
    if (defaultKind !== undefined) add(field, value, defaultKind);
    for (const [inner, item] of Object.entries(value)) visit(item, `${field}.${inner}`, inner);
  }
  visit(fieldOf(object, "spec"), "spec", "spec");
  if (kind === "EndpointSlice") {
    const labels = fieldOf(fieldOf(object, "metadata"), "labels");
    for (const [owner, label] of sliceLabelsByKind) add("metadata.labels", { name: fieldOf(labels, label) }, owner);
  }
  return found;
}

/**
 * The implicit reference of a `globalRateLimit` to the default rate limit Service. A MeshConfig may name another one.
 */
export function impliedReferences(
  { kind, key }: ObjectFieldRef,
  object: unknown,
  rootNamespace: string,
): readonly ObjectReference[] {
  if (kind !== "HTTPFilter" || fieldOf(fieldOf(object, "spec"), "globalRateLimit") === undefined) return [];
  const fields = defaultRateLimitService(rootNamespace);
  const to = { kind: "Service", key: `${rootNamespace}/${fields.name}` };
  return [{ from: { kind, key, field: "spec.globalRateLimit" }, to, fields }];
}

/** A reference from each selector of an HTTPFilter to each object that it chooses. */
export function selectorReferences({ objects }: Store, key: string): readonly ObjectReference[] {
  return (objects.HTTPFilter.get(key)?.spec.targetSelectors ?? []).flatMap((selector, index) => {
    const { kind } = selector;
    const from = { kind: "HTTPFilter", key, field: `spec.targetSelectors[${index}]` };
    // The selector of an invalid filter may have any kind.
    return [...(isStoredKind(kind) ? objects[kind].keys() : [])]
      .filter((each) => namespaceOf(each) === namespaceOf(key))
      .filter((each) => selectsLabels(selector, objects[kind].get(each)?.metadata.labels))
      .map((each) => ({ from, to: { kind, key: each }, fields: {} }));
  });
}

export const allReferences = (store: Store): readonly ObjectReference[] => [
  ...Object.entries(store.objects).flatMap(([kind, table]) =>
    [...table.keys()].flatMap((key) => findReferences({ kind, key }, table.get(key))),
  ),
  ...[...store.objects.HTTPFilter.keys()].flatMap((key) => selectorReferences(store, key)),
];
