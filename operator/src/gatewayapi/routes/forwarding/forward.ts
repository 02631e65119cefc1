// Translates a rule's backendRefs into the action that forwards by weight. A share is one backendRef with its weight, a
// standby is a failover backend, and a guard is a filter that fails closed, such as authentication.
import type { HTTPBackendRef, HTTPRouteRule } from "@gatewright/crd-types/gateway/v1";
import {
  type Cause,
  type Cluster,
  filtersOfBackend,
  type ForwardAction,
  type HashSource,
  maySpeakHttp2,
  membersOf,
  type PathChange,
  type RequestFilter,
  type RouteAction,
  type TrafficPolicy,
  type WeightedBackend,
} from "../../../core/ir/index.ts";
import { deepEqual, sumOf } from "../../../core/lib/index.ts";
import { restrictsAccess, traitsOf } from "../../../filters/index.ts";
import { upgradeClustersOf, withRuleRetries } from "../../backends/index.ts";
import type { RuleNeed, WeightedCluster } from "../../views.ts";
import { closedAction, closedShare, type HttpRouteKind } from "../close.ts";
import type { FoundBackend } from "../references.ts";
import { lostAffinity, type RuleReport, weightOf } from "../report.ts";
import { brokenGuard, bypassOfGuard, sessionOf, translateBackendFilters } from "../rule-filters/backend-filters.ts";
import { type FilterContext, type TranslatedFilters, translateFilters } from "../rule-filters/filters.ts";
import { clusterRefsOf } from "./clusters-of.ts";
import { mergeForSessions, type SessionOwner } from "./session-backends.ts";
import { delaysFailover, missedStandby } from "./slow-failover.ts";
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
type ShareContext = RuleContext & { readonly isAlone: boolean };

export type Forwarding = {
  readonly action: RouteAction;
  readonly needs: readonly RuleNeed[];
  /** The rule's own cluster, if `action` uses one. */
  readonly weighted?: WeightedCluster;
  /** Whether an invalid backend, which `action` lacks, may have a guard. */
  readonly hidesGuard: boolean;
};

type WeightedShare = {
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
  const shares = refs.map((ref, index) =>
    translateBackendRef(ref, `backendRefs[${index}]`, filters, { ...context, isAlone }),
  );
  const timeouts = { ...translateTimeouts(rule.timeouts, report), ...idleTimeoutOf(filters) };
  const retry = translateRetry(rule.retry, report);

  const used = shares.filter(({ weight }) => weight > 0);
  const reachable = sessionOwner === undefined ? used : shares;
  const valid = reachable.flatMap(({ backend }) => backend ?? []);
  const path = mergePaths(filters, used, context);
  warnOfSharedSessions(valid, context);
  warnOfDelayedFailover(valid, filters, context);
  const hidesGuard = reachable.some((share) => share.hidesGuard);
  const causes = used.length === 0 ? [noBackend(refs, report)] : used.flatMap((share) => share.causes ?? []);
  const closed = closedAction(kind, causes);
  if (valid.length === 0) return { action: closed, needs: [], hidesGuard };
  const kept =
    sessionOwner !== undefined && (valid.length > 1 || valid[0]?.weight === 0)
      ? mergeForSessions(sessionOwner, valid, context)
      : undefined;
  const total = sumOf(used, ({ weight }) => weight);
  const served = sumOf(valid, ({ weight }) => weight);
  const backends = (kept === undefined ? valid : [{ ...kept.backend, weight: served }]).map((backend) =>
    withUpgrades(backend, kept?.weighted.cluster, context),
  );
  const { host, mirrors } = filters;
  const rewrite = { ...(host !== undefined && { host }), ...(path !== undefined && { path }) };
  const hash = hashOf(used, context);
  const order = hash.hashBy && used.map(({ weight, backend }) => ({ weight, isServed: backend !== undefined }));
  const action: ForwardAction = {
    kind: "forward",
    backends: retry === undefined ? backends : backends.map(retriedByRule),
    mirrors,
    // If no backend has a weight, every request without a session fails.
    ...(total === 0 ? closedShare(closed, 1, 1) : closedShare(closed, total - served, total, order)),
    ...hash,
    ...((host ?? path) !== undefined && { rewrite }),
    ...timeouts,
    ...(retry !== undefined && { retry }),
  };
  const needs = reachable.flatMap((share) => share.needs ?? []);
  return { action, needs, hidesGuard, ...(kept && { weighted: kept.weighted }) };
}

