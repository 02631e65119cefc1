// Builds the status of each HTTPFilter: whether it is accepted, overall and at each Gateway, and its warnings. A guard
// is a filter that fails closed. A "lost" target is one that is missing or cannot have the filter.
import {
  type HTTPFilter,
  HTTPFilterConditionAccepted,
  HTTPFilterConditionKeysFresh,
  HTTPFilterReasonAccepted,
  HTTPFilterReasonConflicted,
  HTTPFilterReasonFetched,
  HTTPFilterReasonFetchFailed,
  HTTPFilterReasonKeysUnavailable,
  HTTPFilterReasonTargetNotFound,
} from "@gatewright/crd-types/config/v1";
import { nodesConfiguration, providerStateKey, type VirtualHost } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { fallbackRemoval, isRefilledByEdits, opaqueWarningsOf, traitsOfName } from "../../filters/index.ts";
import { asService } from "../backends/index.ts";
import { falseCondition, observedAt, problemsOfConditions, trueCondition, withMessage } from "../conditions.ts";
import { databaseField } from "../databases.ts";
import { captureFailed, withEnvoyConditions } from "../envoy-conditions.ts";
import {
  carriesConnections,
  classFiltersOf,
  conflictProblem,
  createFilterTargets,
  describeKeys,
  failsClosed,
  filterNameOf,
  filterNeedOf,
  filtersAllowedBy,
  type FilterTarget,
  formWarnings,
  isMeantAsCredential,
  isMeantToGuard,
  isMeantToRestrict,
  misplacement,
  missingTarget,
  notAllowedProblem,
  type ParentTarget,
  providersOf,
  routeTargetsOf,
  unsupportedTargets,
  whyNotAllowed,
  withOpenRequests,
} from "../filters/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { meshSettingsOf, type MeshView } from "../mesh/index.ts";
import { formatList } from "../messages.ts";
import { describeProblems, joinProblems, type Problem, warningOf } from "../problem.ts";
import { parseRouteKey } from "../route-objects.ts";
import { unreachedPathsOf } from "../routes/index.ts";
import { luaLimitConditions } from "../script-stops.ts";
import type { ClassView, DesiredCondition, DesiredStatus, FilterNeed, FilterView } from "../views.ts";
import type { WarningFinder } from "../warnings/index.ts";
import { ancestorsStatus, inMesh } from "./ancestors.ts";
import type { AncestorFinder } from "./backend-tls.ts";
import { databaseConditions } from "./databases.ts";
import { deriveStatuses } from "./derive.ts";
import { createAssumptionWarnings } from "./guard-assumptions.ts";
import { indexFindings } from "./findings.ts";
import { createGuardGaps, type GuardGap } from "./guard-gaps.ts";
import type { LostExceptions } from "./lost-exceptions.ts";
import type { MemoryWarnings } from "./memory-limit.ts";
import { createMeshGaps } from "./mesh-gaps.ts";
import { createOrderGaps } from "./order-gaps.ts";
import { createParentEffects, type ParentEffect } from "./parent-targets.ts";
import { createRouteEffects, type TargetedRouteParent } from "./route-targets.ts";
import { sharedSecrets } from "./shared-secrets.ts";
import { createSkips } from "./skipped-guards.ts";
import type { StatusSources } from "./sources.ts";

/** All that an HTTPFilter names and selects. */
type ResolvedTargets = {
  readonly backends: readonly FilterTarget[];
  readonly parents: readonly ParentTarget[];
  /** One for each of `parents`. */
  readonly reaches: readonly ParentEffect[];
  readonly places: readonly TargetedRouteParent[];
  /** The problems of the targets that cannot be used. */
  readonly lost: readonly Problem[];
};

