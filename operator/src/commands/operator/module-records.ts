import { hash } from "node:crypto";
import type { Delivery, ModuleRecord } from "../../serve/delivery/index.ts";
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../cluster/kubernetes/index.ts";
import {
  type Clock,
  controllerAnnotation,
  deepEqual,
  fieldsOf,
  type Logger,
  parseJson,
  textOf,
} from "../../core/lib/index.ts";
import { type Change, objectKey } from "../../core/store/index.ts";

export type ModuleRecordsOptions = {
  readonly api: ApiServer;
  readonly namespace: string;
  readonly controllerName: string;
  readonly modules: Pick<Delivery, "records" | "restore">;
  readonly isServing: () => boolean;
  readonly isLeader: () => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type ModuleRecords = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the modules or the leader may have changed. */
  readonly update: () => void;
};

const retryMs = 5_000;

/**
 * Keeps the hashes of the verified modules in a ConfigMap, which outlives all replicas. With them, a replica that cannot download a
 * module still publishes the resources that Envoys run.
 */
export function createModuleRecords(options: ModuleRecordsOptions): ModuleRecords {
  const { api, namespace, modules, logger, clock } = options;
  const name = `gatewright-modules-${hash("sha256", options.controllerName).slice(0, 8)}`;
  const configMap = objectKey(namespace, name);
  const path = `${resourcePath({ group: "", version: "v1", plural: "configmaps", namespace })}/${name}`;
  const labels = { "app.kubernetes.io/managed-by": "gatewright" };
  const metadata = { name, namespace, labels, annotations: { [controllerAnnotation]: options.controllerName } };
  let stored: Readonly<Record<string, string>> = {};
  let isWriting = false;

  function update(): void {
    if (isWriting || !options.isLeader()) return;
    const data = Object.fromEntries([...modules.records()].map(([order, record]) => [order, JSON.stringify(record)]));
    if (deepEqual(data, stored)) return;
    isWriting = true;
    write(data).then(resume, (error: unknown) => {
      logger.warn({ configMap, err: error }, "the hashes of modules cannot be saved");
      clock.after(retryMs, resume);
    });
  }

  function resume(): void {
    isWriting = false;
    update();
  }

  async function write(data: typeof stored): Promise<void> {
    const isEmpty = Object.keys(data).length === 0;
    const answer = await api.request(
      isEmpty
        ? { method: "DELETE", path }
        : {
            method: "PATCH",
            path,
            query: { fieldManager: "gatewright", force: "true" },
            contentType: "application/apply-patch+yaml",
            body: { apiVersion: "v1", kind: "ConfigMap", metadata, data },
          },
    );
    if (!isSuccess(answer) && !(isEmpty && answer.status === 404)) throw new Error(apiFailure(answer));
    stored = data;
  }

  return {
    update,
    observe: (changes) => {
      for (const { kind, key, object } of changes) {
        if (kind !== "ConfigMap" || key !== configMap) continue;
        stored = object?.data ?? {};
        if (!options.isServing()) modules.restore(new Map(Object.entries(stored).flatMap(parseRecord)));
        update();
      }
    },
  };
}

function parseRecord([order, text]: readonly [string, string]): readonly [string, ModuleRecord][] {
  const { sha256, acceptsRouteConfig, startsThreads } = fieldsOf(parseJson(text));
  const record = {
    sha256: textOf(sha256),
    acceptsRouteConfig: acceptsRouteConfig === true,
    ...(startsThreads === true && { startsThreads }),
  };
  return /^[a-f0-9]{64}$/.test(record.sha256) ? [[order, record]] : [];
}
