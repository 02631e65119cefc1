// Shares Envoys' NACKs between operator replicas through ConfigMaps: all serve Envoys, but one writes statuses.
import type { ConfigMap } from "@gatewright/crd-types/core/v1";
import {
  apiFailure,
  type ApiRequest,
  type ApiResponse,
  type ApiServer,
  isSuccess,
  resourcePath,
} from "../cluster/kubernetes/index.ts";
import { type Clock, deepEqual, type Logger } from "../core/lib/index.ts";
import { controllerAnnotation } from "../core/kubernetes-facts/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import { type Change, objectKey } from "../core/store/index.ts";
import {
  decodeRejections,
  encodeRejections,
  rejectionsConfigMapName,
  rejectionsLabel,
  rejectionsPrefix,
  renewedAnnotation,
  type SharedEntry,
  versionAnnotation,
} from "./rejection-document.ts";

export type RejectionSharingOptions = {
  readonly api: ApiServer;
  /** The operator's namespace. */
  readonly namespace: string;
  /** The unique name of this replica. */
  readonly instance: string;
  /** The UID of this replica's pod, if any. The ConfigMap is deleted with the pod. */
  readonly podUid: string | undefined;
  /** ConfigMaps of another controller in the namespace are ignored. */
  readonly controllerName: string;
  /** The release of this replica. */
  readonly version: string;
  readonly reconciler: Pick<Reconciler, "inherit"> & {
    readonly refusals: () => readonly SharedEntry[];
    readonly adopt: (replica: string, entries: readonly SharedEntry[] | undefined) => void;
  };
  readonly isLeader: () => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
  /** The wall clock. It is informational; no decision depends on it. */
  readonly now: () => Date;
};

/**
 * A replica keeps a ConfigMap while it has rejections. When it exits, replicas of the same release take over its
 * quarantine (the objects whose configuration was rejected), so that Envoys do not get those again.
 */
export type RejectionSharing = {
  /** Receives created, updated and deleted objects. */
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when this replica's rejections may have changed. */
  readonly update: () => void;
  /** Stops sharing, and deletes this replica's ConfigMap. */
  readonly close: () => Promise<void>;
};

/** Batches writes: a Gateway's Envoys reject the same resource in quick succession. */
const writeBatchMs = 250;
const retryMs = 5_000;
const renewMs = 5 * 60_000;
/** A ConfigMap that we have not seen renewed for this long belongs to a dead replica. */
const expiryMs = 15 * 60_000;

type OtherReplica = { readonly object: ConfigMap; readonly cancel: () => void };

