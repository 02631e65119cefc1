// Warns in `diff` of edits that may disable a guard without touching it: a filter before it changes the headers or
// metadata that it reads.
import { filtersToBackend, type RequestFilter } from "../../core/ir/index.ts";
import { headerUseOf, traitsOf } from "../../filters/index.ts";
import type { RequestClass } from "./derive.ts";
import { describeFilter } from "./filters.ts";
import type { AppliedFilter, RequestOutcome } from "./outcome.ts";
import { mapPair, type SelectedChain } from "./listener-hosts.ts";

const filterCache = new WeakMap<object, ReadonlyMap<string, RequestFilter>>();

/** The filters of a host, by their ids. */
function hostFiltersById({ configuration, host }: SelectedChain): ReadonlyMap<string, RequestFilter> {
  if (host === undefined) return new Map();
  const all = () =>
    host.routes.flatMap((route) =>
      route.action.kind === "forward"
        ? route.action.backends.flatMap((each) => filtersToBackend(host, route, each))
        : [],
    );
  const filters = filterCache.get(host) ?? new Map(all().map((each) => [describeFilter(configuration, each).id, each]));
  filterCache.set(host, filters);
  return filters;
}

function mayChangeGuardInput(filter: RequestFilter | undefined, guard: RequestFilter | undefined): boolean {
  if (filter === undefined) return false;
  const { writes = [], writesUnnamed, removesUnnamed } = headerUseOf(filter) ?? {};
  const { writesMetadata, provides, changesAnyHeader } = traitsOf(filter);
  const reads = (guard && headerUseOf(guard)?.reads) ?? (() => true);
  return (
    Boolean(writesUnnamed ?? removesUnnamed ?? writesMetadata ?? provides ?? changesAnyHeader) || writes.some(reads)
  );
}

const filterChainsOf = ({ shares }: RequestOutcome) =>
  shares.flatMap(({ backend, filters }) => (backend ? [filters] : []));

/** Whether the filters that both sides have run in another order. */
function isReordered({ outcomes }: RequestClass): boolean {
  const [before, after] = mapPair(outcomes, (each) => [...new Set(filterChainsOf(each)[0]?.map(({ id }) => id))]);
  return before.filter((id) => after.includes(id)).join() !== after.filter((id) => before.includes(id)).join();
}

export const reorderedNote = "the filters run in another order, which may or may not matter";

/** Reports reordered filters, and one that precedes a guard in only one version and may change its input. */
export function guardInputWarnings(requests: RequestClass): readonly string[] {
  const { outcomes, selected } = requests;
  const chains = mapPair(outcomes, filterChainsOf);
  const filtersBefore = (path: readonly AppliedFilter[], guard: AppliedFilter) =>
    path.slice(
      0,
      path.findIndex(({ id }) => id === guard.id),
    );
  const warnings = ([0, 1] as const).flatMap((side) =>
    chains[side].flatMap((path) =>
      path.flatMap((guard) => {
        const otherVersionChains = chains[side === 0 ? 1 : 0].filter((other) =>
          other.some(({ id }) => id === guard.id),
        );
        if (!guard.isGuard || otherVersionChains.length === 0) return [];
        const filterOf = ({ id }: AppliedFilter) => hostFiltersById(selected[side]).get(id);
        return filtersBefore(path, guard)
          .filter(
            ({ id, isGuard }) =>
              !isGuard &&
              !otherVersionChains.some((other) => filtersBefore(other, guard).some((each) => each.id === id)),
          )
          .filter((filter) => mayChangeGuardInput(filterOf(filter), filterOf(guard)))
          .map(({ name }) => `${name} runs before ${guard.name}, and may change the input of that guard`);
      }),
    ),
  );
  const order = isReordered(requests) ? [reorderedNote] : [];
  return [...new Set([...warnings, ...order])];
}
