// Says which Gateways an object can affect. It reads only the store, since it is asked when translation has failed.
import { nodesConfiguration } from "../../core/ir/index.ts";
import { type Fields, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { namespaceOf, objectKey } from "../../core/kubernetes-facts/index.ts";
import type { Store } from "../../core/store/index.ts";
import { type ObjectName, routeKinds } from "./bug-stand-ins.ts";

export type Objects = Pick<Store, "objects"> & { readonly rootNamespace: string };

export const isRoute = ({ kind }: ObjectName): boolean => routeKinds.some((each) => each === kind);

export const namesParents = (name: ObjectName): boolean =>
  isRoute(name) || name.kind === "ListenerSet" || name.kind === "Gateway";

const specOf = ({ objects }: Objects, { kind, key }: ObjectName) => fieldsOf(fieldsOf(objects[kind].get(key))["spec"]);

export const parentRefsOf = (store: Objects, name: ObjectName): readonly Fields[] => {
  const { parentRefs, parentRef } = specOf(store, name);
  return listOf(parentRefs ?? [parentRef ?? []].flat()).map(fieldsOf);
};

/** The configurations that a route or ListenerSet joins by one reference. */
export function reachOfParent(store: Objects, child: ObjectName, { kind, namespace, name }: Fields): readonly string[] {
  const key = objectKey(textOf(namespace) || namespaceOf(child.key), textOf(name));
  if (kind === "Service") return [nodesConfiguration];
  return kind === "ListenerSet" && child.kind !== kind ? reachOf(store, { kind, key }) : [key];
}

/** An object of a namespace affects only the Gateways that objects of that namespace, or of those it trusts, join. */
function reachOfNamespace(store: Objects, namespace: string): readonly string[] {
  const { ReferenceGrant, GatewayClass } = store.objects;
  const namespaces = new Set([namespace]);
  const grants = Map.groupBy(ReferenceGrant.keys(), namespaceOf);
  for (const each of namespaces)
    for (const key of grants.get(each) ?? [])
      for (const from of ReferenceGrant.get(key)?.spec.from ?? []) namespaces.add(from.namespace);
  const members = (["Gateway", "ListenerSet", ...routeKinds] as const).flatMap((kind) =>
    [...store.objects[kind].keys()].filter((key) => namespaces.has(namespaceOf(key))).map((key) => ({ kind, key })),
  );
  const classes = [...GatewayClass.keys()]
    .filter((key) => namespaces.has(GatewayClass.get(key)?.spec.parametersRef?.namespace ?? ""))
    .map((key) => ({ kind: "GatewayClass", key }) as const);
  const reach = [...members, ...classes].flatMap((member) => reachOf(store, member));
  return namespaces.has(store.rootNamespace) ? reachOf(store, undefined) : [...reach, nodesConfiguration];
}

/** The keys of the configurations that an object can affect, whether or not they are ours. Without an object: all. */
export function reachOf(store: Objects, name: ObjectName | undefined): readonly string[] {
  const { Gateway, ListenerSet } = store.objects;
  const gatewaysWith = (has: (spec: Fields) => unknown) =>
    [...Gateway.keys()].filter((key) => has(specOf(store, { kind: "Gateway", key })));
  if (name?.kind === "Gateway") return [name.key];
  if (name?.kind === "XMesh") return [nodesConfiguration];
  if (name?.kind === "GatewayClass")
    return [...gatewaysWith(({ gatewayClassName }) => gatewayClassName === name.key), nodesConfiguration];
  if (name?.kind === "Namespace") {
    const selects = (spec: unknown) => JSON.stringify(spec).includes('"from":"Selector"');
    const sets = [...ListenerSet.keys()].filter((key) => selects(ListenerSet.get(key)?.spec));
    return [...gatewaysWith(selects), ...sets.flatMap((key) => reachOf(store, { kind: "ListenerSet", key }))];
  }
  if (name === undefined || namespaceOf(name.key) === "") return [...Gateway.keys(), nodesConfiguration];
  if (!namesParents(name)) return reachOfNamespace(store, namespaceOf(name.key));
  return [
    ...parentRefsOf(store, name).flatMap((ref) => reachOfParent(store, name, ref)),
    ...(specOf(store, name)["useDefaultGateways"] === "All" ? gatewaysWith(({ defaultScope }) => defaultScope) : []),
  ];
}
