/** @module @gatewright/check */

/** An object in memory with a name for messages, such as a construct's path. */
export type NamedObject = { readonly name: string; readonly object: unknown };

/** A problem with an object. */
export type Finding = {
  readonly severity: "error" | "warning";
  /** The name from `NamedObject`. */
  readonly name: string;
  /**
   * The path of the field, such as `spec.rules[0].matches[1].path.value`; empty if the finding is about the whole
   * object.
   */
  readonly field: string;
  /** The rule that the object violates, such as `cel`. docs/reference/commands/check.md lists them. */
  readonly rule: string;
  readonly message: string;
  /** How to fix it. */
  readonly hint?: string;
};

/** Names an object. `namespace` means nothing for kinds without namespaces. */
export type ObjectId = { readonly kind: string; readonly namespace: string; readonly name: string };

export type CheckOptions = {
  /** The release channel of the cluster's CRDs. */
  readonly channel?: "standard" | "experimental";
  /** If true, the cluster is taken to have only the checked objects, so a reference to any other is an error. */
  readonly isComplete?: boolean;
  readonly controllerName?: string;
  /** The name of a GatewayClass that is assumed to exist in the cluster. Default: `gatewright`. */
  readonly gatewayClass?: string;
  readonly rootNamespace?: string;
  /** Objects that the cluster is known to have besides the checked ones. References to them get no finding. */
  readonly existing?: readonly ObjectId[];
  /** The values of placeholders such as `${DOMAIN}`, by name. */
  readonly values?: Readonly<Record<string, string | number | boolean>>;
  /** The names of what exposures and diffs need not see, such as `HelmRelease shop/backup` or `${OFFICE}`. */
  readonly accept?: readonly string[];
  /** What exposures and diffs take for the placeholders without a value. Default: samples that fit their fields. */
  readonly samples?: Readonly<Record<string, string | number | boolean>>;
};

/**
 * Returns the problems that the API server, the operator and Envoy would report, as `gatewright check` does for files. Invalid objects
 * never make it throw.
 */
export type CheckObjects = (objects: readonly NamedObject[], options?: CheckOptions) => readonly Finding[];

export declare const checkObjects: CheckObjects;

/** A request, or a connection if the scheme of `url` is `tcp`, `tls` or `udp`. */
export type Request = {
  readonly url: string;
  /** Default: `GET`. */
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Makes it a gRPC call of this method, in the form `package.Service/Method`. */
  readonly grpc?: string;
  /** The TLS server name. Default: the host of the URL. */
  readonly sni?: string;
  /** Gives the request a valid token or session with exactly these claims, such as `{ roles: ["admin"] }`. */
  readonly claims?: Readonly<Record<string, unknown>>;
  /** The client's IP address. */
  readonly from?: string;
  /** Makes it a request from a pod of this namespace to a Service, and not to a Gateway. */
  readonly fromNamespace?: string;
  /** The Gateway, as `namespace/name`. Default: the one that fits the port and the host best. */
  readonly gateway?: string;
};

/** What Envoy does with a request. */
export type Outcome = {
  /** False if the request meets something that cannot be evaluated without Envoy. `text` then names it. */
  readonly isKnown: boolean;
  readonly route?: ObjectId;
  /** The name of the route's rule, or its index if it has none. */
  readonly rule?: string | number;
  /** The backends that get the request, each with its share from 0 to 1. */
  readonly backends: readonly (ObjectId & { readonly port?: number; readonly share: number })[];
  /** The HTTPFilters and TrafficExtensions that act on the request, in their order. */
  readonly filters: readonly ObjectId[];
  /** Set if Envoy answers without a backend. */
  readonly status?: number;
  /** The target of a redirect. */
  readonly location?: string;
  /** The path and query that the backends receive. */
  readonly path?: string;
  /** What can happen instead, such as a 429 of a rate limit. */
  readonly alternatives: readonly string[];
  /** The rules that do not get the request, the closest first. `rule` is absent if the whole route loses. */
  readonly lost: readonly { readonly route: ObjectId; readonly rule?: string | number; readonly reason: string }[];
  /** The way of the request, as `gatewright explain` prints it. */
  readonly text: string;
};

/** Envoy's configuration for some objects. */
export type Configuration = {
  /** Follows a request through the configuration, and sends nothing. Throws if the request is malformed. */
  readonly request: (request: Request) => Outcome;
  /** The objects that may generate further routes, such as `HelmRelease shop/admin`, without the accepted ones. */
  readonly unrendered?: readonly string[];
};

/**
 * Translates objects as the operator does, and leaves out invalid ones. It assumes that backends have endpoints, that
 * modules load, and that each object which the others refer to exists and is valid.
 */
export declare const translateObjects: (objects: readonly NamedObject[], options?: CheckOptions) => Configuration;

/** Requests that are all handled alike. */
export type RequestClass = {
  /** The host may be a wildcard, and the path a regular expression. */
  readonly url: string;
  /** How the URL's path matches. Absent for TCP, TLS and UDP. */
  readonly pathType?: "PathPrefix" | "Exact" | "RegularExpression";
  /** What else the requests have, such as `method POST`. */
  readonly when: readonly string[];
  /** The requests among these that belong to other classes. */
  readonly except: readonly string[];
  /** In the form `namespace/name`. Absent in the mesh. */
  readonly gateway?: string;
};