export function createRejectionSharing(options: RejectionSharingOptions): RejectionSharing {
  const { api, namespace, reconciler, clock, logger } = options;
  const name = rejectionsConfigMapName(options.instance);
  const collection = resourcePath({ group: "", version: "v1", plural: "configmaps", namespace });
  const otherReplicas = new Map<string, OtherReplica>();
  /** The last known data of our ConfigMap; undefined if it does not exist. */
  let stored: Readonly<Record<string, string>> | undefined;
  /** Set while the entries of an earlier process with this name wait until all objects are known. */
  let isInheritancePending = false;
  /** Whether this process has written its ConfigMap. From then on, the watch may be behind our own state. */
  let hasWritten = false;
  let isClosed = false;
  let cancelWrite: (() => void) | undefined;
  let cancelRenewal: (() => void) | undefined;
  let writing: Promise<void> = Promise.resolve();

  function desiredData(): Readonly<Record<string, string>> | undefined {
    const refusals = isClosed ? [] : reconciler.refusals();
    return refusals.length === 0 ? undefined : encodeRejections(refusals).data;
  }

  function update(): void {
    if (isInheritancePending) {
      isInheritancePending = false;
      return reconciler.inherit(name);
    }
    if (isClosed || cancelWrite !== undefined || deepEqual(desiredData(), stored)) return;
    scheduleWrite(writeBatchMs);
  }

  function scheduleWrite(delayMs: number): void {
    cancelWrite?.();
    cancelWrite = clock.after(delayMs, () => {
      writing = writing.then(() => write(false));
    });
  }

  /** Writes the desired state. Calls are serialized. */
  async function write(isRenewal: boolean): Promise<void> {
    cancelWrite = undefined;
    const data = desiredData();
    if (!isRenewal && deepEqual(data, stored)) return;
    try {
      const response = data === undefined ? await remove(name) : await put(data);
      if (!isSuccess(response) && !(data === undefined && response.status === 404))
        throw new Error(apiFailure(response));
      stored = data;
      hasWritten = true;
      renewLater();
      if (data !== undefined) warnIfTruncated();
    } catch (error) {
      logger.warn(
        { configMap: objectKey(namespace, name), err: error },
        "rejected resources cannot be shared with other replicas",
      );
      if (!isClosed) scheduleWrite(retryMs);
      return;
    }
    update();
  }

  function warnIfTruncated(): void {
    const { leftOut } = encodeRejections(reconciler.refusals());
    if (leftOut > 0) logger.warn({ leftOut }, "too many rejected resources to share all with other replicas");
  }

  function renewLater(): void {
    cancelRenewal?.();
    if (isClosed || stored === undefined) return;
    cancelRenewal = clock.after(renewMs, () => {
      writing = writing.then(() => (stored === undefined ? undefined : write(true)));
    });
  }

  const send = (request: Omit<ApiRequest, "query">): Promise<ApiResponse> =>
    api.request({
      ...request,
      timeoutMs: 5_000,
      ...(request.method !== "DELETE" && { query: { fieldManager: "gatewright" } }),
    });

  const remove = (configMapName: string): Promise<ApiResponse> =>
    send({ method: "DELETE", path: `${collection}/${encodeURIComponent(configMapName)}` });

  async function put(data: Readonly<Record<string, string>>): Promise<ApiResponse> {
    const labels = { "app.kubernetes.io/managed-by": "gatewright", [rejectionsLabel]: "true" };
    const annotations = {
      [renewedAnnotation]: options.now().toISOString(),
      [versionAnnotation]: options.version,
      [controllerAnnotation]: options.controllerName,
    };
    const create = () =>
      send({
        method: "POST",
        path: collection,
        body: {
          apiVersion: "v1",
          kind: "ConfigMap",
          metadata: { name, namespace, labels, annotations, ...owner() },
          data,
        },
      });
    const replace = () =>
      send({
        method: "PATCH",
        path: `${collection}/${name}`,
        contentType: "application/json-patch+json",
        body: [
          { op: "add", path: "/metadata/labels", value: labels },
          { op: "add", path: "/metadata/annotations", value: annotations },
          { op: "add", path: "/data", value: data },
        ],
      });
    if (stored === undefined) {
      const created = await create();
      return created.status === 409 ? await replace() : created;
    }
    const replaced = await replace();
    return replaced.status === 404 ? await create() : replaced;
  }

  const owner = () =>
    options.podUid === undefined || options.podUid === ""
      ? {}
      : { ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: options.instance, uid: options.podUid }] };

  function observeOwn(object: ConfigMap | undefined): void {
    if (hasWritten) return;
    // We have not written yet, so a ConfigMap with our name was left by an earlier process.
    stored = object && (object.data ?? {});
    const decoded = object && isOfThisRelease(object) ? decodeRejections(object) : undefined;
    const inheritedEntries =
      decoded?.kind === "refusals" ? decoded.refusals.filter(({ of }) => of === "object") : undefined;
    isInheritancePending = inheritedEntries !== undefined;
    reconciler.adopt(name, inheritedEntries);
  }

  const isOfThisRelease = ({ metadata }: ConfigMap) => metadata.annotations?.[versionAnnotation] === options.version;

  function handleReplicaExit(configMapName: string, object: ConfigMap): void {
    if (isOfThisRelease(object)) reconciler.inherit(configMapName);
    else reconciler.adopt(configMapName, undefined);
  }

  function observeOther(configMapName: string, object: ConfigMap | undefined): void {
    const before = otherReplicas.get(configMapName);
    if (before !== undefined && object !== undefined && deepEqual(before.object, object)) return;
    before?.cancel();
    otherReplicas.delete(configMapName);
    if (object === undefined) {
      if (before !== undefined) handleReplicaExit(configMapName, before.object);
      return;
    }
    const decoded = decodeRejections(object);
    if (decoded.kind === "unreadable")
      logger.warn(
        { configMap: objectKey(namespace, configMapName) },
        `ignoring the rejected resources of another replica: ${decoded.message}`,
      );
    reconciler.adopt(configMapName, decoded.kind === "refusals" ? decoded.refusals : undefined);
    otherReplicas.set(configMapName, { object, cancel: startExpiryTimer(configMapName, object) });
  }

  function startExpiryTimer(configMapName: string, object: ConfigMap): () => void {
    let cancel = clock.after(expiryMs, function gone() {
      handleReplicaExit(configMapName, object);
      cancel = clock.after(expiryMs, gone);
      if (!options.isLeader()) return;
      logger.info(
        { configMap: objectKey(namespace, configMapName) },
        "deleting the ConfigMap of a replica that no longer exists",
      );
      remove(configMapName).catch((error: unknown) =>
        logger.warn({ err: error }, "the ConfigMap of a former replica cannot be deleted"),
      );
    });
    return () => cancel();
  }

  const keyPrefix = objectKey(namespace, rejectionsPrefix);

  return {
    observe: (changes) => {
      for (const { kind, key, object } of changes) {
        if (kind !== "ConfigMap" || isClosed || !key.startsWith(keyPrefix)) continue;
        const configMapName = key.slice(namespace.length + 1);
        const { labels = {}, annotations = {} } = object?.metadata ?? {};
        const isOfController = (annotations[controllerAnnotation] ?? options.controllerName) === options.controllerName;
        const sharedConfigMap = labels[rejectionsLabel] === "true" && isOfController ? object : undefined;
        if (configMapName === name) observeOwn(object);
        else observeOther(configMapName, sharedConfigMap);
      }
    },
    update,
    close: async () => {
      isClosed = true;
      cancelWrite?.();
      cancelRenewal?.();
      for (const { cancel } of otherReplicas.values()) cancel();
      otherReplicas.clear();
      await writing;
      await write(false);
    },
  };
}
