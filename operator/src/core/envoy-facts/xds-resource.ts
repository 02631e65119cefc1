// The encoded xDS resources, and their ACKs and NACKs, that the xDS builder, reconciler and ADS server exchange.
//
// `Adaptation` is the one hook by which an Envoy gets a variant of a shared resource. With a configuration for each
// Envoy, work would grow with Envoys times resources. An adaptation is synchronous, and must give its variant a version
// of its own. One that selects a whole type visits all its resources when it changes.
//
// What depends on an Envoy's own files, such as modules and databases, is the job of `serve/relay`: only the process
// beside that Envoy knows them, and it must wait for downloads. The relay does not make the other adaptations, since it
// would have to decode each response, and cannot ask for one resource again.

/** The types of resources that Envoy gets over ADS. */
export type ResourceType = "cluster" | "endpoint" | "secret" | "extension" | "listener" | "route" | "virtualHost";

/** An xDS resource, encoded once for all Envoys. */
export type XdsResource = {
  readonly name: string;
  /** A short hash of the content. Resources of the same name and version have the same content. */
  readonly version: string;
  readonly typeUrl: string;
  /** The encoded message, as the value of an `Any`. With a `compact` form, it may be built only when it is first read. */
  readonly body: Uint8Array;
  /** Set for a route table that only draining connections use. */
  readonly isDraining?: true;
  /**
   * Set if the resource has users' code, and so is sent in a response of its own. If Envoy rejected several such
   * resources together, resending them in halves would not find the culprit: Envoy accepts a repeat of a rejected
   * filter unchecked.
   */
  readonly isSentAlone?: true;
  /** Another version of this resource that serves as well, and that Envoy must not free. An Envoy that has it keeps it. */
  readonly yieldsTo?: string;
  /** For a cluster: how long an Envoy keeps it after its last use, in place of the server's default. */
  readonly graceMs?: number;
  /**
   * For endpoints with topology hints: the variant that an Envoy at this location gets instead. Undefined: it gets the
   * resource itself.
   */
  readonly variantAt?: (location: EnvoyLocation) => Pick<XdsResource, "version" | "body"> | undefined;
  /**
   * For a listener: a form of it that not every Envoy can load. An Envoy gets the resource itself only after it has
   * rejected this form with an error that `cannotLoad` matches. `version` of the resource covers both forms.
   */
  readonly preferred?: Pick<XdsResource, "version" | "body"> & { readonly cannotLoad: RegExp };
  /** For a listener: by filter chain, a text that changes when the chain's route table gets another number of parts. */
  readonly tableForms?: ReadonlyMap<string, string>;
  /**
   * A smaller form of a route table or virtual host, in which each filter list appears only once, in the table. `lists`
   * has the IDs of the lists that a table provides for its VHDS hosts, or that a host can use.
   */
  readonly compact?: { readonly lists: readonly string[]; readonly bodyWith: (lists: readonly string[]) => Uint8Array };
  /** What the xDS builder tells the code that delivers modules about this resource. */
  readonly facts?: {
    /** The names of the filters that run dynamic modules, if the resource is a filter or a route table. Each build has its own name. */
    readonly modules?: readonly string[];
    /** For a listener, the resource names of its network filters that authenticate or authorize. */
    readonly guards?: readonly string[];
  };
};

/** A type of resources that Envoy subscribes to by collection, and whose members name route tables. */
export type Collections = {
  readonly typeUrl: string;
  /** A collection exists while this route table is published. */
  readonly firstTableOf: (collection: string) => string;
  /** They never change. */
  readonly membersOf: (collection: string) => readonly XdsResource[];
};

/** Where an Envoy runs. */
export type EnvoyLocation = { readonly node: string | undefined; readonly zone: string | undefined };

/** The route tables that Envoys subscribe to. */
export type TableSubscriptions = {
  readonly has: (proxy: string, name: string) => boolean;
  /** Calls `listener` if an Envoy connects with a table that is not published. Returns a function that unsubscribes. */
  readonly onUnknown: (listener: (table: { readonly proxy: string; readonly name: string }) => void) => () => void;
};

export type ResourceChange = {
  readonly type: ResourceType;
  readonly name: string;
  /** Undefined if the resource was removed. */
  readonly resource: XdsResource | undefined;
};

/**
 * Envoy's ACK or NACK for resources that it was sent, or still has from an earlier connection. A NACK for secrets may
 * have its cause in any one of them, or in another secret of the same TLS context.
 */
export type XdsAck = {
  /** `refused` stands for a rejection, Envoy's NACK. */
  readonly kind: "accepted" | "refused";
  /** The key of the Envoy's configuration. */
  readonly proxy: string;
  readonly type: ResourceType;
  readonly resources: readonly { readonly name: string; readonly version: string }[];
  /** Envoy's error, truncated and without the resource; empty for accepted resources. */
  readonly message: string;
};

/** Whether the connected Envoys of a configuration can load the preferred form of its listeners. */
export type ListenerFallback = {
  readonly proxy: string;
  /** The error of an Envoy that cannot load it; undefined if there is no such Envoy. */
  readonly error: string | undefined;
};

/**
 * Turns shared resources into their variants for one Envoy, when they are sent. Rollouts, ACKs and NACKs refer to the
 * shared resources.
 */
export type Adaptation = {
  /** The configuration whose resources it adapts. Default: any. */
  readonly proxy?: string;
  readonly type: ResourceType;
  /** Default: all resources of the type. */
  readonly name?: string;
  /** Returns the variant, which has a version of its own, or else `shared` itself. */
  readonly apply: (shared: XdsResource) => XdsResource;
};

/** Bytes to append to a shared resource. Protobuf merges the two messages. */
export type ResourceSuffix = Pick<XdsResource, "name" | "version" | "body"> & { readonly type: ResourceType };

/** Appends bytes to one resource of a configuration. */
export const appendAdaptation = (proxy: string, { type, name, version, body }: ResourceSuffix): Adaptation => ({
  proxy,
  type,
  name,
  apply: (shared) => ({ ...shared, version: `${shared.version}-${version}`, body: Buffer.concat([shared.body, body]) }),
});

/** Prefers the endpoints whose topology hints name this location. */
export const topologyAdaptation = (location: EnvoyLocation): Adaptation => ({
  type: "endpoint",
  apply: (shared) => {
    const variant = shared.variantAt?.(location);
    return variant ? { ...shared, ...variant } : shared;
  },
});
