import { kinds } from "@gatewright/crd-types";
import type { Gateway, HTTPRoute } from "@gatewright/crd-types/gateway/v1";
import { coversHostname } from "../../../gatewayapi/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { warning } from "../result.ts";

/** From this many hostnames on, Envoy's rebuild of a route table dominates the time that a change takes. */
const manyHosts = 1_000;

/** Suggests split route tables for listeners with many hostnames. Many routes of one hostname would stay in one part. */
export const checkRouteTables: DoctorCheck = async ({ served, reader }) => {
  const largeListeners = ((await served())?.gateways ?? []).flatMap((gateway) =>
    (gateway.status?.listeners ?? [])
      .filter(({ attachedRoutes }) => attachedRoutes >= manyHosts)
      .filter(({ conditions }) => !conditions.some(({ type }) => type === "SplitRouteTable"))
      .map(({ name }) => ({ gateway, listener: name })),
  );
  if (largeListeners.length === 0) return [];
  const routes = await reader.list<HTTPRoute>(resourcePathOf(kinds.HTTPRoute));
  return largeListeners.flatMap(({ gateway, listener }) => {
    const { size } = attachedHostnames(gateway, listener, routes);
    if (size < manyHosts) return [];
    const { namespace, name } = gateway.metadata;
    return warning(
      `listener ${listener} of Gateway ${namespace}/${name} has ${size} hostnames, and Envoy rebuilds all of them for each changed route`,
      "set spec.proxy.splitRouteTables: {} in the MeshConfig of the Gateway or its class",
    );
  });
};

/** The exact hostnames that routes ask a listener for, and that it admits. */
function attachedHostnames(
  { metadata, spec }: Gateway,
  listener: string,
  routes: readonly HTTPRoute[],
): ReadonlySet<string> {
  const listenerHostname = spec.listeners.find(({ name }) => name === listener)?.hostname ?? "*";
  const isAdmitted = (host: string) => !host.startsWith("*") && coversHostname(listenerHostname, host);
  const isAttached = (route: HTTPRoute) =>
    route.spec.parentRefs?.some(
      ({ kind = "Gateway", namespace = route.metadata.namespace, name, sectionName = listener }) =>
        kind === "Gateway" && namespace === metadata.namespace && name === metadata.name && sectionName === listener,
    );
  return new Set(routes.filter(isAttached).flatMap((route) => route.spec.hostnames?.filter(isAdmitted) ?? []));
}