export function createFilterStatuses(
  graph: Graph,
  inputs: TranslationInputs,
  sources: StatusSources & {
    readonly warnings: WarningFinder;
    readonly lostExceptionsOf: LostExceptions;
    readonly memory: MemoryWarnings;
  },
  { requesting, sending }: AncestorFinder,
): Table<DesiredStatus> {
  const { classes, classFilters, filters, serviceFilters, virtualHosts } = sources;
  const targets = sources.filterTargets ?? createFilterTargets(graph, inputs.store);
  const routes = createRouteEffects(graph, inputs, sources);
  const reachOf = createParentEffects(graph, inputs, sources.listenerGroups);
  const gapsOf = createGuardGaps(graph, inputs, { ...sources, targets, routes }, { sending });
  const meshGapsOf = createMeshGaps(inputs, sources, { sending });
  const skipsOf = createSkips(graph, inputs, sources);
  const inEffect = graph.index("classesInEffect", classes, ({ isInEffect }) => (isInEffect ? ["any"] : []));

  const unreachedPathsAt = createUnreachedPaths(graph, virtualHosts);
  const assumptionWarningsOf = createAssumptionWarnings(graph, sources);
  const orderGapsAt = createOrderGaps(graph, virtualHosts, classFilters);

  /** Reports a filter that no class allows. While there is no GatewayClass at all, it reports nothing. */
  function notAllowedAnywhere(key: string, view: FilterView & { kind: "valid" }): Problem | undefined {
    const need = filterNeedOf(key, view);
    const names = need ? [...(inEffect.get("any") ?? [])] : [];
    if (need === undefined || names.length === 0) return undefined;
    const all = [
      ...names.map((name) => classFiltersOf(name, classes.get(name)?.mesh, inputs.settings.rootNamespace)),
      classFilters.get(nodesConfiguration) ?? [],
    ].flat();
    const allows = (what: FilterNeed) => all.some((each) => whyNotAllowed(what, each) === undefined);
    const { databases = [], ...named } = need;
    if (!allows(named))
      return traitsOfName(view.filter).runsCode
        ? { ...notAllowedProblem(key, luaNotAllowed), field: "spec.lua" }
        : { ...notAllowedProblem(key, notAllowedMessage(view.filter)), field: "spec.filter" };
    if (allows(need)) return undefined;
    const message = `no GatewayClass has its database; set ${databases.map(databaseField).join(" and ")} in the MeshConfig of a class`;
    return notAllowedProblem(key, message);
  }

  const conflictAt = (key: string, filter: HTTPFilter, target: FilterTarget): readonly Problem[] => {
    const { conflicts, filters: running = [] } = serviceFilters.get(target.service) ?? {};
    const conflict = conflicts?.get(key);
    if (conflict === undefined) return [];
    const problem = conflictProblem(target, conflict);
    // A guard that stays among the Service's filters makes the Service fail closed.
    return [running.some((each) => each.key === key) ? problem : withOpenRequests(filter, problem)];
  };

  function targetsOf(key: string, filter: HTTPFilter): ResolvedTargets {
    const [backends, parents] = [targets.backendsOf(filter), targets.parentsOf(filter)];
    const reaches = parents.map((target) => reachOf(key, target));
    const lost = [
      ...unsupportedTargets(filter),
      ...backends.flatMap((target) => missingTarget(target, asService(inputs.store, target.service)) ?? []),
      ...reaches.flatMap((reach) => (reach.kind === "lost" && !reach.closes ? [reach.problem] : [])),
      ...routes.lostOf(filter),
    ].map((problem) => withOpenRequests(filter, problem));
    const unfit = [
      ...reaches.flatMap((reach) => (reach.kind === "lost" && reach.closes ? [reach.problem] : [])),
      ...routes.unfitOf(filter),
    ];
    return { backends, parents, reaches, places: routes.placesOf(key), lost: [...lost, ...unfit] };
  }

  function problemOf(key: string, filter: HTTPFilter, view: FilterView, all: ResolvedTargets): Problem | undefined {
    const { backends, lost } = all;
    if (view.kind === "invalid") {
      const open = describeProblems([...lost, ...unmatchedSelectors(filter, all)]);
      const message = [`${describeProblems(view.problems)}${describeEffect(filter, all)}`, open || []];
      return { reason: view.reason, message: message.flat().join("; ") };
    }
    const conflict = joinProblems(backends.flatMap((target) => conflictAt(key, filter, target)));
    if (conflict !== undefined) return conflict;
    const { targetRefs = [], targetSelectors = [] } = filter.spec;
    const useless = lost.filter(({ isWarning }) => !isWarning).length;
    if (useless > 0 && useless === targetRefs.length && targetSelectors.length === 0) return joinProblems(lost);
    if (view.kind === "built-in") return undefined;
    return misplacement(filter) ?? notAllowedAnywhere(key, view) ?? joinProblems(unreachedPathsAt(key, true));
  }

  /** The filter's own condition. A rejection here applies to all Gateways. */
  function conditionOf(key: string, filter: HTTPFilter, view: FilterView, all: ResolvedTargets): DesiredCondition {
    const { backends, reaches, lost } = all;
    const gaps = reaches.flatMap((reach) =>
      reach.kind === "attached" && isMeantToGuard(filter.spec) ? (reach.gap ?? []) : [],
    );
    const ofOrder = orderGapsAt(key);
    const problem = problemOf(key, filter, view, all) ?? ofOrder.find(({ isWarning }) => !isWarning);
    return problem === undefined
      ? trueCondition(HTTPFilterConditionAccepted, HTTPFilterReasonAccepted, [
          ...lost,
          ...unmatchedSelectors(filter, all),
          ...gaps,
          ...(isMeantToRestrict(filter.spec) ? backends.flatMap((target) => skipsOf(target) ?? []) : []),
          ...meshGapsOf(filter, backends),
          ...sharedSecrets(filter, backends, requesting, sources.grants),
          ...unreachedPathsAt(key),
          ...sources.lostExceptionsOf(filter),
          ...assumptionWarningsOf(key, filter.spec),
          ...ofOrder,
          ...sources.warnings.ofFilter(filter),
          ...(sources.inFlight?.warningsOf(`HTTPFilter ${key}`) ?? []),
          ...sources.memory.ofFilter(key),
          ...opaqueWarnings(view),
          ...formWarnings(filter.spec),
        ])
      : falseCondition(HTTPFilterConditionAccepted, problem);
  }

  function disallowedAt(gateway: string, key: string, view: FilterView): Problem | undefined {
    const need = filterNeedOf(key, view);
    return need && whyNotAllowed(need, classFilters.get(gateway));
  }

  function ofDatabases(key: string, view: FilterView): readonly DesiredCondition[] {
    const { databases } = filterNeedOf(key, view) ?? {};
    return databases ? databaseConditions(databases, [...(inEffect.get("any") ?? [])], classes, inputs.databases) : [];
  }

  const gapsIn = ({ status }: DesiredCondition, filter: HTTPFilter, gateway?: string): readonly GuardGap[] =>
    status === "True" && isMeantToGuard(filter.spec) ? gapsOf(filter, gateway) : [];

  function compute(filter: HTTPFilter, key: string) {
    const view = filters.get(key);
    if (view === undefined) return undefined;
    const all = targetsOf(key, filter);
    const { reaches, places } = all;
    const services = servicesOf(all);
    const own = conditionOf(key, filter, view, all);
    const problems = new Map([
      ...[...requesting(services), ...places.map(({ gateway }) => gateway)].map(
        (gateway) => [gateway, disallowedAt(gateway, key, view)] as const,
      ),
      ...reaches.flatMap((reach) => (reach.kind === "attached" ? [[reach.gateway, reach.problem] as const] : [])),
    ]);
    const ancestors = [...problems.keys()].toSorted().map((gateway) => {
      const rejection = own.status === "True" ? problems.get(gateway) : undefined;
      const conditions = [rejection === undefined ? own : falseCondition(HTTPFilterConditionAccepted, rejection)];
      return { gateway, conditions: withEnvoyConditions(gateway, conditions, inputs) };
    });
    const atGateways = ancestors.flatMap(({ conditions }) => conditions);
    // If the filter has ancestors, and none of them accepts it, its overall condition is that of the first ancestor.
    const [refused] = atGateways.includes(own) ? [] : atGateways;
    const bypassed = atGateways.filter(({ type, reason }) => type === "Programmed" && reason === captureFailed);
    const atRunTime = [
      ...keysConditions(view, inputs.providers),
      ...ofDatabases(key, view),
      ...luaLimitConditions("HTTPFilter", filter, "the request gets 500", inputs),
    ];
    const gaps = refused ? [] : gapsIn(own, filter);
    const notices = gaps.filter(({ isWarning }) => isWarning);
    const name = filterNameOf(filter.spec);
    const entries = ancestors.map(({ gateway, conditions }) => ({
      gateway,
      conditions: conditions.map((each) => (each === own ? withGaps(each, gapsIn(each, filter, gateway)) : each)),
    }));
    const ofMesh = [
      ...new Set([...inMesh(services, requesting), ...places.flatMap((attachment) => attachment.service ?? [])]),
    ];
    const generation = filter.metadata.generation ?? 0;
    return {
      generation,
      status: {
        ...(name !== undefined && { filter: name }),
        conditions: observedAt(generation, [refused ?? withGaps(own, gaps), ...bypassed, ...atRunTime]),
        ...ancestorsStatus(filter, entries, inputs.settings, ofMesh),
      },
      problems: problemsOfConditions([...new Set([own, ...atGateways, ...(view.kind === "valid" ? atRunTime : [])])]),
      ...(notices.length > 0 && { notices }),
    };
  }

  return deriveStatuses(graph, "HTTPFilter", { from: inputs.store.objects.HTTPFilter, compute });
}

