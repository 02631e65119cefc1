// Traits describe a filter's behaviour, from which translation derives the order of filters and how they fail.

/**
 * What a filter can get only at some positions in the order:
 * - `identity`: any authentication filter has run. `claims` and `client`: an authentication filter that provides them
 *   has run.
 * - `wholeBody`: no filter has paused the request, so no part of the body has been missed.
 * - `finalRequest`: all other filters have run, so the request is the one that the backend will get.
 */
export type OrderNeed = "identity" | "claims" | "client" | "wholeBody" | "finalRequest";

export type FilterTraits = {
  /** The filter never pauses a request or a response: it forwards or responds at once. */
  readonly isInstant?: true;
  /**
   * The filter may pause a request, but never changes the path or the method. An instant filter never changes them
   * either.
   */
  readonly keepsPath?: true;
  /**
   * Neither the filter nor a helper of it adds, changes or removes a request header, so protected headers need not be
   * restored after it. Check Envoy's source before you give a filter this trait.
   */
  readonly keepsHeaders?: true;
  /** If the filter's configuration is invalid, the traffic that it should guard is refused. */
  readonly isGuard?: true;
  /** The filter is not a guard, but can be configured to refuse or throttle requests. */
  readonly restricts?: true;
  /** The filter is not a guard, but sets a header by which guards and rules distinguish clients. */
  readonly tagsClients?: true;
  /** The filter verifies credentials. */
  readonly authenticates?: true;
  /**
   * What the filter leaves for later filters: the claims of a verified token, the client of a verified API key, or
   * headers with the client's country and network.
   */
  readonly provides?: "claims" | "client" | "country";
  readonly needs?: readonly OrderNeed[];
  /** The filter tells clients apart by address or country alone, so it can run before authentication. */
  readonly isByAddress?: true;
  /** The request headers by whose values a guard decides or counts, each as `canonicalHeaderName` spells it. */
  readonly comparedHeaders?: readonly string[];
  /** The filter writes the metadata that its configuration names. */
  readonly writesMetadata?: true;
  /** If no earlier filter provides claims, the filter fails open, like a policy that denies by a claim. */
  readonly opensWithoutClaims?: true;
  /**
   * Where the filter counts requests. All routes of a rule share one instance of a `local` limit. That instance needs
   * its own slot, so such a filter is never instant. For a `global` limit a server counts, and Envoy skips the limit
   * unless the route has a backend.
   */
  readonly limit?: "local" | "global";
  /** The filter changes what the backend or the client gets. */
  readonly changesMessages?: true;
  /** The filter runs a user's Lua, which a class allows by namespace. */
  readonly runsCode?: true;
  /** The filter's server or script may change any header but its `guardedHeaders`. */
  readonly changesAnyHeader?: true;
  /** Envoy ends each call to the filter's server with a reset, so the server needs a cluster with `resetsCalls`. */
  readonly resetsCalls?: true;
  /**
   * The filter can read the request after later filters have changed it, such as while it handles the response. See
   * also `withoutLateReads`.
   */
  readonly readsLate?: true;
  /**
   * The filter changes the path after guards have seen it, and keeps the route. So it is allowed only on rules and
   * backendRefs, and only if their Service has no guard.
   */
  readonly rewritesPath?: true;
  /** The filter makes Envoy select the route again. */
  readonly reselectsRoute?: true;
  /** Envoy's CORS filter has its own entry in the chain, and reads its configuration only under that name. */
  readonly isCors?: true;
  /**
   * The filter limits the size of bodies. Upgrades skip it, because Envoy treats all that a client sends after an
   * upgrade as the body of its request.
   */
  readonly limitsBody?: true;
  /** The filter waits for the body, so upgrades need another configuration. */
  readonly readsBody?: true;
  /** The size of the buffer that the filter needs for a body. */
  readonly bufferBytes?: number;
  /** The largest body that the filter puts in place of an empty one, which Envoy buffers. No budget counts it. */
  readonly replacementBytes?: number;
  /**
   * The filter replaces the bodies of responses, even of responses that other filters send. To see those, it must
   * run before them, and so cannot be attached to a single backend.
   */
  readonly replacesResponses?: true;
  /**
   * The filter adds a credential in the cluster of a backend, so it can only target backends. No route may read its
   * headers. If its configuration is invalid, the backend is not served.
   */
  readonly runsInCluster?: true;
  /** The filter serves stored responses. So it runs after all other filters and extensions, wherever it is attached. */
  readonly storesResponses?: true;
  /** The filter changes the responses of backends, but not those that Envoy sends by itself, such as stored ones. */
  readonly skipsOwnAnswers?: true;
};

/** Whether the filter lets only some clients through. A body limit keeps no client out. */
export const restrictsAccess = ({ isGuard, limitsBody }: FilterTraits): boolean =>
  isGuard === true && limitsBody !== true;

/** Whether the filter decides who gets through, and not only how often. */
export const decidesWhoMayPass = (traits: FilterTraits): boolean =>
  restrictsAccess(traits) && traits.limit === undefined;

export const hasOrderNeed = (traits: FilterTraits, need: OrderNeed): boolean => traits.needs?.includes(need) === true;

/** Whether backends trust the headers that the filter sets. Other filters may not change these headers. */
export const setsTrustedHeaders = ({ authenticates, provides }: FilterTraits): boolean =>
  (authenticates ?? provides) !== undefined;

/** Whether the filter lets a request pass, or refuses it, by the claims of its token. */
export const decidesByClaims = (traits: FilterTraits): boolean =>
  traits.limit === undefined && hasOrderNeed(traits, "claims");

/** Whether the filter is a limit with a counter for each authenticated client. */
export const countsByIdentity = (traits: FilterTraits): boolean =>
  traits.limit !== undefined && traits.needs !== undefined;

/** Whether the filter is an enforced rate limit that needs no identity, and so can run before authentication. */
export const isRateLimit = (traits: FilterTraits): boolean =>
  traits.limit !== undefined && traits.isGuard === true && !countsByIdentity(traits);

/**
 * Whether the filter selects the route again based on what it has learned about a request. It cannot be attached to a
 * single backend: the request could go to another one, without passing that backend's filters.
 */
export const reroutesByRequestData = ({ reselectsRoute, changesMessages }: FilterTraits): boolean =>
  reselectsRoute === true && changesMessages !== true;
