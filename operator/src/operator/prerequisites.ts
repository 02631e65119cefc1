import { createDiscovery, type Discovery } from "../cluster/discovery/index.ts";
import type { OperatorIdentity } from "../cluster/identity/index.ts";
import type { ApiServer } from "../cluster/kubernetes/index.ts";
import { isStoredKind, storedKinds } from "../core/store/index.ts";
import { webhookServerName } from "../serve/admission/index.ts";
import { abortable } from "./abortable.ts";
import { loadOperatorIdentity } from "./authority.ts";
import { waitForCluster } from "./connect.ts";
import { waitForConsent } from "./consent-gate.ts";
import type { SecretValue } from "./generated-secret.ts";
import type { OperatorOptions } from "./options.ts";
import { retryAtStart } from "./retry-at-start.ts";
import { ensureSessionKey } from "./session-key.ts";

/** What the operator gets at its start, before it can create its other parts and watch the cluster. */
export type Prerequisites = {
  readonly api: ApiServer;
  readonly namespace: string;
  readonly adsName: string;
  readonly identity: OperatorIdentity;
  readonly sessionKey: SecretValue;
  readonly discovery: Discovery;
};

/** Gets what the start is waiting for. `isForPerson`: only an administrator can end the wait. */
export type OnStartStep = (doing: string, isForPerson?: boolean) => void;

export async function loadPrerequisites(
  options: OperatorOptions,
  onStep: OnStartStep,
  signal: AbortSignal,
): Promise<Prerequisites | undefined> {
  const cluster = await waitForCluster(options, signal);
  if (signal.aborted) return undefined;
  const { api } = cluster;
  const namespace = options.namespace ?? cluster.namespace ?? options.defaultNamespace;
  const adsName = options.adsName ?? `gatewright.${namespace}.svc`;
  const discovery = createDiscovery({
    api,
    kinds: Object.keys(storedKinds)
      .filter(isStoredKind)
      .filter((kind) => options.clusterTrustBundles || kind !== "ClusterTrustBundle"),
    logger: options.logger,
    intervalMs: options.discoveryIntervalMs,
  });
  // Discovery runs while the CA is read: it mostly waits for the API server, whereas certificates mostly need the CPU.
  const discovered = discovery.start();
  try {
    onStep("checking whether the upgrade needs consent");
    await abortable(waitForConsent({ ...options, api, namespace, onWait: onStep, signal }), signal);
    if (signal.aborted) throw signal.reason;
    onStep("reading the CA");
    const serverNames = [...new Set([adsName, webhookServerName(namespace)])];
    const identity = await loadOperatorIdentity(options, api, { namespace, serverNames }, signal);
    const sessionKey = await ensureSessionKey(retryAtStart(api, { logger: options.logger, signal }), namespace);
    onStep("discovering kinds");
    await abortable(discovered, signal);
    if (!signal.aborted) return { api, namespace, adsName, identity, sessionKey, discovery };
  } catch (error) {
    discovery.close();
    throw error;
  }
  discovery.close();
  return undefined;
}
