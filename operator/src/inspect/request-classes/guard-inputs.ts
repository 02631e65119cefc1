// A guard sees a request as the filters before it have left it. So an edit can disable a guard without touching it.
import { filtersToBackend, type RequestFilter } from "../../core/ir/index.ts";
import { headerUseOf, traitsOf } from "../../filters/index.ts";
import type { RequestClass } from "./derive.ts";
import { describeFilter } from "./filters.ts";
import type { AppliedFilter, RequestOutcome } from "./outcome.ts";
import { mapPair, type SelectedChain } from "./listener-hosts.ts";

const known = new WeakMap<object, ReadonlyMap<string, RequestFilter>>();

/** The filters of a host, by their ids. */
function filtersAt({ configuration, host }: SelectedChain): ReadonlyMap<string, RequestFilter> {
  if (host === undefined) return new Map();
  const all = () =>
    host.routes.flatMap((route) =>
      route.action.kind === "forward"
        ? route.action.backends.flatMap((each) => filtersToBackend(host, route, each))
        : [],
    );
  const filters = known.get(host) ?? new Map(all().map((each) => [describeFilter(configuration, each).id, each]));
  known.set(host, filters);
  return filters;
}

function mayInfluence(filter: RequestFilter | undefined, guard: RequestFilter | undefined): boolean {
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

/**
 * Reports filters that change their order, and a filter that runs before a guard in only one version and may change
 * that guard's input.
 */
export function changedGuardInputs(of: RequestClass): readonly string[] {
  const { outcomes, selected } = of;
  const chains = mapPair(outcomes, filterChainsOf);
  const ahead = (path: readonly AppliedFilter[], guard: AppliedFilter) =>
    path.slice(
      0,
      path.findIndex(({ id }) => id === guard.id),
    );
  const warnings = ([0, 1] as const).flatMap((side) =>
    chains[side].flatMap((path) =>
      path.flatMap((guard) => {
        const others = chains[side === 0 ? 1 : 0].filter((other) => other.some(({ id }) => id === guard.id));
        if (!guard.isGuard || others.length === 0) return [];
        const filterOf = ({ id }: AppliedFilter) => filtersAt(selected[side]).get(id);
        return ahead(path, guard)
          .filter(
            ({ id, isGuard }) =>
              !isGuard && !others.some((other) => ahead(other, guard).some((each) => each.id === id)),
          )
          .filter((filter) => mayInfluence(filterOf(filter), filterOf(guard)))
          .map(({ name }) => `${name} runs before ${guard.name}, and may change the input of that guard`);
      }),
    ),
  );
  const order = isReordered(of) ? [reorderedNote] : [];
  return [...new Set([...warnings, ...order])];
}
