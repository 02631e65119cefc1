// Classifies how a request class (a set of requests that are routed alike) changes in `diff`: added, removed, other
// backends, or a lost guard. A guard is an authentication or other fail-closed filter.
import { filtersToBackend } from "../../core/ir/index.ts";
import { originToRef } from "../explain/index.ts";
import { namespaceOf } from "../overview/index.ts";
import {
  type AppliedFilter,
  type Aspect,
  changedGuardInputs,
  type Configuration,
  describeFilter,
  guardsOf,
  isProgram,
  type Pair,
  reorderedNote,
  type RequestClass,
  type RequestOutcome,
  shareAccess,
  splitClusterWeight,
  testsIn,
  type TrafficShare,
  whyRerouted,
} from "../request-classes/index.ts";
import { kindAndKey } from "./assumptions.ts";
import { type AspectDifference, type ChangeKind, changeKinds } from "./results.ts";
import { distinct } from "./reported-outcome.ts";

export type ChangeVerdict = {
  readonly kinds: readonly ChangeKind[];
  readonly differences: readonly AspectDifference[];
  readonly remarks: readonly string[];
};

const forwarded = ({ shares }: RequestOutcome): readonly TrafficShare[] => shares.filter(({ backend }) => backend);

/** The aspects in which the outcomes differ, without those that follow from others. */
function aspectsThatDiffer([before, after]: Pair<RequestOutcome>): readonly Aspect[] {
  const differs = (aspect: Aspect) => before.aspects[aspect].id !== after.aspects[aspect].id;
  const areForwarded = forwarded(before).length > 0 && forwarded(after).length > 0;
  const details = (["guards", "rewrites", "timeouts", "filters"] as const).filter(differs);
  if (differs("status") && !areForwarded)
    return ["status", ...details.filter((aspect) => after.aspects[aspect].text !== "" && aspect !== "guards")];
  const found = [...(["status", "backends"] as const).filter(differs), ...details];
  return found.length > 0 ? found : [differs("order") ? "order" : "remainder"];
}

export const withOtherSettings = (text: string): string => `${text}, with other settings`;

function differenceIn([earlier, later]: Pair<RequestOutcome>, aspect: Aspect): AspectDifference {
  const source = aspect === "status" ? "backends" : aspect;
  const [before, after] = [earlier.aspects[source].text || "none", later.aspects[source].text || "none"];
  return { what: aspect, before, after: after === before ? withOtherSettings(after) : after };
}

const uncertainAspects: Partial<Record<Aspect, string>> = {
  order: reorderedNote,
  remainder: "the rules differ in a setting whose effect diff does not know",
};

/** Returns a function that judges each class. `before` is the earlier configuration. */
export function createClassifier(before: Configuration): (requests: RequestClass) => ChangeVerdict {
  let guarded: ReadonlyMap<string, string> | undefined;

  /** A backend that the earlier configuration guards somewhere, and that these requests now reach without a guard. */
  function bypass([earlier, later]: Pair<RequestOutcome>): readonly string[] {
    const unguarded = ({ shares }: RequestOutcome) =>
      shares.flatMap((share) =>
        share.backend && shareAccess(share) !== "guarded" ? kindAndKey(share.backend.ref) : [],
      );
    return distinct(unguarded(later))
      .filter((backend) => !unguarded(earlier).includes(backend))
      .flatMap((backend) => {
        const guard = (guarded ??= guardedBackends(before)).get(backend);
        if (guard !== undefined) return `other requests reach ${backend} through ${guard}`;
        const pods = later.shares.find((share) => share.backend && kindAndKey(share.backend.ref) === backend)?.backend
          ?.pods;
        const ofPods = pods === undefined ? undefined : guarded.get(pods);
        return ofPods === undefined ? [] : `other requests reach the pods of ${backend} through ${ofPods}`;
      });
  }

  return (requests) => {
    const { outcomes, isUnusual } = requests;
    const [earlier, later] = outcomes;
    const aspects = aspectsThatDiffer(outcomes);
    const isAdded = earlier.rule === undefined && later.rule !== undefined && forwarded(earlier).length === 0;
    const isBroken =
      forwarded(earlier).length > 0 &&
      later.shares.every(({ backend, status = 500 }) => backend === undefined && status >= 500);
    const isRemoved =
      isBroken || (earlier.rule !== undefined && later.rule === undefined && forwarded(later).length === 0);
    const isLost = losesGuard(earlier, later);
    const bypassed = isLost || isUnusual ? [] : bypass(outcomes);
    const doubts = distinct([
      ...(isAdded || isRemoved ? [] : changedPrograms(outcomes)),
      ...(isUnusual ? [] : policiesBeforeRewrite(requests)),
      ...changedGuardInputs(requests),
      ...aspects.flatMap((aspect) => uncertainAspects[aspect] ?? []),
      ...[whyRerouted(requests) ?? []]
        .flat()
        .map((cause) => `${cause}, so other requests for this host may change too`),
    ]);
    const applies: Partial<Record<ChangeKind, boolean>> = {
      ...Object.fromEntries(aspects.map((aspect) => [aspect, aspect === "status" || !(isAdded || isRemoved)])),
      "lost-guard": isLost || bypassed.length > 0,
      "other-namespace": (!isUnusual || forwarded(later).length > 0) && changesNamespace(outcomes),
      "cannot-say": doubts.length > 0,
      added: isAdded,
      removed: isRemoved,
    };
    const shown = aspects.includes("backends") ? aspects.filter((aspect) => aspect !== "status") : aspects;
    return {
      kinds: changeKinds.filter((kind) => applies[kind]),
      differences: shown.map((aspect) => differenceIn(outcomes, aspect)),
      remarks: [
        ...bypassed,
        ...doubts,
        ...(isUnusual && isRemoved ? ["only unusual requests are affected, such as that of the curl command"] : []),
      ],
    };
  };
}

