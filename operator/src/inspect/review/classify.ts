// Classifies how a request class (a set of requests that are routed alike) changes in `diff`: added, removed, other
// backends, or a lost guard.
import { filterPathsOf, filtersInOrder, filtersToBackend } from "../../core/ir/index.ts";
import { originToRef } from "../explain/index.ts";
import { namespaceOf } from "../overview/index.ts";
import {
  type AppliedFilter,
  type Aspect,
  type Configuration,
  describeFilter,
  guardInputWarnings,
  guardsOf,
  isOpaqueProgram,
  type Pair,
  preRoutingChangeReason,
  reorderedNote,
  type RequestClass,
  type RequestOutcome,
  shareAccess,
  splitClusterWeight,
  testsIn,
  type TrafficShare,
} from "../request-classes/index.ts";
import { kindAndKey } from "./assumptions.ts";
import { type AspectDifference, type ChangeKind, changeKinds } from "./results.ts";
import { distinct } from "./reported-outcome.ts";

export type ChangeVerdict = {
  readonly kinds: readonly ChangeKind[];
  readonly differences: readonly AspectDifference[];
  readonly remarks: readonly string[];
};

const forwardedShares = ({ shares }: RequestOutcome): readonly TrafficShare[] =>
  shares.filter(({ backend }) => backend);

/** The aspects in which the outcomes differ, without those that follow from others. */
function aspectsThatDiffer([before, after]: Pair<RequestOutcome>): readonly Aspect[] {
  const differs = (aspect: Aspect) => before.aspects[aspect].id !== after.aspects[aspect].id;
  const areForwarded = forwardedShares(before).length > 0 && forwardedShares(after).length > 0;
  const details = (["guards", "rewrites", "timeouts", "filters"] as const).filter(differs);
  if (differs("status") && !areForwarded)
    return ["status", ...details.filter((aspect) => after.aspects[aspect].text !== "" && aspect !== "guards")];
  const found = [...(["status", "backends"] as const).filter(differs), ...details];
  return found.length > 0 ? found : [differs("order") ? "order" : "remainder"];
}

export const markAsOtherSettings = (text: string): string => `${text}, with other settings`;

function describeAspectDifference([earlier, later]: Pair<RequestOutcome>, aspect: Aspect): AspectDifference {
  const source = aspect === "status" ? "backends" : aspect;
  const [before, after] = [earlier.aspects[source].text || "none", later.aspects[source].text || "none"];
  return { what: aspect, before, after: after === before ? markAsOtherSettings(after) : after };
}

const uncertainAspects: Partial<Record<Aspect, string>> = {
  order: reorderedNote,
  remainder: "the rules differ in a setting whose effect diff does not know",
};

/** Returns a function that judges each class. `before` is the earlier configuration. */
export function createClassifier(before: Configuration): (requests: RequestClass) => ChangeVerdict {
  let guardByBackend: ReadonlyMap<string, string> | undefined;

  /**
   * Returns a remark for each backend that the earlier configuration guards somewhere, and that these requests now
   * reach without a guard.
   */
  function describeGuardBypasses([earlier, later]: Pair<RequestOutcome>): readonly string[] {
    const unguardedBackends = ({ shares }: RequestOutcome) =>
      shares.flatMap((share) =>
        share.backend && shareAccess(share) !== "guarded" ? kindAndKey(share.backend.ref) : [],
      );
    return distinct(unguardedBackends(later))
      .filter((backend) => !unguardedBackends(earlier).includes(backend))
      .flatMap((backend) => {
        const guard = (guardByBackend ??= indexGuardsByBackend(before)).get(backend);
        if (guard !== undefined) return `other requests reach ${backend} through ${guard}`;
        const pods = later.shares.find((share) => share.backend && kindAndKey(share.backend.ref) === backend)?.backend
          ?.pods;
        const ofPods = pods === undefined ? undefined : guardByBackend.get(pods);
        return ofPods === undefined ? [] : `other requests reach the pods of ${backend} through ${ofPods}`;
      });
  }

  return (requests) => {
    const { outcomes, isUnusual } = requests;
    const [earlier, later] = outcomes;
    const aspects = aspectsThatDiffer(outcomes);
    const isAdded = earlier.rule === undefined && later.rule !== undefined && forwardedShares(earlier).length === 0;
    const isBroken =
      forwardedShares(earlier).length > 0 &&
      later.shares.every(({ backend, status = 500 }) => backend === undefined && status >= 500);
    const isRemoved =
      isBroken || (earlier.rule !== undefined && later.rule === undefined && forwardedShares(later).length === 0);
    const closures = lossesIn(later).filter((message) => !lossesIn(earlier).includes(message));
    const isGuardLost = closures.length > 0 || losesGuard(earlier, later);
    const bypassed = isGuardLost || isUnusual ? [] : describeGuardBypasses(outcomes);
    const uncertainties = distinct([
      ...(isAdded || isRemoved ? [] : changedProgramRemarks(outcomes)),
      ...(isUnusual ? [] : rewriteBypassRemarks(requests)),
      ...guardInputWarnings(requests),
      ...aspects.flatMap((aspect) => uncertainAspects[aspect] ?? []),
      ...[preRoutingChangeReason(requests) ?? []]
        .flat()
        .map((cause) => `${cause}, so other requests for this host may change too`),
    ]);
    const appliesByKind: Partial<Record<ChangeKind, boolean>> = {
      ...Object.fromEntries(aspects.map((aspect) => [aspect, aspect === "status" || !(isAdded || isRemoved)])),
      "lost-guard": isGuardLost || bypassed.length > 0,
      "other-namespace": (!isUnusual || forwardedShares(later).length > 0) && changesNamespace(outcomes),
      "cannot-say": uncertainties.length > 0,
      added: isAdded,
      removed: isRemoved,
    };
    const shown = aspects.includes("backends") ? aspects.filter((aspect) => aspect !== "status") : aspects;
    return {
      kinds: changeKinds.filter((kind) => appliesByKind[kind]),
      differences: shown.map((aspect) => describeAspectDifference(outcomes, aspect)),
      remarks: [
        ...closures.map((message) => `this change closes the rule: ${message}`),
        ...bypassed,
        ...uncertainties,
        ...(isUnusual && isRemoved ? ["only unusual requests are affected, such as that of the curl command"] : []),
      ],
    };
  };
}

