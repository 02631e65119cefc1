// The operator's support for the mesh's DaemonSet: its shared certificate, the count of nodes, and pod addresses.
import type { Pod } from "@gatewright/crd-types/core/v1";
import type { AdsServer } from "../../serve/ads/index.ts";
import { nodesConfiguration } from "../../core/ir/index.ts";
import { createListWatch, type ListWatch, type WatchedNamespaces } from "../../cluster/kubernetes/index.ts";
import { systemClock } from "../../core/lib/index.ts";
import { meshPodOf, meshPodSelector } from "../../cluster/discovery/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import type { Change } from "../../core/store/index.ts";
import { podMatcherAdaptation } from "../../xds/index.ts";
import { keepSharedCertificate, type SharedCertificateOptions } from "../node-identity/kubernetes/index.ts";
import { createPodAddressTracker } from "./pod-addresses.ts";
import { createNodeCounter, isPod, meshNotInstalled } from "./mesh-pods.ts";
import { nodeProbesOf, pollNodeReports } from "./node-reports.ts";

export type MeshNodeManagerOptions = SharedCertificateOptions & {
  /** The namespace of the mesh's DaemonSet. Undefined if it is not installed. */
  readonly meshNamespace?: string;
  readonly namespaces: WatchedNamespaces;
  readonly reconciler: Pick<Reconciler, "onRound" | "needsPods" | "countMeshNodes" | "translation" | "reportNodes">;
  readonly ads: Pick<AdsServer, "publish" | "adapt" | "reauthorize">;
};

export type MeshNodeManager = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Resolves when the pods are listed, if they are needed. */
  readonly synced: () => Promise<void>;
  /** The Envoys whose pods are not being deleted. Each has the name of its node. */
  readonly envoys: () => readonly { readonly nodeId: string; readonly isReady: boolean }[];
  /** Renews the nodes' shared certificate if that is due. */
  readonly renew: () => void;
  readonly close: () => void;
};

/** How long a node keeps its xDS stream after its certificate has stopped being accepted. */
const reauthorizeMs = 10_000;

export function createMeshNodeManager(options: MeshNodeManagerOptions): MeshNodeManager | undefined {
  if (options.meshNamespace === undefined) {
    options.reconciler.countMeshNodes(meshNotInstalled);
    return undefined;
  }
  const count = watchMeshPods(options, options.meshNamespace);
  const secret = keepSharedCertificate(options, options.meshNamespace);
  const pods = watchPodAddresses(options);
  // Publish an empty configuration, so that nodes get a response even while the mesh is disabled. It makes them ready,
  // and removes any listeners that they still have.
  options.ads.publish(nodesConfiguration, []);
  const timer = setInterval(() => options.ads.reauthorize(nodesConfiguration), reauthorizeMs).unref();
  return {
    observe: secret.observe,
    renew: secret.renew,
    synced: () => pods.synced().then(count.synced),
    envoys: count.envoys,
    close: () => {
      clearInterval(timer);
      secret.close();
      pods.close();
      count.close();
    },
  };
}

function watchMeshPods(options: MeshNodeManagerOptions, namespace: string): Omit<MeshNodeManager, "observe" | "renew"> {
  const { api, logger, reconciler } = options;
  const count = createNodeCounter(namespace, systemClock, reconciler.countMeshNodes);
  const pods = new Map<string, Pod>();
  const stopPolling = pollNodeReports({ reconciler, testers: () => nodeProbesOf(pods.values()), clock: systemClock });
  const listed = Promise.withResolvers<void>();
  const watch = createListWatch({
    api,
    logger,
    path: `/api/v1/namespaces/${namespace}/pods`,
    name: "Pod of the mesh",
    selectors: { labelSelector: meshPodSelector },
    onEvents: (events) => {
      count(events);
      for (const event of events) {
        if (event.kind === "present" && isPod(event.object)) pods.set(event.key, event.object);
        else pods.delete(event.key);
      }
    },
    onState: () => {
      if (!watch.state().isListed) return;
      // An empty list of pods brings no events, so this triggers the first count.
      count([]);
      listed.resolve();
    },
  });
  return {
    synced: () => listed.promise,
    envoys: () =>
      [...pods.values()]
        .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
        .map(meshPodOf)
        .flatMap(({ node, role, isReady }) => (role === "test" ? [] : [{ nodeId: node, isReady }])),
    close: () => {
      stopPolling();
      watch.close();
    },
  };
}

/** Gives each node's Envoy the addresses of its pods. The watch runs only while consumer routes are allowed. */
function watchPodAddresses({
  api,
  namespaces,
  logger,
  reconciler,
  ads,
}: MeshNodeManagerOptions): Pick<MeshNodeManager, "synced" | "close"> {
  const onEvents = createPodAddressTracker((node, pods) =>
    ads.adapt(node, "pods", pods === undefined ? [] : [podMatcherAdaptation(pods)]),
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