function withGaps(condition: DesiredCondition, gaps: readonly GuardGap[]): DesiredCondition {
  if (gaps.length === 0) return condition;
  const why = formatList([...new Set(gaps.map(({ message }) => message))], "; ");
  const state = gaps.some(({ isPartial }) => isPartial) ? "in effect on some of its targets" : "not in effect";
  return withMessage(condition, `${state}: ${why}`);
}

const refilled =
  "any edit of a route on its port, in any namespace, resets this limit's token buckets; use localRateLimit, which keeps its count";

function opaqueWarnings(view: FilterView): readonly Problem[] {
  if (view.kind !== "valid" || view.typed) return [];
  const filter = { filter: view.filter, config: view.config };
  return [
    ...(isRefilledByEdits(filter) ? [{ rule: "refilled", message: refilled } as const] : []),
    ...opaqueWarningsOf(filter),
  ].map(({ rule, message }) => warningOf(rule, message, "spec.typedConfig"));
}

const servicesOf = ({ backends }: ResolvedTargets): readonly string[] => [
  ...new Set(backends.map(({ service }) => service)),
];

/** Warns about selectors that match nothing, since a label may be misspelled. */
function unmatchedSelectors(
  filter: HTTPFilter,
  { backends, parents, places, lost }: ResolvedTargets,
): readonly Problem[] {
  const used = new Set([...backends, ...parents, ...places, ...lost].map(({ field }) => field));
  const open = isMeantToGuard(filter.spec) ? "; the requests that it is meant to guard stay unprotected" : "";
  return (filter.spec.targetSelectors ?? []).flatMap(({ kind }, index) => {
    const field = `spec.targetSelectors[${index}]`;
    const what = kind.endsWith("Route") ? `${kind} that is attached` : kind;
    const message = `it selects no ${what} in namespace ${filter.metadata.namespace}${open}`;
    return used.has(field) ? [] : { reason: HTTPFilterReasonTargetNotFound, field, message };
  });
}

