import { applyPatch, type Proxy, type ProxyPatch } from "../../core/ir/index.ts";
import { fieldAt, fieldOf, fieldsOf, listOf, mergePatch } from "../../core/lib/index.ts";

/** Applies those of a class's patches that are for the object's kind. */
export function applyProxyPatches(object: unknown, kind: string, patches: readonly ProxyPatch[] = []): unknown {
  const own = patches.filter((patch) => patch.kind === kind);
  if (own.length === 0) return object;
  const result = own.reduce(applyPatch, object);
  if (kind === "Service") return withoutStrayPorts(result);
  return kind === "Deployment" || kind === "DaemonSet" ? repairPatchedPod(result, object, own) : result;
}

const podIn = (workload: unknown) => fieldsOf(fieldAt(workload, "spec", "template", "spec"));
const workloadWith = (spec: object) => ({ spec: { template: { spec } } });

/** Applies the patches of a proxy's workload to the spec of its pods. */
export const patchedPod = (spec: object, { deployment: { kind = "Deployment", patches } }: Proxy): unknown =>
  podIn(applyProxyPatches(workloadWith(spec), kind, patches));

/**
 * One patch serves all Gateways of a class, so it may change a port that this Gateway lacks. Such an entry is dropped,
 * unless it has a name, in which case it adds the port.
 */
function withoutStrayPorts(service: unknown): unknown {
  const ports = listOf(fieldAt(service, "spec", "ports")).filter((port) => fieldOf(port, "name") !== undefined);
  return mergePatch(service, { spec: { ports } });
}

function repairPatchedPod(workload: unknown, before: unknown, patches: readonly ProxyPatch[]): unknown {
  const pod = podIn(workload);
  // A patch may change the agent, which only some pods have.
  const isAgent = (container: unknown) => fieldOf(container, "name") === "agent";
  const hasAgent = listOf(podIn(before)["initContainers"]).some(isAgent);
  const first = listOf(pod["initContainers"]).filter((container) => hasAgent || !isAgent(container));
  const hasSidecar = listOf(pod["containers"]).length > 1 || first.some((each) => fieldOf(each, "restartPolicy"));
  const asksToShare = patches.some(({ value }) => "shareProcessNamespace" in podIn(value));
  return mergePatch(
    workload,
    workloadWith({
      initContainers: first.length > 0 ? first : null,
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
  const containers = listOf(fieldOf(patchedPod({}, proxy), "containers")).map(fieldsOf);
  const { env, envFrom } = containers.find(({ name }) => name === "envoy") ?? {};
  const added = listOf(env).map((each) => ({ name: fieldOf(each, "name"), $patch: "delete" }));
  const envoy = { name: "envoy", env: added, ...(envFrom !== undefined && { envFrom: null }) };
  return applyPatch(spec, { kind: "Pod", value: { containers: [envoy] } });
}
