type ExtensionFilter = {
  /** An HTTPFilter may name it where the administrator has set no list. */
  readonly byDefault: boolean;
  /** It never holds back a request or a response, but passes it on or answers it at once. */
  readonly isInstant: boolean;
  /** It may wait, but never changes the path or the method. No instant filter does. */
  readonly keepsPath?: true;
  /** It refuses or authenticates requests. Where its configuration is invalid, what it should guard is not served. */
  readonly isGuard?: true;
  /** It is no guard, but can be configured to reject or throttle requests. */
  readonly restricts?: true;
  /** It verifies credentials. */
  readonly authenticates?: true;
  /** It counts across requests, so all routes of a rule must share one instance. That takes a slot of its own: it is never instant. */
  readonly isLimit?: true;
  /** It changes what the backend or the client gets. */
  readonly changesMessages?: true;
  /**
   * It makes Envoy select the route again. So it must run before anything has changed the request, and not for a single backend: the request
   * could go to another one, past the filters of that.
   */
  readonly choosesRouteAnew?: true;
  /** It converts the protocol of a request, and makes Envoy select the route again afterwards. */
  readonly isBridge?: true;
};

/** Envoy's HTTP filters that an HTTPFilter can name. */
const extensionFilters = {
  "envoy.filters.http.api_key_auth": { byDefault: true, isInstant: true, isGuard: true, authenticates: true },
  "envoy.filters.http.bandwidth_limit": {
    byDefault: true,
    isInstant: false,
    keepsPath: true,
    isLimit: true,
    restricts: true,
  },
  "envoy.filters.http.basic_auth": { byDefault: true, isInstant: true, isGuard: true, authenticates: true },
  "envoy.filters.http.body_size_limit": { byDefault: true, isInstant: false, keepsPath: true, isGuard: true },
  "envoy.filters.http.buffer": { byDefault: false, isInstant: false, keepsPath: true },
  "envoy.filters.http.cdn_loop": { byDefault: true, isInstant: true, restricts: true },
  "envoy.filters.http.compressor": { byDefault: true, isInstant: false, keepsPath: true, changesMessages: true },
  "envoy.filters.http.connect_grpc_bridge": {
    byDefault: false,
    isInstant: false,
    changesMessages: true,
    isBridge: true,
  },
  "envoy.filters.http.cors": { byDefault: true, isInstant: true, changesMessages: true },
  "envoy.filters.http.csrf": { byDefault: true, isInstant: true, isGuard: true },
  "envoy.filters.http.custom_response": { byDefault: false, isInstant: false, keepsPath: true, changesMessages: true },
  "envoy.filters.http.decompressor": { byDefault: false, isInstant: false, keepsPath: true, changesMessages: true },
  "envoy.filters.http.fault": { byDefault: false, isInstant: false, keepsPath: true, restricts: true },
  "envoy.filters.http.grpc_http1_bridge": { byDefault: true, isInstant: false, changesMessages: true, isBridge: true },
  "envoy.filters.http.grpc_http1_reverse_bridge": {
    byDefault: true,
    isInstant: false,
    changesMessages: true,
    isBridge: true,
  },
  "envoy.filters.http.grpc_json_transcoder": {
    byDefault: false,
    isInstant: false,
    restricts: true,
    changesMessages: true,
  },
  "envoy.filters.http.grpc_stats": { byDefault: true, isInstant: true },
  "envoy.filters.http.grpc_web": { byDefault: true, isInstant: false, changesMessages: true },
  "envoy.filters.http.header_mutation": { byDefault: true, isInstant: true, changesMessages: true },
  "envoy.filters.http.header_to_metadata": { byDefault: true, isInstant: true },
  "envoy.filters.http.health_check": { byDefault: false, isInstant: true, restricts: true },
  "envoy.filters.http.ip_tagging": { byDefault: true, isInstant: true, choosesRouteAnew: true },
  "envoy.filters.http.json_to_metadata": { byDefault: false, isInstant: false, choosesRouteAnew: true },
  "envoy.filters.http.jwt_authn": { byDefault: true, isInstant: true, isGuard: true, authenticates: true },
  "envoy.filters.http.local_ratelimit": {
    byDefault: true,
    isInstant: false,
    keepsPath: true,
    isLimit: true,
    isGuard: true,
  },
  "envoy.filters.http.rbac": { byDefault: true, isInstant: true, isGuard: true },
  "envoy.filters.http.set_filter_state": { byDefault: true, isInstant: true },
  "envoy.filters.http.set_metadata": { byDefault: true, isInstant: true },
} as const satisfies Readonly<Record<string, ExtensionFilter>>;

export type ExtensionFilterName = keyof typeof extensionFilters;

/** Guards of Envoy that an HTTPFilter cannot name. One that does so is invalid, and must not leave open what it should guard. */
const otherGuards = ["ext_authz", "ext_proc", "oauth2", "ratelimit", "rate_limit_quota"].map(
  (name) => `envoy.filters.http.${name}`,
);

const namesWhere = (accept: (filter: ExtensionFilter) => boolean): readonly string[] =>
  Object.entries(extensionFilters).flatMap(([name, filter]) => (accept(filter) ? [name] : []));

export const extensionFilterNames = namesWhere(() => true);
export const defaultExtensionFilters = namesWhere(({ byDefault }) => byDefault);
export const instantExtensionFilters = namesWhere(({ isInstant }) => isInstant);
export const pathKeepingFilters = namesWhere(({ isInstant, keepsPath }) => isInstant || keepsPath === true);
export const changingExtensionFilters = namesWhere(({ changesMessages }) => changesMessages === true);
export const routeChoosingExtensionFilters = namesWhere(({ choosesRouteAnew }) => choosesRouteAnew === true);
export const authenticationFilters = namesWhere(({ authenticates }) => authenticates === true);
export const limitFilters = namesWhere(({ isLimit }) => isLimit === true);
export const rateLimitFilters = namesWhere(({ isLimit, isGuard }) => isLimit === true && isGuard === true);
export const reselectingExtensionFilters = namesWhere(
  ({ choosesRouteAnew, isBridge }) => (choosesRouteAnew ?? isBridge) === true,
);
/** The filters that no spelling of a path may avoid. Body limits are compared by size instead. */
export const restrictingFilters = namesWhere(({ isGuard, restricts }) => (isGuard ?? restricts) === true);
/** Those included that an HTTPFilter cannot name. */
export const guardFilters = [...namesWhere(({ isGuard }) => isGuard === true), ...otherGuards];
/** A Service with one of these gets no requests that skip filters, such as mirrored ones. A body limit keeps no client out. */
export const accessGuards = guardFilters.filter((name) => name !== "envoy.filters.http.body_size_limit");
