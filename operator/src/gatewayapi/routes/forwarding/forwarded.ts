// Builds the variants of a backend's cluster that add its credentials and its standbys (failover backends). Only
// traffic that rules forward uses them; mirrors and the calls of filters use the plain cluster.
import type { Cluster } from "../../../core/ir/index.ts";
import type { Table } from "../../../core/lib/index.ts";
import {
  type BackendReader,
  type BackendView,
  credentialHeadersOf,
  credentialsClusterName,
  failoverCluster,
  isSameDestination,
  parseBackendKey,
  sessionFailoverCluster,
} from "../../backends/index.ts";
import { filtersAtPort, type ServiceFilter, type ServiceFilters } from "../../filters/index.ts";
import { type Failover, type FailoverBackend, isHttpTransport } from "./failover.ts";

const credentialsIn = (filters: readonly ServiceFilter[]) => filters.filter(({ isCredential }) => isCredential);

/** Gives a cluster the credentials among these filters. */
export function withBackendCredentials(cluster: Cluster, filters: readonly ServiceFilter[]): Cluster {
  const credentials = credentialsIn(filters).flatMap(({ extension }) => extension ?? []);
  return credentials.length === 0 ? cluster : { ...cluster, credentials };
}

/**
 * Adds the `usable` standbys to a backend that accepts raw connections. `httpStandbys` are the standbys that the same
 * backend has for HTTP requests; if one of them is not usable here, the result has `lacksStandbys`.
 */
function withTcpFailover(
  view: BackendView & { readonly kind: "service" },
  usable: readonly FailoverBackend[],
  httpStandbys: readonly FailoverBackend[],
): BackendView {
  const { cluster } = view;
  const standbys = usable.map((each) => each.cluster);
  const isUsable = (each: FailoverBackend) => standbys.some(({ name }) => isSameDestination(name, each.cluster.name));
  const failover = standbys.length > 0 && { cluster: failoverCluster([cluster, ...standbys]), standbys, servers: [] };
  return {
    ...view,
    ...(failover && { forwarded: { cluster, failover } }),
    ...(!httpStandbys.every(isUsable) && { lacksStandbys: true }),
  };
}

/** A backend's cluster with its credentials: under its own name, and as the variant that adds them. */
function credentialClusters(view: BackendView & { readonly kind: "service" }, filters: readonly ServiceFilter[]) {
  const own = view.enrolled?.receiver === "own" ? view.cluster : withBackendCredentials(view.cluster, filters);
  return {
    own,
    cluster: own.credentials ? { ...own, name: credentialsClusterName(own.name, credentialHeadersOf(own)) } : own,
  };
}

/**
 * Wraps a backend reader, so that each cluster adds its backend's credentials. This is for telemetry collectors, which
 * have no standbys.
 */
export const readerWithCredentials =
  (read: BackendReader, serviceFilters: Table<ServiceFilters>): BackendReader =>
  (key) => {
    const view = read(key);
    if (view.kind === "invalid") return view;
    return { ...view, cluster: credentialClusters(view, filtersAtPort(serviceFilters, parseBackendKey(key))).cluster };
  };

/**
 * Wraps a backend reader, so that a backend with credentials or standbys has the cluster variants for them in its field
 * `forwarded`.
 */
export const readerWithFailover =
  (read: BackendReader, serviceFilters: Table<ServiceFilters>, { standbysOf }: Failover): BackendReader =>
  (key) => {
    const view = read(key);
    if (view.kind === "invalid" || view.cluster.origin.kind === "HTTPFilter") return view;
    const { transport, ...backend } = parseBackendKey(key);
    const standbys = transport === "udp" ? undefined : standbysOf(backend, transport);
    if (!isHttpTransport(transport))
      return standbys ? withTcpFailover(view, standbys, standbysOf(backend, "http") ?? []) : view;
    const { own, cluster } = credentialClusters(view, filtersAtPort(serviceFilters, backend));
    if (!standbys?.length) return own.credentials ? { ...view, forwarded: { cluster } } : view;
    const standbyClusters = standbys.map(({ cluster: of, filters, ...host }) => ({
      ...withBackendCredentials(of, filters),
      ...host,
    }));
    const forSessions = sessionFailoverCluster(cluster.name, own, standbyClusters);
    const failover = {
      cluster: failoverCluster([own, ...standbyClusters]),
      ...(forSessions && { forSessions }),
      standbys: standbys.map((each) => each.cluster),
      servers: standbys.flatMap(({ filters }) => credentialsIn(filters).flatMap(({ backends = [] }) => backends)),
    };
    return { ...view, forwarded: { cluster, failover } };
  };
