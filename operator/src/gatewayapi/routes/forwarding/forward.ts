// Translates a rule's backendRefs into the action that forwards by weight, with its timeouts, retries, sessions and
// failover to standby backends. The requests of an invalid backendRef fail closed.
import type { HTTPBackendRef, HTTPRouteRule } from "@gatewright/crd-types/gateway/v1";
import {
  type Cause,
  type Cluster,
  failoverMemberClusters,
  filtersOfBackend,
  type ForwardAction,
  type HashSource,
  maySpeakHttp2,
  type PathChange,
  type RequestFilter,
  type RouteAction,
  type TrafficPolicy,
  type WeightedBackend,
} from "../../../core/ir/index.ts";
import { deepEqual, sumOf } from "../../../core/lib/index.ts";
import { backendCredential, isFilterOf, restrictsAccess, traitsOf } from "../../../filters/index.ts";
import { ruleRetriesClusterName, upgradeClusterNames } from "../../backends/index.ts";
import type { RuleNeed, WeightedCluster } from "../../views.ts";
import { failClosedAction, failingTrafficShare, type HttpRouteKind } from "../close.ts";
import type { ResolvedBackendRef } from "../references.ts";
import { type RuleReport, weightOf } from "../report.ts";
import {
  guardBypassReason,
  invalidGuardProblem,
  sessionOf,
  translateBackendFilters,
} from "../rule-filters/backend-filters.ts";
import { type FilterContext, type TranslatedFilters, translateFilters } from "../rule-filters/filters.ts";
import { clusterRefsOf } from "./clusters-of.ts";
import { mergeForSessions, type SessionOwner } from "./session-backends.ts";
import { delaysFailover, missedFailoverWarning } from "./slow-failover.ts";
import { translateRetry, translateTimeouts } from "./timeouts.ts";

export type RuleContext = Omit<FilterContext, "level"> & {
  readonly kind: HttpRouteKind;
  /** Whether the rule's requests may be upgrades, such as WebSockets. */
  readonly hasUpgrades?: boolean;
  /** Set if the rule has session persistence. */
  readonly sessionOwner?: SessionOwner;
};

/**
 * The context for translating one backend of a rule. `isAlone` is true if that backend gets all of the rule's requests.
 */
type BackendRefContext = RuleContext & { readonly isAlone: boolean };

export type Forwarding = {
  readonly action: RouteAction;
  readonly needs: readonly RuleNeed[];
  /** The rule's own cluster, if `action` uses one. */
  readonly weighted?: WeightedCluster;
  /** Whether an invalid backend, which `action` lacks, may have a guard. */
  readonly hidesGuard: boolean;
};

type TranslatedBackendRef = {
  readonly weight: number;
  /** The backend of this share. Undefined if it is invalid, and then the share's requests get 500. */
  readonly backend?: WeightedBackend;
  /** Why the backend is invalid. */
  readonly causes?: readonly Cause[];
  /** Whether the backend is invalid, and may have a guard. */
  readonly hidesGuard?: boolean;
  readonly candidate?: HashCandidate;
  readonly path?: PathChange;
  readonly needs?: readonly RuleNeed[];
};

