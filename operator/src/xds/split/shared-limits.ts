// Handles a local rate limit whose hosts are in several parts of a split route table. Each part would count by itself,
// so only the backstop counts, a second limiter in the filter chain: docs/adr/0129-split-route-tables.md
import type { RequestFilter, RouteTable, VirtualHost } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { disabledLimitConfig, type LimitInstance } from "../filters/index.ts";

const withSpansParts = memoize((filter: RequestFilter): RequestFilter => ({ ...filter, spansParts: true }));

/** Marks the limits of a host that span parts. They stay in its lists, for the whole table and for `explain`. */
export function withSharedLimits(host: VirtualHost, { sharedCounters }: RouteTable): VirtualHost {
  if (sharedCounters === undefined || host.filters === undefined) return host;
  const flagIfShared = (filter: RequestFilter) =>
    sharedCounters.includes(filter.counter ?? "") ? withSpansParts(filter) : filter;
  return { ...host, filters: host.filters.map(flagIfShared) };
}

/** Switches a part's own instances of shared limits off. They would spend tokens on requests that the backstop refuses. */
export const limitsInPart = (
  limits: readonly LimitInstance[],
  { sharedCounters = [] }: RouteTable,
): readonly LimitInstance[] =>
  limits.map((limit) => (sharedCounters.includes(limit.counter) ? { ...limit, action: disabledLimitConfig } : limit));
