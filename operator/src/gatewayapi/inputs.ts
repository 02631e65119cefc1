// The inputs of translation: the stored objects, the operator's settings, and feedback from Envoys and pods. The
// quarantine lists the objects whose config Envoy has NACKed.
import {
  type Binding,
  type ConfigurationKey,
  type ExtensionResult,
  type ExtensionSpec,
  type GatewayKey,
  type NodeReport,
  parseConfigurationKey,
  type ProviderState,
  type RouteObservation,
  type ScriptLimitViolation,
  type TrafficExtension,
} from "../core/ir/index.ts";
import type { Outbound, Sensitive, Table } from "../core/lib/index.ts";
import type { DatabaseState, ModuleState } from "../modules/index.ts";
import type { Store } from "../core/store/index.ts";
import type { EnrolledPort } from "./enrolment.ts";
import type { GuardLoss } from "./guard-losses.ts";
import type { LastKnownGood } from "./last-known-good.ts";

/** Equal inputs give the same IR and statuses, whatever the order of changes. */
export type TranslationInputs = {
  readonly store: Store;
  /** The addresses and ports of each Gateway's Envoys. Nothing is built for a Gateway without an entry. */
  readonly placements: Table<Placement, GatewayKey>;
  /** Whether the Envoys of each Gateway serve it. */
  readonly proxyStates: Table<ProxyState, GatewayKey>;
  /** Listeners that Envoy rejected, by `listenerKey` or `preferredListenersKey`. */
  readonly refusedListeners: Table<RejectedConfig>;
  /** Envoy's errors for rejected clusters, by name. */
  readonly refusedClusters?: Table<string>;
  /** By `quarantineKey`. These objects are left out until they change. */
  readonly quarantine: Table<RejectedConfig>;
  /** Validates an HTTPFilter's configuration. `xds` provides it, because it has Envoy's rules. */
  readonly checkExtension: ExtensionCheck;
  readonly settings: TranslationSettings;
  /** The time in milliseconds, under the key `now`. Without it, nothing warns of expiring certificates. */
  readonly clock?: Table<number>;
  /** Kinds that could not be read and `OptionalField`s that the cluster lacks, by name. Undefined: all are available, as with files. */
  readonly unavailable?: Table<Unavailability>;
  /** Invalid objects in files, as `HTTPFilter team-a/x`. The store has their last valid version, if any. */
  readonly invalidObjects?: Table<true>;
  /** On how many nodes the mesh runs, under the key `nodesConfiguration`. Without an entry it is assumed to run. */
  readonly meshNodes?: Table<MeshNodes>;
  /** The mesh's own CA roots in PEM, at `nodesConfiguration`. Without them no mTLS connection succeeds. */
  readonly meshRoots?: Table<string>;
  /**
   * How far each port has come in its switch to mTLS, with its last settings, by `enrolledPortKey`. For a port without
   * an entry, mTLS is fully enforced.
   */
  readonly enrolmentSteps?: Table<EnrolledPort>;
  /** What each node of the mesh says about mTLS, by its name. Only statuses read it. */
  readonly nodeReports?: Table<NodeReport>;
  /** The last known good inputs, by `lastKnownGoodKey`. Without this table, an unusable input has no fallback. */
  readonly memory?: Pick<Table<LastKnownGood>, "get">;
  /** The lost guards of each former target, by `kindAndKeyOf`. Never empty. Without this table, nothing was lost. */
  readonly losses?: Table<readonly GuardLoss[]>;
  /**
   * The classes that serve Gateways, by name. With this table, such a class stays in effect after its deletion, and
   * every class keeps its settings if it loses its `parametersRef`.
   */
  readonly classesInUse?: Table<unknown>;
  /** The extensions that each listener ran after the last round, by the listener's key. */
  readonly runningExtensions?: Table<readonly TrafficExtension[]>;
  /**
   * The code of each TrafficExtension, by its key and then by class. Without this table, nothing is fetched and fail
   * strategies apply.
   */
  readonly modules?: Table<ReadonlyMap<string, ModuleState>>;
  /**
   * The keys of identity providers, by `providerStateKey`. Without this table, nothing is fetched and placeholders are
   * used.
   */
  readonly providers?: Table<ProviderState>;
  /** The state of each class's GeoIP databases, by `databaseKey`. Undefined if nothing is fetched. */
  readonly databases?: Table<DatabaseState>;
  /**
   * The session key, if it has changed since the start. Its entry `current` then replaces `sessionKey` of the settings.
   */
  readonly sessionKeys?: Table<Sensitive>;
  /** The scripts that Envoys have stopped at a limit, by `scriptNameOf`. Only statuses read them. */
  readonly stoppedScripts?: Table<readonly ScriptLimitViolation[]>;
  /** The proxies that have recently restarted a crashed wasm plugin, by its key. Only statuses read them. */
  readonly crashedPlugins?: Table<readonly string[]>;
  /** Keys of TrafficExtensions whose download has exceeded the time for which we hold back other changes. */
  readonly slowModules?: Table<true>;
  /** Keys of TrafficExtensions whose last change a connected Envoy has yet to apply. */
  readonly unappliedExtensions?: Table<true>;
  /** The rules that `xds` cannot build, by `routeKey`. Only statuses read them. */
  readonly unservedRules?: Table<readonly UnservedRule[]>;
};

