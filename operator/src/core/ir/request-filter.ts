// The IR of an HTTP filter: what its author wrote. What we decide for each use of it is in filter-placement.ts.
import { appliesToRule, type FilterException, isSameRule } from "./filter-exception.ts";
import type { ObjectPlacement, Placement } from "./filter-placement.ts";
import type { Origin } from "./origin.ts";

/** One use of a filter on a listener, rule or backend. Test `origin` to tell the two sorts apart. */
export type RequestFilter<Config = unknown> = RouteExtension<Config> | InlineFilter<Config>;

/** A filter that comes from an object, such as an HTTPFilter. */
export type RouteExtension<Config = unknown> = Behaviour<Config> & Placement & OfObject;

/** A filter that is a field of a route or Gateway, such as `ExternalAuth`, or that we add in support of others. */
type InlineFilter<Config> = Behaviour<Config> & Placement & { readonly [Member in keyof OfObject]?: never };

/** What a filter does. Its folder in `filters` describes it, and builds Envoy's configuration for it. */
type Behaviour<Config> = {
  /** Envoy's name of the filter, or our own, such as `forwardAuth`. */
  readonly filter: string;
  /** The filter's configuration. For one of Envoy's filters, it is an `ExtensionConfig`. */
  readonly config: Config;
  /** The servers that the filter calls, in the order of its references. Never empty. */
  readonly servers?: readonly FilterServer[];
  /** The providers whose keys the operator fetches. Never empty. */
  readonly keySources?: readonly KeySource[];
  /** For a filter that verifies tokens: the risks that its HTTPFilter acknowledges. Never empty. */
  readonly acknowledged?: readonly ("any-audience" | "public-issuer")[];
  /** The requests that skip the filter: those that match one of these. Never empty. */
  readonly except?: readonly FilterException[];
};

type OfObject = ObjectPlacement & {
  /** Mostly an HTTPFilter. It is the backend for an endpoint picker, and the rule for a filter that another borrows. */
  readonly origin: Origin;
  /** Set on a listener or rule if the object targets it or its parent. Other filters are listed in its `filters`. */
  readonly isTargeting?: true;
  /** Set for a filter of a Service that has `valuesFrom` a Secret. */
  readonly hasSecrets?: true;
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

/** Filters for requests to one backend, in addition to those of the listener and the rule. */
export type BackendFilters = {
  /** The Service's filters that check requests. They run before the rule's, so the rule cannot change their input. */
  readonly serviceChecks: readonly RequestFilter[];
  readonly backendRef: readonly RequestFilter[];
  /** The Service's filters that change messages. They run last, so no route can undo their changes. */
  readonly serviceChanges: readonly RequestFilter[];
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
      const own = detours.filter((each) => isSameRule(each.rule, rule));
      return own.length > 0 ? { ...entry, detours: own } : entry;
    });
  return { ...rest, exceptOnHost, ...(except.length > 0 && { except }) };
}
