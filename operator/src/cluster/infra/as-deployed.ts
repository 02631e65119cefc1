// Checks that nobody has changed which programs an Envoy's pod runs, by comparing it with the spec that we deploy.
import type { Proxy } from "../../core/ir/index.ts";
import { fieldOf, fieldsOf, isFields, listOf } from "../../core/lib/index.ts";
import { patchedPodSpec } from "./patches.ts";
import { type PodSettings, podSpec } from "./pod.ts";

/** Ignores the image and environment of the pod's Envoy, its scheduling and its resources. */
export function matchesDeployedPodSpec(spec: unknown, proxy: Proxy, settings: PodSettings): boolean {
  const [desired, actual] = [executionFields(patchedPodSpec(podSpec(proxy, settings), proxy)), executionFields(spec)];
  return desired.length === actual.length && desired.every((each, at) => equalsStoredValue(each, actual[at]));
}

/**
 * The parts of a pod's spec that decide which programs run and which files they read. All containers count, since any
 * of them may be able to signal Envoy.
 */
function executionFields(spec: unknown): readonly unknown[] {
  const { initContainers, containers, ephemeralContainers, volumes } = fieldsOf(spec);
  const all = [initContainers, containers, ephemeralContainers].flatMap(listOf).map(fieldsOf);
  return [
    volumes,
    ...all.flatMap((each) => [
      ...(each["name"] === "envoy" ? [] : [each["image"], each["env"]]),
      ...["name", "command", "args", "envFrom", "workingDir", "volumeMounts", "volumeDevices"].map((key) => each[key]),
      ...["postStart", "preStop"].map((hook) => fieldOf(fieldOf(each["lifecycle"], hook), "exec")),
      ...["startupProbe", "livenessProbe", "readinessProbe"].map((probe) => fieldOf(each[probe], "exec")),
    ]),
  ];
}

/** Fields that are not compared, because the API server fills them in or rewrites their quantities. */
const serverRewrittenFields = new Set([
  "apiVersion",
  "defaultMode",
  "divisor",
  "expirationSeconds",
  "pullPolicy",
  "sizeLimit",
]);

/** Compares a part of the desired spec with the stored one, from which the API server has left out empty values. */
function equalsStoredValue(desired: unknown, actual: unknown): boolean {
  if (Array.isArray(desired) || Array.isArray(actual)) {
    const [left, right] = [listOf(desired), listOf(actual)];
    return left.length === right.length && left.every((each, at) => equalsStoredValue(each, right[at]));
  }
  if (!isFields(desired) || !isFields(actual)) return desired === actual || (!desired && !actual);
  return Object.keys({ ...desired, ...actual }).every(
    (key) => serverRewrittenFields.has(key) || equalsStoredValue(desired[key], actual[key]),
  );
}
