/**
 * The properties of a filter that decide how translation and the filter chain treat it. Neither looks at a filter's
 * name.
 */
export type Traits = {
  /** The filter never holds back a request or a response, but passes it on or answers it at once. */
  readonly isInstant?: true;
  /**
   * The filter may make a request wait, but never changes the path or the method. An instant filter never changes them
   * either.
   */
  readonly keepsPath?: true;
  /**
   * The filter refuses or authenticates requests. If its configuration is invalid, what it should guard is not served.
   */
  readonly isGuard?: true;
  /** The filter is no guard, but can be configured to refuse or throttle requests. */
  readonly restricts?: true;
  /** The filter verifies credentials. */
  readonly authenticates?: true;
  /**
   * The filter verifies no credentials, but backends trust the headers that it sets, such as the client's country. They
   * are protected from other filters like the headers of a login.
   */
  readonly vouches?: true;
  /** The filter leaves the claims of a verified token for later filters. */
  readonly verifiesClaims?: true;
  /** The filter leaves the client of a verified API key for later filters. */
  readonly verifiesClient?: true;
  /** The filter writes the metadata that its configuration names. */
  readonly writesMetadata?: true;
  /** The filter decides by the claims of a token. */
  readonly needsClaims?: true;
  /** If no earlier filter provides claims, the filter fails open, as a policy does that denies by a claim. */
  readonly opensWithoutClaims?: true;
  /**
   * The filter counts across requests, so all routes of a rule must share one instance. That takes a slot of its own,
   * so such a filter is never instant.
   */
  readonly isLimit?: true;
  /**
   * Each edit of the route table refills this limit's buckets. Other limits have a backstop against that (a second
   * limit that outlasts edits), but no backstop can reproduce how this one counts.
   */
  readonly isRefilledByEdits?: true;
  /**
   * A server counts for this limit, so routes need not share an instance. Like other limits, it can count the failed
   * attempts at a login.
   */
  readonly isSharedLimit?: true;
  /** The filter reads who the client is, so it runs after the filters of its list that authenticate. */
  readonly needsIdentity?: true;
  /** The limit has a count for each value of some claims. */
  readonly countsByClaims?: true;
  /** The limit has a count for each client of an API key. */
  readonly countsByClient?: true;
  /** Envoy skips the filter unless the route has a backend. So on a listener, it runs only once the route is final. */
  readonly needsBackend?: true;
  /** The filter changes what the backend or the client gets. */
  readonly changesMessages?: true;
  /** The filter runs a user's Lua, which a class allows by namespace. */
  readonly runsCode?: true;
  /** The filter's server or script may change any header but its `guardedHeaders`. */
  readonly changesAnyHeader?: true;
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
  /**
   * The filter makes Envoy select the route again. So it must run before anything has changed the request. It cannot be
   * attached to a single backend: the request could go to another one, without passing that backend's filters.
   */
  readonly choosesRouteAnew?: true;
  /** The filter converts the protocol of a request, and makes Envoy select the route again afterwards. */
  readonly isBridge?: true;
  /**
   * The filter has an entry of its own in the chain, and Envoy reads its configuration only under that entry's name. So
   * it needs no place in a list or slot.
   */
  readonly hasOwnEntry?: true;
  /**
   * The filter limits the size of bodies. Upgrades skip it, because Envoy treats all that a client sends after an
   * upgrade as the body of its request.
   */
  readonly limitsBody?: true;
  /** The filter runs after all others of its list, since it acts on the request as the backend will get it. */
  readonly runsLast?: true;
  /** The filter must run before all others that make the request wait. */
  readonly waitsFirst?: true;
  /** The filter waits for the body, so upgrades need another configuration. */
  readonly readsBody?: true;
  /** The size of the buffer that the filter needs for a body. */
  readonly bufferBytes?: number;
  /** The filter makes responses depend on the header `Origin`, without telling caches. */
  readonly variesByOrigin?: true;
  /**
   * The filter replaces the bodies of responses, even of responses that other filters send. To see those, it comes
   * first in the list, and so cannot be attached to a single backend.
   */
  readonly replacesResponses?: true;
  /**
   * The filter adds a credential in the cluster of a backend, so it can only target backends. No route may read its
   * headers. If its configuration is invalid, the backend is not served.
   */
  readonly runsInCluster?: true;
  /**
   * The filter answers with stored responses. So it runs after all other filters and extensions, wherever it is
   * attached.
   */
  readonly storesResponses?: true;
  /** The filter changes the responses of backends, but not those that Envoy sends by itself, such as stored ones. */
  readonly skipsOwnAnswers?: true;
  /** A rule may have several filters of this kind. */
  readonly isRepeatable?: true;
};

/** Whether the filter lets only some clients through. A body limit keeps no client out. */
export const restrictsAccess = ({ isGuard, limitsBody }: Traits): boolean => isGuard === true && limitsBody !== true;

/** Whether backends trust the headers that the filter sets. */
export const vouchesForHeaders = ({ authenticates, vouches }: Traits): boolean => (authenticates ?? vouches) === true;

/** Whether the filter is an enforced rate limit that can run before a login. A limit that counts by identity cannot. */
export const isRateLimit = ({ isLimit, isSharedLimit, isGuard, needsIdentity }: Traits): boolean =>
  (isLimit ?? isSharedLimit) === true && isGuard === true && needsIdentity !== true;

/** Whether Envoy selects the route again after the filter. */
export const reselectsRoute = ({ choosesRouteAnew, isBridge }: Traits): boolean =>
  (choosesRouteAnew ?? isBridge) === true;
