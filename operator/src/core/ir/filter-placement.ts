// What translation decides for one use of a filter, from the list, host and listener where it runs.
// gatewayapi/routes/hosts/host-passes.ts has the order of these decisions.
import type { Cause } from "./cause.ts";
import type { FilterException } from "./filter-exception.ts";
import type { RewritesByRoute } from "./second-run.ts";

/** The decisions that can concern any filter. */
export type Placement = OnListener & GuardCopy & Restrictions;

type OnListener = {
  /** For a filter without an `origin` that runs at a ListenerSet of another namespace: its own namespace. */
  readonly author?: string;
  /** Set for an authentication filter that runs on a plain HTTP listener even before a redirect to HTTPS. */
  readonly guardsRedirects?: true;
  /** Set by `withRuleExceptions`, if the filter has other exceptions on other routes of its host: all of them. */
  readonly exceptOnHost?: readonly FilterException[];
};

/** Marks a copy that we add of a guard. */
type GuardCopy = {
  /** The copy runs after the authentication filter that sets a header which the guard reads. */
  readonly isRepeated?: true;
  /** The copy judges only these rewritten paths, in place of the paths that clients have sent. */
  readonly secondRun?: RewritesByRoute;
};

/** How the filter does less than its author wrote. */
type Restrictions = {
  /** For a filter that may change any header: those that guards set, and that it must leave alone. Never empty. */
  readonly guardedHeaders?: readonly string[];
  /** What it no longer trusts here. Its `config` and `except` are already changed. Never empty. */
  readonly distrusts?: readonly Distrusted[];
  /** Set if it refuses all requests in place of filters that cannot run: why. */
  readonly causes?: readonly Cause[];
};

type Distrusted =
  /** The address of a trusted proxy that names no client, or the names in an unverified client certificate. */
  | { readonly kind: "proxy-address" | "unverified-header" }
  /** Client certificates, where a ListenerSet of this other namespace configures the CA. */
  | { readonly kind: "foreign-authority"; readonly namespace: string };

/** The decisions that concern only the filter of an object. */
export type ObjectPlacement = {
  /** Set if the filter runs before TrafficExtensions of phase AUTHZ. */
  readonly isEarly?: true;
  /** Set for a local rate limit. Filters with the same `counter` share one counter. */
  readonly counter?: string;
  /** Set by `xds` if the counter spans the parts of a split route table: see `sharedCounters`. */
  readonly spansParts?: true;
  /** Set for a rate limit that runs before an authentication filter of its list, and so must count failed attempts. */
  readonly countsFailedLogins?: true;
};

/** Records why a filter was changed. */
export const distrusting = <Filter extends Placement>(filter: Filter, what: Distrusted): Filter => ({
  ...filter,
  distrusts: [...(filter.distrusts ?? []), what],
});