/** The filters that some class or the mesh allows. Undefined while no class is in effect. */
export function allowedAnywhere(classes: Table<ClassView>, mesh: Table<MeshView>): readonly string[] | undefined {
  const views = [...classes.keys()].flatMap((name) => classes.get(name) ?? []).filter(({ isInEffect }) => isInEffect);
  const ofMesh = meshSettingsOf(mesh)?.filters.allowed ?? [];
  return views.length === 0
    ? undefined
    : [...new Set([...views.flatMap((view) => filtersAllowedBy(view.mesh)), ...ofMesh])];
}

export const notAllowedMessage = (filter: string): string =>
  `no GatewayClass allows ${filter}; add it to spec.extensionFilters.alsoAllowed in the MeshConfig of a class`;

const luaNotAllowed =
  "no GatewayClass allows Lua in this namespace; add it to spec.trafficExtensions.luaNamespaces in the MeshConfig of a class";

/** Says what becomes of the requests to the targets of an HTTPFilter that cannot be used. */
function describeEffect(filter: HTTPFilter, all: ResolvedTargets): string {
  const isReached = ({ field }: { readonly field: string }) => !all.lost.some((each) => each.field?.startsWith(field));
  const services = servicesOf({ ...all, backends: all.backends.filter(isReached) });
  const others = [
    ...all.parents
      .filter((_, index) => all.reaches[index]?.kind !== "lost")
      .map(({ parent, listener }) => (listener === undefined ? parent : `listener ${listener} of ${parent}`)),
    ...routeTargetsOf(filter)
      .filter(isReached)
      .map(({ route, rule }) => {
        const { kind, key } = parseRouteKey(route);
        return `${rule === undefined ? "" : `rule ${rule} of `}${kind} ${key}`;
      }),
    ...(all.places.some(({ field }) => field.includes("Selectors")) ? ["the routes that it selects"] : []),
  ];
  const isCredential = isMeantAsCredential(filter.spec);
  const targets = formatList([...(isCredential ? [] : others), ...services]);
  if (targets === "") return "";
  const removed = fallbackRemoval(filter.spec) ? ", and without the headers that it sets or removes" : "";
  if (!isCredential && !failsClosed(filter.spec)) return `; requests to ${targets} are served without it${removed}`;
  const hasConnections =
    all.reaches.some((reach) => reach.kind === "attached" && reach.guardsConnections) ||
    routeTargetsOf(filter).some(
      (target) => isReached(target) && carriesConnections(parseRouteKey(target.route).kind),
    ) ||
    filter.spec.targetSelectors?.some(({ kind }) => carriesConnections(kind));
  return `; requests to ${targets} get 500${hasConnections ? ", and clients of TCP, TLS and UDP are refused" : ""}`;
}

