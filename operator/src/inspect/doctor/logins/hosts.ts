// Finds the listeners and hosts at which an OIDC filter is used, from the statuses of routes.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { Gateway, HTTPRoute, ListenerSet, ParentReference } from "@gatewright/crd-types/gateway/v1";
import { objectKey, storeKeyOf } from "../../../core/store/index.ts";
import { anyHost, coversHostname, selectsLabels } from "../../../gatewayapi/index.ts";

export type RoutesAndParents = {
  readonly routes: readonly HTTPRoute[];
  readonly parents: readonly (Gateway | ListenerSet)[];
};

/** A listener and a host at which browsers reach an OIDC filter. */
export type LoginHost = {
  readonly gateway: string;
  readonly host: string;
  readonly protocol: string;
  readonly port: number;
};

export function findLoginHosts(filter: HTTPFilter, { routes, parents }: RoutesAndParents): readonly LoginHost[] {
  const filterTargets = (kind: string, key: string, listener?: string) =>
    (filter.spec.targetRefs ?? []).some(
      (ref) =>
        (ref.kind ?? "Service") === kind &&
        objectKey(filter.metadata.namespace ?? "", ref.name) === key &&
        (listener === undefined || (ref.sectionName || listener) === listener),
    );

  const isSelected = ({ kind, metadata }: HTTPRoute | Gateway | ListenerSet) =>
    metadata.namespace === filter.metadata.namespace &&
    (filter.spec.targetSelectors ?? []).some(
      (selector) => selector.kind === kind && selectsLabels(selector, metadata.labels),
    );

  function routeUsesFilter(route: HTTPRoute): boolean {
    const {
      metadata: { namespace = "" },
      spec,
    } = route;
    if (filterTargets("HTTPRoute", storeKeyOf(route)) || isSelected({ ...route, kind: "HTTPRoute" })) return true;
    const backends = (spec.rules ?? []).flatMap(({ backendRefs = [] }) => backendRefs);
    return (
      backends.some((ref) => filterTargets(ref.kind ?? "Service", objectKey(ref.namespace ?? namespace, ref.name))) ||
      [...(spec.rules ?? []), ...backends]
        .flatMap(({ filters = [] }) => filters)
        .some(
          ({ extensionRef: ref }) =>
            ref?.kind === "HTTPFilter" && objectKey(namespace, ref.name) === storeKeyOf(filter),
        )
    );
  }

  function hostsAtParent(route: HTTPRoute, ref: ParentReference): readonly LoginHost[] {
    const key = objectKey(ref.namespace ?? route.metadata.namespace ?? "", ref.name);
    const parent = parents.find((each) => each.kind === (ref.kind ?? "Gateway") && storeKeyOf(each) === key);
    if (parent === undefined) return [];
    const gateway = gatewayOf(parent);
    return parent.spec.listeners.flatMap(({ name, port, protocol, hostname = anyHost }) => {
      const isAttached = /^HTTPS?$/.test(protocol) && (ref.sectionName ?? name) === name && (ref.port ?? port) === port;
      const isUsed =
        filterTargets(parent.kind, key, name) ||
        filterTargets("Gateway", gateway, name) ||
        routeUsesFilter(route) ||
        parents.some(
          (each) => (each === parent || (each.kind === "Gateway" && storeKeyOf(each) === gateway)) && isSelected(each),
        );
      return (isAttached && isUsed ? (route.spec.hostnames ?? [anyHost]) : [])
        .flatMap((candidate) =>
          coversHostname(hostname, candidate) ? candidate : coversHostname(candidate, hostname) ? hostname : [],
        )
        .map((host) => ({ gateway, host, protocol, port }));
    });
  }

  return routes.flatMap((route) =>
    (route.status?.parents ?? [])
      .filter(({ conditions }) => conditions.some(({ type, status }) => type === "Accepted" && status === "True"))
      .flatMap(({ parentRef }) => hostsAtParent(route, parentRef)),
  );
}

const gatewayOf = (parent: Gateway | ListenerSet): string =>
  parent.kind === "Gateway"
    ? storeKeyOf(parent)
    : objectKey(parent.spec.parentRef.namespace ?? parent.metadata.namespace ?? "", parent.spec.parentRef.name);

/** The origins that browsers may use for each exact host. HTTP-only hosts also get https: a proxy may end TLS. */
export function browserOrigins(loginHosts: readonly LoginHost[]): readonly (readonly string[])[] {
  const exactHosts = loginHosts.filter(({ host }) => !host.startsWith("*"));
  return [...Map.groupBy(exactHosts, ({ host }) => host)].map(([host, hostListeners]) => {
    const candidate = hostListeners.map(({ protocol, port }) => new URL(`${protocol}://${host}:${port}`).origin);
    const secure = candidate.filter((origin) => origin.startsWith("https:"));
    return [...new Set(secure.length > 0 ? secure : [`https://${host}`, ...candidate])];
  });
}
