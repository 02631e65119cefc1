import { isIP } from "node:net";
import { imageUser } from "../../cluster/infra/index.ts";
import { absoluteName } from "../../core/kubernetes-facts/index.ts";
import { systemClock } from "../../core/lib/index.ts";
import type { TryModule } from "../../serve/delivery/index.ts";
import { createHeldRuntimes } from "../held-runtimes.ts";
import { createMeshNodeManager, type MeshNodeManager } from "../../mesh/nodes/index.ts";
import type { OperatorOptions } from "../options.ts";
import { createPodTestLoader } from "../pod-trials.ts";
import { createProxies, type Proxies } from "../proxies.ts";
import type { Replica } from "./replica.ts";
import type { Writers } from "./writers.ts";

/** The operator's components that manage Envoy pods: of Gateways, of mesh nodes, and for test loads of modules. */
export type Workloads = {
  readonly tryInPod: TryModule;
  readonly runtimes: ReturnType<typeof createHeldRuntimes>;
  readonly proxies: Proxies;
  /** Undefined if the mesh is not installed. */
  readonly nodes: MeshNodeManager | undefined;
};

export function createWorkloads(options: OperatorOptions, replica: Replica, { applier }: Writers): Workloads {
  const { api, namespace, namespaces, adsName, clusterDomain, discovery, identity, election } = replica;
  const { ads, modules, reconciler } = replica;
  const adsHost = absoluteName(adsName, clusterDomain);
  // By default, the operator's pod sets no `runAsUser`. So if it runs in a cluster as a different user than its image
  // specifies, the platform assigns a user to each pod, as OpenShift does.
  const assignsUsers =
    options.assignedUsers !== false && clusterDomain !== undefined && process.getuid?.() !== imageUser;
  const {
    agentImage: image,
    adsPort,
    env: { POD_NAME: name, POD_UID: uid },
  } = options;
  const tryInPod: TryModule = createPodTestLoader({
    ...options,
    api,
    namespace,
    identity,
    operator: image === undefined ? undefined : { image, adsName, adsHost, adsPort },
    owner: name === undefined || uid === undefined ? undefined : { name, uid },
    assignsUsers,
    deploymentOf: (gateway) => reconciler.ir.proxies.get(gateway)?.deployment,
    clock: systemClock,
  });
  const runtimes = createHeldRuntimes({ ...options, trials: modules.trials, podSpecOf: applier.podSpec });
  const proxies = createProxies({
    hold: runtimes.apply,
    reconciler,
    applier,
    identity,
    isLeader: election.isLeader,
    crdHasRoutability: () => discovery.hasField("Gateway.status.addresses.routability"),
    controllerName: options.controllerName,
    ads: {
      name: adsName,
      host: adsHost,
      port: options.adsPort,
      // This address has the primary IP family of Services, which pods share.
      prefersIPv6: isIP(options.env["KUBERNETES_SERVICE_HOST"] ?? "") === 6,
    },
    assignsUsers,
    commonLabels: options.commonLabels,
    logger: options.logger,
    ...(options.proxyImage !== undefined && { image: options.proxyImage }),
    ...(options.agentImage !== undefined && { agentImage: options.agentImage }),
  });
  const nodes = createMeshNodeManager({
    ...options,
    api,
    namespaces,
    identity,
    election,
    reconciler,
    ads,
  });
  return { tryInPod, runtimes, proxies, nodes };
}
