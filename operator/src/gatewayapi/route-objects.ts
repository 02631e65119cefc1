// Looks up routes of all five kinds by one key, so that later steps can keep them in one table.
import type { Graph, Table } from "../core/lib/index.ts";
import type { Store, StoredKinds } from "../core/store/index.ts";

const prefixedKinds = ["GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"] as const;

export type RouteKindName = "HTTPRoute" | (typeof prefixedKinds)[number];

/**
 * The `uid` of a placeholder Gateway or HTTPFilter, which a command creates if its files lack the real object. The real
 * object may have guards, so the placeholder makes no rule fail closed. No object in a cluster can have this `uid`.
 */
export const placeholderUid = "stand-in";

export type RouteObject = {
  readonly [K in RouteKindName]: { readonly kind: K; readonly object: StoredKinds[K] };
}[RouteKindName];

/** The key of a route in tables of all kinds: its object key, prefixed with the kind except for HTTPRoutes. */
export const routeKey = (kind: RouteKindName, key: string): string => (kind === "HTTPRoute" ? key : `${kind} ${key}`);

export function parseRouteKey(text: string): { readonly kind: RouteKindName; readonly key: string } {
  const spaceIndex = text.indexOf(" ");
  const kind = prefixedKinds.find((other) => other === text.slice(0, Math.max(spaceIndex, 0)));
  return kind === undefined ? { kind: "HTTPRoute", key: text } : { kind, key: text.slice(spaceIndex + 1) };
}

export type RouteObjects = {
  /** Tables that together have the keys of all routes. */
  readonly keys: readonly Table<unknown>[];
  readonly get: (routeKey: string) => RouteObject | undefined;
};

export function createRouteObjects(graph: Graph, { objects }: Store): RouteObjects {
  const keysOf = (kind: (typeof prefixedKinds)[number]) =>
    graph.index<{ readonly kind?: string }>(`${kind} route keys`, objects[kind], (_, key) => [routeKey(kind, key)]);
  function read<K extends RouteKindName>(kind: K, key: string): Extract<RouteObject, { kind: K }> | undefined;
  function read(kind: RouteKindName, key: string) {
    const object = objects[kind].get(key);
    return object && { kind, object };
  }
  return {
    keys: [objects.HTTPRoute, ...prefixedKinds.map(keysOf)],
    get: (prefixedKey) => {
      const { kind, key } = parseRouteKey(prefixedKey);
      return read(kind, key);
    },
  };
}

/** The label by which a route's author declares that unauthenticated clients may reach its backends. */
export const publicLabel = "gatewright.dev/public";
