// Makes a guard (here, an authorization filter) that checks JWT claims fail closed if no authentication runs first.
//
// Without one, an `rbac` that denies by claims would admit everybody, and a warning would not prevent that. So its
// requests get 500. A route's authentication filter does not count for a Service's `rbac`, since the route's team could
// issue any claims.
import { keyOfOrigin, type RequestFilter } from "../../core/ir/index.ts";
import { claimKeysOf, refuseAll, traitsOf } from "../../filters/index.ts";
import { unusableFilterProblem } from "../problem.ts";

/** The replacement for a guard that gets no claims. */
export function missingClaimsStubFor(guard: RequestFilter): RequestFilter {
  const key = keyOfOrigin(guard.origin);
  const cause = unusableFilterProblem(key, `HTTPFilter ${key} needs JWT claims, but no jwt or oidc runs before it`);
  return { ...guard, ...refuseAll, causes: [cause] };
}

/** Whether the filter is the replacement, which refuses all requests, for a guard that gets no claims. */
export const isMissingClaimsStub = ({ filter, origin }: RequestFilter): boolean =>
  filter === refuseAll.filter && origin !== undefined;

/**
 * Whether an authentication filter stores its claims under a key that the guard reads. A filter in the opaque form
 * (`typedConfig`) stores them under the key that its author chose, or not at all.
 */
export const givesClaims = (authn: RequestFilter, guard: RequestFilter): boolean =>
  traitsOf(authn).provides === "claims" && claimKeysOf(guard).some((key) => claimKeysOf(authn).includes(key));

/**
 * Whether `guard` knows the claims of every request that gets past these filters. That also holds if one of them
 * refuses all requests.
 */
export const providesClaimsFor = (filters: readonly RequestFilter[], guard: RequestFilter): boolean =>
  filters.some((filter) => givesClaims(filter, guard) || filter.filter === refuseAll.filter);
