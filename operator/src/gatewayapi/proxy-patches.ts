// Validates `spec.proxy.patches`, which change Envoy's Deployment, Service and other objects. It needs no Gateway: each
// patch is applied to a skeleton of its object, which has only the fields that the operator relies on, and must leave
// them intact. Whether Kubernetes accepts the result is for the API server to say.
import { MeshConfigReasonInvalid } from "@gatewright/crd-types/config/v1";
import {
  applyPatch,
  mergeKeysByList,
  type ProxyPatch,
  reservedProxyFolders,
  reservedProxyPorts,
} from "../core/ir/index.ts";
import { controllerAnnotation, ownLabels } from "../core/kubernetes-facts/index.ts";
import { fieldAt, fieldOf, type Fields, fieldsOf, isFields, listOf } from "../core/lib/index.ts";
import { describeProblem, type Problem } from "./problem.ts";

/** In a skeleton, a symbol marks a field that no patch may set or remove. Its description says why. */
const reserved = Symbol("the operator relies on it");
const useInstead = (field: string) => Symbol(`use ${field}`);
const allReserved = (...names: readonly string[]): Fields => Object.fromEntries(names.map((name) => [name, reserved]));

const labels = allReserved(...Object.values(ownLabels));
const metadata = {
  ...allReserved("name", "generateName", "namespace", "uid", "resourceVersion", "ownerReferences", "finalizers"),
  labels,
  annotations: allReserved(controllerAnnotation),
};

const containerSkeleton = (name: string, folders: readonly string[]) => ({
  name,
  image: name === "envoy" ? useInstead("spec.proxy.image") : reserved,
  ...allReserved("command", "args", "restartPolicy"),
  volumeMounts: folders.map((mountPath) => ({
    mountPath,
    ...allReserved("name", "readOnly", "subPath", "subPathExpr"),
  })),
});

/** A patch may configure the volumes that are named in `emptyDirs`, or give them another source. */
const volumeSkeletons = (...emptyDirs: readonly string[]) => [
  ...["config", "identity"].map((name) => ({ name, ...allReserved("configMap", "secret") })),
  ...emptyDirs.map((name) => ({ name })),
];

const envoySkeleton = {
  ...containerSkeleton("envoy", Object.values(reservedProxyFolders)),
  env: ["POD_NAME", "POD_NAMESPACE", "GATEWRIGHT_MEMORY_LIMIT"].map((name) => ({
    name,
    ...allReserved("value", "valueFrom"),
  })),
  ports: [{ containerPort: reservedProxyPorts.management, protocol: "TCP", name: "management" }],
  readinessProbe: allReserved("httpGet", "tcpSocket", "exec", "grpc"),
  lifecycle: { preStop: useInstead("spec.proxy.drainSeconds") },
};

const workloadSkeleton = {
  ...allReserved("selector", "paused"),
  template: {
    metadata: { labels, annotations: allReserved("gatewright.dev/config") },
    spec: {
      hostNetwork: useInstead("spec.proxy.network"),
      securityContext: { sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: "0" }] },
      containers: [envoySkeleton],
      initContainers: [containerSkeleton("agent", [reservedProxyFolders.agent, reservedProxyFolders.identity])],
      volumes: volumeSkeletons("work", "agent"),
    },
  },
};

/** Any port that the patch names may be a listener's port, and so may a port that it does not name. */
function serviceSkeleton(patch: object) {
  const named = listOf(fieldAt(patch, "spec", "ports")).map(fieldsOf);
  const address = useInstead("spec.addresses of the Gateway");
  return {
    selector: reserved,
    type: useInstead("spec.proxy.service.type"),
    clusterIP: address,
    clusterIPs: address,
    loadBalancerIP: address,
    ports: [
      { port: "of a listener" },
      ...named.map(({ port, protocol = "TCP" }) => ({ port, protocol, targetPort: port })),
    ],
  };
}

const specSkeletons: Fields = {
  Deployment: workloadSkeleton,
  DaemonSet: workloadSkeleton,
  HorizontalPodAutoscaler: allReserved("scaleTargetRef"),
  PodDisruptionBudget: allReserved("selector"),
  TrialPod: {
    restartPolicy: reserved,
    nodeSelector: allReserved("kubernetes.io/arch"),
    containers: [containerSkeleton("envoy", ["/module", "/config", reservedProxyFolders.work])],
    initContainers: [
      containerSkeleton("download", ["/module", reservedProxyFolders.identity, reservedProxyFolders.work]),
    ],
    volumes: volumeSkeletons("work", "module"),
  },
};