/** If no valid backend has a weight above zero, requests get 500, except those of existing sessions. */
export function translateForward(rule: HTTPRouteRule, filters: TranslatedFilters, context: RuleContext): Forwarding {
  const { report, kind, sessionOwner } = context;
  const refs = rule.backendRefs ?? [];
  const isAlone = isOneBackend(refs);
  const translatedRefs = refs.map((ref, index) =>
    translateBackendRef(ref, `backendRefs[${index}]`, filters, { ...context, isAlone }),
  );
  const timeouts = { ...translateTimeouts(rule.timeouts, report), ...idleTimeoutOf(filters) };
  const retry = translateRetry(rule.retry, report);

  const weightedRefs = translatedRefs.filter(({ weight }) => weight > 0);
  const reachable = sessionOwner === undefined ? weightedRefs : translatedRefs;
  const validBackends = reachable.flatMap(({ backend }) => backend ?? []);
  const path = mergePathRewrites(filters, weightedRefs, context);
  warnOfSharedSessions(validBackends, context);
  warnOfDelayedFailover(validBackends, filters, context);
  const hidesGuard = reachable.some((translatedRef) => translatedRef.hidesGuard);
  const causes =
    weightedRefs.length === 0
      ? [noBackendCause(refs, report)]
      : weightedRefs.flatMap((translatedRef) => translatedRef.causes ?? []);
  const closed = failClosedAction(kind, causes);
  if (validBackends.length === 0) return { action: closed, needs: [], hidesGuard };
  const kept =
    sessionOwner !== undefined && (validBackends.length > 1 || validBackends[0]?.weight === 0)
      ? mergeForSessions(sessionOwner, validBackends, context)
      : undefined;
  const total = sumOf(weightedRefs, ({ weight }) => weight);
  const validWeight = sumOf(validBackends, ({ weight }) => weight);
  const backends = (kept === undefined ? validBackends : [{ ...kept.backend, weight: validWeight }]).map((backend) =>
    withUpgradeClusters(backend, kept?.weighted.cluster, context),
  );
  const { host, mirrors } = filters;
  const rewrite = { ...(host !== undefined && { host }), ...(path !== undefined && { path }) };
  const hash = backendHashOf(weightedRefs, context);
  const order = hash.hashBy && weightedRefs.map(({ weight, backend }) => ({ weight, isServed: backend !== undefined }));
  const action: ForwardAction = {
    kind: "forward",
    backends: retry === undefined ? backends : backends.map(withRuleRetryCluster),
    mirrors,
    // If no backend has a weight, every request without a session fails.
    ...(total === 0
      ? failingTrafficShare(closed, 1, 1)
      : failingTrafficShare(closed, total - validWeight, total, order)),
    ...hash,
    ...((host ?? path) !== undefined && { rewrite }),
    ...timeouts,
    ...(retry !== undefined && { retry }),
  };
  const needs = reachable.flatMap((translatedRef) => translatedRef.needs ?? []);
  return { action, needs, hidesGuard, ...(kept && { weighted: kept.weighted }) };
}

const noBackendCause = (refs: readonly HTTPBackendRef[], report: RuleReport): Cause => ({
  reason: "NoBackend",
  field: report.fieldPath(""),
  message: refs.length === 0 ? "the rule has no backend" : "all backends of the rule have the weight 0",
});

/**
 * Warns if several backends of a rule have sessions. A cookie or header holds one endpoint, so each backend would
 * replace the session of the other.
 */
function warnOfSharedSessions(backends: readonly WeightedBackend[], { report }: RuleContext): void {
  const names = [...new Map(backends.map((each) => [each.cluster, sessionOf(each)?.name])).values()];
  const shared = names.find((name, index) => name !== undefined && names.indexOf(name) < index);
  if (shared !== undefined)
    report.warn(
      "backendRefs",
      `several backends use the session name ${shared}, so they overwrite each other's sessions`,
    );
}

/** Warns if the rule's ExternalAuth can make an upload miss a standby. An HTTPFilter gets that warning in its own status. */
function warnOfDelayedFailover(
  backends: readonly WeightedBackend[],
  { requests }: TranslatedFilters,
  { report }: RuleContext,
): void {
  const isDelayed = (backend: WeightedBackend) => {
    const all = [...requests, ...filtersOfBackend(backend.filters)];
    return all.some(
      (each) => each.origin?.kind !== "HTTPFilter" && traitsOf(each).isGuard && delaysFailover(each, all, backend),
    );
  };
  if (backends.some((backend) => backend.members && isDelayed(backend)))
    report.warn("filters", `while ExternalAuth waits for its server, ${missedFailoverWarning}`);
}

/** With session persistence, the session chooses the backend, so no hash is needed. */
function backendHashOf(
  translatedRefs: readonly TranslatedBackendRef[],
  { sessionOwner, report }: RuleContext,
): Pick<ForwardAction, "hashBy"> {
  const candidates = sessionOwner === undefined ? translatedRefs.flatMap(({ candidate }) => candidate ?? []) : [];
  const hashBy = hashOfBackends(candidates, candidates.length < translatedRefs.length, report);
  return hashBy ? { hashBy } : {};
}

const isOneBackend = (refs: readonly HTTPBackendRef[]): boolean => refs.length === 1 && refs[0]?.weight !== 0;

const idleTimeoutOf = ({ idleTimeoutMs }: TranslatedFilters) => (idleTimeoutMs === undefined ? {} : { idleTimeoutMs });