/** What happens to a class of requests. */
export type Treatment = {
  /** In the form `HTTPRoute demo/shop, rule cart`. Empty if no rule takes the requests. */
  readonly rule: string;
  /** Each in the form `Service demo/app:80`. */
  readonly backends: readonly string[];
  /** The backends with their weights, or what Envoy answers instead. */
  readonly answer: string;
  /** Whether a client without credentials reaches a backend. */
  readonly access: "open" | "guarded" | "cannot-say" | "no-backend";
  /** The guards that keep such a client out. */
  readonly guards: readonly string[];
  /** The guards that let it pass, such as rate limits, or that may do so, such as scripts. */
  readonly otherGuards: readonly string[];
  /** Set if the guards rest on something that Envoy cannot verify, such as "only your proxies can reach the port". */
  readonly conditions?: readonly string[];
  /** Set if the requests are open in spite of guards: why these let strangers pass. */
  readonly reasons?: readonly string[];
  /** The servers of error pages, which strangers get too. Each in the form `Service demo/pages:80`. */
  readonly errorPages?: readonly string[];
};

/** A URL that may be open, as a line of the exposure has it. `/*` at its end stands for all paths below. */
export type Allowed =
  | string
  | {
      readonly url?: string;
      /** In the form `HTTPRoute shop/site`. Without `url`, it stands for all lines of that route. */
      readonly route?: string;
      readonly gateway?: string;
      readonly pathType?: string;
      /** The line must have all of these conditions. */
      readonly when?: readonly string[];
      /** The line may have no other backends. */
      readonly backends?: readonly string[];
    };

export type Exposure = {
  readonly lines: readonly (RequestClass & Treatment)[];
  /** The backends that are reached both with and without a guard, with the URLs of each way. */
  readonly partlyGuarded: readonly {
    readonly backend: string;
    readonly guarded: readonly string[];
    readonly unguarded: readonly string[];
  }[];
  /** The hosts of which several namespaces serve a part. */
  readonly sharedHosts: readonly { readonly host: string; readonly namespaces: readonly string[] }[];
  /** With the option `allowed`: the lines that have a backend, are not guarded, and are not listed. */
  readonly notAllowed: readonly (RequestClass & Treatment)[];
  /** The objects whose effect is not known, each with the reason. */
  readonly gaps: readonly string[];
  /** The table as `gatewright exposure` prints it. */
  readonly text: string;
};

/** Lists what the objects serve, as `gatewright exposure` does. Throws if they have no Gateway and no route. */
export declare const exposeObjects: (
  objects: readonly NamedObject[],
  options?: CheckOptions & { readonly allowed?: readonly Allowed[] },
) => Exposure;

/** The answers of `checkObjects`, `translateObjects` and `exposeObjects`. */
export type Analysis = {
  readonly findings: () => readonly Finding[];
  readonly configuration: () => Configuration;
  readonly exposure: (
    options?: Pick<CheckOptions, "accept" | "samples"> & { readonly allowed?: readonly Allowed[] },
  ) => Exposure;
};

/**
 * Answers several questions about the same objects. Each answer is computed on demand, and builds on the work of the
 * earlier ones, so do not change the objects or the options afterwards.
 */
export declare const analyzeObjects: (objects: readonly NamedObject[], options?: CheckOptions) => Analysis;

/** docs/reference/commands/diff.md describes each kind. */
export type ChangeKind =
  | "lost-guard"
  | "other-namespace"
  | "cannot-say"
  | "removed"
  | "status"
  | "backends"
  | "guards"
  | "rewrites"
  | "timeouts"
  | "filters"
  | "added";

/** A class of requests that is handled differently. */
export type Change = RequestClass & {
  readonly kinds: readonly ChangeKind[];
  /** Both are absent if the requests could not be followed. */
  readonly before?: Treatment;
  readonly after?: Treatment;
  /** The edits that cause it. `place` is the name from `NamedObject`. */
  readonly causes: readonly { readonly object?: string; readonly field?: string; readonly place?: string }[];
  /** One request of the class. */
  readonly curl?: string;
};

export type Diff = {
  /** All kinds of changes that occur. It is empty only if no request changes. */
  readonly kinds: readonly ChangeKind[];
  /** The most important first, and at most 1,000. */
  readonly changes: readonly Change[];
  /** The changed objects whose effect is not known, each with the reason. */
  readonly gaps: readonly string[];
  /** The report as `gatewright diff` prints it. */
  readonly text: string;
};

/** Says which requests change, as `gatewright diff` does. Throws if neither version has a Gateway or a route. */
export declare const diffObjects: (
  before: readonly NamedObject[],
  after: readonly NamedObject[],
  options?: CheckOptions & {
    /** If true, `after` does not replace `before`, so a rule does not close for a guard that only `before` has. */
    readonly areSeparateClusters?: boolean;
  },
) => Diff;
