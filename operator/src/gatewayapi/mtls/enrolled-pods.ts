// Finds the "enrolled" pods, those that a Service with mTLS selects, and resolves the target ports of each.
import type { Pod } from "@gatewright/crd-types/core/v1";
import { type EnrolledPodPort, nodesConfiguration, serverNameOf } from "../../core/ir/index.ts";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import type { Store } from "../../core/store/index.ts";
import { createSelectorMatcher, type PodSelector, selectorKey } from "../backends/index.ts";
import type { EnrolledPort } from "../enrolment.ts";
import { filtersAtPort, type ServiceFilters } from "../filters/index.ts";
import type { Enrolments } from "./enrolments.ts";

type EnrolledPod = {
  readonly node: string;
  /** Whether the pod uses the host's network, where packet rules cannot tell its traffic from the node's. */
  readonly isOnHost: boolean;
  /**
   * The pod's ports with mTLS, at least one. If `rival` is set, it says why the pod's port is not served for that
   * Service.
   */
  readonly ports: readonly (EnrolledPodPort & { readonly rival?: string })[];
};

export type EnrolledPods = Table<EnrolledPod>;

type PortClaim = { readonly enrolled: EnrolledPort; readonly targetPort: number; readonly guards: readonly string[] };

export function createEnrolledPods(
  graph: Graph,
  { objects }: Store,
  { ports, trust }: Enrolments,
  serviceFilters: Table<ServiceFilters>,
): EnrolledPods {
  const match = createSelectorMatcher(graph, ports, selectorOf);
  const bySelector = graph.index("enrolledPortsBySelector", ports, (port) =>
    [selectorOf(port) ?? []].flat().map(selectorKey),
  );

  const guardsOf = ({ service, port, carries }: EnrolledPort): readonly string[] =>
    carries === "requests"
      ? filtersAtPort(serviceFilters, { kind: "Service", key: service, port }).flatMap(({ key, isGuard }) =>
          isGuard ? [key] : [],
        )
      : [];

  return graph.map("enrolledPods", {
    from: objects.Pod,
    compute: (pod, key): EnrolledPod | undefined => {
      if (trust.get(nodesConfiguration) === undefined) return undefined;
      const claims = match({ namespace: namespaceOf(key), labels: pod.metadata.labels ?? {} })
        .flatMap((selector) => [...(bySelector.get(selector) ?? [])])
        .toSorted()
        .flatMap((port) => ports.get(port) ?? [])
        .flatMap((enrolled): readonly PortClaim[] => {
          const targetPort = portNumberOf(enrolled.targetPort, pod);
          return targetPort === undefined ? [] : [{ enrolled, targetPort, guards: guardsOf(enrolled) }];
        });
      if (claims.length === 0) return undefined;
      const isReady = pod.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? true;
      return {
        node: pod.spec?.nodeName ?? "",
        isOnHost: pod.spec?.hostNetwork === true,
        ports: claims.map((claim) => {
          const { enrolled, targetPort } = claim;
          const sharing = claims.filter((other) => other.targetPort === targetPort);
          const conflict =
            serviceAccountOf(pod) === undefined
              ? `Pod ${key} is static, so it has no identity`
              : conflictOf(claim, sharing);
          return {
            service: enrolled.service,
            port: enrolled.port,
            targetPort,
            refusesPlaintext: enrolled.refusesPlaintext && enrolled.step === "enforced",
            ...(conflict === undefined
              ? { serverName: serverNameOf(enrolled, enrolled.carries) }
              : { rival: conflict }),
            ...(isReady && pod.metadata.deletionTimestamp === undefined && { isReady }),
          };
        }),
      };
    },
  });
}

/**
 * The ServiceAccount of a pod. Only a static pod has none. A kubelet may create such a pod in any namespace and with
 * any labels, so its node must get no key for it.
 * https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#noderestriction
 */
export const serviceAccountOf = ({ spec }: Pod): string | undefined => spec?.serviceAccountName || undefined;

export const addressesOf = ({ status }: Pod): readonly string[] =>
  status?.podIPs?.map(({ ip }) => ip) ?? (status?.podIP ? [status.podIP] : []);

const selectorOf = ({ service, labels }: EnrolledPort): PodSelector | undefined =>
  Object.keys(labels).length === 0 ? undefined : { namespace: namespaceOf(service), labels };

const portNumberOf = (targetPort: number | string, { spec }: Pod): number | undefined =>
  typeof targetPort === "number"
    ? targetPort
    : spec?.containers.flatMap(({ ports = [] }) => ports).find(({ name }) => name === targetPort)?.containerPort;

/**
 * Says why a Service is not served at a pod's port that it shares with other Services. A caller could otherwise choose
 * the Service with the weakest checks. So the oldest policy gets the port, and all Services of that policy need the
 * same guards.
 */
function conflictOf({ enrolled, guards }: PortClaim, sharing: readonly PortClaim[]): string | undefined {
  const [oldest = enrolled] = sharing
    .map((each) => each.enrolled)
    .toSorted((left, right) => compareText(left.createdAt, right.createdAt) || compareText(left.policy, right.policy));
  if (oldest.policy !== enrolled.policy)
    return `the older ServicePolicy ${oldest.policy} enables mTLS for the same port of these pods; let that policy target both Services`;
  for (const { enrolled: other, guards: others } of sharing) {
    if (other.policy !== enrolled.policy) continue;
    const bypassed = others.find((guard) => !guards.includes(guard));
    if (bypassed !== undefined)
      return `requests would bypass HTTPFilter ${bypassed}, which guards the same port of these pods for Service ${other.service}; let that filter target both Services`;
    if (other.carries === "requests" && enrolled.carries === "connections")
      return `Service ${other.service} declares the same port of these pods as HTTP; set appProtocol here too`;
  }
  return undefined;
}
