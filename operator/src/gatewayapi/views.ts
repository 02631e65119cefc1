// The types of the tables that translation steps pass to each other. A view is the validated, resolved form of one
// Kubernetes object.
import type { ReportedBackendKind } from "./backend-objects.ts";
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { HTTPRouteRule, ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { Condition, LabelSelector } from "@gatewright/crd-types/meta/v1";
import type {
  AddressList,
  ClientSettings,
  ClientValidation,
  Cluster,
  ConfigurationKey,
  FilterException,
  FilterServer,
  GatewayKey,
  PathChange,
  ProviderFetchSpec,
  ProxyPort,
  RequestFilter,
  Route,
  RouteExtension,
  TcpProxy,
  Telemetry,
  TlsParameters,
  UdpProxy,
} from "../core/ir/index.ts";
import type { DatabaseKind } from "../core/envoy-facts/index.ts";
import type { Table } from "../core/lib/index.ts";
import type { FixedResponse } from "../filters/index.ts";
import type { Problem, RouteWarning } from "./problem.ts";
import type { RouteKindName } from "./route-objects.ts";

/** A condition before its writer has added `lastTransitionTime`. */
export type DesiredCondition = Omit<Condition, "lastTransitionTime"> & {
  /** The problem behind the message. Not written to the status. */
  readonly problem?: Problem;
  /** The warnings behind the message. Not written to the status. */
  readonly warnings?: readonly Problem[];
  /** Set if the message has warnings, so that it can be written again without those that are acknowledged. */
  readonly wording?: Wording;
};

/** What a message is made of: sentences and lists of warnings, and its required ending. Not written to the status. */
export type Wording = { readonly parts: readonly (string | readonly Problem[])[]; readonly signature?: string };

/** A GatewayClass of ours, with its resolved parameters. By class name. */
export type ClassView = {
  readonly conditions: readonly DesiredCondition[];
  readonly accepted: boolean;
  /** Whether the class's settings apply: it is accepted, or was before its parameters became invalid. */
  readonly isInEffect: boolean;
  /** Its settings, with the defaults. They have no name if the class refers to no MeshConfig. */
  readonly mesh?: MeshConfig;
  /** Its MeshConfig, without the defaults. */
  readonly stated?: MeshConfig;
  /** Set for the class of a new installation, until the operator has given it its reference. */
  readonly isNew?: true;
};

/** One of our Gateways with its validated listeners, independent of routes. By Gateway key. */
export type GatewayView = {
  readonly key: string;
  readonly proxy: ConfigurationKey;
  readonly namespace: string;
  readonly name: string;
  readonly generation: number;
  readonly className: string;
  /** In the Gateway's order. */
  readonly listeners: readonly ListenerView[];
  /** Whether the Gateway gets a proxy: its class, parameters and addresses are valid, whatever its listeners are. */
  readonly served: boolean;
  /**
   * Set if the Gateway lacks valid parameters, and so is not served. The Kubernetes objects that we have created for it
   * are kept.
   */
  readonly waits?: true;
  /** The distinct ports of its valid listeners, bindable or not, sorted by number, TCP before UDP. */
  readonly ports: readonly ProxyPort[];
  /**
   * The conditions that do not depend on Envoy: Accepted and ResolvedRefs. Like the other conditions in this file, they
   * have no `observedGeneration` yet.
   */
  readonly conditions: readonly DesiredCondition[];
};

/** A ListenerSet whose parent is a Gateway of ours. By ListenerSet key. */
export type ListenerSetView = {
  /** Key of the Gateway. */
  readonly gateway: string;
  readonly namespace: string;
  readonly generation: number;
  /** In the set's order. Empty if the Gateway does not admit the set. */
  readonly listeners: readonly ListenerView[];
  /** See `GatewayView.ports`. */
  readonly ports: readonly ProxyPort[];
  /** The Accepted condition. */
  readonly accepted: DesiredCondition;
  /** Why the Gateway does not admit the set. Routes cannot attach to it then. */
  readonly closed?: string;
};

/** The listeners of a Gateway or of a ListenerSet: all that serving and attachment need to know of either. By `parentKey`. */
export type ListenerGroup = Pick<GatewayView, "proxy" | "namespace" | "listeners" | "ports"> & {
  /** The key of the Gateway that serves the listeners. */
  readonly gateway: string;
  readonly closed?: string;
};

export type ListenerView = {
  readonly name: string;
  /** An id that is unique within the Gateway, although ListenerSets may reuse names. */
  readonly id: string;
  readonly port: number;
  /** The value from the spec, even if it is unsupported. */
  readonly protocol: string;
  /** Lower case; undefined: any. */
  readonly hostname?: string;
  /**
   * Whether the listener serves traffic. One in conflict, or without a usable certificate, does not; routes still
   * attach to it.
   */
  readonly programmable: boolean;
  /**
   * Set if the listener is not programmable, and no wider listener may serve its hostname: that would bypass its
   * filters or its client CA.
   */
  readonly closesHost?: true;
  /** Set for a copy of a listener that keeps a host from another team's wildcard: `gateway/passed-hosts.ts`. */
  readonly isCopy?: true;
  /** Set if the listener verifies clients by a CA that its own options name. */
  readonly hasOwnAuthority?: true;
  /**
   * Set if the listener's request filters are invalid. It keeps its hosts and returns 500, so that no request bypasses
   * them.
   */
  readonly blocked?: true;
  /** Run in this order before route selection. Never empty. */
  readonly filters?: readonly RequestFilter[];
  /** Set if `filters` refuse all requests because of invalid TLS options: the listener's own, which none reaches. */
  readonly filtersBehindRefusal?: readonly RequestFilter[];
  /**
   * The HTTPFilters that target the listener or its Gateway. A filter with a `problem` is not in effect here. Never
   * empty.
   */
  readonly attached?: readonly { readonly key: string; readonly problem?: Problem }[];
  /** The guards of a TCP, TLS or UDP listener. Never empty. */
  readonly addressLists?: readonly AddressList[];
  /** Set if guards of a wider listener of another namespace hold for this one: what its status says of them. */
  readonly takenGuards?: string;
  /** The Accepted condition: no conflicts, and a supported protocol. */
  readonly accepted: boolean;
  /** Envoy does not terminate TLS. */
  readonly passthrough?: true;
  /** The listener's certificates, by their names in the IR's `secrets` table. */
  readonly certificates: readonly string[];
  /** Validation of client certificates. Undefined: none is requested. */
  readonly clients?: ClientValidation;
  readonly tlsParameters?: TlsParameters;
  readonly supportedKinds: readonly { readonly group: string; readonly kind: string }[];
  readonly allowedNamespaces: AllowedNamespaces;
  /**
   * The key of the table that the listener's routes go to. For HTTP and HTTPS, that is a route table of the IR.
   * Undefined for protocols that we do not serve.
   */
  readonly routeTable?: string;
  /** All conditions but Programmed, which depends on Envoy. */
  readonly conditions: readonly DesiredCondition[];
};

/** A wider listener, by its `parentKey` and name, whose guards hold for the listener `by` of a ListenerSet. */
export type TakenListener = { readonly by: string; readonly parent: string; readonly name: string };

export type AllowedNamespaces =
  | { readonly kind: "all" }
  | { readonly kind: "same" }
  | { readonly kind: "none" }
  | { readonly kind: "selector"; readonly selector: LabelSelector };

/** A route's resolved parent references. By `routeKey`. */
export type AttachmentView = {
  /** Only references to our Gateways and their ListenerSets, in the route's order. */
  readonly parents: readonly ParentView[];
};

export type ParentView = {
  readonly parentRef: ParentReference;
  /** The key of the Gateway that serves this parent. */
  readonly gateway: string;
  /** `parentKey` of the Gateway or ListenerSet that is referred to. */
  readonly parent: string;
  /** The listeners that accepted the route, even if they serve no traffic. Empty: not accepted. */
  readonly listeners: readonly AttachedListener[];
  /** The Accepted condition, without `observedGeneration`. */
  readonly accepted: DesiredCondition;
  /** Set if `hostOwners` may leave the route only some requests of its hosts: it is a guest, or has a wildcard. */
  readonly isBounded?: true;
};

export type AttachedListener = {
  readonly proxy: ConfigurationKey;
  /** The listener's name in its Gateway or ListenerSet. */
  readonly listener: string;
  readonly port: number;
  readonly routeTable: string;
  /**
   * Virtual hosts that the route goes to: the intersection of its hostnames with the listener's, `*` for any. Each once.
   * Empty where the listener serves no traffic, or where more specific listeners of the port own all of them.
   */
  readonly hosts: readonly string[];
  /**
   * For each of `hosts`, the route's own hostname, or `*`. Within a virtual host, a more specific hostname outranks all other precedence
   * rules (`compareSpecificity`).
   */
  readonly statedHosts: readonly string[];
  /** The rest of that intersection, which `hosts` leaves out. Never empty. */
  readonly unservedHosts?: readonly string[];
};

/** The results of Gateway translation that route translation needs. */
export type GatewaySide = {
  /** Keyed by class name. */
  readonly classes: Table<ClassView>;
  readonly classFilters: Table<ClassFilters, GatewayKey>;
  readonly gateways: Table<GatewayView, GatewayKey>;
  /** Keyed by `parentKey`. */
  readonly listenerGroups: Table<ListenerGroup>;
  /** The certificate that a Gateway presents to backends: its name in the IR's `secrets` table. */
  readonly clientCertificates: Table<string, GatewayKey>;
  readonly clientSettings: Table<ClientSettings, GatewayKey>;
  /** Keyed by `routeKey`. */
  readonly attachments: Table<AttachmentView>;
  /**
   * The hostnames of listeners, by `virtualHostKey`; the values are sets of `parentKey`s. Such a virtual host exists
   * even without routes, and then returns 404, so a request for a listener's host never falls through to a wider one.
   */
  readonly reservedHosts: Table<ReadonlySet<string>>;
  /**
   * The hosts that other HTTPS listeners of a port own, keyed by `virtualHostKey` in the route table of a listener that
   * does not own them. Only the keys matter. A request for such a host came over the wrong connection, so it gets 421,
   * and the client opens another. https://gateway-api.sigs.k8s.io/geps/gep-3567/
   */
  readonly misdirectedHosts: Table<ReadonlySet<string>>;
};

/** A route's rules in Envoy's terms, whatever the hosts. By route key. */
export type RulesView = {
  readonly createdAt: string;
  readonly rules: readonly RuleView[];
  /** The clusters that the rules name. */
  readonly clusters: readonly Cluster[];
  /** The outcome of resolving the rules' references. If several fail, it has the reason of the first. */
  readonly resolvedRefs: RulesOutcome;
  /** `partial`: some rules are invalid (PartiallyInvalid). `problem`: all are. */
  readonly accepted: RulesOutcome | { readonly kind: "partial"; readonly reason: string; readonly message: string };
  /** All problems behind both outcomes. Conditions show only the first few. */
  readonly problems?: readonly Problem[];
  /** Fields that are set but have no effect. */
  readonly remarks?: readonly RouteWarning[];
  /** The HTTPFilters that target the route, or rules that it has. Never empty. */
  readonly targetedBy?: readonly TargetingFilter[];
  /** Set if a guard's `sectionName` matches no rule of the route. */
  readonly missesGuard?: true;
  /** The backends of a TCPRoute or TLSRoute. */
  readonly tcp?: TcpProxy;
  /** Like `tcp`, for a listener that terminates TLS. There, policies decide about TLS to the backend. */
  readonly reencrypted?: TcpProxy;
  /** The backend of a UDPRoute. */
  readonly udp?: UdpProxy;
  /** Clusters with weighted endpoints, for traffic that Envoy cannot split between clusters. */
  readonly weighted?: readonly WeightedCluster[];
};

/**
 * What an HTTPFilter can do to TCP, TLS and UDP. A `list` allows or denies by the client's address. Any other `guard`
 * cannot be enforced there. Filters that refuse nothing have the role `none`.
 */
export type ConnectionRole = "list" | "guard" | "none";

/** An HTTPFilter that names or selects a route. */
export type TargetingFilter = {
  /** The key of the HTTPFilter. */
  readonly filter: string;
  /** The entry of its `targetRefs` or `targetSelectors`. */
  readonly field: string;
  /** The name of the rule. If undefined, the target is every rule. */
  readonly rule?: string;
  /** Whether the filter is a guard: if it is unusable, requests must not be served without it. */
  readonly isGuard: boolean;
  /** The fallback that runs if the filter is unusable and is not a guard. */
  readonly standIn?: RouteExtension;
};

export type WeightedCluster = {
  readonly cluster: Cluster;
  /** The clusters with their weights. One with the weight 0 gets no new sessions, but keeps those that it has. */
  readonly shares: readonly { readonly cluster: string; readonly weight: number }[];
  /** The weight of the share that is dropped. */
  readonly failingWeight: number;
};

export type RuleView = {
  readonly name?: HTTPRouteRule["name"];
  /** One route for each match of the rule, with what is needed to put the routes of several objects in order. */
  readonly routes: readonly RankedRoute[];
  /**
   * The routes that refuse the requests of an unguarded rule's invalid matches. They are used on hosts whose guard
   * exempts other routes.
   */
  readonly reserves?: readonly RankedRoute[];
  /** The filters that a Gateway's class must allow. */
  readonly needs?: readonly RuleNeed[];
  /** Set if the rule or one of its backendRefs lists filters whose order may matter. */
  readonly order?: {
    readonly lists: readonly WrittenList[];
    /** Why the lists cannot run as they are written. */
    readonly obstacles: readonly { readonly field: string; readonly message: string }[];
    /** The index among the rule's filters at which its RequestHeaderModifier must run, if a later filter depends on it. */
    readonly modifierAt?: number;
  };
};

export type WrittenList = {
  readonly place: "rule" | "backend";
  /** The filters that target the rule, and so are not among the entries. */
  readonly targeting: readonly RequestFilter[];
  readonly entries: readonly WrittenFilter[];
};

/** An entry of a list of filters. It has either `filter` or `does`. */
export type WrittenFilter = {
  /** Its name in messages. */
  readonly title: string;
  readonly field: string;
  readonly filter?: RequestFilter;
  /** What Envoy does for it outside of the list: `cors` before all filters, and the others after them. */
  readonly does?: "cors" | "change" | "answer";
  /** The request headers that it changes, which may include `:path` and `:host`. */
  readonly headers?: readonly string[];
  /** Set for a RequestHeaderModifier, except for its change of the host. */
  readonly isModifier?: true;
};

export type RuleNeed = FilterNeed & {
  /** The field that refers to the HTTPFilter, such as `spec.rules[0].filters[1].extensionRef`. */
  readonly at: string;
  /**
   * What fails if the filter is not allowed: the requests to the backends that have it, or only the filter itself.
   * Undefined: the whole rule returns 500.
   */
  readonly costs?: "backend" | "filter";
  /** The fallback that runs if the filter is not allowed. */
  readonly standIn?: RouteExtension;
};

export type RankedRoute = { readonly route: Route; readonly rank: MatchRank };

/**
 * What decides the precedence of a match. The fields are compared in this order, except that the route's age and name
 * come before the indexes `rule` and `match`.
 */
export type MatchRank = {
  /** Exact before regex before prefix. The API leaves the rank of regexes to us; their authors expect them to win over a prefix. */
  readonly path: "exact" | "regex" | "prefix";
  /** The length of a prefix or regex, of which the longest comes first. It is 0 for an exact path. */
  readonly pathLength: number;
  readonly hasMethod: boolean;
  readonly headerCount: number;
  readonly queryParamCount: number;
  /** Set for a GRPCRoute's match of all methods. */
  readonly takesAnyCall?: true;
  readonly rule: number;
  readonly match: number;
};

/** Success or a user's error, which is never an exception. */
export type RulesOutcome =
  { readonly kind: "ok" } | { readonly kind: "problem"; readonly reason: string; readonly message: string };

/** The HTTPFilter settings of a Gateway's class. Other classes do not affect it. */
export type ClassFilters = {
  readonly className: string;
  /** The Envoy filters that HTTPFilters may use. */
  readonly allowed: readonly string[];
  /** The targeting filters that run before those that are sorted by name. */
  readonly order: readonly string[];
  /** The namespaces that may have scripts, or `*`. Default: none. */
  readonly luaNamespaces?: readonly string[];
  /** The class's settings for filters, by the name of the filter. If undefined, the defaults apply. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** The kinds of GeoIP databases that the class names, if any. */
  readonly databases?: readonly DatabaseKind[];
  /** Set for the Envoys of the mesh, which cannot get databases. */
  readonly isOfNodes?: true;
};

/** An HTTPFilter that a rule or listener refers to, and that the Gateway's class must allow. */
export type FilterNeed = {
  /** Envoy's name of the filter. */
  readonly filter: string;
  /** Key of the HTTPFilter. */
  readonly key: string;
  /** The databases that the class must name. Never empty. */
  readonly databases?: readonly DatabaseKind[];
  /** Set if every class allows the filter itself. */
  readonly isAlwaysAllowed?: true;
};

/** An HTTPFilter that adds no filter to the chain, but sets a property of the rule. */
export type RuleSetting =
  | { readonly form: "moduleOverride"; readonly name: string; readonly namespace?: string; readonly config: string }
  | ({ readonly form: "answer"; readonly filter: string } & FixedResponse)
  | { readonly form: "pathRewrite"; readonly path: PathChange }
  | { readonly form: "idleTimeout"; readonly timeoutMs: number };

/** A validated HTTPFilter. By HTTPFilter key. */
export type FilterView =
  | {
      readonly kind: "valid";
      readonly filter: string;
      readonly scope: "route" | "chain";
      readonly config: unknown;
      /** The servers that the filter calls, each with the key of its backend. Never empty. */
      readonly servers?: readonly (FilterServer & { readonly backend: string })[];
      /** The requests that skip the filter. Never empty. */
      readonly except?: readonly FilterException[];
      readonly acknowledged?: NonNullable<RequestFilter["acknowledged"]>;
      /** The `config` of a rate limit in the mesh, if it differs there. */
      readonly configInMesh?: unknown;
      /** For a global limit that fails open: a local limit with its rate and keys. */
      readonly localLimit?: FilterView & { readonly kind: "valid" };
      /** Set if the filter can guard TCP, TLS and UDP. */
      readonly addressList?: Omit<AddressList, "origin">;
      /** The cluster of the server that the filter calls by URL. */
      readonly urlCluster?: Cluster;
      /** Set for a typed form, which cannot express anything unsafe and needs no entry in the allow-list. */
      readonly typed?: true;
      /** The parts of its Secrets that it leaves out. Never empty. */
      readonly warnings?: readonly Problem[];
      readonly providers?: readonly ProviderUse[];
    }
  | { readonly kind: "built-in"; readonly builtIn: RuleSetting; readonly except?: readonly FilterException[] }
  | {
      readonly kind: "invalid";
      readonly reason: string;
      readonly problems: readonly Omit<Problem, "reason">[];
      readonly providers?: readonly ProviderUse[];
    };

/**
 * An identity provider whose keys an HTTPFilter needs. `createDesiredProviders` later adds the endpoints of `backend` to
 * its `order`.
 */
export type ProviderUse = {
  readonly field: string;
  /** The provider's name, in a filter that has several providers. */
  readonly name?: string | undefined;
  readonly fetchSpec: ProviderFetchSpec;
  readonly backend?: { readonly key: string; readonly cluster: Cluster };
  /** Where Envoy itself fetches the keys while no operator responds: at `backend`, or else at the host of the URL. */
  readonly fallback?: { readonly key: string; readonly cluster: Cluster; readonly url: string };
  /** Why Envoy may not fetch the keys itself, if there is no `fallback`. */
  readonly noFallback?: string;
};

/** The status that we want for an object. By `<kind> <object key>`. */
export type DesiredStatus = {
  readonly kind:
    | "GatewayClass"
    | "XMesh"
    | "Gateway"
    | "ListenerSet"
    | RouteKindName
    | "BackendTLSPolicy"
    | "ServicePolicy"
    | ReportedBackendKind
    | "XBackendTrafficPolicy"
    | "HTTPFilter"
    | "TrafficExtension"
    | "EnvoyFilter"
    | "MeshConfig"
    | "XTelemetryPolicy";
  readonly key: string;
  readonly generation: number;
  /** The `status` as the API spells it, without times. For routes only our own `parents` entries: the writer keeps those of others. */
  readonly status: Readonly<Record<string, unknown>>;
  /**
   * The problems behind the conditions, as data. Undefined for routes and BackendTLSPolicies, whose views have them.
   */
  readonly problems?: readonly Problem[];
  /** Warnings that get an event, but are not mistakes in the files, such as a guard whose routes do not exist yet. */
  readonly notices?: readonly Problem[];
};

/** The telemetry of one Gateway, or of the mesh. */
export type TelemetryView = Telemetry & {
  /** The key of the XTelemetryPolicy that applies. */
  readonly policy?: string;
  /** `object` is the `statusKey` of the policy or MeshConfig that has the problem. */
  readonly problems: readonly { readonly object: string; readonly problem: Problem }[];
  /** The keys of the collectors' backends. */
  readonly backends: readonly string[];
};

/** Why a Gateway requires guards. `className` is set if its class does, and `isOwn` is true if its own MeshConfig does. */
export type GuardRequirement = { readonly className?: string; readonly isOwn: boolean };
