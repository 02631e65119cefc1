// The types of all data that the server sends to the page. The page is compiled against this file, so it must import
// nothing.

export type ObjectName = { readonly kind: string; readonly namespace: string; readonly name: string };

export type GatewayItem = {
  readonly type: "gateway";
  /** In the form `namespace/name`. */
  readonly id: string;
  readonly object: ObjectName;
  readonly addresses: readonly string[];
  /** What each namespace's routes are estimated to cost an Envoy, and how many routes exceed the namespace's budget. */
  readonly costs?: readonly {
    readonly namespace: string;
    readonly bytes: number;
    readonly budget: { readonly bytes: number; readonly isEnforced: boolean };
    readonly excessRoutes: number;
  }[];
  /** Why the Gateway is not programmed. */
  readonly failure?: string;
};

export type ListenerItem = {
  readonly type: "listener";
  readonly id: string;
  /** A Gateway, a ListenerSet, or a Service in the mesh. */
  readonly object: ObjectName;
  /** The id of the listener's Gateway. Empty in the mesh, and if the viewer may not see it. */
  readonly gateway: string;
  readonly name: string;
  readonly protocol: string;
  readonly port: number;
  readonly hostname?: string;
  /** Counts the routes of all namespaces, as in the status. */
  readonly attachedRoutes: number;
  /** The HTTPFilters that target the listener or its Gateway, and are in effect. */
  readonly filters?: readonly ObjectName[];
  /** Set if the listener has an exact hostname that none of its certificates covers. */
  readonly isUncovered?: true;
  readonly failure?: string;
};

export type RouteItem = {
  readonly type: "route";
  readonly id: string;
  readonly object: ObjectName;
  readonly attachments: readonly RouteAttachment[];
  readonly rules: readonly RuleItem[];
  /** Why the route has no attachments. */
  readonly failure?: string;
};

export type RouteAttachment = {
  /** The id of the listener; empty if the viewer may not see it. */
  readonly listener: string;
  readonly protocol: string;
  readonly port: number;
  readonly hosts: readonly string[];
  /** The hosts that no certificate of the listener covers. */
  readonly uncovered?: readonly string[];
  /** The filters of the listener, and the TrafficExtensions of its port. */
  readonly filters?: readonly FilterUse[];
};

export type FilterUse = {
  /** The filter's short name, such as `basicAuth`. Empty if the viewer may not see it. */
  readonly name: string;
  /** What the filter is for. `guard` stands for the guards that are neither authentication nor a limit. */
  readonly role: "login" | "guard" | "limit" | "other";
  /** The HTTPFilter or TrafficExtension, if it comes from one. */
  readonly object?: ObjectName;
};

export type RuleItem = {
  /** The rule's name, or else its index. */
  readonly name: string;
  /** In words, such as `GET /api`. */
  readonly matches: readonly string[];
  /** A request that fits one of its matches. */
  readonly sample?: { readonly method?: string; readonly path: string; readonly headers?: readonly string[] };
  /**
   * The status that Envoy returns if the rule has no backend. For a rule with filters, it is the status for the request
   * `sample`, and is absent if that is not certain.
   */
  readonly answers?: number;
  /** Why its requests fail closed, on some hosts or for some backends. */
  readonly causes?: readonly string[];
  /** Set if all of its requests do. */
  readonly isClosed?: true;
  /** Where it redirects to, such as `https://{host}{path}`. The parts in braces are those of the request. */
  readonly redirect?: string;
  readonly filters?: readonly FilterUse[];
  readonly backends: readonly RuleBackend[];
};

export type RuleBackend = {
  /** `namespace/name:port`; empty if the viewer may not see it. */
  readonly id: string;
  /** The backend's share of the rule's requests, from 0 to 1. */
  readonly share: number;
  /** Set for a failover backend, which takes the requests of another backend while that is down. */
  readonly isStandby?: true;
  readonly failure?: string;
};

export type BackendItem = {
  readonly type: "backend";
  readonly id: string;
  readonly object: ObjectName;
  /** How many of the backend's endpoints are ready. Undefined if Envoy resolves a DNS name. */
  readonly endpoints?: number;
  /** Set if connections to the backend failed when Envoy last used it. */
  readonly failing?: "all" | "some";
};

export type ProblemItem = {
  readonly type: "problem";
  readonly id: string;
  readonly object: ObjectName;
  readonly severity: "error" | "warning";
  readonly field: string;
  readonly message: string;
  readonly hint?: string;
  /** In the form `file:line`. */
  readonly place?: string;
};

