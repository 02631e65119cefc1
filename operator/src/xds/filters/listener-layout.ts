// Turns the HTTP filters of a Gateway listener into a virtual host's `typed_per_filter_config`. A step is a group of
// filters, and a gate marks the requests that skip a filter. Thousands of hosts can share one cached result.
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_metadata/v3/set_metadata_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { deepEqual, memoize } from "../../core/lib/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { extensionGate, isFilterOf, type NamedFilter, traitsOf, treatsUpgradesApart } from "../../filters/index.ts";
import { doNothing, mergePlaced, type PlacedFilters } from "./chain.ts";
import { onCountingRoute } from "./counting-route.ts";
import { type FastPath, takeFastPath } from "./fast-path.ts";
import { chooseRoute, corsOfListener, type FilterLayout } from "./layout.ts";
import { flagCopySteps } from "./route-flags.ts";
import { alwaysFit, inFirstGates, inListsOfListener, whyTooMany } from "./sections.ts";
import type { FilterStep } from "./step.ts";
import { stepsOfListener } from "./steps.ts";

/** All that the result depends on. */
type ListenerLayoutInput = {
  readonly filters: readonly RequestFilter[];
  readonly reroutes: boolean;
  readonly hasBackstops: boolean;
  readonly fast: FastPath | undefined;
};

type ListenerLayout = Pick<FilterLayout, "forUpgrades" | "countingCluster"> & {
  readonly placed: PlacedFilters;
  /** What the listener has too many of. */
  readonly excess: string | undefined;
};

/** The latest results, by an HTTPFilter's origin. Hosts differ if exceptions name them, or their rules need gates. */
const resultsOf = memoize(
  (_origin: object): { readonly input: ListenerLayoutInput; readonly layout: ListenerLayout }[] => [],
);
const maxKeptResults = 16;
const withoutOrigin = {};

export function listenerLayout(input: ListenerLayoutInput): ListenerLayout {
  const results = resultsOf(input.filters.findLast(({ origin }) => origin)?.origin ?? withoutOrigin);
  const known = results.find((each) => deepEqual(each.input, input));
  if (known) return known.layout;
  const layout = layOut(input);
  if (results.unshift({ input, layout }) > maxKeptResults) results.pop();
  return layout;
}

function layOut({ filters: all, reroutes, hasBackstops, fast }: ListenerLayoutInput): ListenerLayout {
  const { filters, inEntries, withoutScripts } = takeFastPath(all, fast);
  const counting = reroutes ? countingLimits(filters) : [];
  const countingCluster = counting[0]?.servers?.[0]?.cluster;
  const gates = filters.filter(isFirstGate);
  const steps = stepsOfListener(
    filters.filter((filter) => !isFirstGate(filter)),
    (own, filter) => (counting.includes(filter) ? onCountingRoute(own) : withoutScripts(own, filter)),
  );
  const place = (own: readonly FilterStep[], marks: readonly FilterStep[]) =>
    inListsOfListener(reroutes ? choosingRoute(own, marks) : [...own, ...marks], hasBackstops);
  return {
    placed: mergePlaced(
      inEntries,
      inFirstGates(stepsOfListener(gates)),
      corsOfListener(filters),
      filters.length === 0 && all.length > 0 && !reroutes ? mergePlaced() : place(steps, markIfBuffered(filters)),
    ),
    excess: all.length > alwaysFit ? whyTooMany(stepsOfListener(all), false) : undefined,
    ...(countingCluster !== undefined && { countingCluster }),
    ...(filters.some(treatsUpgradesApart) && {
      forUpgrades: mergePlaced(
        inFirstGates([...toOwnRoute(gates), ...stepsOfListener(gates)]),
        place([...toOwnRoute(filters), ...steps.map(asForUpgrades)], [{ filters: [markFiltered] }]),
      ).configs,
    }),
  };
}

/** The temporary route of an upgrade has no flags, so the upgrade leaves it before a step reads them. */
const toOwnRoute = (filters: readonly RequestFilter[]): readonly FilterStep[] =>
  flagCopySteps(filters).map(() => ({ filters: [markFiltered, chooseRoute] }));

const isFirstGate = (filter: RequestFilter): boolean => isFilterOf(extensionGate, filter) && filter.config.isFirst;

/**
 * The global limits of a listener that run while a request's route is not final. Envoy skips such a limit unless the
 * route has a backend, so they get a temporary route.
 */
function countingLimits(filters: readonly RequestFilter[]): readonly RequestFilter[] {
  const isGlobal = (filter: RequestFilter) => traitsOf(filter).limit === "global";
  const end = filters.findLastIndex((filter) => !isGlobal(filter));
  return filters.filter((filter, index) => index < end && isGlobal(filter));
}

/** Adds `marks` and a step that selects the route again. They come before the last steps, if those need a backend. */
function choosingRoute(steps: readonly FilterStep[], marks: readonly FilterStep[]): readonly FilterStep[] {
  const end = steps.findLastIndex(({ needsBackend }) => !needsBackend) + 1;
  return steps.toSpliced(end, 0, ...marks, { filters: [chooseRoute] });
}

/**
 * A step as it runs for upgrades. A route cannot remove a filter from its host's list, only replace it by one of the
 * same name. So each filter that upgrades skip is replaced by one that does nothing.
 */
function asForUpgrades(step: FilterStep): FilterStep {
  const { filters, forUpgrades = filters } = step;
  const skipped = filters.filter(({ name }) => !forUpgrades.some((filter) => filter.name === name));
  return { ...step, filters: [...skipped.map(({ name }) => doNothing(name)), ...forUpgrades] };
}

/** The namespace and key of metadata that an upgrade or a buffered request has once it has passed the filters of its listener. */
export const filteredMark = { namespace: "gatewright.listener", key: "passed" } as const;

/**
 * A last step for a listener whose filters need a buffer. It marks the request, which then no longer matches the
 * temporary route that gave it the buffer.
 */
const markIfBuffered = (filters: readonly RequestFilter[]): readonly FilterStep[] =>
  filters.some(needsBuffer) ? [{ filters: [markFiltered] }] : [];

export const needsBuffer = (filter: RequestFilter): boolean => traitsOf(filter).bufferBytes !== undefined;

const markFiltered: NamedFilter = {
  name: "gatewright.passed",
  typedConfig: packAny(ConfigSchema, {
    metadata: [
      { metadataNamespace: filteredMark.namespace, value: { [filteredMark.key]: true }, allowOverwrite: true },
    ],
  }),
};
