// A guard that decides by claims needs a login before it.
//
// Without one, an `rbac` that denies by claims would admit everybody, and a warning would not stop them. So its
// requests get 500. A route's login does not count for a Service's `rbac`, since the route's team could issue any
// claims.
import type { RequestFilter } from "../../core/ir/index.ts";
import { claimKeysOf, refuseAll, traitsOf } from "../../filters/index.ts";

/**
 * Whether the filter is the stand-in for a guard that gets no claims. The stand-in refuses all requests, since the
 * guard itself would let through clients that it is meant to refuse.
 */
export const lacksClaims = ({ filter, origin }: RequestFilter): boolean =>
  filter === refuseAll.filter && origin !== undefined;

/**
 * Whether a login stores its claims under a key that the guard reads. A login in the opaque form (`typedConfig`) stores
 * them under the key that its author chose, or not at all.
 */
export const givesClaims = (login: RequestFilter, guard: RequestFilter): boolean =>
  traitsOf(login).provides === "claims" && claimKeysOf(guard).some((key) => claimKeysOf(login).includes(key));

/**
 * Whether `guard` knows the claims of every request that gets past these filters. That also holds if one of them
 * refuses all requests.
 */
export const settlesClaims = (filters: readonly RequestFilter[], guard: RequestFilter): boolean =>
  filters.some((filter) => givesClaims(filter, guard) || filter.filter === refuseAll.filter);
