import { hash } from "node:crypto";
import { HTTPFilterReasonKeysUnavailable } from "@gatewright/crd-types/config/v1";
import {
  type Endpoints,
  type Provider,
  type WantedProvider,
  type ProviderState,
  providerStateKey,
  tenantPlaceholder,
} from "../../core/ir/index.ts";
import { type Graph, namespaceOf, parsePem, type Table } from "../../core/lib/index.ts";
import { keyTimesOf, type ProviderRef, standInProvider, usesDiscovery, type ValueReader } from "../../filters/index.ts";
import { formatBackendKey, type Resolve } from "../backends/index.ts";
import type { Inputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import type { FilterView, ProviderUse } from "../views.ts";
import type { ValueNotes } from "./values.ts";

type Sources = {
  /** The namespace of the HTTPFilter. */
  readonly namespace: string;
  readonly resolve: Resolve;
  readonly states: Inputs["providers"];
};

/**
 * Extends a reader of values so that it also resolves identity providers. It records each provider in `uses`, and adds
 * any problems to `values.problems`.
 */
export function withProviders(values: ValueNotes, sources: Sources): ValueNotes & { readonly uses: ProviderUse[] } {
  const uses: ProviderUse[] = [];
  const lacking: Problem[] = [];
  const provider: ValueReader["provider"] = (ref, field) => {
    const use = useOf(ref, field, values, sources);
    if (use !== undefined) uses.push(use);
    if (use === undefined || sources.states === undefined) return standInProvider(ref);
    const state = sources.states.get(providerStateKey(use.order)) ?? {};
    const { authorizationEndpoint, tokenEndpoint } = state.provider ?? {};
    if (state.provider && ref.needsEndpoints && !(authorizationEndpoint && tokenEndpoint)) {
      const message = "the discovery document has no valid authorization_endpoint and token_endpoint";
      values.problems.push({ reason: "Invalid", field: `${field}.issuer`, message });
    }
    const tenancy = state.provider && tenancyProblem(ref, state.provider);
    if (tenancy !== undefined) values.problems.push({ reason: "Invalid", field: `${field}.issuer`, message: tenancy });
    if (state.provider === undefined) {
      lacking.push({ reason: HTTPFilterReasonKeysUnavailable, field, message: describeKeys(use.order, state) });
      if (lacking.length >= (ref.among ?? 1)) values.problems.push(...lacking);
    }
    return state.provider ?? standInProvider(ref);
  };
  return { ...values, provider, uses };
}

function tenancyProblem(
  { issuer, hasTenants = false }: ProviderRef,
  { issuerOfTenants }: Provider,
): string | undefined {
  if (issuerOfTenants !== undefined && !hasTenants)
    return `the discovery document names the issuer ${JSON.stringify(issuerOfTenants)}, which stands for many tenants; use one tenant's issuer, or list the tenants in oidc.tenants`;
  return hasTenants && issuerOfTenants === undefined && !issuer.includes(tenantPlaceholder)
    ? `tenants needs an issuer with ${tenantPlaceholder}, here or in the discovery document`
    : undefined;
}

/**
 * Says how to fetch the keys of one provider. Returns undefined, and records a problem, if a reference is unresolved.
 */
function useOf(ref: ProviderRef, field: string, values: ValueNotes, sources: Sources): ProviderUse | undefined {
  const { issuer, keysURL, caFrom, backendRef } = ref;
  const { problems } = values;
  const known = problems.length;
  const authorities = caFrom && values.text(caFrom, `${field}.caFrom`);
  if (problems.length > known) return undefined;
  if (authorities !== undefined && !parsePem(authorities).some(({ label }) => label === "CERTIFICATE")) {
    problems.push({ reason: "Invalid", field: `${field}.caFrom`, message: "has no PEM certificate" });
    return undefined;
  }
  const target = backendRef && sources.resolve(backendRef, "provider");
  if (target?.kind === "unresolved") {
    const { kind: _, reason, ...problem } = target;
    const own = reason === "BackendNotFound" ? "RefNotFound" : reason;
    problems.push({ ...problem, field: `${field}.backendRef`, reason: own });
    return undefined;
  }
  if (target?.cluster.tls?.clientCertificate !== undefined) {
    const message = "the operator fetches the keys, and presents no client certificate; use the TLS mode ServerOnly";
    problems.push({ reason: "Invalid", field: `${field}.backendRef`, message });
    return undefined;
  }
  const backend = target && { key: formatBackendKey(target.backend), cluster: target.cluster };
  const what = { ...(usesDiscovery(ref) && { issuer }), ...(keysURL !== undefined && { keysUrl: keysURL }) };
  // The id includes the backend and the CA, so that keys fetched through one tenant's Service or CA are never shared
  // with other tenants. The CA is identified by its reference, not by its content, so that the keys survive its
  // renewal.
  const trust = caFrom && [caFrom.kind, caFrom.namespace ?? sources.namespace, caFrom.name, caFrom.key];
  const id = hash("sha256", JSON.stringify([what, backend?.key, trust])).slice(0, 32);
  const wanted = { id, ...what, ...(authorities !== undefined && { authorities }), ...keyTimesOf(ref) };
  return { field, name: ref.name, order: wanted, ...(backend && { backend }) };
}

/** Why the keys are missing or old. */
export function describeKeys({ maxAgeMs }: WantedProvider, { provider, failure, fetchedAtMs }: ProviderState): string {
  if (failure === undefined) return "the keys are being fetched";
  if (fetchedAtMs === undefined) return `the keys were never fetched: ${failure}`;
  const end = `${provider === undefined ? "expired" : "expire"} at ${formatTime(fetchedAtMs + maxAgeMs)}`;
  return `the keys were last fetched at ${formatTime(fetchedAtMs)} and ${end}: ${failure}`;
}

const formatTime = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, "");

