// Derives the mesh's health on each node from the pods of two DaemonSets: the node's proxy, and the capture test, which
// is ready while its traffic is intercepted (commands/capture-test/run-capture-test.ts).
import type { Pod } from "@gatewright/crd-types/core/v1";
import { compareText, type Fields } from "../../core/lib/index.ts";

const componentLabel = "app.kubernetes.io/component";
export const meshPodSelector = `app.kubernetes.io/name=gatewright,${componentLabel} in (node,capture-test)`;

export const isMeshProxy = (labels: Fields): boolean =>
  labels["app.kubernetes.io/name"] === "gatewright" && labels[componentLabel] === "node";

/**
 * Whether a pod of the mesh's proxy gets a certificate for its own node, or has only the one that all nodes share.
 * Undefined for other pods.
 */
export function meshCertificateKind({ metadata, spec }: Pod): "own" | "shared" | undefined {
  if (!isMeshProxy(metadata?.labels ?? {})) return undefined;
  const hasToken = spec?.containers?.some(({ args = [] }) => args.some((each) => /^--token-file(=|$)/.test(each)));
  return hasToken ? "own" : "shared";
}

export type MeshPod = {
  readonly node: string;
  readonly role: "test" | "proxy";
  readonly isReady: boolean;
  /** When the pod's readiness last changed. */
  readonly sinceMs: number;
};

export type NodeState = {
  readonly node: string;
  /** `down`: the node has no ready proxy. In all other states it has one. */
  readonly state: "down" | "untested" | "testing" | "failed" | "passed";
};

/**
 * How long a capture test may stay unready before it counts as failed. It needs about 10 s to pass, once both pods run.
 */
const captureTestGraceMs = 30_000;

export function meshPodOf(pod: Pod): MeshPod {
  const ready = pod.status?.conditions?.find(({ type }) => type === "Ready");
  const sinceMs = Date.parse(ready?.lastTransitionTime ?? pod.metadata?.creationTimestamp ?? "") || 0;
  const role = pod.metadata?.labels?.[componentLabel] === "capture-test" ? "test" : "proxy";
  return { node: nodeOf(pod), role, isReady: ready?.status === "True", sinceMs };
}

/** The node of a DaemonSet's pod. Until the pod is scheduled, only its affinity names the node. */
function nodeOf({ spec }: Pod): string {
  const [term] = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  return spec?.nodeName ?? term?.matchFields?.[0]?.values?.[0] ?? "";
}

/**
 * The state of each node that has a proxy's pod, sorted by name. During an update, a node has two proxies and two
 * testing pods.
 */
export const nodeStates = (pods: readonly MeshPod[], nowMs: number): readonly NodeState[] =>
  [...Map.groupBy(pods, ({ node }) => node)]
    .filter(([, nodePods]) => nodePods.some(({ role }) => role === "proxy"))
    .map(([node, nodePods]) => ({ node, state: stateOf(nodePods, nowMs) }))
    .toSorted((a, b) => compareText(a.node, b.node));

function stateOf(pods: readonly MeshPod[], nowMs: number): NodeState["state"] {
  const tests = pods.filter(({ role }) => role === "test");
  const proxies = pods.filter(({ role, isReady }) => role === "proxy" && isReady);
  if (proxies.length === 0) return "down";
  if (tests.some(({ isReady }) => isReady)) return "passed";
  if (tests.length === 0) return "untested";
  const isWithinGracePeriod = ({ sinceMs }: MeshPod) => nowMs - sinceMs < captureTestGraceMs;
  return proxies.every(isWithinGracePeriod) || tests.every(isWithinGracePeriod) ? "testing" : "failed";
}
