// Lists how the Envoys of a Gateway differ from those of the mesh's nodes, as flags (traits).
//
// Other code reads a trait, and never asks whether a configuration belongs to the mesh's nodes. Only code that builds,
// publishes or reports on that configuration may name `nodesConfiguration`; statuses and telemetry do, because the mesh
// has no Gateway object. The mesh has a folder in each layer, since a single folder would form import cycles with
// `gatewayapi` and `xds`. A separate translation for the mesh would duplicate routes, filters and policies.
import { type ConfigurationKey, type ConfigurationOwner, nodesConfiguration } from "./configuration.ts";

export type ConfigurationTraits = {
  /** What routes, filters and policies attach to, and what their statuses name. */
  readonly parentKind: "Gateway" | "Service";
  /**
   * Whether traffic already flows before Envoy has a listener for it, as it does to a Service. A new listener must then
   * not wait for anything, such as the download of a module.
   */
  readonly hasEarlierTraffic: boolean;
  /**
   * Whether clients may themselves be proxies that forward others' requests, even if no trusted proxies are configured.
   */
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
  /** Whether an agent may run beside Envoy, and so be given pull secrets. */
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
    // Each route table has a single virtual host for all names of its Service. With VHDS, Envoy would ask for each of
    // the many names that clients use.
    discoversHosts: false,
    isInDashboard: false,
    // Agents may fetch pull secrets. A node's Envoy holds the node's key, so a dynamic module in it could pose as the
    // agent and fetch them too.
    hasAgent: false,
    isInstalled: true,
  },
};

export const configurationTraits = (key: ConfigurationKey): ConfigurationTraits =>
  key === nodesConfiguration ? traits.Nodes : traits.Gateway;
