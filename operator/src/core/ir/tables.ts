import type { Table } from "../lib/index.ts";
import type { Cluster, ClusterBounds, Endpoints } from "./cluster.ts";
import type { GatewayKey } from "./configuration.ts";
import type { Listener } from "./listener.ts";
import type { Proxy } from "./proxy.ts";
import type { ChainLimit, RouteTable, VirtualHost } from "./route.ts";
import type { TlsCertificate } from "./secret.ts";

/** The IR: the output of translation and the input of the xDS builder. `…Uses` record which configurations need which shared entries. */
export type Ir = {
  /** Keyed by Gateway. */
  readonly proxies: Table<Proxy, GatewayKey>;
  /** Keyed by `listenerKey`. */
  readonly listeners: Table<Listener>;
  /** Keyed by `routeTableKey`. */
  readonly routeTables: Table<RouteTable>;
  /** Keyed by `virtualHostKey`. */
  readonly virtualHosts: Table<VirtualHost>;
  /** Keys of virtual hosts by route table key. */
  readonly virtualHostsOf: Table<ReadonlySet<string>>;
  /** The limits whose backstop remembers their clients. Keyed by route table key, a blank, and `counter`. */
  readonly smallLimitTables?: Table<true>;
  /** Keyed by route table key. */
  readonly chainLimits?: Table<ChainLimit>;
  /** Keyed by cluster name. */
  readonly clusters: Table<Cluster>;
  /** Keyed by cluster name; only for clusters with EDS. */
  readonly endpoints: Table<Endpoints>;
  /**
   * Keyed by `useKey(proxy, cluster name)`; each value has the keys of the virtual hosts or listeners that use the
   * cluster.
   */
  readonly clusterUses: Table<ReadonlySet<string>>;
  /** Keyed like `clusterUses`; only for the uses that have bounds. */
  readonly clusterBounds?: Table<ClusterBounds>;
  /** Keyed by secret name. */
  readonly secrets: Table<TlsCertificate>;
  /**
   * Keyed by `useKey(proxy, secret name)`; each value has the keys of the listeners or Gateways that use the secret.
   */
  readonly secretUses: Table<ReadonlySet<string>>;
};
