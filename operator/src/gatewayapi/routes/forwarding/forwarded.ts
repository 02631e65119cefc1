// Builds the variants of a backend's cluster that add its credentials and its standbys (failover backends). Only
// traffic that rules forward uses them; mirrors and the calls of filters use the plain cluster.
import type { Cluster } from "../../../core/ir/index.ts";
import type { Table } from "../../../core/lib/index.ts";
import {
  type BackendReader,
  type BackendView,
  credentialHeadersOf,
  failoverCluster,
  isSameDestination,
  parseBackendKey,
  sessionCluster,
  withCredentials,
} from "../../backends/index.ts";
import { filtersAtPort, type ServiceFilter, type ServiceFilters } from "../../filters/index.ts";
import { type Failover, isOfRequests, type Standby } from "./failover.ts";

const credentialsIn = (filters: readonly ServiceFilter[]) => filters.filter(({ isCredential }) => isCredential);

/** Gives a cluster the credentials among these filters. */
export function withBackendCredentials(cluster: Cluster, filters: readonly ServiceFilter[]): Cluster {
  const credentials = credentialsIn(filters).flatMap(({ extension }) => extension ?? []);
  return credentials.length === 0 ? cluster : { ...cluster, credentials };
}

/**
 * Adds the `usable` standbys to a backend that accepts raw connections. `ofRequests` are the standbys that the same
 * backend has for HTTP requests; if one of them is not usable here, the result has `lacksStandbys`.
 */
function forConnections(
  view: BackendView & { readonly kind: "service" },
  usable: readonly Standby[],
  ofRequests: readonly Standby[],
): BackendView {
  const { cluster } = view;
  const standbys = usable.map((each) => each.cluster);
  const isUsable = (each: Standby) => standbys.some(({ name }) => isSameDestination(name, each.cluster.name));
  const failover = standbys.length > 0 && { cluster: failoverCluster([cluster, ...standbys]), standbys, servers: [] };
  return {
    ...view,
    ...(failover && { forwarded: { cluster, failover } }),
    ...(!ofRequests.every(isUsable) && { lacksStandbys: true }),
  };
}

/** A backend's cluster with its credentials: under its own name, and as the variant that adds them. */
function credentialClusters(view: BackendView & { readonly kind: "service" }, filters: readonly ServiceFilter[]) {
  const own = view.enrolled?.receiver === "own" ? view.cluster : withBackendCredentials(view.cluster, filters);
  return {
    own,
    cluster: own.credentials ? { ...own, name: withCredentials(own.name, credentialHeadersOf(own)) } : own,
  };
}

/** Adds only credentials. This is for collectors, which have no standbys. */
export const withOwnCredentials =
  (read: BackendReader, serviceFilters: Table<ServiceFilters>): BackendReader =>
  (key) => {
    const view = read(key);
    if (view.kind === "invalid") return view;
    return { ...view, cluster: credentialClusters(view, filtersAtPort(serviceFilters, parseBackendKey(key))).cluster };
  };

/** Gives each backend its `forwarded`, if it has credentials or standbys. */
export const withForwarded =
  (read: BackendReader, serviceFilters: Table<ServiceFilters>, { standbysOf }: Failover): BackendReader =>
  (key) => {
    const view = read(key);
    if (view.kind === "invalid" || view.cluster.origin.kind === "HTTPFilter") return view;
    const { transport, ...backend } = parseBackendKey(key);
    const standbys = transport === "udp" ? undefined : standbysOf(backend, transport);
    if (!isOfRequests(transport))
      return standbys ? forConnections(view, standbys, standbysOf(backend, "http") ?? []) : view;
    const { own, cluster } = credentialClusters(view, filtersAtPort(serviceFilters, backend));
    if (!standbys?.length) return own.credentials ? { ...view, forwarded: { cluster } } : view;
    const others = standbys.map(({ cluster: of, filters, ...host }) => ({
      ...withBackendCredentials(of, filters),
      ...host,
    }));
    const forSessions = sessionCluster(cluster.name, own, others);
    const failover = {
      cluster: failoverCluster([own, ...others]),
      ...(forSessions && { forSessions }),
      standbys: standbys.map((each) => each.cluster),
      servers: standbys.flatMap(({ filters }) => credentialsIn(filters).flatMap(({ backends = [] }) => backends)),
    };
    return { ...view, forwarded: { cluster, failover } };
  };
