// Parses an HTTPFilter's `targetRefs`, and reports targets that are missing or unsupported.
import {
  type HTTPFilter,
  type TargetRef,
  HTTPFilterReasonInvalid,
  HTTPFilterReasonInvalidTarget,
  HTTPFilterReasonTargetNotFound,
} from "@gatewright/crd-types/config/v1";
import type { Service } from "@gatewright/crd-types/core/v1";
import { GroupName } from "@gatewright/crd-types/gateway/v1";
import { backendKinds, objectKey } from "../../core/store/index.ts";
import { reroutesByRequestData, traitsOfName } from "../../filters/index.ts";
import { describeKind } from "../backends/index.ts";
import { type ListenerParentKind, type ParentKey, parentKey } from "../listener-parents.ts";
import type { Problem } from "../problem.ts";
import { routeKey } from "../route-objects.ts";
import { connectionRoleOf, onlyAddressListsMessage } from "./address-lists.ts";
import {
  filterNameOf,
  filterScopeOf,
  hasInboundScope,
  isL4RouteKind,
  routeKindOf,
  targetableRouteKinds,
  targetedBackendOf,
  targetsWithFields,
} from "./form.ts";
import { isMeantToGuard, isMeantToRestrict } from "./guard.ts";
import { describeBackend, missingBackendCause } from "../backend-objects.ts";

/** A backend that an HTTPFilter names, in its own namespace. */
export type FilterTarget = {
  /** The name of the backend. */
  readonly service: string;
  /** The name of the port; undefined: all ports. */
  readonly port?: string;
  readonly field: string;
};

export const backendTargetsOf = ({ metadata: { namespace = "" }, spec }: HTTPFilter): readonly FilterTarget[] =>
  (spec.targetRefs ?? []).flatMap((ref, index) => {
    const service = targetedBackendOf(ref, namespace);
    const port = ref.sectionName;
    return service === undefined ? [] : [{ service, ...(port && { port }), field: `spec.targetRefs[${index}]` }];
  });

/** A Gateway or ListenerSet that an HTTPFilter names, in its own namespace. */
export type ParentTarget = {
  readonly parent: ParentKey;
  /**
   * The name of the listener. If undefined, the target is every listener, for a Gateway also those of
   * its ListenerSets.
   */
  readonly listener?: string;
  readonly field: string;
};

/**
 * The kind of a target that is a Gateway or ListenerSet. The group may be left out, since the core group has no kinds
 * with these names.
 */
const parentKindOf = ({ group = "", kind }: Partial<TargetRef>): ListenerParentKind | undefined =>
  (group === "" || group === GroupName) && (kind === "Gateway" || kind === "ListenerSet") ? kind : undefined;

export const parentTargetsOf = ({ metadata: { namespace = "" }, spec }: HTTPFilter): readonly ParentTarget[] =>
  (spec.targetRefs ?? []).flatMap((ref, index) => {
    const kind = parentKindOf(ref);
    if (kind === undefined) return [];
    const { name, sectionName = "" } = ref;
    return {
      parent: parentKey(kind, objectKey(namespace, name)),
      ...(sectionName !== "" && { listener: sectionName }),
      field: `spec.targetRefs[${index}]`,
    };
  });

/** A route that an HTTPFilter names, in its own namespace. */
export type RouteTarget = {
  /** The `routeKey`. */
  readonly route: string;
  /** The name of the rule; undefined: all rules. */
  readonly rule?: string;
  readonly field: string;
};

export const routeTargetsOf = ({ metadata: { namespace = "" }, spec }: HTTPFilter): readonly RouteTarget[] =>
  (spec.targetRefs ?? []).flatMap((ref, index) => {
    const kind = routeKindOf(ref);
    if (kind === undefined) return [];
    const { name, sectionName: rule } = ref;
    const route = routeKey(kind, objectKey(namespace, name));
    return { route, ...(rule && { rule }), field: `spec.targetRefs[${index}]` };
  });

export const hasTargets = ({ spec }: Pick<HTTPFilter, "spec">): boolean => targetsWithFields(spec).length > 0;

/** What a target that is not found means, if the guard has held something that it no longer does. */
export const lostTargetNote =
  "; the rules that have lost this guard fail closed, and only those that were served without it stay open";