export type EnvoyItem = {
  readonly type: "envoy";
  readonly id: string;
  /** The Envoy's Gateway. For the Envoy of a node, the kind is `Nodes`. */
  readonly object: ObjectName;
  /** The Envoy's name. Empty in the entry for a Gateway that has no connected Envoy. */
  readonly name: string;
  /** The replica of the operator that the Envoy is connected to. */
  readonly replica: string;
  readonly state: "current" | "behind" | "rejected" | "disconnected";
  /** Since when the Envoy is behind, and why. Set while the condition `EnvoysBehind` reports the Envoy. */
  readonly lag?: string;
  /** Set if the Envoy is connected, but did not answer when it was last asked for its counters. */
  readonly isSilent?: true;
  readonly rejected: readonly EnvoyRejection[];
};

export type EnvoyRejection = {
  /** The object that is left out, or the type and name of an xDS resource. */
  readonly what: string;
  readonly object?: ObjectName;
  /** Envoy's error. */
  readonly message: string;
};

export type CertificateItem = {
  readonly type: "certificate";
  readonly id: string;
  /** The Gateway or ListenerSet that uses the certificate. */
  readonly object: ObjectName;
  readonly content: ServedCertificate | { readonly kind: "unusable"; readonly message: string };
  /** The listeners that use the certificate. Empty for the one that a Gateway presents to backends. */
  readonly listeners: readonly string[];
};

export type ServedCertificate = {
  readonly kind: "served";
  /** `namespace/name`; empty if the viewer may not see it. */
  readonly secret: string;
  readonly hostnames: readonly string[];
  /** The time in which all certificates of its chain are valid. */
  readonly validFromMs: number;
  readonly expiresMs: number;
};

/**
 * The numbers of requests and errors. A gRPC call that fails counts as an error of the client or the server, by its
 * status.
 */
export type RequestCounts = {
  readonly requests: number;
  readonly clientErrors: number;
  readonly serverErrors: number;
  /**
   * The number of requests in each latency bucket (`bucketBoundsMs` in counts.ts). Envoy updates them every five
   * seconds.
   */
  readonly durations?: readonly number[];
};

/** The counts since the Envoys started, with the current rate. */
export type Traffic = RequestCounts & {
  /** Requests a second, averaged over the last ten seconds. */
  readonly perSecond: number;
  /** The counts of the last `recentSeconds` of the update. */
  readonly recent?: RequestCounts;
};

export type TrafficItem = Traffic & {
  readonly type: "traffic";
  /** `namespace/route/rule`, or the id of a Gateway for requests without a route. */
  readonly id: string;
  readonly object: ObjectName;
};

export type RequestItem = {
  readonly type: "request";
  readonly id: string;
  /** The Gateway; its names are empty if the viewer may not see it. */
  readonly object: ObjectName;
  /**
   * The request's route, if it had one. The viewer's permission to list that route then decides who sees the item, in
   * place of `object`.
   */
  readonly owner?: ObjectName;
  readonly time: string;
  readonly method: string;
  /** The URL without the query. */
  readonly url: string;
  readonly status: number;
  /** Empty if no route matched. */
  readonly route: string;
  readonly durationMs: number;
  readonly grpcStatus?: string;
  readonly fault?: "client" | "server";
  /** The client's IP address, as trusted proxies report it. */
  readonly client?: string;
  /** The backend that got the request, named as in `RuleBackend`. */
  readonly backend?: string;
  /** `address:port`; empty if the request reached none. */
  readonly endpoint?: string;
  /** Envoy's RESPONSE_CODE_DETAILS, without any part in brackets. */
  readonly details?: string;
  /** Why the gateway has ended the request. Its texts have code in backticks. */
  readonly reason?: { readonly name: string; readonly text: string; readonly field?: string; readonly cure: string };
  /** Set if the client got only a part of the response, in spite of its status. */
  readonly isCut?: true;
  /** Set if Envoy has tried more than once. */
  readonly attempts?: number;
  readonly requestId?: string;
  /** The filter that refused the request, or all candidates if we cannot tell which of them did. */
  readonly refusedBy?: readonly FilterUse[];
};

/**
 * Something that the dashboard shows. A viewer gets an item if they may list objects of the kind and namespace of its
 * `object`.
 */
export type DashboardItem =
  | GatewayItem
  | ListenerItem
  | RouteItem
  | BackendItem
  | ProblemItem
  | EnvoyItem
  | CertificateItem
  | TrafficItem
  | RequestItem;

/** A line of `/api/stream`. The first one has all items. */
export type DashboardUpdate = {
  readonly asOfMs: number;
  /** Undefined in standalone mode. */
  readonly user?: string;
  /** Messages that say which information is missing, such as that of a replica that did not respond. */
  readonly gaps: readonly string[];
  /**
   * How far the recent counts reach back: up to a minute, since we sample only while a page is open. Undefined until
   * the Envoys have been asked.
   */
  readonly recentSeconds?: number;
  readonly put: readonly DashboardItem[];
  readonly remove: readonly Pick<DashboardItem, "type" | "id">[];
};
