// Indexes a host's routes by path prefix (`start`), so that `diff` finds overlapping ones without comparing all pairs.
import { operandsOf, type PartTest } from "./condition.ts";
import type { ConditionalRoute } from "./routes.ts";

export type RouteIndex = {
  /**
   * The positions of the routes that may share a path with one that has this `start`, in ascending order. With `beside`,
   * it leaves out those that ask for another value of a header, parameter or method than that route does.
   */
  readonly near: (start: string, beside?: ConditionalRoute) => readonly number[];
  /** Whether a route with this `key` comes before the position. */
  readonly hasEarlier: (key: string, position: number) => boolean;
};

/** The first exact value, other than its path, that a route matches. */
const firstExactTest = (route: ConditionalRoute | undefined): PartTest | undefined =>
  route &&
  operandsOf("all", route.when).find(
    (part): part is PartTest => part.kind === "test" && part.by === "exact" && part.on !== "path",
  );

export function indexRoutes(routes: readonly ConditionalRoute[]): RouteIndex {
  const byStart = Map.groupBy(routes.keys(), (index) => routes[index]?.start ?? "");
  const byExactTest = new Map(
    [...byStart].map(([start, positions]) => [
      start,
      [...Map.groupBy(positions, (index) => firstExactTest(routes[index])?.on)].map(([on, all]) => ({
        on,
        all,
        byValue: Map.groupBy(all, (index) => firstExactTest(routes[index])?.value),
      })),
    ]),
  );
  const sortedPrefixes = [...byStart.keys()].toSorted();
  const firstPositionByKey = new Map(routes.map(({ key }, index) => [key, index] as const).toReversed());

  function near(start: string, beside?: ConditionalRoute): readonly number[] {
    const relatedPrefixes = Array.from({ length: start.length }, (_, length) => start.slice(0, length));
    // In sorted order, all texts that start with a given text follow it without a gap.
    let [low, high] = [0, sortedPrefixes.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((sortedPrefixes[middle] ?? "") < start) low = middle + 1;
      else high = middle;
    }
    const extendsPrefix = (index: number) => sortedPrefixes[index]?.startsWith(start);
    for (; extendsPrefix(low); low++) relatedPrefixes.push(sortedPrefixes[low] ?? "");
    const exactTest = firstExactTest(beside);
    return relatedPrefixes
      .flatMap((each) => byExactTest.get(each) ?? [])
      .flatMap(({ on, all, byValue }) =>
        exactTest !== undefined && on === exactTest.on ? (byValue.get(exactTest.value) ?? []) : all,
      )
      .toSorted((left, right) => left - right);
  }

  return { near, hasEarlier: (key, position) => (firstPositionByKey.get(key) ?? position) < position };
}
