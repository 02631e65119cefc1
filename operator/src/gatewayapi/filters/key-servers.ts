// Builds the fallback clusters from which Envoy itself fetches a provider's JWKS if no operator responds.
//
// Envoy gets only a URL at which the operator has found keys, and only one that a route could reach too. Filters with
// equal settings share a cluster, since each would load its own copy of the CAs.
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { providerStateKey } from "../../core/ir/index.ts";
import { type BackendReader, filterOfUrlBackend, urlBackend, urlBackendKey } from "../backends/index.ts";
import type { FilterView, ProviderUse } from "../views.ts";
import type { FilterInputs } from "./fetch-authorities.ts";
import { providersOf } from "./providers.ts";
import { translateUrlServer } from "./url-server.ts";

/** Adds the fallback URL. If Envoy may not call it, the HTTPFilter `filter` stays valid without one. */
export function withJwksFallback(filter: string, use: ProviderUse, inputs: FilterInputs): ProviderUse {
  const { field, fetchSpec, backend } = use;
  const url = inputs.providers?.get(providerStateKey(fetchSpec))?.provider?.keysUrl;
  if (url === undefined) return use;
  if (backend !== undefined) return { ...use, fallback: { ...backend, url } };
  const key = urlBackendKey(fetchSpec.id);
  const cluster = translateUrlServer(filter, { field, url, authorities: fetchSpec.authorities }, inputs, key);
  return "reason" in cluster ? { ...use, noFallback: cluster.message } : { ...use, fallback: { key, cluster, url } };
}

const urlFallbacksOf = (view: FilterView | undefined) =>
  providersOf(view).flatMap(({ backend, fallback }) => (backend === undefined && fallback ? [fallback] : []));

/** Extends a reader of backends with the JWKS servers that are named by a URL and not by a Service. */
export function withJwksServers(graph: Graph, read: BackendReader, filters: Table<FilterView>): BackendReader {
  const users = graph.index("keyServers", filters, (view) => urlFallbacksOf(view).map(({ key }) => key));
  return (key) => {
    const [first] = filterOfUrlBackend(key) === undefined ? [] : [...(users.get(key) ?? [])].toSorted(compareText);
    const server =
      first === undefined ? undefined : urlFallbacksOf(filters.get(first)).find((each) => each.key === key);
    return server ? urlBackend(server.cluster) : read(key);
  };
}
