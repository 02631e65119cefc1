// Turns the problems that translation has found into findings of `gatewright check`. A stub, or "assumed" object, is
// made up in place of one that the files lack.
import { PolicyReasonTargetNotFound } from "@gatewright/crd-types/gateway/v1";
import type { LabelSelector } from "@gatewright/crd-types/meta/v1";
import { ruleOfReason } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { objectKey } from "../../core/kubernetes-facts/index.ts";
import type { StoredKind } from "../../core/store/index.ts";
import {
  dataRefsOf,
  hasTargets,
  type ParentView,
  parseParentKey,
  parseRouteKey,
  type Problem,
  problemsOfConditions,
  problemsOfRules,
  routeKey as keyOfRoute,
  ruleAffectingFiltersOf,
  statusKey,
  unsupportedPatches,
  validateExtension,
  validateFilter,
  warningOf,
  warningsAtParent,
} from "../../gatewayapi/index.ts";
import { checkExtension } from "../../xds/index.ts";
import { namespaceOf } from "../overview/index.ts";
import { reportDatabaseSecrets, reportPlainHttpSources } from "./module-sources.ts";
import type { FindingReporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

export type ConditionOptions = {
  readonly reporter: FindingReporter;
  /** The stubs, each as `kind key`. */
  readonly assumed: ReadonlySet<string>;
  readonly isWritten: (kind: StoredKind, key: string) => boolean;
  readonly isComplete: boolean;
};

/** Reports all problems that a translation shows. A warning that needs no files belongs in `gatewayapi/warnings`. */
export function reportTranslation(translated: Translated, options: ConditionOptions): void {
  reportRoutes(translated, options);
  reportFilters(translated, options);
  reportTlsPolicies(translated, options);
  reportExtensions(translated, options.reporter, options.isComplete);
  reportPlainHttpSources(translated, options.reporter);
  reportDatabaseSecrets(translated, options.reporter, options.assumed);
  reportStatuses(translated, options);
  reportEnvoyViolations(translated, options);
}

function reportRoutes(translated: Translated, options: ConditionOptions): void {
  const { attachments, store } = translated;
  const { reporter } = options;
  for (const routeKey of attachments.keys()) {
    const { kind, key } = parseRouteKey(routeKey);
    const route = store.objects[kind].get(key);
    if (route === undefined) continue;
    for (const parent of attachments.get(routeKey)?.parents ?? []) {
      reportRejectedParent(kind, key, parent, route.spec.parentRefs ?? [], { ...options, store });
      const view = translated.rulesAt(routeKey, parent);
      if (view === undefined) continue;
      for (const problem of problemsOfRules(view)) reporter.reportProblem(kind, key, problem);
      // A MeshConfig that the files lack may lift a denial that is only the default.
      const denials = view.denials.filter(({ isByDefault }) => options.isComplete || !isByDefault);
      for (const { message, field } of [...denials, ...view.causesInFilters])
        reporter.reportProblem(kind, key, warningOf("closed-rule", message, field));
      const group = translated.listenerGroups.get(parent.parent);
      const listenerWarnings = group
        ? warningsAtParent(view, parent, ruleAffectingFiltersOf(group), translated.clientSettings)
        : [];
      for (const warning of [...(view.remarks ?? []), ...listenerWarnings])
        reporter.report({ kind, key, rule: "no-effect", severity: "warning", ...warning });
    }
  }
}

type ParentRefs = readonly { readonly name: string; readonly sectionName?: string; readonly port?: number }[];

function reportRejectedParent(
  kind: StoredKind,
  key: string,
  { accepted, parent, parentRef }: ParentView,
  refs: ParentRefs,
  options: ConditionOptions & Pick<Translated, "store">,
): void {
  if (accepted.status === "True" || options.assumed.has(parent)) return;
  const { name, namespace, sectionName, port } = parentRef;
  const index = refs.findIndex(
    (ref) =>
      ref.name === name &&
      ("namespace" in ref ? ref.namespace : undefined) === namespace &&
      ref.sectionName === sectionName &&
      ref.port === port,
  );
  const field = index === -1 ? "spec.parentRefs" : `spec.parentRefs[${index}]`;
  const { reason, message } = accepted;
  const subject = problemsOfConditions([accepted]).find((problem) => problem.subject?.kind === "Service")?.subject;
  const problem = { reason, field, message, ...(subject && { subject }) };
  const allowed = namespacesAllowedBy(options.store, parent);
  // The route's Namespace is a stub. With its real labels, another listener might admit the route, and that listener's
  // hostname might match.
  const mayMatchOtherListener =
    reason === "NoMatchingListenerHostname" &&
    options.assumed.has(`Namespace ${namespaceOf(key)}`) &&
    allowed.some((each) => !deepEqual(each, allowed[0]));
  const dependsOnLabels =
    (reason === "NotAllowedByListeners" || mayMatchOtherListener) && allowed.some(needsNamespaceLabels);
  reportNotAdmitted({ kind, key }, problem, dependsOnLabels, options);
}

/**
 * Reports why a parent does not admit an object. It is only a warning if that depends on the labels of a Namespace that
 * the files lack.
 */
function reportNotAdmitted(
  { kind, key }: { readonly kind: string; readonly key: string },
  problem: Problem,
  dependsOnLabels: boolean,
  { reporter, isWritten, isComplete }: ConditionOptions,
): void {
  const namespace = namespaceOf(key);
  if (!dependsOnLabels || isComplete || isWritten("Namespace", namespace))
    return reporter.reportProblem(kind, key, problem);
  const { reason, field = "spec", message } = problem;
  const hint = `Namespace ${namespace} is not in the files, and the result depends on its labels`;
  const subject = { kind: "Namespace", key: namespace, trouble: "missing" } as const;
  reporter.report({ kind, key, field, message, rule: ruleOfReason(reason), severity: "warning", hint, subject });
}

/** Whether the Gateway of this ListenerSet admits ListenerSets by the labels of their namespaces. */
function selectsListenerSetsByLabel({ objects }: Translated["store"], key: string): boolean {
  const { namespace = namespaceOf(key), name = "" } = objects.ListenerSet.get(key)?.spec.parentRef ?? {};
  return needsNamespaceLabels(objects.Gateway.get(objectKey(namespace, name))?.spec.allowedListeners?.namespaces);
}

/**
 * Whether a namespace's labels are needed to decide whether it is selected. A selector on its name works without them.
 */
function needsNamespaceLabels({
  from,
  selector,
}: {
  readonly from?: string;
  readonly selector?: LabelSelector;
} = {}): boolean {
  const keys = [
    ...Object.keys(selector?.matchLabels ?? {}),
    ...(selector?.matchExpressions ?? []).map(({ key }) => key),
  ];
  return from === "Selector" && keys.some((key) => key !== "kubernetes.io/metadata.name");
}

/** The namespaces from which each listener of a parent allows routes. */
function namespacesAllowedBy({ objects }: Translated["store"], parent: string) {
  const { kind, key } = parseParentKey(parent);
  const owner = kind === "ListenerSet" ? objects.ListenerSet.get(key) : objects.Gateway.get(key);
  return (owner?.spec.listeners ?? []).map(({ allowedRoutes }) => allowedRoutes?.namespaces);
}

/** Reports each violation of Envoy's rules in a filter at its field. */
function reportFilters({ filters, store }: Translated, { reporter, assumed }: ConditionOptions): void {
  for (const key of filters.keys()) {
    const view = filters.get(key);
    if (view?.kind !== "invalid") continue;
    const rule = view.reason === "NotAllowed" ? view.reason : "envoy";
    const object = store.objects.HTTPFilter.get(key);
    // If `valuesFrom` reads a stub for a missing Secret or ConfigMap, the made-up value may be what is invalid. The
    // filter is then validated again without those values.
    const hasAssumedValues =
      object?.spec.valuesFrom !== undefined &&
      view.problems.every(({ subject }) => subject === undefined) &&
      dataRefsOf({ kind: "HTTPFilter", key, object }).some((ref) => assumed.has(`${ref.kind} ${ref.key}`));
    for (const problem of hasAssumedValues ? validateFilter(object, checkExtension, []).problems : view.problems) {
      const { field = "", message, subject } = problem;
      if (subject === undefined) reporter.report({ kind: "HTTPFilter", key, field, message, rule });
      else reporter.reportProblem("HTTPFilter", key, { ...problem, reason: view.reason });
    }
  }
}

function reportTlsPolicies({ tlsPolicies }: Translated, { reporter }: ConditionOptions): void {
  const kind = "BackendTLSPolicy";
  for (const key of tlsPolicies.keys()) {
    const { conditions = [], unreached = [] } = tlsPolicies.get(key) ?? {};
    const others = problemsOfConditions(conditions).filter(({ reason }) => reason !== PolicyReasonTargetNotFound);
    for (const problem of [...unreached, ...others]) reporter.reportProblem(kind, key, problem);
  }
}

type KindAndKey = { readonly kind: string; readonly key: string };

/**
 * Reports the problems in statuses. Errors of routes and policies are left out, because the functions above report
 * them.
 */
function reportStatuses({ statuses, filters, store, attachments }: Translated, options: ConditionOptions): void {
  // The rules that refer to the filter already report that it is not allowed.
  const isReportedElsewhere = (key: string, { subject }: Problem) =>
    subject?.trouble === "not-allowed" && !hasTargets(store.objects.HTTPFilter.get(key) ?? { spec: {} });
  const parentsOf = ({ kind, key }: KindAndKey) =>
    kind === "HTTPRoute" || kind === "GRPCRoute" ? attachments.get(keyOfRoute(kind, key))?.parents : undefined;
  const isAssumed = ({ parent }: { readonly parent: string }) => options.assumed.has(parent);
  // A Gateway that the files lack may have a guard.
  const mayBeGuarded = (route: KindAndKey) => parentsOf(route)?.some(isAssumed);
  // In a cluster, a route whose parents do not exist has no status.
  const isStubOrOrphan = (object: KindAndKey) =>
    options.assumed.has(`${object.kind} ${object.key}`) || (options.isComplete && parentsOf(object)?.every(isAssumed));
  for (const name of statuses.keys()) {
    const desired = statuses.get(name);
    if (desired === undefined || isStubOrOrphan(desired)) continue;
    const { kind, key, problems = [] } = desired;
    if (kind === "TrafficExtension" || kind === "EnvoyFilter") continue;
    if (kind === "HTTPFilter" && filters.get(key)?.kind === "invalid") continue;
    for (const problem of problems) {
      if (problem.reason === "open-credential" && mayBeGuarded(desired)) continue;
      const dependsOnLabels =
        kind === "ListenerSet" && problem.reason === "NotAllowed" && selectsListenerSetsByLabel(store, key);
      if (kind !== "HTTPFilter" || !isReportedElsewhere(key, problem))
        reportNotAdmitted(desired, problem, dependsOnLabels, options);
    }
  }
}

function reportEnvoyViolations({ xds }: Translated, { reporter }: ConditionOptions): void {
  for (const key of xds.problems.keys()) {
    const problem = xds.problems.get(key);
    if (problem?.origin === undefined) continue;
    const { origin, effect, violations } = problem;
    const outcome = effect === "answers-500" ? "its requests would get 500" : "it would be left out";
    for (const { path, message } of violations)
      reporter.report({
        kind: origin.kind,
        key: `${origin.namespace}/${origin.name}`,
        field: origin.field ?? "",
        rule: "envoy",
        message: `${path === "" ? "" : `${path}: `}${message}; ${outcome}`,
      });
  }
}

/**
 * Whether a problem is only a warning, because the Gateway may be in other files, or the object may be meant for Istio.
 * A problem with a `subject`, such as a named target that is missing, gets its severity from the reporter.
 */
const isOnlyWarning = ({ reason, subject }: Problem): boolean =>
  subject === undefined &&
  ["TargetNotFound", "TargetNotServed", "NoMatchingListener", "UnsupportedValue"].includes(reason);

/** Reports the problems of TrafficExtensions and EnvoyFilters. A script is checked even if it selects no Gateway in the files. */
function reportExtensions(translated: Translated, reporter: FindingReporter, isComplete: boolean): void {
  const { store, statuses, sitesSelectedBy } = translated;
  // Without `targetRefs`, an object selects Gateways by namespace and labels. Selecting none is not a problem if the
  // files have no Gateway at all and the cluster may have one.
  const isIrrelevant = ({ reason, field }: Problem) =>
    reason === "TargetNotFound" && field === undefined && !isComplete && store.objects.Gateway.size() === 0;
  for (const kind of ["TrafficExtension", "EnvoyFilter"] as const)
    for (const key of store.objects[kind].keys()) {
      const object = store.objects[kind].get(key);
      const validation =
        object?.kind === "TrafficExtension" ? validateExtension(object, [object.metadata.namespace ?? ""]) : undefined;
      const problems = statuses.get(statusKey(kind, key))?.problems ?? [];
      const statusProblems = problems.some(isIrrelevant) ? [] : problems;
      // The status of an EnvoyFilter that selects nothing says nothing of its patches.
      const isUnvalidated =
        object?.kind === "EnvoyFilter" && statusProblems.length > 0 && [...sitesSelectedBy(kind, key)].length === 0;
      const all: readonly Problem[] = [
        ...(validation?.problems ?? []),
        ...(validation?.warnings ?? []).map(asWarning),
        ...(isUnvalidated ? unsupportedPatches(object).map(asWarning) : []),
        ...statusProblems,
      ];
      for (const problem of new Map(all.map((each) => [`${each.field} ${each.message}`, each])).values())
        reporter.reportProblem(kind, key, isOnlyWarning(problem) ? asWarning(problem) : problem);
    }
}

const asWarning = (problem: Problem): Problem => ({
  ...problem,
  ...(problem.closesRules && { reason: "closed-rule" }),
  isWarning: true,
});
