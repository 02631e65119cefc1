// A server that a filter calls by its URL has no Service, so the HTTPFilter's key identifies that backend.
import { isIP } from "node:net";
import { type Cluster, originAt } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { type ServerUrl, urlOf } from "../../filters/index.ts";
import {
  type BackendReader,
  clusterNamesIn,
  filterOfUrlBackend,
  hostnameProblem,
  urlBackend,
  urlBackendKey,
} from "../backends/index.ts";
import type { Inputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import type { FilterView } from "../views.ts";

const isLoopback = (host: string): boolean =>
  host === "localhost" || host === "::1" || (isIP(host) === 4 && host.startsWith("127."));

/**
 * Builds the cluster for a URL that the HTTPFilter `key` calls. The host must satisfy the rules for ExternalNames, but
 * objects from files may also name loopback.
 */
export function translateUrlServer(
  key: string,
  { field, url, authorities }: ServerUrl,
  { settings, store }: Inputs,
  backend = urlBackendKey(key),
): Cluster | Problem {
  const problem = (reason: string, why: string) => ({ reason, field, message: `Envoy cannot call ${url}: ${why}` });
  const parsed = URL.parse(url);
  if (parsed === null) return problem("Invalid", "it is not a URL");
  const hostname = parsed.hostname.replaceAll(/^\[|\]$/g, "");
  const isTls = parsed.protocol === "https:";
  const isLocal = settings.isOnlyController === true && isLoopback(hostname) && !(isTls && isIP(hostname));
  if (!isLocal && hostnameProblem(hostname, clusterNamesIn(store, settings.clusterDomain)))
    return problem("RefNotPermitted", "its host is no DNS name outside the cluster; name a Service in backendRef");
  if (!isLocal && !isTls) return problem("Invalid", "it has no TLS; use https, or name a Service in backendRef");
  const port = Number(parsed.port || (isTls ? 443 : 80));
  return {
    name: `${backend}|${parsed.host}`,
    origin: originAt("HTTPFilter", key),
    endpoints: { kind: "dns", hostname, port },
    protocol: "http1",
    connectTimeoutMs: 5_000,
    ...(isTls && {
      tls: {
        serverName: hostname,
        authorities: authorities === undefined ? { kind: "system" } : { kind: "bundle", pem: authorities },
        subjectAltNames: [{ kind: "dns", value: hostname }],
      },
    }),
  };
}

/** Adds the server that the filter calls by URL, if it has one. */
export function withUrlServer(key: string, view: FilterView & { kind: "valid" }, inputs: Inputs): FilterView {
  const url = urlOf(view);
  if (url === undefined) return view;
  const { servers = [], providers } = view;
  const cluster = translateUrlServer(key, url, inputs);
  if ("reason" in cluster)
    return { kind: "invalid", reason: cluster.reason, problems: [cluster], ...(providers && { providers }) };
  const server = { cluster: cluster.name, authority: new URL(url.url).host, backend: urlBackendKey(key) };
  return { ...view, urlCluster: cluster, servers: [...servers, server] };
}

/** An index whose keys are those of the backends that are called by URL. */
export const indexUrlBackends = (graph: Graph, filters: Table<FilterView>): Table<unknown> =>
  graph.index("urlBackends", filters, (view, key) => (urlClusterOf(view) ? [urlBackendKey(key)] : []));

const urlClusterOf = (view: FilterView | undefined): Cluster | undefined =>
  view?.kind === "valid" ? view.urlCluster : undefined;

/** Extends a reader of backends so that it also resolves the servers that filters call by URL. */
export const withUrlBackends =
  (read: BackendReader, filters: Table<FilterView>): BackendReader =>
  (key) => {
    const filter = filterOfUrlBackend(key);
    const cluster = filter === undefined ? undefined : urlClusterOf(filters.get(filter));
    return cluster ? urlBackend(cluster) : read(key);
  };