/** The condition that says whether the last fetch of each provider succeeded. Empty if nothing is fetched. */
function keysConditions(view: FilterView, states: TranslationInputs["providers"]): readonly DesiredCondition[] {
  const uses = providersOf(view);
  if (states === undefined || uses.length === 0) return [];
  const problem = joinProblems(
    uses.flatMap(({ field, order }): readonly Problem[] => {
      const state = states.get(providerStateKey(order)) ?? {};
      if (state.provider !== undefined && state.failure === undefined) return [];
      const reason = state.provider === undefined ? HTTPFilterReasonKeysUnavailable : HTTPFilterReasonFetchFailed;
      return [{ reason, field, message: describeKeys(order, state) }];
    }),
  );
  if (problem !== undefined) return [falseCondition(HTTPFilterConditionKeysFresh, problem)];
  const seconds = Math.max(...uses.map(({ order }) => order.refreshMs)) / 1_000;
  const [why] = uses.flatMap(({ noFallback }) => noFallback ?? []);
  const gap = why === undefined ? "" : `; a new key needs a running operator, because ${why}`;
  const message = `the keys are fetched every ${seconds} s${gap}`;
  return [trueCondition(HTTPFilterConditionKeysFresh, HTTPFilterReasonFetched, message)];
}

/**
 * Returns a function that lists the paths that an HTTPFilter should handle but that do not reach it, at the first host
 * that has any. With `isVital` it lists the paths without which the filter cannot work, and otherwise the rest.
 */
function createUnreachedPaths(
  graph: Graph,
  hosts: Table<VirtualHost>,
): (filter: string, isVital?: boolean) => readonly Problem[] {
  const losing = indexFindings(graph, "hostsLosingPaths", hosts, (host) =>
    unreachedPathsOf(host).map(({ filter, isVital, ...problem }) => ({ about: `${filter} ${isVital}`, problem })),
  );
  return (key, isVital = false) => {
    const [first] = losing(`${key} ${isVital}`);
    return (first?.found ?? []).map(({ problem }) => ({ reason: HTTPFilterReasonConflicted, ...problem }));
  };
}