/** Extends the problem of a guard's target to say which requests stay unprotected. */
export function withUnprotectedNote(
  { metadata: { namespace = "" }, spec }: HTTPFilter,
  problem: Problem,
  hasLosses = false,
): Problem {
  if (!isMeantToGuard(spec)) return problem;
  if (hasLosses && problem.reason === HTTPFilterReasonTargetNotFound)
    return { ...problem, message: problem.message + lostTargetNote };
  const ref = spec.targetRefs?.find((_, index) => problem.field?.startsWith(`spec.targetRefs[${index}]`));
  const requests =
    problem.subject?.trouble === "missing"
      ? "the requests that this target is meant to guard"
      : `requests to ${ref ? `${ref.kind} ${objectKey(namespace, ref.name)}` : "it"}`;
  const lacksSection = problem.reason === HTTPFilterReasonTargetNotFound && problem.field?.endsWith(".sectionName");
  if (lacksSection && isMeantToRestrict(spec))
    return { ...problem, message: `${problem.message}; ${requests} that were served without it stay unprotected` };
  const unless = targetsWithFields(spec).length > 1 ? ", unless another target covers them" : "";
  return { ...problem, message: `${problem.message}; ${requests} stay unprotected${unless}` };
}

const targetKinds = ["Gateway", "ListenerSet", ...targetableRouteKinds, ...backendKinds];

/** Reports targets of unsupported kinds. */
export const unsupportedTargets = ({ spec }: HTTPFilter): readonly Problem[] =>
  (spec.targetRefs ?? []).flatMap((ref, index) => {
    if ((targetedBackendOf(ref, "") ?? parentKindOf(ref) ?? routeKindOf(ref)) !== undefined) return [];
    const message = `${describeKind(ref)} is not supported as a target; use ${targetKinds.slice(0, -1).join(", ")} or ${targetKinds.at(-1)}`;
    return [{ reason: HTTPFilterReasonInvalidTarget, field: `spec.targetRefs[${index}]`, message }];
  });

/** Reports the targets that are routes for TCP, TLS or UDP, unless the filter can be enforced there. */
export function unenforceableTargets({ spec }: HTTPFilter): readonly Problem[] {
  const role = connectionRoleOf(spec);
  if (role === "list") return [];
  const named = (spec.targetRefs ?? []).map((ref, index) => ({
    field: `spec.targetRefs[${index}]`,
    kind: routeKindOf(ref) ?? "",
    what: `${ref.kind} ${ref.name}`,
  }));
  const selected = (spec.targetSelectors ?? []).map(({ kind }, index) => ({
    field: `spec.targetSelectors[${index}]`,
    kind,
    what: `each ${kind} that it selects`,
  }));
  return [...named, ...selected]
    .filter(({ kind }) => isL4RouteKind(kind))
    .map(({ field, what }) => ({
      reason: HTTPFilterReasonInvalidTarget,
      field,
      message: `${onlyAddressListsMessage}, so ${what} ${role === "guard" ? "refuses all clients" : "is served without this filter"}`,
    }));
}

/** Why a filter cannot have any effect on its targets, regardless of which Services exist. */
export function misplacedFilterProblem(filter: HTTPFilter): Problem | undefined {
  const field = "spec.targetRefs";
  const targets = targetsWithFields(filter.spec);
  if (hasInboundScope(filter.spec) && (targets.length === 0 || targets.some(({ isBackend }) => !isBackend)))
    return {
      reason: HTTPFilterReasonInvalid,
      field,
      message: "SCOPE_INBOUND needs targets, and all of them must be Services",
    };
  if (filterScopeOf(filter.spec) === "chain" && !hasTargets(filter))
    return { reason: HTTPFilterReasonInvalid, field, message: "a filter of scope chain needs a target" };
  const name = filterNameOf(filter.spec);
  return name !== undefined && reroutesByRequestData(traitsOfName(name)) && targets.some(({ isBackend }) => isBackend)
    ? { reason: HTTPFilterReasonInvalidTarget, field, message: `Services do not support ${name}` }
    : undefined;
}

/** Why a filter cannot be attached to a target; undefined: it can. */
export function missingTargetProblem(
  { service, port, field }: FilterTarget,
  object: Service | undefined,
): Problem | undefined {
  const reason = HTTPFilterReasonTargetNotFound;
  if (object === undefined) return { reason, field, ...missingBackendCause(service) };
  return port === undefined || object.spec?.ports?.some(({ name }) => name === port)
    ? undefined
    : { reason, field: `${field}.sectionName`, message: `${describeBackend(service)} has no port named ${port}` };
}