export type UnservedRule = { readonly gateway: string; readonly field: string; readonly message: string };

/** Why the objects of a kind are not known. */
export type Unavailability =
  /** The cluster does not have the kind. */
  | { readonly kind: "absent" }
  /** The cluster has the kind, but we may not read it. */
  | { readonly kind: "unreadable"; readonly message: string }
  /** For GatewayClass: the cluster has an unsupported release of the API, which is read on a best-effort basis. */
  | { readonly kind: "unsupported"; readonly message: string };

export type TranslationSettings = {
  /** Default: `gatewright.dev/gateway-controller`. */
  readonly controllerName: string;
  /** The namespace of MeshConfigs and other admin objects: `gatewright-system`. */
  readonly rootNamespace: string;
  /** The name of the class that the operator creates. */
  readonly ownClass?: string | undefined;
  /** Overrides the access log path of MeshConfigs. */
  readonly accessLogPath?: string;
  /** What the listeners of all Gateways report for the dashboard. Undefined if the dashboard is off. */
  readonly observation?: RouteObservation;
  /** The domain of the cluster's DNS. `cluster.local` unless given. */
  readonly clusterDomain?: string;
  /**
   * Set if no other controller reads the objects, as with files. TrafficExtensions and EnvoyFilters, which Istio also
   * has, then get a status in every namespace.
   */
  readonly isOnlyController?: true;
  /** Set if the operator watches only some namespaces. The store then has the Namespace objects of exactly those. */
  readonly watchesSomeNamespaces?: true;
  /** The port on which the operator's pods serve xDS. Undefined if Envoys do not reach the operator in a pod. */
  readonly adsPort?: number;
  /** The folder in which Envoys find the module for split route tables. Default: that of their ConfigMap. */
  readonly keyModuleFolder?: string;
  /** Set if Envoys cannot load that module, which is only for Linux. */
  readonly keepsTablesWhole?: true;
  /** The file in which Envoys find the system's CAs. Default: that of Envoy's images. */
  readonly caFile?: string;
  /** The private folder in which Envoys create sockets. Default: that of their pod. */
  readonly socketFolder?: string;
  /** Set if Envoys must not connect to the loopback, link-local and metadata addresses of an external name. */
  readonly fencesExternalNames?: boolean;
  /** Set if the cluster's containers see no memory cgroup, without which an Envoy that watches it does not start. */
  readonly lacksMemoryCgroup?: true;
  /** The operator's forward proxy and CAs. Envoys use them too, for the servers that filters name by URL. */
  readonly outbound?: Outbound;
  /** The key from which OIDC filters derive their session keys, and global limits the names of their counters. */
  readonly sessionKey?: Sensitive;
};

