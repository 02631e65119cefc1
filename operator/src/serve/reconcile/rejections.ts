// Merges what the Envoys of this operator replica have NACKed with the reports of other replicas. Translation reads the
// result, and leaves the rejected objects out (their quarantine).
import { ownerQuarantineKey, type RejectedConfig } from "../../gatewayapi/index.ts";
import { type ConfigurationKey, parseListenerKey, preferredListenersKey } from "../../core/ir/index.ts";
import { deepEqual, type Graph, type SourceTable, type Table } from "../../core/lib/index.ts";

/** A NACKed listener (by `listenerKey`), object (by `quarantineKey`) or cluster (by name; `content` is its version). */
export type SharedRejection = RejectedConfig & { readonly of: "listener" | "object" | "cluster"; readonly key: string };

/** A cluster that an Envoy with this configuration rejected, or only its endpoints. */
type ClusterRejection = RejectedConfig & {
  readonly proxy: ConfigurationKey;
  readonly type?: "cluster" | "endpoint";
};

export type RejectionTables = {
  /** What the Envoys that are connected to this replica reject. */
  readonly own: {
    readonly listeners: SourceTable<RejectedConfig>;
    readonly objects: SourceTable<RejectedConfig>;
    readonly clusters: SourceTable<ClusterRejection>;
  };
  /** What any Envoy rejects, as long as it applies to the current version of the object. */
  readonly all: {
    readonly listeners: Table<RejectedConfig>;
    readonly objects: Table<RejectedConfig>;
    readonly clusters: Table<string>;
  };
  /** Whether Envoys of another replica reject the current version of this object. */
  readonly isRejectedElsewhere: (object: string) => boolean;
  /** This replica's own rejections that other replicas should know. Those of clusters count if `isCurrent`. */
  readonly ofOwn: (isCurrent: (name: string, rejection: ClusterRejection) => boolean) => readonly SharedRejection[];
  /**
   * Sets whether an Envoy with this configuration is connected here. Rejections of listeners and clusters end when the
   * Envoy disconnects: its successor may connect to another replica and accept them. Default: true.
   */
  readonly attend: (proxy: ConfigurationKey, isConnected: boolean) => void;
  /** Sets everything that the Envoys of another replica reject; undefined if the replica has ended. */
  readonly adopt: (replica: string, rejections: readonly SharedRejection[] | undefined) => void;
  /** Takes over the quarantined objects of a replica that has ended, as if Envoys of this one had rejected them. */
  readonly inherit: (replica: string) => void;
};

