// Caches the Services, workloads, Secret and pods of each Gateway's proxies, from watches and write responses.
import type { DaemonSet, Deployment } from "@gatewright/crd-types/apps/v1";
import type { Pod, PodSpec, Secret, Service } from "@gatewright/crd-types/core/v1";
import { isOlderVersion, type ObjectEvent, type RawObject } from "../../../kubernetes/index.ts";
import { compareText, deepEqual } from "../../../../core/lib/index.ts";
import { selectorMismatch } from "../../../../core/kubernetes-facts/index.ts";
import {
  creatingController,
  gatewayLabel,
  isManagedObject,
  type ManagedObject,
  type ManagedObjectKind,
  managedRef,
  owningGateway,
} from "../apply/object.ts";
import {
  type EnvoyPodState,
  envoyPodStateOf,
  type ObservedEnvoys,
  obstaclesOfDaemonSet,
  obstaclesOfDeployment,
} from "./obstacles.ts";
import { podFailure } from "./proxy-state.ts";
import { daemonSetState, deploymentState, hostPortsOf, isWorkloadKind, type Workload } from "./workload.ts";

export type ObservedProxies = {
  readonly get: (ref: string) => ManagedObject | undefined;
  /** A Service, by `namespace/name`. */
  readonly service: (key: string) => Service | undefined;
  /** References of the objects that a Gateway owns. */
  readonly ownedBy: (gateway: string) => readonly string[];
  readonly gateways: () => Iterable<string>;
  /** The objects that show the state of a Gateway. */
  readonly partsOf: (gateway: string) => ProxyParts;
  readonly podSpecOf: (gateway: string) => PodSpec | undefined;
  /** Processes events of a list or a watch. Calls `onChange` for each affected Gateway. */
  readonly take: (kind: ManagedObjectKind, events: readonly ObjectEvent[], origin?: "watch") => void;
  readonly takeResponse: (kind: string, object: ManagedObject) => void;
  readonly forget: (ref: string) => void;
  readonly takePods: (events: readonly ObjectEvent[]) => void;
};

type ProxyParts = {
  /** Sorted by name. */
  readonly services: readonly Service[];
  /** The Gateway's Deployments and DaemonSets, oldest first. There are two while one replaces the other. */
  readonly workloads: readonly Workload[];
  readonly secret?: Secret;
  /** Problems of pods. */
  readonly troubles: readonly string[];
  /**
   * Says which Services select none of the ready pods, for example because an admission policy has added to their
   * selectors.
   */
  readonly strayServices: readonly string[];
  readonly readyPods: readonly ReadyPod[];
  readonly envoys: ObservedEnvoys;
  /**
   * The paths at which every Envoy has a volume, sorted. Envoys that start or drain count too, since they get the same
   * configuration.
   */
  readonly mountPaths: readonly string[] | undefined;
};

export type ReadyPod = { readonly node: string; readonly hostPorts: readonly number[]; readonly hostNetwork: boolean };

type PodFacts = {
  readonly trouble: string | undefined;
  readonly ready: ReadyPod | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly envoy: EnvoyPodState | undefined;
  readonly mountPaths: readonly string[] | undefined;
};

/** The paths at which a pod's Envoy has volumes. Undefined for a pod that has ended. */
const mountPathsOf = ({ spec, status }: Pod): readonly string[] | undefined =>
  status?.phase === "Succeeded" || status?.phase === "Failed"
    ? undefined
    : spec?.containers.find(({ name }) => name === "envoy")?.volumeMounts?.map(({ mountPath }) => mountPath);

function commonMountPaths(pods: readonly PodFacts[]): readonly string[] | undefined {
  const lists = pods.map(({ mountPaths }) => mountPaths).filter((list) => list !== undefined);
  return lists[0]?.filter((path) => lists.every((list) => list.includes(path))).toSorted();
}

const readyPodOf = ({ spec }: Pod): ReadyPod => ({
  node: spec?.nodeName ?? "",
  hostPorts: hostPortsOf(spec),
  hostNetwork: spec?.hostNetwork === true,
});

