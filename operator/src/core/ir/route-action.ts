// The IR of what a route does: forward, redirect or respond.
import type { Cause } from "./cause.ts";
import type { HeaderChange } from "./header-change.ts";
import type { Origin } from "./origin.ts";
import type { BackendFilters } from "./request-filter.ts";
import type { HashSource } from "./traffic-policy.ts";

export type RouteAction =
  | ForwardAction
  | RedirectAction
  /** Envoy responds itself, without a backend: for example with 500 if a reference of the rule cannot be resolved. */
  | {
      readonly kind: "respond";
      readonly status: number;
      /**
       * The permitted backends of a rule that fails closed or has a direct response, each as `destinationsOf` names it.
       * Omitted if the rule names none.
       */
      readonly standsFor?: readonly string[];
      /** Set if the rule fails closed: why. */
      readonly causes?: readonly Cause[];
      /** Set if an HTTPFilter defines the response. Its headers are the route's. */
      readonly answer?: {
        readonly filter: string;
        readonly origin: Origin;
        readonly body: string;
        /** Set if the body is binary. */
        readonly encoding?: "base64";
      };
    };

/** Whether the action responds in place of a rule, without running any of the rule's filters. */
export const isSubstituteResponse = (action: RouteAction): boolean =>
  action.kind === "respond" && action.answer === undefined;

/** Whether the action returns an error for every request. */
export const alwaysRespondsWithError = (action: RouteAction): boolean =>
  action.kind === "respond" && action.status >= 400;

/** Why all requests of an action fail closed, or a share of them. */
export const failClosedCausesOf = (action: RouteAction): readonly Cause[] =>
  (action.kind === "respond" ? action.causes : action.kind === "forward" ? action.failing?.causes : undefined) ?? [];

export type ForwardAction = {
  readonly kind: "forward";
  /** At least one. Weights are above 0, except for a backend that only keeps the sessions that it has. */
  readonly backends: readonly WeightedBackend[];
  /** Set if some backends are invalid: their share of the requests (`weight` of `total`) gets 500, or `status`. */
  readonly failing?: {
    readonly weight: number;
    readonly total: number;
    readonly status?: number;
    readonly causes?: readonly Cause[];
    /**
     * With `hashBy`: how much of `weight` stands directly before each of `backends`, so that their users stay with them.
     * The rest comes last.
     */
    readonly before?: readonly number[];
  };
  /** The values whose hash chooses the backend. Without any, the choice is random. */
  readonly hashBy?: readonly HashSource[];
  readonly rewrite?: Rewrite;
  readonly mirrors: readonly Mirror[];
  /** The timeout of the whole request. 0 and undefined disable it, because the Gateway API has no default. */
  readonly requestTimeoutMs?: number;
  /** The timeout of one attempt, until its response is complete. 0 disables it. */
  readonly backendTimeoutMs?: number;
  /** The timeout without data in either direction. 0 disables it; undefined uses the listener's. */
  readonly idleTimeoutMs?: number;
  /**
   * The listener's idle timeout, if the route must set it explicitly. Otherwise Envoy keeps the timeout of the route
   * that the request matched first.
   */
  readonly listenerIdleTimeoutMs?: number;
  /** The rule's retries. If undefined, only requests that reached no endpoint are retried, on another one. */
  readonly retry?: RetryPolicy;
  /** The settings that the rule inherits from its Gateway's defaults. Never empty. */
  readonly inherited?: readonly ("timeouts" | "retry")[];
};

