// Builds the status of each HTTPFilter: whether it is accepted, overall and at each Gateway, and its warnings. A "lost"
// target is one that is missing or cannot have the filter.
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
import { buildFallbackHeaderRemoval, isRefilledByEdits, opaqueWarningsOf, traitsOfName } from "../../filters/index.ts";
import { backendAsService } from "../backends/index.ts";
import {
  falseCondition,
  problemsOfConditions,
  trueCondition,
  withMessage,
  withObservedGeneration,
} from "../conditions.ts";
import { databaseField } from "../databases.ts";
import { captureFailedReason, withEnvoyConditions } from "../envoy-conditions.ts";
import {
  classDenialProblem,
  classFiltersOf,
  classRequirementOf,
  conflictProblem,
  describeJwksFailure,
  failsClosed,
  filterNameOf,
  filtersAllowedBy,
  type FilterTarget,
  formWarnings,
  isL4RouteKind,
  isMeantAsCredential,
  isMeantToGuard,
  isMeantToRestrict,
  lostTargetNote,
  misplacedFilterProblem,
  missingTargetProblem,
  notAllowedProblem,
  type ParentTarget,
  providersOf,
  routeTargetsOf,
  unsupportedTargets,
  withUnprotectedNote,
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
import { ancestorsStatus, servicesInMesh } from "./ancestors.ts";
import type { AncestorFinder } from "./backend-tls.ts";
import { databaseConditions } from "./databases.ts";
import { deriveStatuses } from "./derive.ts";
import { createAssumptionWarnings } from "./guard-assumptions.ts";
import { indexHostFindings } from "./findings.ts";
import { createGuardGaps, type GuardGap } from "./guard-gaps.ts";
import type { IgnoredExceptionFinder } from "./lost-exceptions.ts";
import type { MemoryWarnings } from "./memory-limit.ts";
import { createMeshBypassFinder } from "./mesh-gaps.ts";
import { createOrderProblemFinder } from "./order-gaps.ts";
import { createParentAttachments, type ParentAttachmentResult } from "./parent-targets.ts";
import { createRouteTargetResults, type TargetedRouteParent } from "./route-targets.ts";
import { createGuardBypassFinder } from "./skipped-guards.ts";
import type { StatusSources } from "./sources.ts";

/** All that an HTTPFilter names and selects. */
type ResolvedTargets = {
  readonly backends: readonly FilterTarget[];
  readonly parents: readonly ParentTarget[];
  /** One for each of `parents`. */
  readonly reaches: readonly ParentAttachmentResult[];
  readonly places: readonly TargetedRouteParent[];
  /** The problems of the targets that cannot be used. */
  readonly lost: readonly Problem[];
  /** Whether a former target has lost this guard, and so fails closed. */
  readonly hasLosses: boolean;
};

export function createFilterStatuses(
  graph: Graph,
  inputs: TranslationInputs,
  sources: StatusSources & {
    readonly warnings: WarningFinder;
    readonly lostExceptionsOf: IgnoredExceptionFinder;
    readonly memory: MemoryWarnings;
  },
  { requesting: gatewaysRequesting, sending: gatewaysSendingTo }: AncestorFinder,
): Table<DesiredStatus> {
  const { classes, classFilters, filters, serviceFilters, virtualHosts } = sources;
  const targets = sources.filterTargets;
  const routes = createRouteTargetResults(graph, inputs, sources);
  const parentEffectOf = createParentAttachments(graph, inputs, sources.listenerGroups);
  const gapsOf = createGuardGaps(graph, inputs, { ...sources, targets, routes }, { sending: gatewaysSendingTo });
  const meshGapsOf = createMeshBypassFinder(inputs, sources, { sending: gatewaysSendingTo });
  const skipsOf = createGuardBypassFinder(graph, inputs, sources);
  const inEffect = graph.index("classesInEffect", classes, ({ isInEffect }) => (isInEffect ? ["any"] : []));
  const lostBy =
    inputs.losses && graph.index("formerTargetsOfGuard", inputs.losses, (all) => all.map(({ guard }) => guard));

  const unreachedPathsAt = createUnreachedPaths(graph, virtualHosts);
  const assumptionWarningsOf = createAssumptionWarnings(graph, sources);
  const orderGapsAt = createOrderProblemFinder(graph, virtualHosts);

  /** Reports a filter that no class allows. While there is no GatewayClass at all, it reports nothing. */
  function notAllowedAnywhere(key: string, view: FilterView & { kind: "valid" }): Problem | undefined {
    const need = classRequirementOf(key, view);
    const names = need ? [...(inEffect.get("any") ?? [])] : [];
    if (need === undefined || names.length === 0) return undefined;
    const all = [
      ...names.map((name) => classFiltersOf(name, classes.get(name)?.mesh, inputs.settings.rootNamespace)),
      classFilters.get(nodesConfiguration) ?? [],
    ].flat();
    const allows = (what: FilterNeed) => all.some((each) => classDenialProblem(what, each) === undefined);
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
    return [running.some((each) => each.key === key) ? problem : withUnprotectedNote(filter, problem)];
  };

  function targetsOf(key: string, filter: HTTPFilter): ResolvedTargets {
    const [backends, parents] = [targets.backendsOf(filter), targets.parentsOf(filter)];
    const parentEffects = parents.map((target) => parentEffectOf(key, target));
    const hasLosses = lostBy?.get(`HTTPFilter ${key}`) !== undefined;
    const unusableTargets = [
      ...unsupportedTargets(filter),
      ...backends.flatMap(
        (target) => missingTargetProblem(target, backendAsService(inputs.store, target.service)) ?? [],
      ),
      ...parentEffects.flatMap((parentEffect) =>
        parentEffect.kind === "lost" && !parentEffect.closes ? [parentEffect.problem] : [],
      ),
      ...routes.lostOf(filter),
    ].map((problem) => withUnprotectedNote(filter, problem, hasLosses));
    const unenforceable = [
      ...parentEffects.flatMap((parentEffect) =>
        parentEffect.kind === "lost" && parentEffect.closes ? [parentEffect.problem] : [],
      ),
      ...routes.unfitOf(filter),
    ];
    return {
      backends,
      parents,
      reaches: parentEffects,
      places: routes.placesOf(key),
      lost: [...unusableTargets, ...unenforceable],
      hasLosses,
    };
  }

  function problemOf(key: string, filter: HTTPFilter, view: FilterView, all: ResolvedTargets): Problem | undefined {
    const { backends, lost: unusableTargets } = all;
    if (view.kind === "invalid") {
      const open = describeProblems([...unusableTargets, ...unmatchedSelectors(filter, all)]);
      const message = [`${describeProblems(view.problems)}${describeEffect(filter, all)}`, open || []];
      return { reason: view.reason, message: message.flat().join("; ") };
    }
    const conflict = joinProblems(backends.flatMap((target) => conflictAt(key, filter, target)));
    if (conflict !== undefined) return conflict;
    const { targetRefs = [], targetSelectors = [] } = filter.spec;
    const unusableCount = unusableTargets.filter(({ isWarning }) => !isWarning).length;
    if (unusableCount > 0 && unusableCount === targetRefs.length && targetSelectors.length === 0)
      return joinProblems(unusableTargets);
    if (view.kind === "built-in") return undefined;
    return misplacedFilterProblem(filter) ?? notAllowedAnywhere(key, view) ?? joinProblems(unreachedPathsAt(key, true));
  }

  /** The filter's own condition. A rejection here applies to all Gateways. */
  function conditionOf(key: string, filter: HTTPFilter, view: FilterView, all: ResolvedTargets): DesiredCondition {
    const { backends, reaches: parentEffects, lost: unusableTargets } = all;
    const gaps = parentEffects.flatMap((parentEffect) =>
      parentEffect.kind === "attached" && isMeantToGuard(filter.spec) ? (parentEffect.gap ?? []) : [],
    );
    const orderProblems = orderGapsAt(key);
    const problem = problemOf(key, filter, view, all) ?? orderProblems.find(({ isWarning }) => !isWarning);
    return problem === undefined
      ? trueCondition(HTTPFilterConditionAccepted, HTTPFilterReasonAccepted, [
          ...unusableTargets,
          ...unmatchedSelectors(filter, all),
          ...gaps,
          ...(isMeantToRestrict(filter.spec) ? backends.flatMap((target) => skipsOf(target) ?? []) : []),
          ...meshGapsOf(filter, backends),
          ...unreachedPathsAt(key),
          ...sources.lostExceptionsOf(filter),
          ...assumptionWarningsOf(key, filter.spec),
          ...orderProblems,
          ...sources.warnings.ofFilter(filter),
          ...sources.inFlight.warningsOf(`HTTPFilter ${key}`),
          ...sources.memory.ofFilter(key),
          ...typedConfigWarnings(view),
          ...((view.kind === "valid" && view.warnings) || []),
          ...formWarnings(filter.spec),
        ])
      : falseCondition(HTTPFilterConditionAccepted, problem);
  }

  function disallowedAt(gateway: string, key: string, view: FilterView): Problem | undefined {
    const need = classRequirementOf(key, view);
    return need && classDenialProblem(need, classFilters.get(gateway));
  }

  function databaseConditionsOf(key: string, view: FilterView): readonly DesiredCondition[] {
    const { databases } = classRequirementOf(key, view) ?? {};
    return databases ? databaseConditions(databases, [...(inEffect.get("any") ?? [])], classes, inputs.databases) : [];
  }

  const gapsIn = ({ status }: DesiredCondition, filter: HTTPFilter, gateway?: string): readonly GuardGap[] =>
    status === "True" && isMeantToGuard(filter.spec) ? gapsOf(filter, gateway) : [];

  function compute(filter: HTTPFilter, key: string) {
    const view = filters.get(key);
    if (view === undefined) return undefined;
    const all = targetsOf(key, filter);
    const { reaches: parentEffects, places: routeParents } = all;
    const services = servicesOf(all);
    const ownCondition = conditionOf(key, filter, view, all);
    const problems = new Map([
      ...[...gatewaysRequesting(services), ...routeParents.map(({ gateway }) => gateway)].map(
        (gateway) => [gateway, disallowedAt(gateway, key, view)] as const,
      ),
      ...parentEffects.flatMap((parentEffect) =>
        parentEffect.kind === "attached" ? [[parentEffect.gateway, parentEffect.problem] as const] : [],
      ),
    ]);
    const ancestors = [...problems.keys()].toSorted().map((gateway) => {
      const rejection = ownCondition.status === "True" ? problems.get(gateway) : undefined;
      const conditions = [
        rejection === undefined ? ownCondition : falseCondition(HTTPFilterConditionAccepted, rejection),
      ];
      return { gateway, conditions: withEnvoyConditions(gateway, conditions, inputs) };
    });
    const atGateways = ancestors.flatMap(({ conditions }) => conditions);
    // If the filter has ancestors, and none of them accepts it, its overall condition is that of the first ancestor.
    const [refused] = atGateways.includes(ownCondition) ? [] : atGateways;
    const bypassed = atGateways.filter(({ type, reason }) => type === "Programmed" && reason === captureFailedReason);
    const atRunTime = [
      ...keysFreshConditions(view, inputs.providers),
      ...databaseConditionsOf(key, view),
      ...luaLimitConditions("HTTPFilter", filter, "the request gets 500", inputs),
    ];
    const gaps = refused ? [] : gapsIn(ownCondition, filter);
    const notices = gaps.filter(({ isWarning }) => isWarning);
    const name = filterNameOf(filter.spec);
    const entries = ancestors.map(({ gateway, conditions }) => ({
      gateway,
      conditions: conditions.map((each) =>
        each === ownCondition ? withNotInEffectNote(each, gapsIn(each, filter, gateway)) : each,
      ),
    }));
    const fromMesh = [
      ...new Set([
        ...servicesInMesh(services, gatewaysRequesting),
        ...routeParents.flatMap((attachment) => attachment.service ?? []),
      ]),
    ];
    const generation = filter.metadata.generation ?? 0;
    return {
      generation,
      status: {
        ...(name !== undefined && { filter: name }),
        conditions: withObservedGeneration(generation, [
          refused ?? withNotInEffectNote(ownCondition, gaps),
          ...bypassed,
          ...atRunTime,
        ]),
        ...ancestorsStatus(filter, entries, inputs.settings, fromMesh),
      },
      problems: problemsOfConditions([
        ...new Set([ownCondition, ...atGateways, ...(view.kind === "valid" ? atRunTime : [])]),
      ]),
      ...(notices.length > 0 && { notices }),
    };
  }

  return deriveStatuses(graph, "HTTPFilter", { from: inputs.store.objects.HTTPFilter, compute });
}

function withNotInEffectNote(condition: DesiredCondition, gaps: readonly GuardGap[]): DesiredCondition {
  if (gaps.length === 0) return condition;
  const why = formatList([...new Set(gaps.map(({ message }) => message))], "; ");
  const state = gaps.some(({ isPartial }) => isPartial) ? "in effect on some of its targets" : "not in effect";
  return withMessage(condition, `${state}: ${why}`);
}

const bucketResetWarning =
  "any edit of a route on its port, in any namespace, resets this limit's token buckets; use localRateLimit, which keeps its count";

function typedConfigWarnings(view: FilterView): readonly Problem[] {
  if (view.kind !== "valid" || view.typed) return [];
  const filter = { filter: view.filter, config: view.config };
  return [
    ...(isRefilledByEdits(filter) ? [{ rule: "refilled", message: bucketResetWarning } as const] : []),
    ...opaqueWarningsOf(filter),
  ].map(({ rule, message }) => warningOf(rule, message, "spec.typedConfig"));
}

const servicesOf = ({ backends }: ResolvedTargets): readonly string[] => [
  ...new Set(backends.map(({ service }) => service)),
];

/** Warns about selectors that match nothing, since a label may be misspelled. */
function unmatchedSelectors(
  filter: HTTPFilter,
  { backends, parents, places: routeParents, lost: unusableTargets, hasLosses }: ResolvedTargets,
): readonly Problem[] {
  const used = new Set([...backends, ...parents, ...routeParents, ...unusableTargets].map(({ field }) => field));
  const effect = hasLosses ? lostTargetNote : "; the requests that it is meant to guard stay unprotected";
  const open = isMeantToGuard(filter.spec) ? effect : "";
  return (filter.spec.targetSelectors ?? []).flatMap(({ kind }, index) => {
    const field = `spec.targetSelectors[${index}]`;
    const what = kind.endsWith("Route") ? `${kind} that is attached` : kind;
    const message = `it selects no ${what} in namespace ${filter.metadata.namespace}${open}`;
    return used.has(field) ? [] : { reason: HTTPFilterReasonTargetNotFound, field, message };
  });
}

/** The filters that some class or the mesh allows. Undefined while no class is in effect. */
export function filtersAllowedAnywhere(
  classes: Table<ClassView>,
  mesh: Table<MeshView>,
): readonly string[] | undefined {
  const views = [...classes.keys()].flatMap((name) => classes.get(name) ?? []).filter(({ isInEffect }) => isInEffect);
  const fromMesh = meshSettingsOf(mesh)?.filters.allowed ?? [];
  return views.length === 0
    ? undefined
    : [...new Set([...views.flatMap((view) => filtersAllowedBy(view.mesh)), ...fromMesh])];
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
  const removed = buildFallbackHeaderRemoval(filter.spec) ? ", and without the headers that it sets or removes" : "";
  if (!isCredential && !failsClosed(filter.spec)) return `; requests to ${targets} are served without it${removed}`;
  const hasConnections =
    all.reaches.some((parentEffect) => parentEffect.kind === "attached" && parentEffect.guardsConnections) ||
    routeTargetsOf(filter).some((target) => isReached(target) && isL4RouteKind(parseRouteKey(target.route).kind)) ||
    filter.spec.targetSelectors?.some(({ kind }) => isL4RouteKind(kind));
  return `; requests to ${targets} get 500${hasConnections ? ", and clients of TCP, TLS and UDP are refused" : ""}`;
}

/** The condition that says whether the last fetch of each provider succeeded. Empty if nothing is fetched. */
function keysFreshConditions(view: FilterView, states: TranslationInputs["providers"]): readonly DesiredCondition[] {
  const uses = providersOf(view);
  if (states === undefined || uses.length === 0) return [];
  const problem = joinProblems(
    uses.flatMap(({ field, fetchSpec }): readonly Problem[] => {
      const state = states.get(providerStateKey(fetchSpec)) ?? {};
      if (state.provider !== undefined && state.failure === undefined) return [];
      const reason = state.provider === undefined ? HTTPFilterReasonKeysUnavailable : HTTPFilterReasonFetchFailed;
      return [{ reason, field, message: describeJwksFailure(fetchSpec, state) }];
    }),
  );
  if (problem !== undefined) return [falseCondition(HTTPFilterConditionKeysFresh, problem)];
  const seconds = Math.max(...uses.map(({ fetchSpec }) => fetchSpec.refreshMs)) / 1_000;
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
  const unreachedPathFindings = indexHostFindings(graph, "hostsLosingPaths", hosts, (host) =>
    unreachedPathsOf(host).map(({ filter, isVital, ...problem }) => ({ about: `${filter} ${isVital}`, problem })),
  );
  return (key, isVital = false) => {
    const [first = []] = unreachedPathFindings(`${key} ${isVital}`);
    return first.map(({ problem }) => ({ reason: HTTPFilterReasonConflicted, ...problem }));
  };
}
