// The IR of an HTTP filter on a listener, rule or backend.
import type { Cause } from "./cause.ts";
import { appliesToRule, type FilterException, isSameRule } from "./filter-exception.ts";
import type { Origin } from "./origin.ts";
import type { RewritesByRoute } from "./second-run.ts";

/** Its folder in `filters` describes the filter, and builds Envoy's configuration for it. */
export type RequestFilter<Config = unknown> = {
  /** Envoy's name of the filter, or our own, such as `forwardAuth`. */
  readonly filter: string;
  /** The filter's configuration. For one of Envoy's filters, it is an `ExtensionConfig`. */
  readonly config: Config;
  /** The servers that the filter calls, in the order of its references. Never empty. */
  readonly servers?: readonly FilterServer[];
  /** The providers whose keys the operator fetches. Never empty. */
  readonly keySources?: readonly KeySource[];
  /** The requests that skip the filter: those that match one of these. Never empty. */
  readonly except?: readonly FilterException[];
  /** Set by `withRuleExceptions`, if the filter has other exceptions on other routes of its host: all of them. */
  readonly exceptOnHost?: readonly FilterException[];
  /** For a filter that verifies tokens: the risks that its HTTPFilter acknowledges. Never empty. */
  readonly acknowledged?: readonly ("any-audience" | "public-issuer")[];
  /** Set for a filter that limits requests. Filters with the same `counter` share one counter. */
  readonly counter?: string;
  /** Set by `xds` for a rate limit that spans the parts of a split route table: see `sharedCounters`. */
  readonly spansParts?: true;
  /** Set for a rate limit that runs before an authentication filter of its list, and so must count failed attempts. */
  readonly countsFailedLogins?: true;
  /**
   * Set for a filter that may change any header: the headers that it must leave alone, because guards of the same
   * requests set them and backends trust them. Never empty.
   */
  readonly guardedHeaders?: readonly string[];
  /** In a backend's `last` filters, marks those of the Service. The others belong to the backendRef. */
  readonly isOfService?: true;
  /**
   * Among the filters of a listener or a rule, marks those that attach by targeting it or its parent. The others are
   * listed in its `filters`.
   */
  readonly isTargeting?: true;
  /** Set for a guard's second run, after the authentication filter that sets a header which it reads. */
  readonly isRepeated?: true;
  /** Set for a copy of a guard that judges only these rewritten paths, in place of the paths that clients have sent. */
  readonly secondRun?: RewritesByRoute;
  /**
   * Set for a policy that must trust no client certificate at this listener. It is the namespace whose ListenerSet
   * configures the CA.
   */
  readonly distrusts?: string;
  /** Set for a filter that was changed so that it passes on no name from an unverified client certificate. */
  readonly needsVerifiedCertificate?: true;
  /** Set for a guard that was changed so that it admits no trusted proxy by the proxy's own address. */
  readonly needsNamedClient?: true;
  /** Set for the credential of a failover backend. */
  readonly isOfStandby?: true;
  /** Set for a filter of a Service that has `valuesFrom` a Secret. */
  readonly hasSecrets?: true;
  /** Set for an authentication filter that its author wants on a plain HTTP listener, even before a redirect to HTTPS. */
  readonly guardsRedirects?: true;
  /** Set for a filter that keeps a password or key from other namespaces: the HTTPFilter that checks it. */
  readonly withholds?: Origin;
  /** For a listener's ExternalAuth that runs at a ListenerSet outside the Gateway's namespace: its own namespace. */
  readonly author?: string;
  /** Set if the filter runs before TrafficExtensions of phase AUTHZ. */
  readonly isEarly?: true;
  /** Set for the filter that refuses all requests in place of others: why. */
  readonly causes?: readonly Cause[];
  /** The HTTPFilter that this filter comes from, if any. For an endpoint picker, it is the backend object. */
  readonly origin?: Origin;
};

export type KeySource = {
  /** The id of the `ProviderFetchSpec` from which the operator fetches these keys. */
  readonly id: string;
  /** The provider's name, in a filter that has several providers. */
  readonly name?: string;
  /**
   * Where Envoy itself fetches the keys while no operator answers. It is left out for a proxy whose class denies that
   * cluster.
   */
  readonly fallback?: { readonly cluster: string; readonly url: string };
};

export type FilterServer = {
  readonly cluster: string;
  /** A host name for calls that have none of their own. */
  readonly authority: string;
};

/**
 * Sends a session's requests to the endpoint that served the first one, while it exists. The client returns a token that identifies the
 * endpoint.
 */
export type SessionPersistence = { readonly kind: "session"; readonly name: string } & (
  | { readonly carrier: "header" }
  | {
      readonly carrier: "cookie";
      /** The cookie's `Path`, which starts with `/`. */
      readonly path: string;
      /** How long the cookie lasts, more than 0. If undefined, it lasts until the client's own session ends. */
      readonly lifetimeSeconds?: number;
      /** The cookie's attributes `Secure` and `SameSite`, which the listener decides. */
      readonly isSecure?: true;
      readonly sameSite?: string;
    }
);

/** Filters for requests to one backend, in addition to the rule's filters. */
export type BackendFilters = {
  /** The filters that run before the rule's filters, so the rule cannot change their input. */
  readonly first: readonly RequestFilter[];
  /** The filters that run after the rule's filters, so the rule cannot undo their changes. */
  readonly last: readonly RequestFilter[];
};

/**
 * How many of a Service's filters may pause a request. That many must fit into the slots of the filter chain beside the
 * filters of any rule.
 */
export const maxPausingServiceFilters = 16;

/** Whether every request of a rule skips the filter. */
export const isSkippedOnRule = ({ except = [] }: RequestFilter): boolean => except.some(matchesEveryRequest);

const matchesEveryRequest = (entry: FilterException): boolean => Object.keys(entry).length === 0;

/** Whether every request skips the filter. */
export const isAlwaysSkipped = ({ except, exceptOnHost = except }: RequestFilter): boolean =>
  exceptOnHost?.some(matchesEveryRequest) === true;

/** A filter of a listener, with only the exceptions that apply to the requests of one rule. */
export function withRuleExceptions(rule: Origin, filter: RequestFilter): RequestFilter {
  if (!filter.except?.some(({ isByRoute }) => isByRoute)) return filter;
  const { except: exceptOnHost, ...rest } = filter;
  const except = exceptOnHost
    .filter((entry) => appliesToRule(entry, rule))
    .map(({ routes: _routes, rules: _rules, unless: _unless, isByRoute: _isByRoute, detours = [], ...entry }) => {
      const ruleBypasses = detours.filter((each) => isSameRule(each.rule, rule));
      return ruleBypasses.length > 0 ? { ...entry, detours: ruleBypasses } : entry;
    });
  return { ...rest, exceptOnHost, ...(except.length > 0 && { except }) };
}