/** Why requests fail closed for a guard that was lost. */
const lossesIn = ({ shares }: RequestOutcome): readonly string[] =>
  distinct(
    shares.flatMap(({ causes = [] }) =>
      causes.flatMap(({ reason, message }) => (reason === "GuardLost" ? message : [])),
    ),
  );

/** Whether requests reach a backend or a direct response without a kind of guard that they had to pass before. */
function losesGuard(before: RequestOutcome, after: RequestOutcome): boolean {
  const kindOf = ({ type, effect }: AppliedFilter) => `${type} ${effect === "guards"}`;
  const keepsAllGuards = (later: TrafficShare, earlier: TrafficShare) => {
    if (earlier.status === 401 || earlier.status === 403) return shareAccess(later) === "guarded";
    const left = guardsOf(later).map(kindOf);
    return guardsOf(earlier).every((guard) => {
      const at = [kindOf(guard), `${guard.type} true`].map((kind) => left.indexOf(kind)).find((index) => index !== -1);
      return at !== undefined && left.splice(at, 1).length > 0;
    });
  };
  return after.shares
    .filter(({ backend, status = 500, end }) => backend ?? (status < 300 && !end.id.includes("CORS")))
    .some((later) => {
      const same = before.shares.filter(({ backend }) => backend && backend.name === later.backend?.name);
      const earlier = [same, forwardedShares(before), before.shares].find((shares) => shares.length > 0) ?? [];
      return earlier.some((share) => !keepsAllGuards(later, share));
    });
}

function changesNamespace([before, after]: Pair<RequestOutcome>): boolean {
  if (before.rule === undefined || after.rule === undefined) return false;
  const ofBackends = (outcome: RequestOutcome) =>
    forwardedShares(outcome).map(({ backend }) => namespaceOf(backend?.ref.key ?? ""));
  const known = [namespaceOf(before.rule.ref.key), ...ofBackends(before)];
  const isMoved =
    forwardedShares(before).length > 0 && ofBackends(after).some((each) => !ofBackends(before).includes(each));
  return (
    isMoved || namespaceOf(after.rule.ref.key) !== known[0] || ofBackends(after).some((each) => !known.includes(each))
  );
}

/**
 * A policy of a Gateway or Service checks the path as the client sent it, so a new rewrite may produce a path that it
 * would refuse. Returns a remark for each such policy.
 */
function rewriteBypassRemarks({
  selected: [, selection],
  outcomes: [earlier, later],
}: RequestClass): readonly string[] {
  const { configuration, host } = selection;
  const isRewritten = forwardedShares(later).some(({ settings }) => settings.rewrites?.length);
  if (host === undefined || !isRewritten || earlier.aspects.rewrites.id === later.aspects.rewrites.id) return [];
  const outerFilters = host.routes.flatMap((route) => {
    const { action, origin } = route;
    const { key, field } = originToRef(origin);
    if (action.kind !== "forward" || !action.rewrite?.path) return [];
    if (key !== later.rule?.ref.key || field !== later.rule.ref.field) return [];
    return filterPathsOf(host, route).flatMap((path) =>
      filtersInOrder(path).filter(
        (each) => path.serviceChanges.includes(each) || each.exceptOnHost || host.filters?.includes(each),
      ),
    );
  });
  const names = outerFilters
    .map((filter) => describeFilter(configuration, filter))
    .filter(({ admits }) => admits && testsIn(admits.when).some(({ on }) => on === "path"))
    .map(({ name }) => name);
  return distinct(names).map(
    (name) => `${name} checks the path before the rewrite, and the rewrite may produce a path that it would refuse`,
  );
}

function changedProgramRemarks(outcomes: Pair<RequestOutcome>): readonly string[] {
  const [before = [], after = []] = outcomes.map(({ shares }) =>
    shares.flatMap(({ filters }) => filters.filter(isOpaqueProgram)),
  );
  const onlyIn = (own: readonly AppliedFilter[], other: readonly AppliedFilter[]) =>
    own.filter(({ id }) => !other.some((each) => each.id === id));
  const names = [...onlyIn(before, after), ...onlyIn(after, before)].map(({ name }) => name);
  return distinct(names).map((name) => `what ${name} does with a request is not known`);
}

/** One guard for each backend that has any at a Gateway, by the backend's `kind key` and by its `pods`. */
function indexGuardsByBackend(configuration: Configuration): ReadonlyMap<string, string> {
  const { virtualHosts } = configuration.ir;
  const found = new Map<string, string>();
  for (const host of [...virtualHosts.keys()].flatMap((key) => virtualHosts.get(key) ?? []))
    for (const route of host.routes)
      for (const backend of route.action.kind === "forward" ? route.action.backends : []) {
        const guard = filtersToBackend(host, route, backend)
          .map((filter) => describeFilter(configuration, filter))
          .find(({ cases }) => cases.some(({ effect }) => effect === "guards"));
        if (guard === undefined) continue;
        for (const { backend: each } of splitClusterWeight(configuration, backend.cluster, 1))
          for (const key of each ? [kindAndKey(each.ref), each.pods ?? []].flat() : []) found.set(key, guard.name);
      }
  return found;
}
