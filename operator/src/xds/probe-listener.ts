// The bootstrap listener for the kubelet's readiness probe and preStop hook, and for Prometheus scrapes.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import {
  type ClusterSchema,
  Cluster_DiscoveryType,
} from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import type { AddressSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/address_pb";
import type { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import type { RouteSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import { LuaPerRouteSchema, LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { RouterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/router/v3/router_pb";
import { HttpConnectionManagerSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import { inlineSource } from "../filters/index.ts";
import { type Init, packAny } from "../core/proto/index.ts";
import { proxyProtocol } from "./listeners/proxy-protocol.ts";
import { typedFilter } from "./typed-config.ts";
import { onlyEndpointAt, socketAddress } from "./socket.ts";
import { crashDumpRemoval } from "./crash-dump.ts";

const adminCluster = "gatewright-admin";
const probeListenerName = "gatewright-probes";

/** The only paths of the admin interface that are public. */
const publicAdminPaths = ["/ready", "/stats/prometheus"];

/**
 * The admin path that starts draining. From then on, each response asks its client to reconnect, and `health_check`
 * filters return 503. Listeners stay open, because load balancers may still send new connections.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/operations/admin#post--healthcheck-fail
 *
 * Envoy ignores the query. It holds the hook's path, which makes this path as hard to guess as that one.
 */
const drainPath = ({ path }: DrainHook): string => `/healthcheck/fail?${encodeURIComponent(path)}`;

/**
 * The paths that the admin interface serves. They are limited, because users' code and filters run in this Envoy, which
 * has a cluster for that interface.
 */
export const adminPaths = (drain: DrainHook | undefined): Init<typeof StringMatcherSchema>[] => [
  ...publicAdminPaths.map((path) => ({ matchPattern: { case: "prefix", value: path } }) as const),
  ...(drain === undefined ? [] : [{ matchPattern: { case: "exact", value: drainPath(drain) } } as const]),
];

export type ProbeOptions = {
  /** A port that serves `/ready` and `/stats/prometheus` without authentication. Default: none. */
  readonly probePort?: number;
  /** The address on which `probePort` is bound. By default, it is all addresses. */
  readonly probeAddress?: string;
  /**
   * Set if IPv6 is the primary family: that of the pod's first address, where probes arrive, and of the operator's
   * Service.
   */
  readonly prefersIPv6?: boolean;
  /** A path on the probe port that drains Envoy. Without it, the caller must drain Envoy in another way. */
  readonly drain?: DrainHook;
  /** Set if no program filters Envoy's log. It needs `probePort`, and the argument `--log-path`. */
  readonly dropsCrashDump?: boolean;
};

/** The hook that drains a proxy before it is stopped. */
type DrainHook = {
  /** A GET of this path starts draining. The kubelet supports no other method. */
  readonly path: string;
  /** How long the response is delayed. The kubelet waits for it and then stops Envoy. */
  readonly seconds: number;
};

const luaFilter = "envoy.filters.http.lua";
const faultFilter = "envoy.filters.http.fault";

const startDrainScript = (hook: DrainHook): string => `
function envoy_on_request(handle)
  local headers = {[":method"] = "POST", [":path"] = "${drainPath(hook)}", [":authority"] = "admin"}
  handle:httpCall("${adminCluster}", headers, "", 1000)
end
`;

/**
 * A script that keeps a draining Envoy ready, because kube-proxy falls back to terminating pods only while they are
 * ready.
 */
const stayReadyScript = `
function envoy_on_response(handle)
  local body = handle:body(true)
  if body:getBytes(0, body:length()) == "DRAINING\\n" then
    handle:headers():replace(":status", "200")
  end
end
`;

const luaRouteConfig = (source: string) => ({
  [luaFilter]: packAny(LuaPerRouteSchema, { override: { case: "sourceCode", value: inlineSource(source) } }),
});

function drainRoute(hook: DrainHook): Init<typeof RouteSchema> {
  const { path, seconds } = hook;
  return {
    match: { pathSpecifier: { case: "path", value: path } },
    action: { case: "directResponse", value: { status: 200 } },
    typedPerFilterConfig: {
      ...luaRouteConfig(startDrainScript(hook)),
      [faultFilter]: packAny(HTTPFaultSchema, {
        delay: {
          faultDelaySecifier: { case: "fixedDelay", value: durationFromMs(seconds * 1_000) },
          percentage: { numerator: 100 },
        },
      }),
    },
  };
}

/**
 * The two filters that drain Envoy: a script makes the call, and a fault filter then delays the response. Both act only
 * on routes that configure them.
 */
const drainFilters = () => [
  typedFilter(luaFilter, packAny(LuaSchema, {})),
  typedFilter(faultFilter, packAny(HTTPFaultSchema, {})),
];

/** By default it binds all addresses. It does not drain, because probes continue until shutdown. */
export function probeListener(
  port: number,
  { probeAddress: address, prefersIPv6, drain, dropsCrashDump }: ProbeOptions,
): Init<typeof ListenerSchema> {
  const route = (path: string): Init<typeof RouteSchema> => ({
    match: { pathSpecifier: { case: "path", value: path } },
    action: { case: "route", value: { clusterSpecifier: { case: "cluster", value: adminCluster } } },
    ...(drain !== undefined && path === "/ready" && { typedPerFilterConfig: luaRouteConfig(stayReadyScript) }),
  });
  const manager = packAny(HttpConnectionManagerSchema, {
    statPrefix: probeListenerName,
    // The admin interface does not use request IDs.
    generateRequestId: false,
    routeSpecifier: {
      case: "routeConfig",
      value: {
        name: probeListenerName,
        virtualHosts: [
          {
            name: probeListenerName,
            domains: ["*"],
            typedPerFilterConfig: dropsCrashDump ? crashDumpRemoval() : {},
            routes: [...publicAdminPaths.map(route), ...(drain === undefined ? [] : [drainRoute(drain)])],
          },
        ],
      },
    },
    // The response to `drain` may take longer than the 5 minutes that are Envoy's default.
    streamIdleTimeout: durationFromMs(0),
    httpFilters: [
      ...(drain === undefined ? [] : drainFilters()),
      typedFilter("envoy.filters.http.router", packAny(RouterSchema, { suppressEnvoyHeaders: true })),
    ],
  });
  return {
    name: probeListenerName,
    // Binds "::" only in a pod with IPv6, because that address cannot be bound if IPv6 is disabled.
    address: socketAddress(
      prefersIPv6 && address === undefined
        ? { address: "::", port, ipv4Compat: true }
        : { address: address ?? "0.0.0.0", port },
    ),
    // A load balancer sends its PROXY header with health checks too. No route here trusts an address.
    listenerFilters: [...proxyProtocol("optional")],
    // Probes are exempt from overload limits. Otherwise overload would make all proxies unready at once, and hide their
    // metrics.
    bypassOverloadManager: true,
    ignoreGlobalConnLimit: true,
    filterChains: [
      {
        filters: [typedFilter("envoy.filters.network.http_connection_manager", manager)],
      },
    ],
  };
}

export function adminUpstream(address: Init<typeof AddressSchema>): Init<typeof ClusterSchema> {
  return {
    name: adminCluster,
    clusterDiscoveryType: { case: "type", value: Cluster_DiscoveryType.STATIC },
    connectTimeout: durationFromMs(1_000),
    loadAssignment: { clusterName: adminCluster, endpoints: onlyEndpointAt(address) },
  };
}