function withUpgradeClusters(
  backend: WeightedBackend,
  own: Cluster | undefined,
  context: RuleContext,
): WeightedBackend {
  const cluster = own ?? context.references.cluster(backend.cluster);
  if (cluster === undefined) return backend;
  const { endpoints } = cluster;
  if (endpoints.kind === "failover") {
    if (!context.hasUpgrades || !endpoints.members.some(({ isHttp2 }) => isHttp2)) return backend;
    const [upgrades] = upgradeClusterNames(backend.cluster);
    const variant = context.references.cluster(upgrades);
    return { ...backend, upgradeClusters: [upgrades, ...(variant ? failoverMemberClusters(variant) : [])] };
  }
  if (!context.hasUpgrades || !maySpeakHttp2(cluster)) return backend;
  const hasSessions = context.sessionOwner !== undefined || sessionOf(backend) !== undefined;
  return { ...backend, upgradeClusters: upgradeClusterNames(backend.cluster, hasSessions) };
}

/**
 * The credentials of a failover cluster's standbys. The route lists them among its filters too, so that its proxy gets
 * their secrets, and so that their headers are hidden from the route's other filters.
 */
const credentialsOfStandbys = ({ endpoints }: Cluster): readonly RequestFilter[] =>
  (endpoints.kind === "failover" ? endpoints.members : [])
    .slice(1)
    .flatMap(({ credentials = [] }) => credentials.filter((each) => isFilterOf(backendCredential, each)))
    .map((each) => ({ ...each, config: { ...each.config, isOfStandby: true } }));

/**
 * Chooses the cluster that the route names for a backend. Envoy keeps a session only within the cluster that a route
 * names, so sessions cannot use the usual failover cluster: they get `forSessions`, or no standbys.
 */
function selectRouteCluster(
  target: ResolvedBackendRef,
  field: string,
  { sessionOwner, report, isAlone }: BackendRefContext,
): Cluster {
  const { cluster, failover, forSessions, session } = target;
  const hasSessions = (sessionOwner ?? session) !== undefined;
  if (cluster.traffic?.usesClusterIp && hasSessions) report.warn(field, clusterIpSessionWarning, "futile-setting");
  if (failover === undefined || !hasSessions) return failover ?? cluster;
  if (sessionOwner !== undefined && !isAlone) {
    report.warn(field, "failover is disabled, because the rule has session persistence and more than one backendRef");
    return cluster;
  }
  if ((forSessions?.priorities?.length ?? 0) < failoverMemberClusters(failover).length)
    report.warn(field, skippedFailoverWarning);
  return forSessions ?? cluster;
}

/** How a route can tell which of a primary and its standbys receives a request. */
function failoverMarkersOf({ endpoints, priorities }: Cluster): Pick<WeightedBackend, "primaryLabel" | "isMerged"> {
  if (priorities !== undefined) return { isMerged: true };
  const [primary] = endpoints.kind === "failover" ? endpoints.members : [];
  return primary ? { primaryLabel: primary.label } : {};
}

const clusterIpSessionWarning = "sessions do not stick to a pod, because the ServicePolicy has routeTo: ClusterIP";

const skippedFailoverWarning =
  "with session persistence, failover skips a standby that is an external name, sets host, or differs from this backend in policies, protocol or credentials";

export const withRuleRetryCluster = (backend: WeightedBackend): WeightedBackend => ({
  ...backend,
  cluster: ruleRetriesClusterName(backend.cluster),
});

