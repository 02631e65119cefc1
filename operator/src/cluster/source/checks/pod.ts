import type { Pod } from "@gatewright/crd-types/core/v1";
import { fieldOf, type Fields, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { activePortsAnnotations, countContainerRestarts } from "../../../core/store/index.ts";

/**
 * Trims a Pod to the fields that backends and mTLS need. Returns undefined if the pod has no address, or has finished:
 * a finished pod still reports an address that is no longer its own.
 */
export function readPod({ metadata, spec, status }: Fields): Pod | undefined {
  const { podIP, podIPs, phase, conditions, startTime } = fieldsOf(status);
  if (typeof podIP !== "string" || podIP === "" || phase === "Succeeded" || phase === "Failed") return undefined;
  const { name, namespace, uid, labels, annotations, deletionTimestamp } = fieldsOf(metadata);
  const kept = activePortsAnnotations.flatMap((key) => {
    const value = fieldOf(annotations, key);
    return typeof value === "string" ? [[key, value] as const] : [];
  });
  const { nodeName, serviceAccountName, hostNetwork } = fieldsOf(spec);
  const ports = ["initContainers", "containers"]
    .flatMap((list) => listOf(fieldOf(spec, list)))
    .flatMap((container) => listOf(fieldOf(container, "ports")))
    .map((port) => ({ name: textOf(fieldOf(port, "name")), containerPort: Number(fieldOf(port, "containerPort")) }))
    .filter((port) => port.name !== "");
  const ready = listOf(conditions).find((condition) => fieldOf(condition, "type") === "Ready");
  const addresses = listOf(podIPs).map((each) => ({ ip: textOf(fieldOf(each, "ip")) }));
  const restartCount = countContainerRestarts(status);
  const placement = {
    ...(typeof nodeName === "string" && { nodeName }),
    ...(typeof serviceAccountName === "string" && { serviceAccountName }),
    ...(hostNetwork === true && { hostNetwork }),
  };
  const containers = ports.length > 0 ? [{ name: "", ports }] : [];
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: textOf(name),
      namespace: textOf(namespace) || "default",
      ...(typeof uid === "string" && { uid }),
      labels: Object.fromEntries(Object.entries(fieldsOf(labels)).map(([key, value]) => [key, textOf(value)])),
      ...(kept.length > 0 && { annotations: Object.fromEntries(kept) }),
      ...(typeof deletionTimestamp === "string" && { deletionTimestamp }),
    },
    ...(containers.length + Object.keys(placement).length > 0 && { spec: { containers, ...placement } }),
    status: {
      podIP,
      ...(addresses.length > 1 && { podIPs: addresses }),
      ...(typeof startTime === "string" && { startTime }),
      // To save memory, one entry holds the restarts of all containers.
      ...(restartCount > 0 && {
        containerStatuses: [{ name: "", image: "", imageID: "", ready: false, restartCount }],
      }),
      ...(conditions !== undefined && { conditions: [{ type: "Ready", status: textOf(fieldOf(ready, "status")) }] }),
    },
  };
}