export type WeightedBackend = {
  /** Name in the `clusters` table. */
  readonly cluster: string;
  /** For an HTTP/2 backend: the cluster for upgrades such as WebSockets, then the clusters that it tries. */
  readonly upgradeClusters?: readonly string[];
  /** For a backend with failover: the clusters that `cluster` tries. */
  readonly members?: readonly string[];
  /** For a failover cluster: the label that the primary's endpoints have, and those of the failover backends lack. */
  readonly primaryLabel?: string;
  /** Set if `cluster` has the endpoints of several backends, so that a request's session decides between them. */
  readonly isMerged?: true;
  /** The destinations of the merged backends, if `cluster` is the rule's own. */
  readonly merges?: readonly string[];
  /** Set if `cluster` gives each connection of a client its own connections. */
  readonly isPerClient?: true;
  readonly weight: number;
  readonly requestHeaders?: HeaderChange;
  readonly responseHeaders?: HeaderChange;
  readonly hostRewrite?: string;
  readonly filters?: BackendFilters;
  /** The keys of the TrafficExtensions of the backend's Service that ask to run at Gateways. Never empty. */
  readonly serviceExtensions?: readonly string[];
  readonly receiver?: BackendReceiver;
};

/**
 * The receiving side of a backend with mTLS: the Envoy on the pod's node, which checks the caller and runs the
 * Service's filters.
 */
export type BackendReceiver = {
  /** The key of the ServicePolicy. */
  readonly policy: string;
  /**
   * The filters that the receiver runs, with the keys of their HTTPFilters. Undefined for a ServiceImport: only the
   * clusters that export it know them.
   */
  readonly filters?: readonly { readonly key: string; readonly isGuard: boolean }[];
};

/**
 * Whether a request may still meet guards after it has left this proxy, at the receiver. With failover we assume so,
 * since a failover backend may have more guards than its primary.
 */
export const mayHaveReceiverGuards = ({ receiver, members }: WeightedBackend): boolean =>
  receiver !== undefined && (members !== undefined || (receiver.filters?.some(({ isGuard }) => isGuard) ?? true));

export type Rewrite = {
  readonly host?: string;
  readonly path?: PathChange;
};

export type PathChange =
  /** Replaces a path that the pattern matches, and keeps the query. Both are in the syntax of RE2. */
  | { readonly kind: "regex"; readonly pattern: string; readonly substitution: string }
  /** Replaces the path and keeps the query. Starts with `/`. */
  | { readonly kind: "fullPath"; readonly value: string }
  /**
   * Replaces the prefix of the route's own path match, which is always a prefix match. The new prefix starts with `/`,
   * and has no slash at the end unless it is `/` itself. Replacing `/a` by `/` turns `/a/b` into `/b`, and `/a` into
   * `/`. Replacing `/` by `/a` turns `/b` into `/a/b`.
   */
  | { readonly kind: "prefix"; readonly value: string };

export type RedirectAction = {
  readonly kind: "redirect";
  /** The scheme to redirect to. If undefined, it is that of the request. */
  readonly scheme?: "http" | "https";
  /** The host to redirect to. If undefined, it is that of the request. */
  readonly host?: string;
  /**
   * The port to redirect to. If undefined, it is the request's port if the host is unchanged, and otherwise none.
   * Translation has already applied the Gateway API's defaults, and omitted the scheme's default port if `host` is set.
   */
  readonly port?: number;
  readonly path?: PathChange;
  /** The query that replaces the request's, without `?`. If it is empty, the URL has none. */
  readonly query?: string;
  /** The fragment, without `#`. */
  readonly fragment?: string;
  readonly status: 301 | 302 | 303 | 307 | 308;
};

export type Mirror = {
  readonly cluster: string;
  /** `numerator` of `denominator` requests. */
  readonly fraction: { readonly numerator: number; readonly denominator: number };
  /** The headers that are removed from the mirrored requests, however their names are spelled. Never empty. */
  readonly withoutHeaders?: readonly string[];
};

export type RetryPolicy = {
  /** The number of retries after the first attempt. 0 disables all retries. */
  readonly attempts: number;
  readonly statusCodes: readonly number[];
  readonly backoffMs?: number;
};

/** How a route rewrites the path for its backends. */
export const pathChangeOf = ({ action }: { readonly action: RouteAction }): PathChange | undefined =>
  action.kind === "forward" ? action.rewrite?.path : undefined;
