import type { AdsServer } from "../../serve/ads/index.ts";
import type { Identity, SecretData } from "../../cluster/identity/index.ts";
import { nodesConfiguration } from "../../core/ir/index.ts";
import { createListWatch, type ListWatch, type Namespaces } from "../../cluster/kubernetes/index.ts";
import type { LeaderElection } from "../../cluster/lease/index.ts";
import { type Logger, messageOf, systemClock } from "../../core/lib/index.ts";
import { meshPodSelector } from "../../cluster/discovery/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { type Change, objectKey } from "../../core/store/index.ts";
import { withPods } from "../../xds/index.ts";
import { applyNodeSecret, nodeSecretName, type NodeSecretOptions } from "./node-secret.ts";
import { createPodAddresses } from "./pod-addresses.ts";
import { createNodeCount, notInstalled } from "./mesh-pods.ts";

export type NodesOptions = NodeSecretOptions & {
  /** Where the DaemonSet runs. Undefined: it is not installed. */
  readonly meshNamespace?: string;
  readonly namespaces: Namespaces;
  readonly identity: Pick<Identity, "onChange">;
  readonly election: Pick<LeaderElection, "isLeader" | "onChange">;
  readonly reconciler: Pick<Reconciler, "onRound" | "needsPods" | "countMeshNodes">;
  readonly ads: Pick<AdsServer, "publish" | "tailor">;
  readonly logger: Logger;
};

/** What the nodes' proxies need from the cluster: a certificate, and the addresses of pods. */
export type Nodes = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Resolves when the pods are listed, if they are needed. */
  readonly synced: () => Promise<void>;
  readonly close: () => void;
};

const retryMs = 5_000;
const renewalMs = 3_600_000;

export function createNodes(options: NodesOptions): Nodes | undefined {
  if (options.meshNamespace === undefined) {
    options.reconciler.countMeshNodes(notInstalled);
    return undefined;
  }
  const count = countNodes(options, options.meshNamespace);
  const secret = keepSecret(options, options.meshNamespace);
  const pods = watchPods(options);
  // While the mesh is disabled, nodes must still get a response: it makes them ready, and removes the listeners that they have.
  options.ads.publish(nodesConfiguration, []);
  return {
    observe: secret.observe,
    synced: () => pods.synced().then(count.synced),
    close: () => {
      secret.close();
      pods.close();
      count.close();
    },
  };
}

function keepSecret(options: NodesOptions, namespace: string): Omit<Nodes, "synced"> {
  const { identity, election, logger } = options;
  const secret = objectKey(namespace, nodeSecretName);
  let data: SecretData | undefined;
  let work = Promise.resolve();
  let cancel: (() => void) | undefined;
  let isClosed = false;

  async function write(): Promise<void> {
    cancel?.();
    if (isClosed || !election.isLeader()) return;
    let pauseMs = renewalMs;
    try {
      const before = data;
      const written = await applyNodeSecret(options, namespace, before);
      // What the watch has reported meanwhile is newer.
      if (data === before) data = written;
    } catch (error) {
      logger.warn({ secret, err: messageOf(error) }, "the certificate of the nodes cannot be written; trying again");
      pauseMs = retryMs;
    }
    if (!isClosed) cancel = systemClock.after(pauseMs, update);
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
    close: () => {
      isClosed = true;
      cancel?.();
    },
  };
}

function countNodes({ api, logger, reconciler }: NodesOptions, namespace: string): Omit<Nodes, "observe"> {
  const onEvents = createNodeCount(namespace, systemClock, reconciler.countMeshNodes);
  const listed = Promise.withResolvers<void>();
  const watch = createListWatch({
    api,
    logger,
    path: `/api/v1/namespaces/${namespace}/pods`,
    name: "Pod of the mesh",
    selectors: { labelSelector: meshPodSelector },
    onEvents,
    onState: () => {
      if (!watch.state().isListed) return;
      // An empty list has no events.
      onEvents([]);
      listed.resolve();
    },
  });
  return { synced: () => listed.promise, close: watch.close };
}

/** Only consumer routes need pods, so the watch runs only while they are allowed. */
function watchPods({ api, namespaces, logger, reconciler, ads }: NodesOptions): Omit<Nodes, "observe"> {
  const onEvents = createPodAddresses((node, pods) =>
    ads.tailor(nodesConfiguration, node, pods && ((listener) => withPods(listener, pods))),
  );
  const listed = Promise.withResolvers<void>();
  let watch: ListWatch | undefined;

  function onState(): void {
    if (watch?.state().isListed !== false) listed.resolve();
  }

  const unsubscribe = reconciler.onRound(() => {
    if (reconciler.needsPods())
      watch ??= namespaces.watch({ api, logger, path: "/api/v1/pods", name: "Pod", onEvents, onState });
    else if (watch !== undefined) {
      watch.close();
      onEvents([...watch.keys()].map((key) => ({ kind: "gone", key })));
      watch = undefined;
    }
    onState();
  });
  return {
    synced: () => listed.promise,
    close: () => {
      unsubscribe();
      watch?.close();
    },
  };
}
