// The interface of the reconciler, the loop that turns Kubernetes objects into xDS resources and statuses. A round is
// one pass of that loop, and a table is its cache of one step's results, by key.
import type {
  Bug,
  DesiredStatus,
  ExtensionCheck,
  MeshNodes,
  Placement,
  ProxyState,
  RejectedConfig,
  TargetHolds,
  Translation,
  TranslationSettings,
  Unavailability,
} from "../../gatewayapi/index.ts";
import type { ConfigurationKey, GatewayKey, Ir, NodeReport } from "../../core/ir/index.ts";
import type { Clock, Graph, GraphOptions, InspectedTable, Logger, Sensitive, Table } from "../../core/lib/index.ts";
import type { DatabaseStore, ModuleStore } from "../../modules/index.ts";
import type { ProviderStore } from "../../providers/index.ts";
import type { Change, OptionalField, Store, StoredKind } from "../../core/store/index.ts";
import type { XdsTables } from "../../xds/index.ts";
import type { LastKnownGoodStore } from "./last-known-good.ts";
import type { Publisher } from "./publisher.ts";
import type { SharedRejection } from "./rejections.ts";
import type { Round } from "./round.ts";
import type { ReadStatistics } from "./envoy-statistics.ts";

export type ReconcilerOptions = {
  readonly logger: Logger;
  readonly settings: TranslationSettings;
  readonly checkExtension: ExtensionCheck;
  /** Whether this replica saves the holds of guards. The others follow its copies. */
  readonly isLeader?: () => boolean;
  /** The xDS server. Undefined if nothing is served, as in `translate`. */
  readonly publisher?: Publisher;
  /** For commands that serve nothing, such as `explain`: says which virtual hosts must be built. Default: all. */
  readonly needsHost?: ((host: string) => boolean) | undefined;
  /**
   * Fetches the code of TrafficExtensions, and optionally GeoIP databases. Without it, extensions that need a module
   * fail open or closed.
   */
  readonly modules?: ModuleStore & { readonly databases?: DatabaseStore };
  /** Fetches the keys of identity providers. Without it, providers get stub keys that verify no token. */
  readonly providers?: Omit<ProviderStore, "fetchKeys">;
  /** Without it, no status says that Envoy has stopped a script. */
  readonly readStatistics?: ReadStatistics;
  /** False if the caller reports `bugs` itself. */
  readonly logsBugs?: boolean;
  /** Lets tests make steps throw. */
  readonly createGraph?: (options: GraphOptions) => Graph;
  /** How long changes wait for each other during a burst. Default: 100. */
  readonly maxDelayMs?: number;
  /** For a fast start: rounds follow each other at once and compute no statuses, until `started` is called. */
  readonly startsFast?: boolean;
  /** Set if, as in a cluster, a class in use survives its deletion, and any class the loss of its `parametersRef`. */
  readonly keepsClasses?: boolean;
  /** The clock for retries. */
  readonly clock?: Clock;
};

export type Reconciler = {
  readonly store: Store;
  readonly translation: Translation;
  /** Objects that are left out because Envoys of any replica reject them. By `quarantineKey`. */
  readonly quarantined: Table<RejectedConfig>;
  /** Calls `look` between rounds, when all tables agree with each other. */
  readonly read: <T>(look: () => T) => Promise<T>;
  readonly ir: Ir;
  readonly xds: XdsTables;
  readonly statuses: Table<DesiredStatus>;
  /** Gateways whose GatewayClass does not exist, so that no controller may claim them. By Gateway key. */
  readonly unclaimed: Table<true>;
  /**
   * Our Gateways that have no valid parameters yet and are not served. Their existing objects are kept. By Gateway key.
   */
  readonly waiting: Table<true>;
  /** Applies changes of objects. */
  readonly apply: (changes: readonly Change[]) => void;
  /** Sets which objects in the input files are invalid, by names such as `HTTPFilter team-a/x`. */
  readonly invalidate: (names: ReadonlySet<string>) => void;
  /** Translates objects as they arrive, so that `synced` leaves little to do. Nothing is published, fetched or reported. */
  readonly prepare: () => void;
  /** Starts the rounds; call it when all objects have been read. */
  readonly synced: () => void;
  /** Ends the fast start that `startsFast` asks for. Resolves after the round that has computed all statuses. */
  readonly started: () => Promise<void>;
  /** Sets the addresses of a Gateway's Envoys; undefined removes the Gateway's configuration. */
  readonly place: (gateway: GatewayKey, placement: Placement | undefined) => void;
  /** Sets the state of a Gateway's Envoys. */
  readonly report: (gateway: GatewayKey, state: ProxyState | undefined) => void;
  /** Sets where the mesh runs, which statuses report. Default: it is assumed to run. */
  readonly countMeshNodes: (nodes: MeshNodes) => void;
  /** Sets the roots of the mesh's own CA, in PEM. */
  readonly trustMesh: (roots: string | undefined) => void;
  /** Sets the mTLS reports of the nodes that have a ready Envoy, by node name. */
  readonly reportNodes: (reports: ReadonlyMap<string, NodeReport>) => void;
  /** Replaces `sessionKey` of the settings, which ends all sessions. */
  readonly useSessionKey: (key: Sensitive) => void;
  /** Whether the mesh allows consumer routes, which need the addresses of pods. */
  readonly needsPods: () => boolean;
  /** Sets whether an Envoy with this configuration is connected to this replica. Default: true. */
  readonly attend: (proxy: ConfigurationKey, isHere: boolean) => void;
  /** Sets which kinds and optional fields cannot be read from the cluster, and why. Default: none. */
  readonly serve: (unavailable: ReadonlyMap<StoredKind | OptionalField, Unavailability>) => void;
  /** What this replica's Envoys NACK, for other replicas. Excludes objects that a search is still examining. */
  readonly refusals: () => readonly SharedRejection[];
  /** Sets everything that the Envoys of another replica reject; undefined if the replica has ended. */
  readonly adopt: (replica: string, rejections: readonly SharedRejection[] | undefined) => void;
  /** Takes over the quarantined objects of a replica that has ended; they stay left out until they change. */
  readonly inherit: (replica: string) => void;
  /** Which guards hold each target, or have held it. */
  readonly holds: Table<TargetHolds>;
  /** The last known good inputs. */
  readonly memory: Pick<LastKnownGoodStore, "restore" | "followTables" | "watch"> &
    Pick<LastKnownGoodStore["table"], "get">;
  /** Resolves when everything so far is translated and published. */
  readonly settled: () => Promise<void>;
  /** Calls `listener` after each round. Returns a function that unsubscribes. */
  readonly onRound: (listener: (round: Round) => void) => () => void;
  /** The steps of translation that throw now. */
  readonly bugs: () => readonly Bug[];
  /** How often derived functions have run, as a measure of work. */
  readonly computations: () => number;
  /** All tables, for debugging. Call it within `read`. Their values contain secrets. */
  readonly inspectTables: () => readonly InspectedTable[];
  readonly close: () => Promise<void>;
};