function skeletonFor({ kind, value }: ProxyPatch): Fields {
  const spec = kind === "Service" ? serviceSkeleton(value) : specSkeletons[kind];
  return { metadata, ...(spec !== undefined && { spec }) };
}

/** Says what a patch has changed in a skeleton. `path` ends with the name of the field. */
function findReservedChanges(skeleton: unknown, patched: unknown, path: readonly string[]): readonly string[] {
  const at = path.join(".").replaceAll(".[", "[");
  const why = (typeof skeleton === "symbol" ? skeleton : reserved).description;
  if (patched === undefined) return [`must not remove ${at}: ${why}`];
  if (Array.isArray(skeleton))
    return listOf(skeleton).flatMap((item) => {
      const [key = "", name] = Object.entries(fieldsOf(item))[0] ?? [];
      const keys = mergeKeysByList.get(path.at(-1) ?? "") ?? [key];
      const same = listOf(patched).find((other) => keys.every((each) => fieldOf(other, each) === fieldOf(item, each)));
      return findReservedChanges(item, same, [...path, `[${String(name)}]`]);
    });
  if (isFields(skeleton))
    return Object.entries(skeleton).flatMap(([name, each]) =>
      findReservedChanges(each, fieldOf(patched, name), [...path, name]),
    );
  return skeleton === patched ? [] : [`must not set ${at}: ${why}`];
}

const invalid = (field: string, message: string): Problem => ({ reason: MeshConfigReasonInvalid, field, message });

/** Finds directives that we do not know, and items that cannot be merged because they lack their key. */
function findMalformedParts(value: unknown, field: string, isStrategic: boolean): readonly Problem[] {
  return Object.entries(fieldsOf(value)).flatMap(([name, each]) => {
    const at = `${field}.${name}`;
    if (name.startsWith("$") && !(isStrategic && name === "$patch" && (each === "delete" || each === "replace")))
      return invalid(at, "the only directives are $patch: delete and $patch: replace, with the type StrategicMerge");
    if (!Array.isArray(each)) return findMalformedParts(each, at, isStrategic);
    const keys = mergeKeysByList.get(name)?.filter((key) => key !== "protocol");
    return listOf(each).flatMap((item, index) =>
      fieldOf(item, "$patch") !== "replace" && keys?.every((key) => fieldOf(item, key) === undefined)
        ? invalid(`${at}[${index}]`, `needs ${keys.join(" or ")}`)
        : findMalformedParts(item, `${at}[${index}]`, isStrategic),
    );
  });
}

const patchableTopFields = (kind: string): readonly string[] =>
  kind === "ServiceAccount"
    ? ["metadata", "automountServiceAccountToken", "imagePullSecrets", "secrets"]
    : ["metadata", "spec"];

/** What is wrong with the patches, or with those for one kind. */
export const patchProblems = (patches: readonly ProxyPatch[] = [], kind?: string): readonly Problem[] =>
  patches.flatMap((patch, index) => {
    if (kind !== undefined && patch.kind !== kind) return [];
    const field = `spec.proxy.patches[${index}].value`;
    const stray = Object.keys(patch.value).find((name) => !patchableTopFields(patch.kind).includes(name));
    if (stray !== undefined)
      return invalid(`${field}.${stray}`, `a patch can have only ${patchableTopFields(patch.kind).join(", ")}`);
    const problems = findMalformedParts(patch.value, field, patch.type !== "JSONMerge");
    if (problems.length > 0) return problems;
    const skeleton = skeletonFor(patch);
    const [breach] = findReservedChanges(skeleton, applyPatch(skeleton, patch), []);
    return breach === undefined ? [] : invalid(field, breach);
  });

/** Why no object of a kind may be written; undefined if its patches are valid. */
export function invalidPatchMessage(patches: readonly ProxyPatch[] | undefined, kind: string): string | undefined {
  const [problem] = patchProblems(patches, kind);
  return problem && `the class's MeshConfig has an invalid patch: ${describeProblem(problem)}`;
}

const harmlessFields = /^(name|resources|imagePullPolicy|(liveness|readiness|startup)Probe)$/;

/** Whether a patch may give privileges to Envoy's pod. Metadata, probes and resources do not. */
export function grantsPrivileges({ kind, value }: ProxyPatch): boolean {
  const { containers, initContainers, ...others } = fieldsOf(fieldAt(value, "spec", "template", "spec"));
  const fields = [containers, initContainers].flatMap(listOf).flatMap((each) => Object.keys(fieldsOf(each)));
  return (
    kind === "ServiceAccount" || Object.keys(others).length > 0 || !fields.every((name) => harmlessFields.test(name))
  );
}