/** `versionOfObject` returns the current version of an object by `quarantineKey`; undefined if it was deleted. */
export function createRejectionTables(
  graph: Graph,
  versionOfObject: (object: string) => string | undefined,
): RejectionTables {
  const own = {
    listeners: graph.source<RejectedConfig>("rejectedListeners"),
    objects: graph.source<RejectedConfig>("quarantine", deepEqual),
    clusters: graph.source<ClusterRejection>("rejectedClusters", deepEqual),
  };
  const fromReplicas = {
    listener: graph.source<readonly RejectedConfig[]>("listeners rejected elsewhere", deepEqual),
    object: graph.source<readonly RejectedConfig[]>("objects rejected elsewhere", deepEqual),
    cluster: graph.source<readonly RejectedConfig[]>("clusters rejected elsewhere", deepEqual),
  };
  /** Configurations without a connected Envoy here. */
  const disconnected = graph.source<true>("proxies without Envoys");
  const byReplica = new Map<string, readonly SharedRejection[]>();

  const isForCurrentVersion = (object: string, { content }: RejectedConfig) => content === versionOfObject(object);
  const isConnected = (proxy: ConfigurationKey) => disconnected.get(proxy) === undefined;

  function adopt(replica: string, rejections: readonly SharedRejection[] | undefined): void {
    const before = byReplica.get(replica) ?? [];
    if (rejections === undefined) byReplica.delete(replica);
    else byReplica.set(replica, rejections);
    for (const { of, key } of [...before, ...(rejections ?? [])]) {
      const current = [...byReplica.values()]
        .flat()
        .filter((rejection) => rejection.of === of && rejection.key === key);
      const errors = current.map(({ message, content }) => ({ message, content }));
      fromReplicas[of].set(key, errors.length === 0 ? undefined : errors);
    }
  }

  function inherit(replica: string): void {
    for (const { of, key, message, content } of byReplica.get(replica) ?? [])
      if (
        of === "object" &&
        isForCurrentVersion(key, { message, content }) &&
        own.objects.get(key)?.content !== content
      )
        own.objects.set(key, { message, content });
    adopt(replica, undefined);
  }

  /**
   * The rejection of a listener applies to one version of the object that owns it. The rejection of its preferred
   * variant has its cause in an Envoy, so that one applies until it is retracted.
   */
  function appliesToListener(key: string, rejection: RejectedConfig): boolean {
    const { proxy } = parseListenerKey(key);
    return key === preferredListenersKey(proxy) || isForCurrentVersion(ownerQuarantineKey(proxy), rejection);
  }

  const localListenerRejection = (key: string) =>
    isConnected(parseListenerKey(key).proxy) ? own.listeners.get(key) : undefined;
  const localClusterRejection = (name: string) => {
    const rejection = own.clusters.get(name);
    return rejection && isConnected(rejection.proxy) ? rejection : undefined;
  };

  /**
   * The first of these rejections that is for the object's current version. Another replica may still report one for an
   * older version.
   */
  const firstCurrentRejection = (
    object: string,
    local: RejectedConfig | undefined,
    remote: readonly RejectedConfig[] | undefined,
  ) => [local ?? [], remote ?? []].flat().find((rejection) => isForCurrentVersion(object, rejection));

  return {
    own,
    all: {
      listeners: graph.join<RejectedConfig>("rejected listeners of all", {
        keysOf: [own.listeners, fromReplicas.listener],
        compute: (key) =>
          [localListenerRejection(key) ?? [], fromReplicas.listener.get(key) ?? []]
            .flat()
            .find((each) => appliesToListener(key, each)),
      }),
      objects: graph.join<RejectedConfig>("rejected objects of all", {
        keysOf: [own.objects, fromReplicas.object],
        compute: (key) => firstCurrentRejection(key, own.objects.get(key), fromReplicas.object.get(key)),
      }),
      // The version is not checked here: the replica that reported the rejection retracts it when the cluster changes.
      clusters: graph.join<string>("rejected clusters of all", {
        keysOf: [own.clusters, fromReplicas.cluster],
        compute: (name) => (localClusterRejection(name) ?? fromReplicas.cluster.get(name)?.[0])?.message,
      }),
    },
    isRejectedElsewhere: (object) =>
      fromReplicas.object.get(object)?.some((rejection) => isForCurrentVersion(object, rejection)) === true,
    ofOwn: (isCurrent) => [
      ...toSharedRejections("listener", own.listeners.keys(), (key) => {
        const rejection = localListenerRejection(key);
        return rejection && appliesToListener(key, rejection) ? rejection : undefined;
      }),
      ...toSharedRejections("object", own.objects.keys(), (key) => {
        const rejection = own.objects.get(key);
        return rejection && isForCurrentVersion(key, rejection) ? rejection : undefined;
      }),
      ...toSharedRejections("cluster", own.clusters.keys(), (name) => {
        const rejection = localClusterRejection(name);
        return rejection && isCurrent(name, rejection) ? rejection : undefined;
      }),
    ],
    attend: (proxy, isNowHere) => disconnected.set(proxy, isNowHere ? undefined : true),
    adopt,
    inherit,
  };
}

function toSharedRejections(
  of: SharedRejection["of"],
  keys: Iterable<string>,
  rejectionOf: (key: string) => RejectedConfig | undefined,
): readonly SharedRejection[] {
  return [...keys].flatMap((key) => {
    const rejection = rejectionOf(key);
    return rejection === undefined ? [] : [{ of, key, message: rejection.message, content: rejection.content }];
  });
}
