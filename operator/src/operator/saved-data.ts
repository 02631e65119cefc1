// A key-value store in ConfigMaps, for state that must outlast all replicas of the operator.
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../cluster/kubernetes/index.ts";
import { type Clock, deepEqual, type Logger } from "../core/lib/index.ts";
import { controllerAnnotation } from "../core/kubernetes-facts/index.ts";
import { type Change, objectKey } from "../core/store/index.ts";
import { type ConfigMapData, savedNamePrefix, type SavedTopic } from "../stored/index.ts";

export type SavedDataOptions = {
  readonly api: ApiServer;
  readonly namespace: string;
  readonly controllerName: string;
  readonly isLeader: () => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type SavedData = {
  /** The data that the cluster has, by id. The id is the end of the ConfigMap's name. */
  readonly stored: ReadonlyMap<string, ConfigMapData>;
  /** The data that is still to be written, by id. A value of undefined means that the ConfigMap is to be deleted. */
  readonly due: Map<string, ConfigMapData | undefined>;
  /** The key of the ConfigMap with this id. */
  readonly keyOf: (id: string) => string;
  /** Writes the pending data, if this replica is the leader. */
  readonly flush: () => void;
  /** Writes the data although this replica is not the leader. Resolves to whether that succeeded. */
  readonly offer: (id: string, data: ConfigMapData) => Promise<boolean>;
  /** Returns the ids of the ConfigMaps that have changed. */
  readonly observe: (changes: readonly Change[]) => readonly string[];
  readonly close: () => void;
};

const retryMs = 5_000;

/** All replicas read; the leader writes, one change at a time. Certificates go into Secrets, in Base64. */
export function createSavedData(topic: SavedTopic, options: SavedDataOptions, onWritten?: () => void): SavedData {
  const { api, namespace, controllerName, isLeader, logger, clock } = options;
  const prefix = savedNamePrefix(topic, controllerName);
  const [savedKind, plural] = topic === "certificates" ? ["Secret", "secrets"] : ["ConfigMap", "configmaps"];
  const keyPrefix = objectKey(namespace, prefix);
  const stored = new Map<string, ConfigMapData>();
  const pendingWrites = new Map<string, ConfigMapData | undefined>();
  let isWriting = false;
  let isClosed = false;

  function recordStored(id: string, data: ConfigMapData | undefined): void {
    if (data === undefined) stored.delete(id);
    else stored.set(id, data);
  }

  function flush(): void {
    if (isWriting || isClosed || !isLeader()) return;
    for (const [id, data] of pendingWrites) {
      pendingWrites.delete(id);
      if (!deepEqual(data, stored.get(id))) return void write(id, data);
    }
  }

  async function write(id: string, data: ConfigMapData | undefined): Promise<void> {
    isWriting = true;
    if (!(await tryWrite(id, data))) {
      if (!pendingWrites.has(id)) pendingWrites.set(id, data);
      await new Promise<void>((resolve) => clock.after(retryMs, resolve));
    }
    isWriting = false;
    onWritten?.();
    flush();
  }

  async function tryWrite(id: string, data: ConfigMapData | undefined): Promise<boolean> {
    try {
      await send(prefix + id, data);
      recordStored(id, data);
      return true;
    } catch (error) {
      logger.warn(
        { [savedKind === "Secret" ? "secret" : "configMap"]: keyPrefix + id, err: error },
        `${topic} cannot be saved`,
      );
      return false;
    }
  }

  async function send(name: string, data: ConfigMapData | undefined): Promise<void> {
    const path = `${resourcePath({ group: "", version: "v1", plural, namespace })}/${name}`;
    const labels = { "app.kubernetes.io/managed-by": "gatewright" };
    const metadata = { name, namespace, labels, annotations: { [controllerAnnotation]: controllerName } };
    const response = await api.request(
      data === undefined
        ? { method: "DELETE", path }
        : {
            method: "PATCH",
            path,
            query: { fieldManager: "gatewright", force: "true" },
            contentType: "application/apply-patch+yaml",
            body: { apiVersion: "v1", kind: savedKind, metadata, data },
          },
    );
    if (!isSuccess(response) && !(data === undefined && response.status === 404)) throw new Error(apiFailure(response));
  }

  return {
    stored,
    due: pendingWrites,
    keyOf: (id) => keyPrefix + id,
    flush,
    offer: tryWrite,
    observe: (changes) =>
      changes.flatMap(({ kind, key, object }) => {
        if ((kind !== "ConfigMap" && kind !== "Secret") || kind !== savedKind || !key.startsWith(keyPrefix)) return [];
        const id = key.slice(keyPrefix.length);
        recordStored(id, object && (object.data ?? {}));
        return [id];
      }),
    close: () => void (isClosed = true),
  };
}
