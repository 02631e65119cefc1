// Builds the cluster for a server that a filter calls by URL and not by a Service, such as an OAuth token endpoint.
import { isIP } from "node:net";
import { type Cluster, originAt, type UpstreamTls } from "../../core/ir/index.ts";
import { type Graph, hostAndPortOf, type ProxyChoice, type Table } from "../../core/lib/index.ts";
import { type ServerUrl, serverUrlOf } from "../../filters/index.ts";
import {
  type BackendReader,
  filterOfUrlBackend,
  hostnameProblem,
  inClusterDnsNamesOf,
  urlBackend,
  urlBackendKey,
} from "../backends/index.ts";
import type { Problem } from "../problem.ts";
import { currentCaBundle, deadlineOfBundle } from "../trust/index.ts";
import type { FilterView } from "../views.ts";
import type { FilterInputs } from "./fetch-authorities.ts";
import { providersOf } from "./providers.ts";

const isLoopback = (host: string): boolean =>
  host === "localhost" || host === "::1" || (isIP(host) === 4 && host.startsWith("127."));

/** `key` is the HTTPFilter's. The host must satisfy the rules for ExternalNames, but files may name loopback. */
export function translateUrlServer(
  key: string,
  { field, url, authorities }: ServerUrl,
  inputs: FilterInputs,
  backend = urlBackendKey(key),
): Cluster | Problem {
  const { settings, store } = inputs;
  const problem = (reason: string, why: string) => ({ reason, field, message: `Envoy cannot call ${url}: ${why}` });
  const parsed = URL.parse(url);
  if (parsed === null) return problem("Invalid", "it is not a URL");
  const { hostname, port } = hostAndPortOf(parsed);
  const isTls = parsed.protocol === "https:";
  const isLocal = settings.isOnlyController === true && isLoopback(hostname) && !(isTls && isIP(hostname));
  if (!isLocal && hostnameProblem(hostname, inClusterDnsNamesOf(store, settings.clusterDomain)))
    return problem("RefNotPermitted", "its host is not a DNS name outside the cluster; name a Service in backendRef");
  if (!isLocal && !isTls) return problem("Invalid", "it does not use TLS; use https, or name a Service in backendRef");
  const proxy = settings.outbound?.proxyOf(parsed) ?? { kind: "direct" };
  if (proxy.kind === "invalid") return problem("Invalid", `the operator's ${proxy.message}`);
  const current = (bundle: string | undefined) => bundle && currentCaBundle(bundle, inputs.clock?.get("now"));
  const trusted = current(operatorCaBundle(inputs, proxy));
  return {
    name: `${backend}|${parsed.host}`,
    origin: originAt("HTTPFilter", key),
    endpoints: { kind: "dns", hostname, port, ...tunnelOf(proxy, trusted) },
    protocol: "http1",
    connectTimeoutMs: 5_000,
    // A tunnel begins at a Unix socket, which has no TCP keepalive.
    ...(proxy.kind === "proxy" && { keepaliveMs: 0 }),
    ...(isTls && { tls: upstreamTlsFor(hostname, current(authorities) ?? trusted) }),
  };
}

const upstreamTlsFor = (hostname: string, pem: string | undefined): UpstreamTls => ({
  serverName: hostname,
  authorities: pem === undefined ? { kind: "system" } : { kind: "bundle", pem },
  subjectAltNames: [{ kind: "dns", value: hostname }],
});

/**
 * The CAs that the operator trusts, if Envoy's image may lack one of them. For example, a TLS-intercepting forward
 * proxy signs all certificates with its own CA.
 */
function operatorCaBundle(
  { settings: { outbound }, fetchAuthorities }: FilterInputs,
  proxy: ProxyChoice,
): string | undefined {
  const added = fetchAuthorities?.() ?? "";
  if (outbound === undefined || (outbound.hasUsualAuthorities && added === "" && proxy.kind === "direct"))
    return undefined;
  return outbound.authorities() + added;
}

const tunnelOf = (proxy: ProxyChoice, authorities = "") =>
  proxy.kind === "proxy" && { tunnel: { ...proxy, ...(proxy.isTls && { authorities }) } };

/** Adds the server that the filter calls by URL, if it has one. */
export function withUrlServer(key: string, view: FilterView & { kind: "valid" }, inputs: FilterInputs): FilterView {
  const url = serverUrlOf(view);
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

/** The next time at which the trusted CAs change for the servers that an HTTPFilter calls by URL. */
export const createUrlCaDeadlines = (
  graph: Graph,
  { clock, settings, fetchAuthorities }: FilterInputs,
  filters: Table<FilterView>,
): Table<number> =>
  graph.map("urlDeadlines", {
    from: filters,
    compute: (view) => {
      if (view.kind !== "valid") return undefined;
      const servers = [
        { cluster: view.urlCluster, own: serverUrlOf(view)?.authorities },
        ...providersOf(view).map(({ fallback, fetchSpec }) => ({
          cluster: fallback?.cluster,
          own: fetchSpec.authorities,
        })),
      ].filter(({ cluster }) => cluster?.tls?.authorities.kind === "bundle");
      if (servers.length === 0) return undefined;
      const bundles = servers.map(
        ({ own }) => own ?? (settings.outbound?.authorities() ?? "") + (fetchAuthorities?.() ?? ""),
      );
      return deadlineOfBundle(bundles.join(""), clock?.get("now") ?? Infinity);
    },
  });