export const providersOf = (view: FilterView | undefined): readonly ProviderUse[] =>
  view?.kind === "built-in" ? [] : (view?.providers ?? []);

/** Indexes the HTTPFilters that fetch keys by their namespace. */
export const namespaceIfFetching = (view: FilterView, key: string): readonly string[] =>
  providersOf(view).length > 0 ? [namespaceOf(key)] : [];

/** How long each of a namespace's providers must pause, so that together they make at most four fetches a second. */
export const minPauseMsOf = (providers: number): number => providers * 250;

/**
 * Lists the providers to fetch for each namespace. For one behind a Service, the entry includes the Service's current
 * endpoints.
 */
export function createWantedProviders(
  graph: Graph,
  filters: Table<FilterView>,
  endpoints: Table<Endpoints>,
): Table<readonly WantedProvider[]> {
  const fetching = graph.index("fetchingFilters", filters, namespaceIfFetching);

  function withServers({ order, backend }: ProviderUse): WantedProvider {
    if (backend === undefined) return order;
    const { name, origin, tls, endpoints: source } = backend.cluster;
    const servers =
      source.kind === "dns"
        ? [{ address: source.hostname, port: source.port }]
        : (endpoints.get(name)?.addresses ?? []).filter(({ isDraining }) => isDraining !== true);
    return { ...order, backend: { service: `${origin.namespace}/${origin.name}`, servers, ...(tls && { tls }) } };
  }

  return graph.map("wantedProviders", {
    from: fetching,
    compute: (users): readonly WantedProvider[] | undefined => {
      const keys = [...users].toSorted();
      const wanted = keys.flatMap((key) => providersOf(filters.get(key)).map(withServers));
      const minPauseMs = minPauseMsOf(new Set(wanted.map(({ id }) => id)).size);
      return wanted.length === 0 ? undefined : wanted.map((each) => ({ ...each, minPauseMs }));
    },
  });
}
