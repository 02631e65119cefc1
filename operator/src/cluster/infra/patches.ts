// Applies the admin's patches, `proxy.patches` of a MeshConfig, to the Kubernetes objects that run a Gateway.
import { applyPatch, type Proxy, type ProxyPatch } from "../../core/ir/index.ts";
import { fieldAt, fieldOf, fieldsOf, listOf } from "../../core/lib/index.ts";
import { mergePatch } from "../../core/kubernetes-facts/index.ts";

/** Applies those of a class's patches that are for the object's kind. */
export function applyProxyPatches(object: unknown, kind: string, patches: readonly ProxyPatch[] = []): unknown {
  const matching = patches.filter((patch) => patch.kind === kind);
  if (matching.length === 0) return object;
  const result = matching.reduce(applyPatch, object);
  if (kind === "Service") return withoutUnnamedPorts(result);
  return kind === "Deployment" || kind === "DaemonSet" ? repairPatchedPod(result, object, matching) : result;
}

const podSpecOf = (workload: unknown) => fieldsOf(fieldAt(workload, "spec", "template", "spec"));
const workloadWithPodSpec = (spec: object) => ({ spec: { template: { spec } } });

/** Applies the patches of a proxy's workload to the spec of its pods. */
export const patchedPodSpec = (spec: object, { deployment: { kind = "Deployment", patches } }: Proxy): unknown =>
  podSpecOf(applyProxyPatches(workloadWithPodSpec(spec), kind, patches));

/** A class's patch may change a port that this Gateway lacks. Such an entry is dropped, unless it has a name. */
function withoutUnnamedPorts(service: unknown): unknown {
  const ports = listOf(fieldAt(service, "spec", "ports")).filter((port) => fieldOf(port, "name") !== undefined);
  return mergePatch(service, { spec: { ports } });
}

function repairPatchedPod(workload: unknown, before: unknown, patches: readonly ProxyPatch[]): unknown {
  const pod = podSpecOf(workload);
  // A patch may change the agent, which only some pods have.
  const isAgent = (container: unknown) => fieldOf(container, "name") === "agent";
  const hasAgent = listOf(podSpecOf(before)["initContainers"]).some(isAgent);
  const initContainers = listOf(pod["initContainers"]).filter((container) => hasAgent || !isAgent(container));
  const hasSidecar =
    listOf(pod["containers"]).length > 1 || initContainers.some((each) => fieldOf(each, "restartPolicy"));
  const asksToShare = patches.some(({ value }) => "shareProcessNamespace" in podSpecOf(value));
  return mergePatch(
    workload,
    workloadWithPodSpec({
      initContainers: initContainers.length > 0 ? initContainers : null,
      // As in `podSpec`, code in Envoy must not be able to read the files of a sidecar.
      ...(hasSidecar && !asksToShare && { shareProcessNamespace: null }),
    }),
  );
}

/**
 * The spec of a running pod, without the variables that patches give its Envoy. The rest can be compared with
 * `proxy.env`.
 */
export function withoutPatchedEnv(spec: unknown, proxy: Proxy): unknown {
  const containers = listOf(fieldOf(patchedPodSpec({}, proxy), "containers")).map(fieldsOf);
  const { env, envFrom } = containers.find(({ name }) => name === "envoy") ?? {};
  const added = listOf(env).map((each) => ({ name: fieldOf(each, "name"), $patch: "delete" }));
  const envoy = { name: "envoy", env: added, ...(envFrom !== undefined && { envFrom: null }) };
  return applyPatch(spec, { kind: "Pod", value: { containers: [envoy] } });
}