export type Placement = {
  /** The Gateway's default addresses. Empty if it is served but has no address yet. */
  readonly addresses: readonly PlacedAddress[];
  /** Addresses that the status lists only on request, such as the cluster IP of an exposed Gateway. */
  readonly furtherAddresses?: readonly PlacedAddress[];
  /** Why requested addresses are unusable, by `requestedAddressKey`. */
  readonly unusableAddresses?: ReadonlyMap<string, string>;
  /** Why a load balancer does not serve all of its ports. */
  readonly balancerProblem?: string;
  /** Where Envoy binds a Gateway's port. */
  readonly bind: (port: number) => Binding;
  /** Why ports cannot be bound here. Their listeners are not accepted (`PortUnavailable`). */
  readonly unavailablePorts?: ReadonlyMap<number, string>;
  /** Where clients reach each UDP port of the Gateway. Undefined: where Envoy binds it. */
  readonly publicUdp?: Readonly<Record<number, PublicUdp>>;
  /** The only ports that the running Envoys can bind. If undefined, they can bind any. */
  readonly onlyPorts?: readonly number[];
  /** The paths at which every Envoy of the Gateway has a volume. Undefined: the Gateway has no pods. */
  readonly mountPaths?: readonly string[];
};

export type PublicUdp =
  /** Clients can reach the port. Without a `host`, they do so at the addresses of the TCP ports. */
  | { readonly kind: "open"; readonly host?: string; readonly port: number }
  | { readonly kind: "pending" }
  | { readonly kind: "closed"; readonly message: string };

export type PlacedAddress = {
  readonly type: "IPAddress" | "Hostname";
  readonly value: string;
  /** Set for a Service's address inside of the cluster. */
  readonly routability?: "Cluster";
};

export type EnvoyFault = { readonly reason: string; readonly message: string };

export type EnvoyFaults = {
  /** Which Envoys lack the current configuration. */
  readonly behind?: EnvoyFault;
  /** Why new Envoys do not start. */
  readonly stuck?: EnvoyFault;
};

export type ProxyState =
  | ({ readonly kind: "ready" } & EnvoyFaults)
  /** The proxy is not ready yet, and `message` says what it waits for. Envoys may run nevertheless. */
  | ({ readonly kind: "pending"; readonly message: string; readonly hasReadyEnvoy?: true } & EnvoyFaults);

export type MeshNodes =
  /** `message` says what is missing. */
  | { readonly kind: "none"; readonly message: string }
  /**
   * `failing` are the nodes whose pod is ready, but whose capture test fails. `ready` can be 0 only if there are such
   * nodes.
   */
  | { readonly kind: "some"; readonly ready: number; readonly total: number; readonly failing?: readonly string[] };

export type RejectedConfig = {
  /** Envoy's error, truncated. */
  readonly message: string;
  /**
   * Identifies the version of the object that Envoy rejected, usually by `metadata.generation`. The rejection does not
   * apply to any other version.
   */
  readonly content: string;
};

/** Identifies the version of an object, as `RejectedConfig.content` does. */
export const objectVersionOf = ({ metadata }: { readonly metadata: { readonly generation?: number } }): string =>
  String(metadata.generation ?? "");

export const quarantineKey = (kind: string, namespace: string, name: string): string => `${kind} ${namespace}/${name}`;

/** The `quarantineKey` of the object that a configuration is made for. */
export function ownerQuarantineKey(configuration: ConfigurationKey): string {
  const { kind, namespace, name } = parseConfigurationKey(configuration);
  return quarantineKey(kind, namespace, name);
}

/**
 * The quarantine's key for an object in one configuration. A TrafficExtension is left out only in the configuration
 * whose Envoys reject it. Otherwise a Gateway's owner could choose an Envoy image that rejects a guard, and so remove
 * that guard from other Gateways.
 */
export const quarantineKeyIn = (object: string, proxy: ConfigurationKey): string => `${object} in ${proxy}`;

/** The quarantine's key for one use or part of an object, such as a listener. The rest of the object stays in effect. */
export const quarantineKeyAs = (object: string, part: string): string => `${object} as ${part}`;

export function parseQuarantineKey(text: string): {
  readonly kind: string;
  readonly key: string;
  readonly proxy?: string;
} {
  const [object = "", proxy] = text.replace(/ as .*/, "").split(" in ");
  const blank = object.indexOf(" ");
  return { kind: object.slice(0, blank), key: object.slice(blank + 1), ...(proxy !== undefined && { proxy }) };
}

export type ExtensionCheck = (
  spec: ExtensionSpec,
  /** The filters that the MeshConfig allows; undefined: the safe default. */
  allowed: readonly string[] | undefined,
) => ExtensionResult;
