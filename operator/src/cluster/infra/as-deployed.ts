import type { Proxy } from "../../core/ir/index.ts";
import { fieldOf, fieldsOf, isFields, listOf } from "../../core/lib/index.ts";
import { patchedPod } from "./patches.ts";
import { type PodSettings, podSpec } from "./pod.ts";

/**
 * Whether a pod runs nothing but what the operator deploys for this proxy, apart from the image and environment of its Envoy. Where it runs,
 * and with how much CPU and memory, does not matter.
 */
export function isAsDeployed(spec: unknown, proxy: Proxy, settings: PodSettings): boolean {
  const [desired, actual] = [programsOf(patchedPod(podSpec(proxy, settings), proxy)), programsOf(spec)];
  return desired.length === actual.length && desired.every((each, at) => matches(each, actual[at]));
}

/**
 * The parts of a pod's spec that decide which programs run and which files they read. All containers count, since any
 * of them may be able to signal Envoy.
 */
function programsOf(spec: unknown): readonly unknown[] {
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

/**
 * Fields of volumes and environment variables that are not compared, because the API server fills them in or rewrites
 * their quantities.
 */
const rewritten = new Set(["apiVersion", "defaultMode", "divisor", "expirationSeconds", "pullPolicy", "sizeLimit"]);

/** Compares a part of the desired spec with the stored one, from which the API server has left out empty values. */
function matches(desired: unknown, actual: unknown): boolean {
  if (Array.isArray(desired) || Array.isArray(actual)) {
    const [left, right] = [listOf(desired), listOf(actual)];
    return left.length === right.length && left.every((each, at) => matches(each, right[at]));
  }
  if (!isFields(desired) || !isFields(actual)) return desired === actual || (!desired && !actual);
  return Object.keys({ ...desired, ...actual }).every(
    (key) => rewritten.has(key) || matches(desired[key], actual[key]),
  );
}