/** Whether requests reach a backend or a direct response without a kind of guard that they had to pass before. */
function losesGuard(before: RequestOutcome, after: RequestOutcome): boolean {
  const kindOf = ({ type, effect }: AppliedFilter) => `${type} ${effect === "guards"}`;
  const keeps = (later: TrafficShare, earlier: TrafficShare) => {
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
      const earlier = [same, forwarded(before), before.shares].find((shares) => shares.length > 0) ?? [];
      return earlier.some((share) => !keeps(later, share));
    });
}

function changesNamespace([before, after]: Pair<RequestOutcome>): boolean {
  if (before.rule === undefined || after.rule === undefined) return false;
  const ofBackends = (outcome: RequestOutcome) =>
    forwarded(outcome).map(({ backend }) => namespaceOf(backend?.ref.key ?? ""));
  const known = [namespaceOf(before.rule.ref.key), ...ofBackends(before)];
  const isMoved = forwarded(before).length > 0 && ofBackends(after).some((each) => !ofBackends(before).includes(each));
  return (
    isMoved || namespaceOf(after.rule.ref.key) !== known[0] || ofBackends(after).some((each) => !known.includes(each))
  );
}

/** A policy of a Gateway or Service checks the path as sent, so a new rewrite may produce one that it would refuse. */
function policiesBeforeRewrite({
  selected: [, selection],
  outcomes: [earlier, later],
}: RequestClass): readonly string[] {
  const { configuration, host } = selection;
  const isRewritten = forwarded(later).some(({ settings }) => settings.rewrites?.length);
  if (host === undefined || !isRewritten || earlier.aspects.rewrites.id === later.aspects.rewrites.id) return [];
  const outer = host.routes.flatMap((route) => {
    const { action, origin } = route;
    const { key, field } = originToRef(origin);
    if (action.kind !== "forward" || !action.rewrite?.path) return [];
    if (key !== later.rule?.ref.key || field !== later.rule.ref.field) return [];
    const filterChain = action.backends.flatMap((backend) => filtersToBackend(host, route, backend));
    return filterChain.filter((filter) => filter.isOfService || filter.exceptOnHost || host.filters?.includes(filter));
  });
  const names = outer
    .map((filter) => describeFilter(configuration, filter))
    .filter(({ admits }) => admits && testsIn(admits.when).some(({ on }) => on === "path"))
    .map(({ name }) => name);
  return distinct(names).map(
    (name) => `${name} checks the path before the rewrite, and the rewrite may produce a path that it would refuse`,
  );
}

function changedPrograms(outcomes: Pair<RequestOutcome>): readonly string[] {
  const [before = [], after = []] = outcomes.map(({ shares }) =>
    shares.flatMap(({ filters }) => filters.filter(isProgram)),
  );
  const onlyIn = (own: readonly AppliedFilter[], other: readonly AppliedFilter[]) =>
    own.filter(({ id }) => !other.some((each) => each.id === id));
  const names = [...onlyIn(before, after), ...onlyIn(after, before)].map(({ name }) => name);
  return distinct(names).map((name) => `what ${name} does with a request is not known`);
}

/** One guard for each backend that has any at a Gateway, by the backend's `kind key` and by its `pods`. */
function guardedBackends(configuration: Configuration): ReadonlyMap<string, string> {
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
