import { type ConfigurationKey, type ConfigurationOwner, nodesConfiguration } from "./configuration.ts";

/** How the Envoys of a Gateway differ from those of the mesh's nodes. Other code asks for a trait, not for the kind of its Envoys. */
export type ConfigurationTraits = {
  /** What routes, filters and policies attach to, and what their statuses name. */
  readonly parentKind: "Gateway" | "Service";
  /** Whether the parent gets traffic before it has a listener, so that a new listener must not wait for anything. */
  readonly hasEarlierTraffic: boolean;
  /** Whether clients may be proxies that forward for others, whatever the settings say. */
  readonly hasForwardingClients: boolean;
  /** Whether clients connect from outside of the cluster. */
  readonly isAtEdge: boolean;
  /** Whether the Envoys get listeners only once the parent has an address. */
  readonly needsAddress: boolean;
  /** Whether the pods get the volumes of the class's settings. */
  readonly hasVolumes: boolean;
  /** Whether Envoy may get virtual hosts one by one (VHDS). */
  readonly discoversHosts: boolean;
  /** Whether the dashboard counts and shows the requests. */
  readonly isInDashboard: boolean;
  /** Whether an agent may run beside Envoy, and so get pull secrets. */
  readonly hasAgent: boolean;
  /** Whether only the installation decides what runs in the pods, so that we can trust their reports of a crash. */
  readonly isInstalled: boolean;
};

const traits: Readonly<Record<ConfigurationOwner["kind"], ConfigurationTraits>> = {
  Gateway: {
    parentKind: "Gateway",
    hasEarlierTraffic: false,
    hasForwardingClients: false,
    isAtEdge: true,
    needsAddress: true,
    hasVolumes: true,
    discoversHosts: true,
    isInDashboard: true,
    hasAgent: true,
    isInstalled: false,
  },
  Nodes: {
    parentKind: "Service",
    hasEarlierTraffic: true,
    hasForwardingClients: true,
    isAtEdge: false,
    needsAddress: false,
    hasVolumes: false,
    // A table has one virtual host for all names. Clients know a Service by many names, and Envoy would ask for each.
    discoversHosts: false,
    isInDashboard: false,
    // A node's key is in its Envoy, where a dynamic module could use it to get the pull secrets that agents get.
    hasAgent: false,
    isInstalled: true,
  },
};

export const configurationTraits = (key: ConfigurationKey): ConfigurationTraits =>
  key === nodesConfiguration ? traits.Nodes : traits.Gateway;
