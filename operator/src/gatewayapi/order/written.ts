// Compares the order in which a user has listed filters with the order in which Envoy runs them, and reports the
// differences that matter.
import type { FilterList, RequestFilter } from "../../core/ir/index.ts";
import { traitsOf } from "../../filters/index.ts";
import type { FieldNote } from "../problem.ts";
import type { WrittenFilter } from "../views.ts";
import { mustRunFirstReason, swapEffectOf } from "./swaps.ts";

/** The list entry that describes a filter. */
export const toWrittenFilter = (filter: RequestFilter, field: string): WrittenFilter => ({
  title: filter.origin ? `HTTPFilter ${filter.origin.name}` : filter.servers ? "ExternalAuth" : filter.filter,
  field,
  filter,
});

/** Ordering copies filters, but not these parts of them. */
const identityOf = ({ origin, config }: RequestFilter): unknown => origin ?? config;

/**
 * The position of an entry among the `running` filters. An entry that is not among them runs before or after all of
 * them.
 */
function positionOf({ filter, does }: WrittenFilter, running: FilterList): number {
  if (filter === undefined) return does === "cors" ? -1 : Infinity;
  const runIndex = running.findIndex((each) => identityOf(each) === identityOf(filter));
  return traitsOf(filter).storesResponses ? Infinity : runIndex;
}

/** Every pair of entries in written order, with the reason why they must run in the opposite order, if there is one. */
function filterPairsOf(written: readonly WrittenFilter[], running: FilterList) {
  const positions = written.map((each) => positionOf(each, running));
  const listedIdentities = new Set(written.flatMap(({ filter }) => (filter ? [identityOf(filter)] : [])));
  const unlisted = running.filter((each) => !listedIdentities.has(identityOf(each)));
  return written.flatMap((second, end) =>
    written.slice(0, end).map((first, start) => ({
      first,
      second,
      isSwapped: (positions[end] ?? 0) < (positions[start] ?? 0),
      need: mustRunFirstReason(first, second, [
        ...unlisted,
        ...written.slice(0, start).flatMap(({ filter }) => filter ?? []),
      ]),
    })),
  );
}

/**
 * Says which filters must move before a list can run as it is written. A swap without observable effect is allowed,
 * except on a listener, where the Gateway API forbids any reordering.
 */
export function orderProblemsIn(written: readonly WrittenFilter[], running: FilterList, isOfListener = false) {
  const notes = filterPairsOf(written, running).flatMap(({ first, second, isSwapped, need }): FieldNote | [] => {
    const effect = isSwapped ? swapEffectOf(first, second) : undefined;
    const isForbidden = isSwapped && isOfListener && positionOf(first, running) < Infinity;
    const why = need ?? (effect ? `it can only run first, so ${effect}` : isForbidden && "it can only run first");
    return why ? { field: second.field, message: `move ${second.title} before ${first.title}: ${why}` } : [];
  });
  // Keep only the first message about each filter: the move that it suggests also resolves the others.
  return notes.filter(({ field }, index) => notes.findIndex((each) => each.field === field) === index);
}
