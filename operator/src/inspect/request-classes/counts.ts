// A `Handling` describes a single request, and leaves out names. But the name of a rate limit's counter decides which
// requests are counted together. So renaming a counter has no effect only if all its requests get the new name, and no
// other counter has that name.
import { filtersOfHost } from "../../core/ir/index.ts";
import { describeFilter, type Filter } from "./filters.ts";
import { type Handling, setting } from "./handling.ts";
import { type Location, mapPair, type Pair, type Site } from "./sites.ts";

type Compared = Location & { readonly handlings: readonly Handling[] };

export const limitsOf = ({ shares }: Handling): readonly Filter[] =>
  shares.flatMap(({ filters }) => filters.filter(({ count }) => count));

const nameAt = ({ gateway, port }: Site, { count }: Filter): string =>
  JSON.stringify([count?.name, count?.isLocal && [gateway, port]]);

/** The counters' names in both versions, for each limit that the requests pass with the same settings. */
function namesOf({ site, handlings }: Compared): readonly Pair<string>[] {
  const [before, after] = handlings.map((handling) => Map.groupBy(limitsOf(handling), ({ id }) => id));
  return [...(before ?? [])].flatMap(([id, limits]) => {
    const [earlier, later] = mapPair(
      [limits, after?.get(id) ?? []],
      (own) => new Set(own.map((each) => nameAt(site, each))),
    );
    const added = [...later.difference(earlier)];
    return [...earlier].flatMap((name): Pair<string>[] => {
      const next = later.has(name) ? name : (added.shift() ?? [...later][0]);
      return next === undefined ? [] : [[name, next]];
    });
  });
}

/**
 * The classes whose requests now share a counter with different requests than before. `unchanged` are the sites without
 * classes.
 */
export function recounted(classes: readonly Compared[], unchanged: readonly Location[]): ReadonlySet<Compared> {
  const renamed = classes.filter((each) => namesOf(each).some(([from, to]) => from !== to));
  if (renamed.length === 0) return new Set();
  const kept = unchanged.flatMap(({ site, entrances: [{ configuration, host }] }) =>
    (host ? filtersOfHost(host) : []).map((filter) => nameAt(site, describeFilter(configuration, filter))),
  );
  const all = [...classes.flatMap(namesOf), ...kept.map((name) => [name, name] as const)];
  const pairs = [...new Map(all.map((pair) => [pair.join(), pair])).values()];
  const partners = mapPair([0, 1] as const, (side) => Map.groupBy(pairs, (pair) => pair[side]));
  const isOnlyRenamed = ([from, to]: Pair<string>) =>
    from === to || (partners[0].get(from)?.length === 1 && partners[1].get(to)?.length === 1);
  return new Set(renamed.filter((each) => !namesOf(each).every(isOnlyRenamed)));
}

export function withOtherCount(handling: Handling): Handling {
  const aspect = limitsOf(handling).some(({ isGuard }) => isGuard) ? "guards" : "filters";
  const own = setting(`${handling.aspects[aspect].text}, whose counter is now shared with different requests`);
  return { ...handling, aspects: { ...handling.aspects, [aspect]: own }, id: handling.id + own.id };
}