const noBackend = (refs: readonly HTTPBackendRef[], report: RuleReport): Cause => ({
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
    report.warn("filters", `while ExternalAuth waits for its server, ${missedStandby}`);
}

/** With session persistence, the session chooses the backend, so no hash is needed. */
function hashOf(
  shares: readonly WeightedShare[],
  { sessionOwner, report }: RuleContext,
): Pick<ForwardAction, "hashBy"> {
  const candidates = sessionOwner === undefined ? shares.flatMap(({ candidate }) => candidate ?? []) : [];
  const hashBy = hashOfBackends(candidates, candidates.length < shares.length, report);
  return hashBy ? { hashBy } : {};
}

const isOneBackend = (refs: readonly HTTPBackendRef[]): boolean => refs.length === 1 && refs[0]?.weight !== 0;

const idleTimeoutOf = ({ idleTimeoutMs }: TranslatedFilters) => (idleTimeoutMs === undefined ? {} : { idleTimeoutMs });

function withUpgrades(backend: WeightedBackend, own: Cluster | undefined, context: RuleContext): WeightedBackend {
  const cluster = own ?? context.references.cluster(backend.cluster);
  if (cluster === undefined) return backend;
  const { endpoints } = cluster;
  if (endpoints.kind === "failover") {
    if (!context.hasUpgrades || !endpoints.members.some(({ isHttp2 }) => isHttp2)) return backend;
    const [upgrades] = upgradeClustersOf(backend.cluster);
    const variant = context.references.cluster(upgrades);
    return { ...backend, upgradeClusters: [upgrades, ...(variant ? membersOf(variant) : [])] };
  }
  if (!context.hasUpgrades || !maySpeakHttp2(cluster)) return backend;
  const hasSessions = context.sessionOwner !== undefined || sessionOf(backend) !== undefined;
  return { ...backend, upgradeClusters: upgradeClustersOf(backend.cluster, hasSessions) };
}

/**
 * The credentials of a failover cluster's standbys. The route lists them among its filters too, so that its proxy gets
 * their secrets, and so that their headers are hidden from the route's other filters.
 */
const credentialsOfStandbys = ({ endpoints }: Cluster): readonly RequestFilter[] =>
  (endpoints.kind === "failover" ? endpoints.members : [])
    .slice(1)
    .flatMap(({ credentials = [] }) => credentials.map((each) => ({ ...each, isOfService: true, isOfStandby: true })));

/**
 * Chooses the cluster that the route names for a backend. Envoy keeps a session only within the cluster that a route
 * names, so sessions cannot use the usual failover cluster: they get `forSessions`, or no standbys.
 */
function clusterOf(target: FoundBackend, field: string, { sessionOwner, report, isAlone }: ShareContext): Cluster {
  const { cluster, failover, forSessions, session } = target;
  const hasSessions = (sessionOwner ?? session) !== undefined;
  if (cluster.traffic?.usesClusterIp && hasSessions) report.warn(field, sessionWithoutPod, "futile-setting");
  if (target.losesAffinity && !hasSessions) report.warn(field, lostAffinity, "session-affinity");
  if (failover === undefined || !hasSessions) return failover ?? cluster;
  if (sessionOwner !== undefined && !isAlone) {
    report.warn(field, "failover is disabled, because the rule has session persistence and more than one backendRef");
    return cluster;
  }
  if ((forSessions?.priorities?.length ?? 0) < membersOf(failover).length) report.warn(field, unlikeStandby);
  return forSessions ?? cluster;
}

/** How a route can tell which of a primary and its standbys receives a request. */
function standbysIn({ endpoints, priorities }: Cluster): Pick<WeightedBackend, "primaryLabel" | "isMerged"> {
  if (priorities !== undefined) return { isMerged: true };
  const [primary] = endpoints.kind === "failover" ? endpoints.members : [];
  return primary ? { primaryLabel: primary.label } : {};
}

const sessionWithoutPod = "sessions do not stick to a pod, because the ServicePolicy has routeTo: ClusterIP";

const unlikeStandby =
  "with session persistence, failover skips a standby that is an external name, sets host, or differs from this backend in policies, protocol or credentials";

export const retriedByRule = (backend: WeightedBackend): WeightedBackend => ({
  ...backend,
  cluster: withRuleRetries(backend.cluster),
});

function translateBackendRef(
  ref: HTTPBackendRef,
  field: string,
  ofRule: TranslatedFilters,
  context: ShareContext,
): WeightedShare {
  const { report, references } = context;
  const weight = weightOf(ref, field, report);
  const filters = translateFilters(ref.filters ?? [], `${field}.filters`, { ...context, level: "backend" });
  const target = references.backend(ref, "requests");
  const problem = target.kind === "unresolved" ? target : brokenGuard(target.filters ?? []);
  const causes = [...filters.blockers, ...(problem ? [report.unresolve(field, problem)] : [])];
  if (target.kind === "unresolved") {
    const hasGuard = filters.requests.some((each) => restrictsAccess(traitsOf(each)));
    return { weight, causes, hidesGuard: hasGuard || filters.blockers.length > 0 };
  }
  if (causes.length > 0) return { weight, causes, hidesGuard: true };
  const cluster = clusterOf(target, field, context);
  const extensions = [...filters.requests, ...credentialsOfStandbys(cluster)];
  const own = filtersOfTarget(target, { ...filters, extensions }, field, context);
  const bypass = bypassOfGuard([...ofRule.requests, ...filters.requests], own.filters);
  if (bypass !== undefined) report.refuse(field, bypass, "IncompatibleFilters");
  const { requestHeaders, responseHeaders, host, path } = filters;
  return {
    weight,
    backend: {
      ...clusterRefsOf(cluster),
      ...standbysIn(cluster),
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
  target: FoundBackend,
  stated: Parameters<typeof translateBackendFilters>[0],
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
  return translateBackendFilters(stated, filters, report.fieldPath(field), kept, picker?.filter);
}

/**
 * The rewrite of the path for a whole route, since Envoy cannot rewrite it for each backend. If all backends have the
 * same rewrite, it moves to the route.
 */
function mergePaths(
  { path }: TranslatedFilters,
  shares: readonly WeightedShare[],
  { report }: Omit<FilterContext, "level">,
): PathChange | undefined {
  const valid = shares.filter(({ backend }) => backend !== undefined);
  const first = valid.find((share) => share.path !== undefined)?.path;
  if (first === undefined) return path;
  if (path !== undefined)
    report.refuse("backendRefs", "both the rule and a backend change the path", "IncompatibleFilters");
  if (!valid.every((share) => deepEqual(share.path, first)))
    report.refuse("backendRefs", "a path rewrite must be the same for all backends of a rule");
  return first;
}

/** A backend with a weight above 0. `field` is its field path in the rule. */
type HashCandidate = { readonly field: string; readonly cluster: string; readonly traffic: TrafficPolicy };

const unhashed =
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
    const silent = candidates.find(({ traffic }) => traffic.hashBy && traffic.hashesBackends === undefined);
    if (silent) report.warn(silent.field, unhashed, "unhashed-backends");
    return undefined;
  }
  const overruled = `the hashBy in this backend's ServicePolicy chooses only the pod, because the hashBy of ${first.field} chooses the backend: give both the same hashBy`;
  for (const { field, traffic } of others)
    if (!deepEqual(traffic.hashBy, first.traffic.hashBy)) report.warn(field, overruled, "unhashed-backends");
  return first.traffic.hashBy;
}
