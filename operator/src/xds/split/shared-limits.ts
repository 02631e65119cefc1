// Handles a local rate limit whose hosts are in several parts of a split route table. Each part would count by itself,
// so only the backstop counts, a second limiter in the filter chain: docs/adr/0129-split-route-tables.md
import type { RequestFilter, RouteExtension, RouteTable, VirtualHost } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { disabledLimitConfig, type FastPath, type LimitInstance } from "../filters/index.ts";

const withSpansParts = memoize((filter: RouteExtension): RequestFilter => ({ ...filter, spansParts: true }));

/** The `counter` of each limit that only its backstop counts. A limit in the chain counts for all parts by itself. */
export const sharedCountersOf = ({ split }: RouteTable, fast: FastPath | undefined): readonly string[] =>
  split?.sharedCounters.filter((counter) => counter !== fast?.counter) ?? [];

/** Marks the limits of a host that span parts. They stay in its lists, for the whole table and for `explain`. */
export function withSharedLimits(host: VirtualHost, sharedCounters: readonly string[]): VirtualHost {
  if (sharedCounters.length === 0 || host.filters === undefined) return host;
  const flagIfShared = (filter: RequestFilter) =>
    filter.counter !== undefined && sharedCounters.includes(filter.counter) ? withSpansParts(filter) : filter;
  return { ...host, filters: host.filters.map(flagIfShared) };
}

/** Switches a part's own instances of shared limits off. They would spend tokens on requests that the backstop refuses. */
export function limitsInPart(
  limits: readonly LimitInstance[],
  table: RouteTable,
  fast: FastPath | undefined,
): readonly LimitInstance[] {
  const shared = sharedCountersOf(table, fast);
  return limits
    .filter(({ counter }) => counter !== fast?.counter)
    .map((limit) => (shared.includes(limit.counter) ? { ...limit, action: disabledLimitConfig } : limit));
}