const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, status: conditionStatus }) => type === "Ready" && conditionStatus === "True") ===
  true;

/**
 * Ignores objects of other controllers. `onAheadOfWatch` gets each object for which a response was ahead of the watch.
 */
export function createObservedProxies(
  controllerName: string,
  onChange: (gateway: string) => void,
  onAheadOfWatch: (ref: string) => void,
): ObservedProxies {
  const objects = new Map<string, ManagedObject>();
  /** Keyed by Gateway. */
  const refsByGateway = new Map<string, Set<string>>();
  /**
   * Keyed by `podGroupKeyOf` the pod, then by the pod's key. The Gateway does not own its pods, so we find them by the
   * label that they share with its workload.
   */
  const pods = new Map<string, Map<string, PodFacts>>();
  const gatewayOfGroup = new Map<string, string>();

  const isOfOtherController = (object: ManagedObject | undefined): boolean =>
    object !== undefined && (creatingController(object) ?? controllerName) !== controllerName;

  function storeObject(ref: string, found: ManagedObject | undefined): void {
    const before = objects.get(ref);
    const object = isOfOtherController(found) ? undefined : found;
    if (object === undefined) objects.delete(ref);
    else objects.set(ref, object);
    const [previous, next] = [before && owningGateway(before), object && owningGateway(object)];
    if (previous !== undefined && previous !== next) removeFromGroup(refsByGateway, previous, ref);
    if (next !== undefined) refsByGateway.getOrInsertComputed(next, () => new Set()).add(ref);
    const group = podGroupKeyOf(object);
    if (next !== undefined && group !== undefined && isWorkloadKind(ref.slice(0, ref.indexOf(" "))))
      gatewayOfGroup.set(group, next);
    dropGroupIfUnused(podGroupKeyOf(before));
    for (const gateway of new Set([previous, next])) if (gateway !== undefined) onChange(gateway);
  }

  /** Whether we know a later version, as when the watch lags behind a response, or a response behind the watch. */
  function isOutdated(ref: string, { metadata }: ManagedObject): boolean {
    const known = objects.get(ref)?.metadata;
    return metadata.uid === known?.uid && isOlderVersion(metadata.resourceVersion, known?.resourceVersion) === true;
  }

  function dropGroupIfUnused(group = ""): void {
    if (!refsByGateway.has(gatewayOfGroup.get(group) ?? "")) gatewayOfGroup.delete(group);
  }

  function storePod(key: string, pod: Pod | undefined): void {
    const group = podGroupKeyOf(pod);
    for (const [other, members] of pods)
      if (other !== group && members.has(key)) {
        removeFromGroup(pods, other, key);
        notifyGroup(other);
      }
    if (pod === undefined || group === undefined) return;
    const members = pods.getOrInsertComputed(group, () => new Map<string, PodFacts>());
    const facts = {
      trouble: podFailure(pod),
      ready: isReady(pod) ? readyPodOf(pod) : undefined,
      labels: pod.metadata.labels ?? {},
      envoy: envoyPodStateOf(key, pod),
      mountPaths: mountPathsOf(pod),
    };
    const hasChanged = !deepEqual(members.get(key), facts);
    members.set(key, facts);
    if (hasChanged) notifyGroup(group);
  }

  function notifyGroup(group: string): void {
    const gateway = gatewayOfGroup.get(group);
    if (gateway !== undefined) onChange(gateway);
  }

  function partsOf(gateway: string): ProxyParts {
    const parts = (kind: string) =>
      [...(refsByGateway.get(gateway) ?? [])]
        .filter((each) => each.startsWith(`${kind} `))
        .toSorted()
        .map((ref) => objects.get(ref));
    const [deployments, daemonSets] = [
      parts("Deployment").filter(isDeployment),
      parts("DaemonSet").filter(isDaemonSet),
    ];
    const [secret] = parts("Secret");
    const members = [...(pods.get(podGroupKeyOf(deployments[0] ?? daemonSets[0]) ?? "")?.values() ?? [])];
    const services = parts("Service").filter(isService);
    const readyLabels = members.flatMap(({ ready, labels }) => (ready ? [labels] : []));
    return {
      services,
      strayServices: services.flatMap(({ metadata, spec }) => {
        const why = selectorMismatch(spec?.selector, readyLabels);
        return why === undefined ? [] : `Service ${metadata.name} selects no Envoy, so no client can connect: ${why}`;
      }),
      workloads: [...deployments.map(deploymentState), ...daemonSets.map(daemonSetState)].toSorted((left, right) =>
        compareText(left.createdAt, right.createdAt),
      ),
      ...(isSecret(secret) && { secret }),
      troubles: members.flatMap(({ trouble }) => trouble ?? []),
      readyPods: members.flatMap(({ ready }) => ready ?? []),
      envoys: {
        pods: members.flatMap(({ envoy }) => envoy ?? []),
        obstacles: [...deployments.flatMap(obstaclesOfDeployment), ...daemonSets.flatMap(obstaclesOfDaemonSet)],
      },
      mountPaths: commonMountPaths(members),
    };
  }

  return {
    get: (ref) => objects.get(ref),
    service: (key) => {
      const service = objects.get(`Service ${key}`);
      return isService(service) ? service : undefined;
    },
    ownedBy: (gateway) => [...(refsByGateway.get(gateway) ?? [])],
    gateways: () => refsByGateway.keys(),
    partsOf,
    podSpecOf: (gateway) => {
      const workload = objects.get(
        [...(refsByGateway.get(gateway) ?? [])].find((ref) => /^(Deployment|DaemonSet) /.test(ref)) ?? "",
      );
      return isDeployment(workload) ? workload.spec?.template?.spec : undefined;
    },
    take: ({ kind }, events, origin) => {
      for (const event of events) {
        const ref = `${kind} ${event.key}`;
        const object = event.kind === "present" && isManagedObject(event.object) ? event.object : undefined;
        // A list always counts: after a restore of etcd, it brings objects with lower versions than we know.
        if (object === undefined || origin !== "watch" || !isOutdated(ref, object)) storeObject(ref, object);
        else onAheadOfWatch(ref);
      }
    },
    takeResponse: (kind, object) => {
      const ref = managedRef(kind, object.metadata.namespace, object.metadata.name);
      if (isOutdated(ref, object)) return;
      onAheadOfWatch(ref);
      storeObject(ref, object);
    },
    forget: (ref) => {
      if (objects.has(ref)) onAheadOfWatch(ref);
      storeObject(ref, undefined);
    },
    takePods: (events) => {
      for (const event of events)
        storePod(event.key, event.kind === "present" && isPod(event.object) ? event.object : undefined);
    },
  };
}

function removeFromGroup(
  groups: Map<string, { delete: (key: string) => boolean; size: number }>,
  group: string,
  key: string,
): void {
  const members = groups.get(group);
  members?.delete(key);
  if (members?.size === 0) groups.delete(group);
}

// Only narrows the type: the API server has already validated its objects, and their path determines the kind.
const isService = (object: ManagedObject | undefined): object is ManagedObject & Service => object !== undefined;
const isDeployment = (object: ManagedObject | undefined): object is ManagedObject & Deployment => object !== undefined;
const isDaemonSet = (object: ManagedObject | undefined): object is ManagedObject & DaemonSet => object !== undefined;
const isSecret = (object: ManagedObject | undefined): object is ManagedObject & Secret => object !== undefined;
const isPod = (object: RawObject): object is RawObject & Pod => "status" in object;

/**
 * The key that links a workload to its pods: `namespace/` and the value of their label with the Gateway's name. It may
 * differ from the Gateway's key, since long names are shortened in labels.
 */
const podGroupKeyOf = (object: ManagedObject | Pod | undefined): string | undefined => {
  const { namespace, labels } = object?.metadata ?? {};
  return labels?.[gatewayLabel] === undefined ? undefined : `${namespace}/${labels[gatewayLabel]}`;
};
