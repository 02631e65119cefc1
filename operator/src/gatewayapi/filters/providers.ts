// Resolves the identity providers of `jwt` and `oidc` filters, lists the JWKS that the operator must fetch, and limits
// them for each namespace.
import { hash } from "node:crypto";
import { type HTTPFilter, HTTPFilterReasonKeysUnavailable } from "@gatewright/crd-types/config/v1";
import {
  type Endpoints,
  type Provider,
  type ProviderFetchSpec,
  type ProviderState,
  providerStateKey,
  tenantPlaceholder,
} from "../../core/ir/index.ts";
import { type Graph, parsePem, type Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import {
  jwksRefreshTimesOf,
  placeholderProvider,
  type ProviderRef,
  usesDiscovery,
  type ValueReader,
} from "../../filters/index.ts";
import { formatBackendKey, type ResolveBackend } from "../backends/index.ts";
import { keysOldestFirst } from "../created-at.ts";
import type { TranslationInputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import type { FilterView, ProviderUse } from "../views.ts";
import type { RecordingValueReader } from "./values.ts";

type ProviderSources = {
  /** The namespace of the HTTPFilter. */
  readonly namespace: string;
  readonly resolve: ResolveBackend;
  readonly states: TranslationInputs["providers"];
};

/** Extends a reader of values with providers. It records them in `uses`, and their problems in `values.problems`. */
export function withProviders(
  values: RecordingValueReader,
  sources: ProviderSources,
): RecordingValueReader & { readonly uses: ProviderUse[] } {
  const uses: ProviderUse[] = [];
  const missingKeyProblems: Problem[] = [];
  const provider: ValueReader["provider"] = (ref, field) => {
    const use = resolveProviderUse(ref, field, values, sources);
    if (use !== undefined) uses.push(use);
    if (use === undefined || sources.states === undefined) return placeholderProvider(ref);
    const state = sources.states.get(providerStateKey(use.fetchSpec)) ?? {};
    const { authorizationEndpoint, tokenEndpoint } = state.provider ?? {};
    if (state.provider && ref.needsEndpoints && !(authorizationEndpoint && tokenEndpoint)) {
      const message = "the discovery document has no valid authorization_endpoint and token_endpoint";
      values.problems.push({ reason: "Invalid", field: `${field}.issuer`, message });
    }
    const tenancy = state.provider && tenancyProblem(ref, state.provider);
    if (tenancy !== undefined) values.problems.push({ reason: "Invalid", field: `${field}.issuer`, message: tenancy });
    if (state.provider === undefined) {
      missingKeyProblems.push({
        reason: HTTPFilterReasonKeysUnavailable,
        field,
        message: describeJwksFailure(use.fetchSpec, state),
      });
      if (missingKeyProblems.length >= (ref.among ?? 1)) values.problems.push(...missingKeyProblems);
    }
    return state.provider ?? placeholderProvider(ref);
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
function resolveProviderUse(
  ref: ProviderRef,
  field: string,
  values: RecordingValueReader,
  sources: ProviderSources,
): ProviderUse | undefined {
  const { issuer, keysURL, caFrom, backendRef } = ref;
  const { problems } = values;
  const problemCountBefore = problems.length;
  const authorities = caFrom && values.text(caFrom, `${field}.caFrom`);
  if (problems.length > problemCountBefore) return undefined;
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
  const jwksLocation = { ...(usesDiscovery(ref) && { issuer }), ...(keysURL !== undefined && { keysUrl: keysURL }) };
  // The id includes the backend and the CA, so that keys fetched through one tenant's Service or CA are never shared
  // with other tenants. The CA is identified by its reference, not by its content, so that the keys survive its
  // renewal.
  const trust = caFrom && [caFrom.kind, caFrom.namespace ?? sources.namespace, caFrom.name, caFrom.key];
  const id = hash("sha256", JSON.stringify([jwksLocation, backend?.key, trust])).slice(0, 32);
  const desired = {
    id,
    ...jwksLocation,
    ...(authorities !== undefined && { authorities }),
    ...jwksRefreshTimesOf(ref),
  };
  return { field, name: ref.name, fetchSpec: desired, ...(backend && { backend }) };
}

/** Why the keys are missing or old. */
export function describeJwksFailure(
  { maxAgeMs }: ProviderFetchSpec,
  { provider, failure, fetchedAtMs }: ProviderState,
): string {
  if (failure === undefined) return "the keys are being fetched";
  if (fetchedAtMs === undefined) return `the keys were never fetched: ${failure}`;
  const end = `${provider === undefined ? "expired" : "expire"} at ${formatSeconds(fetchedAtMs + maxAgeMs)}`;
  return `the keys were last fetched at ${formatSeconds(fetchedAtMs)} and ${end}: ${failure}`;
}

const formatSeconds = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, "");

export const providersOf = (view: FilterView | undefined): readonly ProviderUse[] =>
  view?.kind === "built-in" ? [] : (view?.providers ?? []);

/** Indexes the HTTPFilters that fetch keys by their namespace. */
const namespaceIfFetching = (view: FilterView, key: string): readonly string[] =>
  providersOf(view).length > 0 ? [namespaceOf(key)] : [];

/** The delay between fetches with which a namespace's providers together make at most four a second. */
const minDelayMsOf = (providers: number): number => providers * 250;

/**
 * Lists the providers to fetch for each namespace. For one behind a Service, the entry includes the Service's current
 * endpoints.
 */
export function createDesiredProviders(
  graph: Graph,
  filters: Table<FilterView>,
  endpoints: Table<Endpoints>,
): Table<readonly ProviderFetchSpec[]> {
  const fetching = graph.index("fetchingFilters", filters, namespaceIfFetching);

  function withServers({ fetchSpec, backend }: ProviderUse): ProviderFetchSpec {
    if (backend === undefined) return fetchSpec;
    const { name, origin, tls, endpoints: source } = backend.cluster;
    const servers =
      source.kind === "dns"
        ? [{ address: source.hostname, port: source.port }]
        : (endpoints.get(name)?.addresses ?? []).filter(({ isDraining }) => isDraining !== true);
    return { ...fetchSpec, backend: { service: `${origin.namespace}/${origin.name}`, servers, ...(tls && { tls }) } };
  }

  return graph.map("wantedProviders", {
    from: fetching,
    compute: (users): readonly ProviderFetchSpec[] | undefined => {
      const keys = [...users].toSorted();
      const desired = keys.flatMap((key) => providersOf(filters.get(key)).map(withServers));
      const minPauseMs = minDelayMsOf(new Set(desired.map(({ id }) => id)).size);
      return desired.length === 0 ? undefined : desired.map((each) => ({ ...each, minPauseMs }));
    },
  });
}

// One thread fetches the keys of all tenants, so each has a quota: docs/reference/filters/jwt.md#limits

const maxProviders = 100;

/**
 * Invalidates the filters that exceed their namespace's limit of providers. Older filters have priority, so a new one
 * never breaks one that works.
 */
export function enforceProviderQuota(
  graph: Graph,
  objects: Table<HTTPFilter>,
  translatedFilters: Table<FilterView>,
): Table<FilterView> {
  const fetching = graph.index("statedFetchingFilters", translatedFilters, namespaceIfFetching);
  const quotas = graph.map("providerShares", {
    from: fetching,
    compute: (keys) => {
      let ids = new Set<string>();
      const overQuota: string[] = [];
      for (const key of keysOldestFirst(objects, keys)) {
        const more = new Set([...ids, ...providersOf(translatedFilters.get(key)).map(({ fetchSpec }) => fetchSpec.id)]);
        if (more.size > maxProviders) overQuota.push(key);
        else ids = more;
      }
      return { beyond: overQuota, minPauseMs: minDelayMsOf(ids.size) };
    },
  });

  return graph.map("filters", {
    from: translatedFilters,
    compute: (view, key): FilterView => {
      if (view.kind === "built-in") return view;
      const [namespace] = namespaceIfFetching(view, key);
      const quota = namespace === undefined ? undefined : quotas.get(namespace);
      if (quota === undefined) return view;
      const uses = providersOf(view);
      if (quota.beyond.includes(key)) {
        const message = `namespace ${namespace} may have ${maxProviders} identity providers whose keys the operator fetches, and older HTTPFilters have reached that limit; remove some, or use keysFrom`;
        return { kind: "invalid", reason: "NotAllowed", problems: [{ field: uses[0]?.field ?? "spec", message }] };
      }
      const paced = uses.map((use) => ({
        ...use,
        fetchSpec: { ...use.fetchSpec, refreshMs: Math.max(use.fetchSpec.refreshMs, quota.minPauseMs) },
      }));
      return { ...view, providers: paced };
    },
  });
}
