// `rbac` decides by the client's address and headers. Classes are not split on these, since a reader wants to see
// "guarded", not a class for each range. But two policies that admit the same clients count as equal.
import { all, always, any, never, not, type RequestCondition } from "./condition.ts";
import { type AppliedFilter, createRequestOutcome, type RequestOutcome, type TrafficShare } from "./outcome.ts";
import { mapPair, type Pair } from "./listener-hosts.ts";

const exactlyOne = ([left, right]: Pair<RequestCondition>): RequestCondition =>
  any([all([left, not(right)]), all([not(left), right])]);

const admitted = ({ filters, refusedBy }: TrafficShare): RequestCondition =>
  refusedBy ? never : all(filters.flatMap(({ admits }) => admits?.when ?? []));

/** The requests that best show a difference: those that only one version admits, and then those that both admit. */
export function mostRevealingRequests(outcomes: Pair<RequestOutcome>): readonly RequestCondition[] {
  const both = mapPair(outcomes, ({ shares }) => any(shares.map(admitted)));
  return both.every((each) => each === always) ? [always] : [exactlyOne(both), all(both), always];
}

const isDecided = ({ admits }: AppliedFilter): boolean => admits?.isExact === true;

/**
 * For each filter that is not a policy, the requests that the policies before it admit; and last, the requests that all
 * policies admit.
 */
function checkpoints(share: TrafficShare): readonly RequestCondition[] {
  const upTo = (end: number) =>
    all(
      share.filters
        .slice(0, end)
        .filter(isDecided)
        .flatMap(({ admits }) => admits?.when ?? []),
    );
  const positions = share.filters.flatMap((filter, index) => (isDecided(filter) ? [] : index));
  return [...positions.map(upTo), share.refusedBy ? never : upTo(share.filters.length)];
}

/**
 * The requests whose outcome differs. It leaves out those that policies refuse in both versions, and, if only policies
 * differ, those that pass in both. It matters whether a policy refuses a request before or after another filter.
 */
export function affectedRequests(outcomes: Pair<RequestOutcome>): RequestCondition {
  const [before, after] = mapPair(outcomes, ({ shares }) => (shares.length === 1 ? shares[0] : undefined));
  if (before === undefined || after === undefined || ![...before.filters, ...after.filters].some(isDecided))
    return always;
  const others = mapPair([before, after], (share) => share.filters.filter((filter) => !isDecided(filter)));
  const [left, right] = mapPair([before, after], (share, side) =>
    createRequestOutcome(undefined, [{ ...share, filters: others[side] }]),
  );
  const points = mapPair([before, after], checkpoints);
  const at = (index: number) => mapPair(points, (own) => own[index] ?? always);
  if (left.id === right.id) return any(points[0].map((_, index) => exactlyOne(at(index))));
  // A refusal gets the rule's response headers. And a filter that refuses all may do so with another status.
  const hasOtherRefusal = [before, after].some(({ refusedBy }) => refusedBy && refusedBy.status !== 403);
  const onRefusal = mapPair([before, after], (share, side) => {
    const filters = share.settings.filters?.filter(({ needsForwarding }) => !needsForwarding) ?? [];
    return createRequestOutcome(undefined, [{ ...share, filters: others[side], settings: { filters } }]).aspects.filters
      .id;
  });
  if (onRefusal[0] !== onRefusal[1] || hasOtherRefusal) return always;
  const shared = [...others[0], undefined].findIndex((filter, index) => !filter || filter.id !== others[1][index]?.id);
  const refusedAlike = Array.from({ length: shared + 1 }, (_, index) => all([...at(index).map(not), ...at(index - 1)]));
  return not(any(refusedAlike));
}