function translateBackendRef(
  ref: HTTPBackendRef,
  field: string,
  ruleFilters: TranslatedFilters,
  context: BackendRefContext,
): TranslatedBackendRef {
  const { report, references } = context;
  const weight = weightOf(ref, field, report);
  const filters = translateFilters(ref.filters ?? [], `${field}.filters`, { ...context, level: "backend" });
  const target = references.backend(ref, "requests");
  const problem = target.kind === "unresolved" ? target : invalidGuardProblem(target.filters ?? []);
  const causes = [...filters.blockers, ...(problem ? [report.unresolve(field, problem)] : [])];
  if (target.kind === "unresolved") {
    const hasGuard = filters.requests.some((each) => restrictsAccess(traitsOf(each)));
    return { weight, causes, hidesGuard: hasGuard || filters.blockers.length > 0 };
  }
  if (causes.length > 0) return { weight, causes, hidesGuard: true };
  const cluster = selectRouteCluster(target, field, context);
  const own = filtersOfTarget(target, { ...filters, ofStandbys: credentialsOfStandbys(cluster) }, field, context);
  const bypass = guardBypassReason([...ruleFilters.requests, ...filters.requests], own.filters);
  if (bypass !== undefined) report.refuse(field, bypass, "IncompatibleFilters");
  const { requestHeaders, responseHeaders, host, path } = filters;
  return {
    weight,
    backend: {
      ...clusterRefsOf(cluster),
      ...failoverMarkersOf(cluster),
      ...(cluster.isPerClient && { isPerClient: true }),
      weight,
      ...(requestHeaders !== undefined && { requestHeaders }),
      ...(responseHeaders !== undefined && { responseHeaders }),
      ...(host !== undefined && { hostRewrite: host }),
      ...(own.filters && { filters: own.filters }),
      ...(target.extensions && { serviceExtensions: target.extensions }),
      ...(target.receiver && { receiver: target.receiver }),
    },
    candidate: { field, cluster: cluster.name, traffic: target.cluster.traffic ?? {} },
    needs: own.needs,
    ...(path !== undefined && { path }),
  };
}

function filtersOfTarget(
  target: ResolvedBackendRef,
  refFilters: Parameters<typeof translateBackendFilters>[0],
  field: string,
  { report, sessionOwner }: RuleContext,
) {
  const { filters = [], session, picker } = target;
  if (picker !== undefined && sessionOwner !== undefined)
    report.refuse(
      "sessionPersistence",
      `session persistence is not possible, because an endpoint picker chooses the endpoints of ${field}`,
    );
  // The sessions of a rule replace those of its backends.
  const kept = sessionOwner === undefined ? session : undefined;
  return translateBackendFilters(refFilters, filters, report.fieldPath(field), kept, picker?.filter);
}

/**
 * The rewrite of the path for a whole route, since Envoy cannot rewrite it for each backend. If all backends have the
 * same rewrite, it moves to the route.
 */
function mergePathRewrites(
  { path }: TranslatedFilters,
  translatedRefs: readonly TranslatedBackendRef[],
  { report }: Omit<FilterContext, "level">,
): PathChange | undefined {
  const validBackends = translatedRefs.filter(({ backend }) => backend !== undefined);
  const first = validBackends.find((translatedRef) => translatedRef.path !== undefined)?.path;
  if (first === undefined) return path;
  if (path !== undefined)
    report.refuse("backendRefs", "both the rule and a backend change the path", "IncompatibleFilters");
  if (!validBackends.every((translatedRef) => deepEqual(translatedRef.path, first)))
    report.refuse("backendRefs", "a path rewrite must be the same for all backends of a rule");
  return first;
}

/** A backend with a weight above 0. `field` is its field path in the rule. */
type HashCandidate = { readonly field: string; readonly cluster: string; readonly traffic: TrafficPolicy };

const podOnlyHashWarning =
  "the hash in this backend's ServicePolicy chooses only the pod, so a client moves between the rule's backends: set loadBalancing.hashAcrossBackends to true, or to false if that is intended";

/**
 * What the rule hashes to choose a backend: the `hashBy` of the first backend whose policy asks for that. Beside an
 * invalid backend, even a single one needs the hash, or its users would get the other's failures at random.
 */
function hashOfBackends(
  candidates: readonly HashCandidate[],
  hasInvalid: boolean,
  report: RuleReport,
): readonly HashSource[] | undefined {
  const [first, ...others] = candidates.filter(({ traffic }) => traffic.hashesBackends);
  if (new Set(candidates.map(({ cluster }) => cluster)).size < 2) return hasInvalid ? first?.traffic.hashBy : undefined;
  if (first === undefined) {
    const undecided = candidates.find(({ traffic }) => traffic.hashBy && traffic.hashesBackends === undefined);
    if (undecided) report.warn(undecided.field, podOnlyHashWarning, "unhashed-backends");
    return undefined;
  }
  const overruledHashWarning = `the hashBy in this backend's ServicePolicy chooses only the pod, because the hashBy of ${first.field} chooses the backend: give both the same hashBy`;
  for (const { field, traffic } of others)
    if (!deepEqual(traffic.hashBy, first.traffic.hashBy)) report.warn(field, overruledHashWarning, "unhashed-backends");
  return first.traffic.hashBy;
}
