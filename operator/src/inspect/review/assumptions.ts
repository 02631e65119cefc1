// Makes up stubs for the referenced objects that the input of `diff` or `exposure` lacks. Each version gets the same
// stubs, so an object that no version has is not a difference.
import type { Change } from "../../core/store/index.ts";
import { assumeMissingParents } from "../check/index.ts";
import {
  createStubFor,
  createValidObject,
  findReferences,
  impliedReferences,
  namespaceOf,
  type ObjectFieldRef,
  referenceGrantFor,
} from "../overview/index.ts";

export type StubOptions = {
  readonly controllerName: string;
  readonly gatewayClass: string;
  readonly rootNamespace: string;
  /** Whether the input may lack objects of this kind and namespace that exist. */
  readonly mayLack: (kind: string, namespace: string) => boolean;
  /** The objects that some version has, valid or not, each as `kind key`. */
  readonly written: ReadonlySet<string>;
  /** Those of `written` whose data are encrypted or filled in later, and so get stubs too. */
  readonly withUnknownData: ReadonlySet<string>;
};

export const kindAndKey = ({ kind, key }: ObjectFieldRef): string => `${kind} ${key}`;

/** Returns the stubs. `changes` has the objects of all versions, the earlier version first. */
export function stubMissingObjects(changes: readonly Change[], options: StubOptions): readonly Change[] {
  const { controllerName, gatewayClass, rootNamespace, mayLack, written } = options;
  const isMissing = (ref: ObjectFieldRef) => !written.has(kindAndKey(ref)) && mayLack(ref.kind, namespaceOf(ref.key));
  const isWritten = (kind: string, key: string) => !isMissing({ kind, key });
  const parents = assumeMissingParents(changes, { controllerName, className: gatewayClass, isWritten }).changes;
  const references = changes
    .flatMap((change) => [
      ...findReferences(change, change.object),
      ...impliedReferences(change, change.object, rootNamespace),
    ])
    .filter(({ from }) => !/^spec\.(parentRef|targetRef|gatewayClassName)/.test(from.field ?? ""));
  const missing = references.filter(({ to }) => isMissing(to) || options.withUnknownData.has(kindAndKey(to)));
  const objects = [...Map.groupBy(missing, ({ to }) => kindAndKey(to)).values()].flatMap((uses) => {
    const to = uses[0]?.to;
    // A compressor conflicts with no other filter. What the real filter does stays unknown.
    if (to?.kind === "HTTPFilter") return createValidObject(to, { spec: { compression: { algorithm: "Gzip" } } });
    return to === undefined ? [] : createStubFor(to, uses, controllerName);
  });
  const namespaces = new Set(changes.map(({ key }) => namespaceOf(key)));
  const grants = references
    .filter(({ to }) => mayLack("ReferenceGrant", namespaceOf(to.key)) && !namespaces.has(namespaceOf(to.key)))
    .flatMap(({ from, to }) => referenceGrantFor(from, to));
  const labels = selectedLabels(changes);
  const namespaceStubs = [...(Object.keys(labels).length > 0 ? namespaces : [])]
    .map((key) => ({ kind: "Namespace", key }))
    .flatMap((ref) => (ref.key !== "" && isMissing(ref) ? createValidObject(ref, {}, labels) : []));
  return [...parents, ...objects, ...grants, ...namespaceStubs];
}

/** The labels by which listeners select namespaces. The old selector wins, so that a new one shows as a change. */
function selectedLabels(changes: readonly Change[]): Readonly<Record<string, string>> {
  const selectorsByListener = changes.flatMap((change) => {
    const { kind, object } = change;
    if ((kind !== "Gateway" && kind !== "ListenerSet") || object === undefined) return [];
    const sets = object.kind === "Gateway" ? object.spec.allowedListeners : undefined;
    return [
      ...object.spec.listeners.map(({ name, allowedRoutes }) => ({
        name,
        selector: allowedRoutes?.namespaces?.selector,
      })),
      { name: "", selector: sets?.namespaces?.selector },
    ].map(({ name, selector }) => [`${kindAndKey(change)} ${name}`, selector] as const);
  });
  const labels = [...new Map(selectorsByListener.toReversed()).values()].flatMap(
    ({ matchLabels = {}, matchExpressions = [] } = {}) => [
      ...matchExpressions
        .filter(({ operator }) => operator === "In" || operator === "Exists")
        .map(({ key, values = [] }) => [key, values[0] ?? ""] as const),
      ...Object.entries(matchLabels),
    ],
  );
  return Object.fromEntries(labels.filter(([key]) => key !== "kubernetes.io/metadata.name"));
}
