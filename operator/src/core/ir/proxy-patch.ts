import { mergePatch } from "../kubernetes-facts/index.ts";

/** A class's patch for one kind of the objects that run its Envoys. */
export type ProxyPatch = {
  /** The kind of the objects, or `ModuleTestPodOptions`. */
  readonly kind: string;
  /** Default: `StrategicMerge`. */
  readonly type?: "StrategicMerge" | "JSONMerge";
  readonly value: object;
};

const listsMergedByName = [
  "containers",
  "initContainers",
  "env",
  "volumes",
  "imagePullSecrets",
  "resourceClaims",
  "schedulingGates",
  // Kubernetes replaces this list. We merge it, so that a patch need not repeat the entry that Envoy needs.
  "sysctls",
];

/** The lists that a strategic merge patch merges, with the fields that identify their items. */
export const mergeKeysByList: ReadonlyMap<string, readonly string[]> = new Map([
  ...listsMergedByName.map((list): [string, string[]] => [list, ["name"]]),
  ["volumeMounts", ["mountPath"]],
  ["volumeDevices", ["devicePath"]],
  ["hostAliases", ["ip"]],
  ["topologySpreadConstraints", ["topologyKey"]],
  ["ports", ["containerPort", "port", "protocol"]],
]);

export const applyPatch = (object: unknown, { type, value }: ProxyPatch): unknown =>
  mergePatch(object, value, type === "JSONMerge" ? undefined : (list) => mergeKeysByList.get(list));
