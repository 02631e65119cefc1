import type { ResourceType } from "../../core/envoy-facts/index.ts";

export type { ResourceType };

/** The resource types served over ADS, in the order in which they are sent when several are due. */
export const resourceTypes = [
  "cluster",
  "endpoint",
  "secret",
  "extension",
  // Route tables precede listeners: a new listener needs its table.
  "route",
  "virtualHost",
  "listener",
] as const satisfies readonly ResourceType[];

/**
 * The steps in which a rollout sends a change. Resources come before those that refer to them:
 *
 * - `make`: clusters, endpoints and secrets. It ends when Envoy has acknowledged them and its new clusters have
 *   endpoints. The later steps end with Envoy's ACKs or NACKs.
 * - `extend`: filter configurations. They precede listeners, because a listener that is added again while its old
 *   connections drain opens at once, with the filter configurations that Envoy still has.
 * - `listen`: listeners and new route tables.
 * - `route`: changes of existing route tables.
 * - `host`: virtual hosts.
 *
 * After the last step, clusters that no route uses any more are kept for `graceMs` and then removed. If Envoy does not
 * acknowledge a step within `stepTimeoutMs`, the rollout continues but removes no clusters; the next one does.
 *
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/api-docs/xds_protocol#eventual-consistency-considerations
 */
export const rolloutSteps = ["make", "extend", "listen", "route", "host"] as const;

export type RolloutStep = (typeof rolloutSteps)[number];

type ResourceTypeTraits = {
  readonly typeUrl: string;
  readonly step: RolloutStep;
  /**
   * Whether clients subscribe to all resources of the type at once, by `*` or by an empty first request. Resources of
   * other types are subscribed to by name, and a client keeps each until it unsubscribes: a draining filter chain, for
   * example, keeps its route table.
   */
  readonly wildcard: boolean;
  /**
   * Whether Envoy 1.40 stops waiting for a resource when it is told that the resource does not exist. If not, only a
   * version of the resource ends the wait, even an invalid one. That matters because a starting Envoy serves none of
   * its listeners while one of them waits.
   */
  readonly goneEndsWaiting: boolean;
};

const prefix = "type.googleapis.com/";

const configTypePrefix = `${prefix}envoy.config`;

export const typeTraits: Readonly<Record<ResourceType, ResourceTypeTraits>> = {
  cluster: defineTraits(`${configTypePrefix}.cluster.v3.Cluster`, "make", { wildcard: true, goneEndsWaiting: true }),
  endpoint: defineTraits(`${configTypePrefix}.endpoint.v3.ClusterLoadAssignment`, "make", {
    wildcard: false,
    goneEndsWaiting: true,
  }),
  secret: defineTraits(`${prefix}envoy.extensions.transport_sockets.tls.v3.Secret`, "make", {
    wildcard: false,
    goneEndsWaiting: true,
  }),
  extension: defineTraits(`${configTypePrefix}.core.v3.TypedExtensionConfig`, "extend", {
    wildcard: false,
    goneEndsWaiting: false,
  }),
  listener: defineTraits(`${configTypePrefix}.listener.v3.Listener`, "listen", {
    wildcard: true,
    goneEndsWaiting: true,
  }),
  route: defineTraits(`${configTypePrefix}.route.v3.RouteConfiguration`, "route", {
    wildcard: false,
    goneEndsWaiting: false,
  }),
  virtualHost: defineTraits(`${configTypePrefix}.route.v3.VirtualHost`, "host", {
    wildcard: true,
    goneEndsWaiting: true,
  }),
};

function defineTraits(
  typeUrl: string,
  step: RolloutStep,
  flags: Pick<ResourceTypeTraits, "wildcard" | "goneEndsWaiting">,
): ResourceTypeTraits {
  return { typeUrl, step, ...flags };
}

const byTypeUrl = new Map(resourceTypes.map((type) => [typeTraits[type].typeUrl, type]));

export const resourceTypeOfUrl = (typeUrl: string): ResourceType | undefined => byTypeUrl.get(typeUrl);

export function byResourceType<T>(make: (type: ResourceType) => T): Readonly<Record<ResourceType, T>> {
  return {
    cluster: make("cluster"),
    endpoint: make("endpoint"),
    secret: make("secret"),
    extension: make("extension"),
    listener: make("listener"),
    route: make("route"),
    virtualHost: make("virtualHost"),
  };
}
