// Generates a Secret that all replicas share, and restores it when it is deleted.
//
// Every replica restores it, since a replica that started before the leader had restored it would generate another
// value, and end all sessions. The chart cannot generate it: Argo CD renders without `lookup` and would get a new value
// at each sync, and rendered manifests would put it into Git. A Job would need its own account, and a hook for each
// deployment tool.
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../cluster/kubernetes/index.ts";
import type { EventRecorder } from "../cluster/writer/index.ts";
import { type Clock, fieldsOf, type Logger, Sensitive, textOf } from "../core/lib/index.ts";
import { type Change, objectKey } from "../core/store/index.ts";

/** A Secret with one random value, in the operator's namespace. */
export type GeneratedSecret = {
  readonly name: string;
  readonly entry: string;
  readonly minBytes: number;
  readonly generate: () => Buffer;
};

export type SecretValue = {
  /** The value, in Base64. */
  readonly value: Sensitive;
  /** Whether the operator has created the Secret. If not, the administrator supplies it, and we never write it. */
  readonly isOurs: boolean;
  readonly uid: string;
  readonly resourceVersion: string;
};

const managedBy = "app.kubernetes.io/managed-by";

/**
 * Reads the Secret. If it is missing, creates it with the last value, or with a new one if there is none. It does not
 * create it if the administrator had supplied it.
 */
export async function readOrCreateSecret(
  api: ApiServer,
  namespace: string,
  { name, entry, minBytes, generate }: GeneratedSecret,
  last?: SecretValue,
): Promise<SecretValue> {
  const secrets = { group: "", version: "v1", plural: "secrets", namespace };
  const read = () => api.request({ method: "GET", path: resourcePath({ ...secrets, name }) });
  let response = await read();
  if (response.status === 404) {
    if (last?.isOurs === false) return last;
    const metadata = { name, namespace, labels: { [managedBy]: "gatewright" } };
    const data = { [entry]: last?.value.reveal() ?? generate().toString("base64") };
    const body = { apiVersion: "v1", kind: "Secret", metadata, immutable: true, data };
    response = await api.request({ method: "POST", path: resourcePath(secrets), body });
    // Another replica was faster.
    if (response.status === 409) response = await read();
  }
  const secret = `Secret ${namespace}/${name}`;
  if (!isSuccess(response)) throw new Error(`${secret} cannot be read or created: ${apiFailure(response)}`);
  const { data, metadata } = fieldsOf(response.body);
  const value = textOf(fieldsOf(data)[entry]);
  if (Buffer.from(value, "base64").length < minBytes)
    throw new Error(
      `${secret} needs an entry "${entry}" of at least ${minBytes} bytes; delete it to have a new one created`,
    );
  const { labels, uid, resourceVersion } = fieldsOf(metadata);
  return {
    value: new Sensitive(value),
    isOurs: fieldsOf(labels)[managedBy] === "gatewright",
    uid: textOf(uid),
    resourceVersion: textOf(resourceVersion),
  };
}

export type SecretKeeperOptions = {
  readonly api: ApiServer;
  readonly namespace: string;
  readonly events: Pick<EventRecorder, "tell">;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type WatchedSecret = GeneratedSecret & {
  /** What the operator has read at its start. */
  readonly initial?: SecretValue;
  /** A Service in the operator's namespace. The Secret is needed only while that Service exists. */
  readonly neededBy?: string;
  readonly onChange?: (value: Sensitive) => void;
};

export type SecretKeeper = {
  readonly observe: (changes: readonly Change[]) => void;
  readonly close: () => Promise<void>;
};

const retryMs = 5_000;

/** Watches a Secret, and restores it when it is deleted. */
export function createSecretKeeper(options: SecretKeeperOptions, watched: WatchedSecret): SecretKeeper {
  const { api, namespace, events, logger, clock } = options;
  const secret = objectKey(namespace, watched.name);
  const service = watched.neededBy && objectKey(namespace, watched.neededBy);
  let last = watched.initial;
  let isNeeded = service === undefined;
  let isClosed = false;
  let work = Promise.resolve();
  let cancelRetry: (() => void) | undefined;

  function update(): void {
    work = work.then(reconcileSecret).catch((error: unknown) => {
      logger.error({ secret, err: error }, "the Secret cannot be used; its last value stays in effect");
      if (!isClosed) cancelRetry = clock.after(retryMs, update);
    });
  }

  // Reads the Secret from the API server. A watch event only prompts this, because our watch drops the data of Secrets
  // that no object refers to.
  async function reconcileSecret(): Promise<void> {
    cancelRetry?.();
    if (!isNeeded || isClosed) return;
    const before = last;
    const found = await readOrCreateSecret(api, namespace, watched, before);
    if (found === before) return logger.warn({ secret }, "the Secret is deleted; its last value stays in effect");
    last = found;
    if (before === undefined) return;
    if (!found.value.equals(before.value)) {
      logger.warn({ secret }, "the Secret has a new value");
      watched.onChange?.(found.value);
    } else if (found.isOurs && found.uid !== before.uid) reportRestored(found);
  }

  function reportRestored({ uid, resourceVersion }: SecretValue): void {
    const note = "The Secret was deleted, so its last content was restored";
    logger.warn({ secret }, "the Secret was deleted, and has been restored with its last content");
    events.tell(
      { apiVersion: "v1", kind: "Secret", key: secret, uid, resourceVersion },
      { type: "Warning", action: "RestoreSecret", reason: "SecretRestored", note },
    );
  }

  // Check once even without a watch event: there is none if the Secret was deleted before the watch began.
  if (isNeeded) cancelRetry = clock.after(retryMs, update);

  return {
    observe: (changes) => {
      for (const { kind, key, object } of changes) {
        const isService = kind === "Service" && key === service;
        if (isService) isNeeded = object !== undefined;
        if (isService || (kind === "Secret" && key === secret)) update();
      }
    },
    close: async () => {
      isClosed = true;
      cancelRetry?.();
      await work;
    },
  };
}
