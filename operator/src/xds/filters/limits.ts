// Places local rate limits. Envoy keeps a token bucket in each instance of a filter, and a rule becomes many routes. So
// a limit has one instance, in the route table, and routes select it by name:
// docs/adr/0019-limits-stand-in-the-route-table.md.
import { type Any, anyUnpack } from "@bufbuild/protobuf/wkt";
import {
  CompositePerRouteSchema,
  ExecuteFilterActionSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/composite/v3/composite_pb";
import { LocalRateLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import { FilterStateInputSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import type { Origin } from "../../core/ir/index.ts";
import { compareText, memoize } from "../../core/lib/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { backstopBuckets } from "../../filters/index.ts";
import { exactOrPrefixMatcher, matcherAction } from "./predicates.ts";

export type LimitInstance = {
  /** Where the limit runs: the name of its slot (a composite filter), or its `limitFilterName`. */
  readonly place: string;
  readonly counter: string;
  /** What runs the limit: in a slot an `ExecuteFilterAction`, and in a list the filter's configuration. */
  readonly action: Any;
  readonly origin: Origin;
};

/**
 * The name of a limit in a route's list. The route table has a configuration under the same name, which Envoy prefers,
 * so all routes share one count.
 */
export const limitFilterName = (counter: string): string => `gatewright.limit/${counter}`;

/**
 * The route table's configurations for the limits of all its hosts. A limit in a slot is selected by filter state under
 * the slot's name.
 */
export const tableLimitConfigs = (limits: readonly LimitInstance[]): Record<string, Any> =>
  Object.fromEntries(
    [...Map.groupBy(limits, ({ place }) => place)]
      .toSorted(([left], [right]) => compareText(left, right))
      .map(([place, placeLimits]) => [
        place,
        placeLimits[0] && isInList(placeLimits[0]) ? placeLimits[0].action : buildLimitSelector(place, placeLimits),
      ]),
  );

/**
 * The limit with a small table of clients. Only this instance changes: a limit's configuration names its buckets in the
 * backstop, which must keep their counts when the table changes its size.
 */
export const withSmallClientTable = memoize(
  (limit: LimitInstance): LimitInstance => ({ ...limit, action: shrinkClientTable(limit.action) }),
);

/** The same for the configuration of a limit, or of its slot. */
export function shrinkClientTable(config: Any): Any {
  const limit = anyUnpack(config, LocalRateLimitSchema);
  if (limit) return packAny(LocalRateLimitSchema, { ...limit, maxDynamicDescriptors: backstopBuckets.smallTable });
  const inSlot = anyUnpack(config, ExecuteFilterActionSchema);
  for (const filter of inSlot?.filterChain?.typedConfig ?? [])
    filter.typedConfig &&= shrinkClientTable(filter.typedConfig);
  return inSlot ? packAny(ExecuteFilterActionSchema, inSlot) : config;
}

/** A limit that lacks `filterEnabled`, and so is off. Envoy demands a bucket anyway. */
export const disabledLimitConfig = packAny(LocalRateLimitSchema, {
  statPrefix: "backstop",
  tokenBucket: { maxTokens: 1, fillInterval: { seconds: 1n } },
});

const isInList = ({ place, counter }: LimitInstance): boolean => place === limitFilterName(counter);

function buildLimitSelector(place: string, limits: readonly LimitInstance[]): Any {
  const entries = limits
    .toSorted((left, right) => compareText(left.counter, right.counter))
    .map((limit) => [limit.counter, matcherAction("limit", limit.action)] as const);
  const matcher = exactOrPrefixMatcher("counter", packAny(FilterStateInputSchema, { key: place }), entries);
  return packAny(CompositePerRouteSchema, { matcher });
}
