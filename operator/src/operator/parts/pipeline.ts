// Creates the operator's core: the reconciler, its xDS server, and the fetchers of modules and JWKS.
import { nodeClusterOf } from "../../core/ir/index.ts";
import { findClusterDomain } from "../../core/kubernetes-facts/index.ts";
import { findOutbound, systemClock } from "../../core/lib/index.ts";
import { createMeshKeyIssuer, type MeshKeyIssuer } from "../../mesh/keys/index.ts";
import { authorizeNode, certificateMethods } from "../../mesh/node-identity/kubernetes/index.ts";
import type { MeshNodeManager } from "../../mesh/nodes/index.ts";
import { createProviderStore, type ProviderStore } from "../../providers/index.ts";
import {
  type AdsServer,
  createAdsServer,
  createJwksMethods,
  createLogService,
  type EnvoyListing,
  type LogService,
} from "../../serve/ads/index.ts";
import type { Delivery, TryModule } from "../../serve/delivery/index.ts";
import { createReconciler, type Reconciler } from "../../serve/reconcile/index.ts";
import { checkExtension, scopeCollections } from "../../xds/index.ts";
import { createEnvoyPods, type EnvoyPods } from "../envoy-pods.ts";
import type { Prerequisites } from "../prerequisites.ts";
import { createOperatorDelivery } from "../module-delivery.ts";
import { isNamespaceScoped } from "../namespaces.ts";
import { settingsForNodes } from "../node-features.ts";
import type { OperatorOptions } from "../options.ts";
import type { RuntimeOf } from "../proxy-crashes.ts";
import { createSavedKeys, type SavedKeys } from "../saved-keys.ts";
import { peerViewHandlers } from "../peer-view.ts";

export type Pipeline = {
  readonly pods: EnvoyPods;
  readonly modules: Delivery;
  readonly savedKeys: SavedKeys;
  readonly providers: ProviderStore;
  readonly clusterDomain: string | undefined;
  readonly meshKeys: MeshKeyIssuer;
  readonly ads: AdsServer & EnvoyListing;
  readonly logs: LogService;
  readonly reconciler: Reconciler;
};

/** Calls into components that are created later. Nothing may use them before all components exist. */
export type LateBoundParts = {
  readonly isServing: () => boolean;
  readonly isLeader: () => boolean;
  readonly runtimeOf: RuntimeOf;
  readonly replaceKey: (gateway: string) => void;
  readonly tryModule: TryModule;
  readonly isViewCurrent: () => boolean;
  readonly isViewUntroubled: () => boolean;
  readonly meshEnvoys: MeshNodeManager["envoys"];
};

export async function createPipeline(
  options: OperatorOptions,
  prerequisites: Prerequisites,
  lateBound: LateBoundParts,
): Promise<Pipeline> {
  const { logger, controllerName, dashboardPort, meshNamespace } = options;
  const { api, namespace, identity, sessionKey } = prerequisites;
  const { isServing, isLeader } = lateBound;
  const pods = createEnvoyPods(lateBound.runtimeOf);
  const modules = createOperatorDelivery(
    options,
    prerequisites,
    { isServing, isLeader, podsOf: pods.podsOf },
    lateBound.tryModule,
  );
  const savedKeys: SavedKeys = createSavedKeys({
    ...options,
    api,
    namespace,
    isWanted: (id) => providers.isWanted(id),
    isLeader,
    clock: systemClock,
  });
  const providers = createProviderStore({ logger, memory: savedKeys });
  const clusterDomain = await findClusterDomain();
  const logs = createLogService();
  const meshKeys = createMeshKeyIssuer({ logger, clock: systemClock });
  const ads = createAdsServer({
    logger,
    authorize: authorizeNode,
    nodeClusterOf,
    openSecrets: meshKeys.open,
    collections: scopeCollections,
    ...modules.serving,
    methods: {
      ...modules.serving.methods,
      ...logs.methods,
      ...peerViewHandlers(lateBound.isViewUntroubled),
      ...createJwksMethods(providers.fetchKeys),
      ...(meshNamespace !== undefined && certificateMethods({ api, identity, namespace: meshNamespace, logger })),
    },
  });
  const reconciler = createReconciler({
    logger,
    settings: {
      controllerName,
      rootNamespace: namespace,
      ownClass: options.gatewayClass,
      sessionKey: sessionKey.value,
      adsPort: options.adsPort,
      ...settingsForNodes(options, logger),
      outbound: findOutbound(),
      ...(options.routeMetrics && { observation: {} }),
      ...(isNamespaceScoped(options) && { watchesSomeNamespaces: true }),
      ...(clusterDomain !== undefined && { clusterDomain }),
      ...(dashboardPort !== undefined && { observation: { logsToOperator: true } }),
    },
    checkExtension,
    startsFast: true,
    keepsClasses: true,
    isLeader,
    publisher: ads,
    modules,
    providers,
    readStatistics: (proxy, path) =>
      new Map(
        (isLeader() ? pods.podsOf(proxy) : []).flatMap(({ envoy, statistics }) =>
          statistics ? [[envoy, statistics(path)] as const] : [],
        ),
      ),
  });
  meshKeys.follow(reconciler);
  return { pods, modules, savedKeys, providers, clusterDomain, meshKeys, ads, logs, reconciler };
}
