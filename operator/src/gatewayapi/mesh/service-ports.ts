// Selects the Service ports that a mesh route's parentRef means, and decides which route has precedence at each.
import type { Service, ServicePort } from "@gatewright/crd-types/core/v1";
import type { ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import { compareText, type Graph } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import { isServiceParent } from "../attach/index.ts";
import { createdAt } from "../created-at.ts";
import type { RouteKindName } from "../route-objects.ts";
import { carriesTls, portCarriesHttp } from "./port-protocol.ts";

/** `namespace/name` of the Service that a route of namespace `routeNamespace` refers to. */
export const parentServiceOf = ({ namespace, name }: ParentReference, routeNamespace: string): string =>
  objectKey(namespace === undefined || namespace === "" ? routeNamespace : namespace, name);

/** The cluster IPs of a Service. Headless and ExternalName Services have none. */
export const clusterIPsOf = ({ spec = {} }: Service): readonly string[] =>
  spec.type === "ExternalName"
    ? []
    : (spec.clusterIPs ?? [spec.clusterIP ?? ""]).filter((ip) => ip !== "" && ip !== "None");

/**
 * Whether a Service says that it is headless. A missing address does not mean that, because a Service in a file has
 * none yet.
 */
export const isHeadless = ({ spec }: Service): boolean => (spec?.clusterIP ?? spec?.clusterIPs?.[0]) === "None";

export const tcpPortsOf = (service: Service | undefined): readonly ServicePort[] =>
  (service?.spec?.ports ?? []).filter(({ protocol = "TCP" }) => protocol === "TCP");

export const selectedPorts = (all: readonly ServicePort[], { port, sectionName = "" }: ParentReference) =>
  all.filter((each) => (port === undefined || port === each.port) && (sectionName === "" || sectionName === each.name));

export const isTcpOrTlsRouteKind = (kind: RouteKindName): boolean => kind === "TCPRoute" || kind === "TLSRoute";

/**
 * The ports that a parentRef selects and that fit a kind of route. A port without a declared protocol carries HTTP if
 * the reference names it, or if it is the only one.
 */
export function portsCompatibleWithKind(
  kind: RouteKindName,
  all: readonly ServicePort[],
  ref: ParentReference,
): readonly ServicePort[] {
  const selected = selectedPorts(all, ref);
  if (kind === "TCPRoute") return selected;
  const isExplicit = ref.port !== undefined || (ref.sectionName ?? "") !== "" || all.length === 1;
  return selected.filter((port) =>
    kind === "TLSRoute" ? isExplicit || carriesTls(port) : (portCarriesHttp(port) ?? isExplicit),
  );
}

/** The route with precedence among those that a namespace attaches to a port: by kind (GEP-1294), then the oldest. */
export type PortClaims = (
  service: string,
  port: number,
  namespace: string,
) => { readonly kind: RouteKindName; readonly name?: string | undefined } | undefined;

type RouteWithParents = {
  readonly metadata: ObjectMeta;
  readonly spec: { readonly parentRefs?: readonly ParentReference[] };
};

export function createPortClaims(graph: Graph, { objects }: Store): PortClaims {
  const parentsOf = (route: RouteWithParents | undefined) => (route?.spec.parentRefs ?? []).filter(isServiceParent);
  const kinds = (["GRPCRoute", "HTTPRoute", "TLSRoute", "TCPRoute"] as const).map((kind) => ({
    kind,
    routes: graph.index<RouteWithParents>(`${kind}s of Services`, objects[kind], (route) => {
      const { namespace = "" } = route.metadata;
      return parentsOf(route).map((ref) => `${parentServiceOf(ref, namespace)} ${namespace}`);
    }),
  }));
  return (service, port, namespace) => {
    const all = tcpPortsOf(objects.Service.get(service));
    for (const { kind, routes } of kinds) {
      const selects = (ref: ParentReference) =>
        parentServiceOf(ref, namespace) === service &&
        portsCompatibleWithKind(kind, all, ref).some((each) => each.port === port);
      const isClaiming = (key: string) => parentsOf(objects[kind].get(key)).some(selects);
      const keys = [...(routes.get(`${service} ${namespace}`) ?? [])];
      if (!keys.some(isClaiming)) continue;
      // Routes for requests are merged, so none of them has precedence.
      if (!isTcpOrTlsRouteKind(kind)) return { kind };
      const [oldest] = keys
        .filter(isClaiming)
        .toSorted()
        .flatMap<RouteWithParents>((key) => objects[kind].get(key) ?? [])
        .toSorted((left, right) => compareText(createdAt(left), createdAt(right)));
      return { kind, name: oldest?.metadata.name };
    }
    return undefined;
  };
}
