// The certificate that all nodes share. A node presents it to ask for a certificate of its own. It gets no
// configuration with it.
import { type OperatorIdentity, proxyRenewalPeriod, type SecretData } from "../../../cluster/identity/index.ts";
import { nodesConfiguration } from "../../../core/ir/index.ts";
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../../cluster/kubernetes/index.ts";
import type { LeaderElection } from "../../../cluster/lease/index.ts";
import { controllerAnnotation } from "../../../core/kubernetes-facts/index.ts";
import {
  deepEqual,
  isRenewalDue,
  type Logger,
  messageOf,
  systemClock,
  type TimePeriod,
} from "../../../core/lib/index.ts";
import { type Change, objectKey } from "../../../core/store/index.ts";

/** The Secret with the shared certificate, which the mesh's DaemonSet mounts. */
const nodeSecretName = "gatewright-node";

export type SharedCertificateOptions = {
  readonly api: ApiServer;
  readonly identity: Pick<OperatorIdentity, "proxySecretData" | "onChange">;
  readonly election: Pick<LeaderElection, "isLeader" | "onChange">;
  readonly logger: Logger;
  readonly controllerName: string;
};

export type SharedCertificate = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Renews the certificate if that is due. Call it at each tick. */
  readonly renew: () => void;
  readonly close: () => void;
};

const retryMs = 5_000;

/** Keeps the Secret with the shared certificate in the DaemonSet's namespace. Only the leader writes and renews it. */
export function keepSharedCertificate(options: SharedCertificateOptions, namespace: string): SharedCertificate {
  const { identity, election, logger } = options;
  const secret = objectKey(namespace, nodeSecretName);
  let data: SecretData | undefined;
  /** Undefined until the certificate has been written, and while it is written again. */
  let validity: TimePeriod | undefined;
  let work = Promise.resolve();
  let cancel: (() => void) | undefined;
  let isClosed = false;

  async function write(): Promise<void> {
    cancel?.();
    if (isClosed || !election.isLeader()) return;
    validity = undefined;
    try {
      const before = data;
      const written = await applyNodeSecret(options, namespace, before);
      // If the watch has reported the Secret during the write, its report is newer and is kept.
      if (data === before) data = written;
      validity = proxyRenewalPeriod(written);
    } catch (error) {
      logger.warn({ secret, err: messageOf(error) }, "the nodes' shared certificate cannot be written; trying again");
      if (!isClosed) cancel = systemClock.after(retryMs, update);
    }
  }

  function update(): void {
    work = work.then(write);
  }

  identity.onChange(update);
  election.onChange(update);
  return {
    observe: (changes) => {
      for (const { kind, key, object } of changes) {
        if (kind !== "Secret" || key !== secret) continue;
        data = object?.data;
        update();
      }
    },
    renew: () => {
      if (validity !== undefined && isRenewalDue(validity, Date.now())) update();
    },
    close: () => {
      isClosed = true;
      cancel?.();
    },
  };
}

/** Writes the Secret, unless `existing` is still good. Returns its data; throws if the write fails. */
async function applyNodeSecret(
  { api, identity, controllerName }: SharedCertificateOptions,
  namespace: string,
  existing: SecretData | undefined,
): Promise<SecretData> {
  const data = await identity.proxySecretData(nodesConfiguration, existing);
  if (deepEqual({ ...existing, ...data }, existing)) return data;
  const metadata = {
    name: nodeSecretName,
    namespace,
    labels: { "app.kubernetes.io/managed-by": "gatewright" },
    annotations: { [controllerAnnotation]: controllerName },
  };
  const response = await api.request({
    method: "PATCH",
    path: resourcePath({ group: "", version: "v1", plural: "secrets", namespace, name: nodeSecretName }),
    query: { fieldManager: "gatewright", force: true },
    contentType: "application/apply-patch+yaml",
    body: { apiVersion: "v1", kind: "Secret", metadata, type: "Opaque", data },
  });
  if (!isSuccess(response)) throw new Error(apiFailure(response));
  return data;
}
