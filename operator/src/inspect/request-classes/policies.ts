// Compares the `rbac` policies of two configurations by the requests that they admit, for `diff`. Request classes are
// not split by client address, since a reader wants to see "guarded", not a line for each range.
import { all, always, any, never, not, type RequestCondition } from "./condition.ts";
import { type AppliedFilter, createRequestOutcome, type RequestOutcome, type TrafficShare } from "./outcome.ts";
import { mapPair, type Pair } from "./listener-hosts.ts";

const exactlyOne = ([left, right]: Pair<RequestCondition>): RequestCondition =>
  any([all([left, not(right)]), all([not(left), right])]);

const requestsAdmittedBy = ({ filters, refusedBy }: TrafficShare): RequestCondition =>
  refusedBy ? never : all(filters.flatMap(({ admits }) => admits?.when ?? []));

/** The requests that best show a difference: those that only one version admits, and then those that both admit. */
export function mostRevealingRequests(outcomes: Pair<RequestOutcome>): readonly RequestCondition[] {
  const admittedByVersion = mapPair(outcomes, ({ shares }) => any(shares.map(requestsAdmittedBy)));
  return admittedByVersion.every((each) => each === always)
    ? [always]
    : [exactlyOne(admittedByVersion), all(admittedByVersion), always];
}

const isExactPolicy = ({ admits }: AppliedFilter): boolean => admits?.isExact === true;

/** The requests that are still admitted at each filter that is not a policy, and at the end of the chain. */
function admittedAtEachStage(share: TrafficShare): readonly RequestCondition[] {
  const admittedBefore = (end: number) =>
    all(
      share.filters
        .slice(0, end)
        .filter(isExactPolicy)
        .flatMap(({ admits }) => admits?.when ?? []),
    );
  const positions = share.filters.flatMap((filter, index) => (isExactPolicy(filter) ? [] : index));
  return [...positions.map(admittedBefore), share.refusedBy ? never : admittedBefore(share.filters.length)];
}

/**
 * The requests whose outcome differs. It leaves out those that policies refuse in both versions, and, if only policies
 * differ, those that pass in both. It matters whether a policy refuses a request before or after another filter.
 */
export function requestsWithOtherOutcome(outcomes: Pair<RequestOutcome>): RequestCondition {
  const [before, after] = mapPair(outcomes, ({ shares }) => (shares.length === 1 ? shares[0] : undefined));
  if (before === undefined || after === undefined || ![...before.filters, ...after.filters].some(isExactPolicy))
    return always;
  const nonPolicyFilters = mapPair([before, after], (share) =>
    share.filters.filter((filter) => !isExactPolicy(filter)),
  );
  const [left, right] = mapPair([before, after], (share, side) =>
    createRequestOutcome(undefined, [{ ...share, filters: nonPolicyFilters[side] }]),
  );
  const stageConditions = mapPair([before, after], admittedAtEachStage);
  const conditionsAtStage = (index: number) => mapPair(stageConditions, (conditions) => conditions[index] ?? always);
  if (left.id === right.id) return any(stageConditions[0].map((_, index) => exactlyOne(conditionsAtStage(index))));
  // A refusal gets the rule's response headers. And a filter that refuses all may do so with another status.
  const hasOtherRefusal = [before, after].some(({ refusedBy }) => refusedBy && refusedBy.status !== 403);
  const refusalSettingIds = mapPair([before, after], (share, side) => {
    const filters = share.settings.filters?.filter(({ needsForwarding }) => !needsForwarding) ?? [];
    return createRequestOutcome(undefined, [{ ...share, filters: nonPolicyFilters[side], settings: { filters } }])
      .aspects.filters.id;
  });
  if (refusalSettingIds[0] !== refusalSettingIds[1] || hasOtherRefusal) return always;
  const commonPrefixLength = [...nonPolicyFilters[0], undefined].findIndex(
    (filter, index) => !filter || filter.id !== nonPolicyFilters[1][index]?.id,
  );
  const refusedAlike = Array.from({ length: commonPrefixLength + 1 }, (_, index) =>
    all([...conditionsAtStage(index).map(not), ...conditionsAtStage(index - 1)]),
  );
  return not(any(refusedAlike));
}
