/** All that translation and the filter chain know of a filter. They never decide by its name. */
export type Traits = {
  /** It never holds back a request or a response, but passes it on or answers it at once. */
  readonly isInstant?: true;
  /**
   * It may make a request wait, but never changes the path or the method. An instant filter never changes them either.
   */
  readonly keepsPath?: true;
  /** It refuses or authenticates requests. Where its configuration is invalid, what it should guard is not served. */
  readonly isGuard?: true;
  /** It is no guard, but can be configured to reject or throttle requests. */
  readonly restricts?: true;
  /** It verifies credentials. */
  readonly authenticates?: true;
  /** It verifies no credentials, but its headers are kept from other filters as those of a login are. */
  readonly vouches?: true;
  /** It leaves the claims of a verified token for later filters. */
  readonly verifiesClaims?: true;
  /** It leaves the client of a verified API key for later filters. */
  readonly verifiesClient?: true;
  /** It writes the metadata that its configuration names. */
  readonly writesMetadata?: true;
  /** It decides by claims. */
  readonly needsClaims?: true;
  /** Without claims, it lets requests through that it would refuse with them. */
  readonly opensWithoutClaims?: true;
  /** It counts across requests, so all routes of a rule must share one instance. That takes a slot of its own: it is never instant. */
  readonly isLimit?: true;
  /** No backstop can count in the way that it does, so each edit of its route table refills it. */
  readonly isRefilledByEdits?: true;
  /** A server counts for it, so it needs no shared instance. Like other limits, it can count the failed attempts at a login. */
  readonly isSharedLimit?: true;
  /** It reads who the client is, so it runs after the filters of its list that authenticate. */
  readonly needsIdentity?: true;
  /** It has a count for each value of some claims. */
  readonly countsByClaims?: true;
  /** It has a count for each client of an API key. */
  readonly countsByClient?: true;
  /** Envoy skips it unless the route has a backend. So on a listener it waits until the route is final. */
  readonly needsBackend?: true;
  /** It changes what the backend or the client gets. */
  readonly changesMessages?: true;
  /** It runs a user's Lua, which a class allows by namespace. */
  readonly runsCode?: true;
  /** Its server or script may change any header but its `guardedHeaders`. */
  readonly changesAnyHeader?: true;
  /** It can read the request after later filters have changed it, such as for the response. See also `withoutLateReads`. */
  readonly readsLate?: true;
  /**
   * It changes the path after guards have seen it, and keeps the route. So it is allowed only on rules and backendRefs
   * whose Service has no guard.
   */
  readonly rewritesPath?: true;
  /**
   * It makes Envoy select the route again. So it must run before anything has changed the request, and not for a single
   * backend: the request could go to another one, without passing that backend's filters.
   */
  readonly choosesRouteAnew?: true;
  /** It converts the protocol of a request, and makes Envoy select the route again afterwards. */
  readonly isBridge?: true;
  /**
   * Envoy reads its configuration only under the name of the chain's own entry, so it needs no place in a list or slot.
   */
  readonly hasOwnEntry?: true;
  /** Upgrades skip it, because Envoy treats all that a client sends after an upgrade as the body of its request. */
  readonly limitsBody?: true;
  /** It runs after all other filters of its list, since it acts on the request as the backend will get it. */
  readonly runsLast?: true;
  /** It must run before other filters that make the request wait. */
  readonly waitsFirst?: true;
  /** It waits for the body, so upgrades need another configuration. */
  readonly readsBody?: true;
  /** The buffer that it needs for a body. */
  readonly bufferBytes?: number;
  /** It makes responses depend on the header `Origin`, without telling caches. */
  readonly variesByOrigin?: true;
  /** It replaces the bodies of responses, also those of all other filters. So it runs first, and not for a single backend. */
  readonly replacesResponses?: true;
  /**
   * It adds a credential in the cluster of a backend, so it can only target backends. No route may read its headers.
   * Where its configuration is invalid, the backend is not served.
   */
  readonly runsInCluster?: true;
  /** It answers with stored responses. So it runs after all other filters and extensions, wherever it is attached. */
  readonly storesResponses?: true;
  /** It changes the responses of backends, but not those that Envoy sends by itself, such as stored ones. */
  readonly skipsOwnAnswers?: true;
  /** A rule may have several. */
  readonly isRepeatable?: true;
};

/** Whether the filter lets only some clients through. A body limit keeps no client out. */
export const restrictsAccess = ({ isGuard, limitsBody }: Traits): boolean => isGuard === true && limitsBody !== true;

/** Backends trust the headers that it sets. */
export const vouchesForHeaders = ({ authenticates, vouches }: Traits): boolean => (authenticates ?? vouches) === true;

/** A limit that counts by identity is not included, because it never runs before a login. */
export const isRateLimit = ({ isLimit, isSharedLimit, isGuard, needsIdentity }: Traits): boolean =>
  (isLimit ?? isSharedLimit) === true && isGuard === true && needsIdentity !== true;

/** Envoy selects the route again after it. */
export const reselectsRoute = ({ choosesRouteAnew, isBridge }: Traits): boolean =>
  (choosesRouteAnew ?? isBridge) === true;
