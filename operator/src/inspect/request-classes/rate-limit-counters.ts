// Finds, for `diff`, the requests that now share a rate limit's counter with other requests than before. Renaming a
// counter has no effect only if all its requests get the new name, and no other counter has that name.
import { filtersOfHost } from "../../core/ir/index.ts";
import { type ComparedFilter, describeFilter } from "./filters.ts";
import { comparedSetting, type RequestOutcome } from "./outcome.ts";
import { type HostComparison, type ListenerHost, mapPair, type Pair } from "./listener-hosts.ts";

type ComparedClass = HostComparison & { readonly outcomes: readonly RequestOutcome[] };

export const rateLimitsOf = ({ shares }: RequestOutcome): readonly ComparedFilter[] =>
  shares.flatMap(({ filters }) => filters.filter(({ count }) => count));

const counterName = ({ gateway, port }: ListenerHost, { count }: ComparedFilter): string =>
  JSON.stringify([count?.name, count?.isLocal && [gateway, port]]);

/** The counters' names in both versions, for each limit that the requests pass with the same settings. */
function counterNamePairs({ listenerHost, outcomes }: ComparedClass): readonly Pair<string>[] {
  const [before, after] = outcomes.map((outcome) => Map.groupBy(rateLimitsOf(outcome), ({ id }) => id));
  return [...(before ?? [])].flatMap(([id, limits]) => {
    const [oldNames, newNames] = mapPair(
      [limits, after?.get(id) ?? []],
      (own) => new Set(own.map((each) => counterName(listenerHost, each))),
    );
    const added = [...newNames.difference(oldNames)];
    return [...oldNames].flatMap((name): Pair<string>[] => {
      const next = newNames.has(name) ? name : (added.shift() ?? [...newNames][0]);
      return next === undefined ? [] : [[name, next]];
    });
  });
}

/**
 * Returns the classes whose counter is split or merged, and not merely renamed. `unchanged` are the hosts that are
 * equal in both versions; their counters keep their names.
 */
export function classesWithRegroupedCounters(
  classes: readonly ComparedClass[],
  unchanged: readonly HostComparison[],
): ReadonlySet<ComparedClass> {
  const renamed = classes.filter((each) => counterNamePairs(each).some(([from, to]) => from !== to));
  if (renamed.length === 0) return new Set();
  const unchangedCounters = unchanged.flatMap(({ listenerHost, selected: [{ configuration, host }] }) =>
    (host ? filtersOfHost(host) : []).map((filter) => counterName(listenerHost, describeFilter(configuration, filter))),
  );
  const all = [...classes.flatMap(counterNamePairs), ...unchangedCounters.map((name) => [name, name] as const)];
  const pairs = [...new Map(all.map((pair) => [pair.join(), pair])).values()];
  const pairsByName = mapPair([0, 1] as const, (side) => Map.groupBy(pairs, (pair) => pair[side]));
  const isOnlyRenamed = ([from, to]: Pair<string>) =>
    from === to || (pairsByName[0].get(from)?.length === 1 && pairsByName[1].get(to)?.length === 1);
  return new Set(renamed.filter((each) => !counterNamePairs(each).every(isOnlyRenamed)));
}

export function withRegroupedCounter(outcome: RequestOutcome): RequestOutcome {
  const aspect = rateLimitsOf(outcome).some(({ isGuard }) => isGuard) ? "guards" : "filters";
  const own = comparedSetting(`${outcome.aspects[aspect].text}, whose counter is now shared with different requests`);
  return { ...outcome, aspects: { ...outcome.aspects, [aspect]: own }, id: outcome.id + own.id };
}
