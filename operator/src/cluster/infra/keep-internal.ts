// Keeps a cluster-internal Gateway from getting a load balancer when a change of CRDs drops its `routability`.
import type { Service } from "@gatewright/crd-types/core/v1";
import type { Proxy } from "../../core/ir/index.ts";

/** This annotation marks the Services of a Gateway that requests only cluster-internal addresses. Its value is the Gateway's `uid/generation`. */
const internalAnnotation = "gatewright.dev/internal-generation";
/** Marks the same Services after the CRD has dropped `routability`, until the Gateway has the field again. */
const droppedAnnotation = "gatewright.dev/routability-dropped";

/**
 * Returns the proxy, with its addresses set back to cluster-internal if they have lost `routability` only because the
 * standard channel's CRD drops that field. `service` is the current main Service, whose annotations record the earlier
 * state.
 */
export async function preserveInternalAddresses(
  proxy: Proxy,
  service: Pick<Service, "metadata"> | undefined,
  crdHasRoutability: () => Promise<boolean>,
): Promise<Proxy> {
  const { addresses, deployment } = proxy;
  if (addresses === undefined) return proxy;
  const generation = `${proxy.uid}/${proxy.generation}`;
  const { [internalAnnotation]: lastInternalGeneration = "", [droppedAnnotation]: dropped } =
    service?.metadata.annotations ?? {};
  const externalCount = addresses.filter(({ routability }) => routability === "").length;
  const isInternal = externalCount === 0;
  const hasLostField =
    !isInternal && externalCount === addresses.length && lastInternalGeneration.startsWith(`${proxy.uid}/`);
  // Finds out whether the CRD has dropped `routability`. The missing field counts as a user's edit only if the
  // Gateway's generation has changed and the CRD still has the field.
  const isDropped =
    hasLostField && (dropped !== undefined || lastInternalGeneration === generation || !(await crdHasRoutability()));
  if (!isInternal && !isDropped) return proxy;
  const annotations = {
    ...deployment.service?.annotations,
    [internalAnnotation]: generation,
    ...(isDropped && { [droppedAnnotation]: "true" }),
  };
  return {
    ...proxy,
    addresses: addresses.map((address) => ({ ...address, routability: "Cluster" })),
    deployment: { ...deployment, service: { ...deployment.service, annotations } },
  };
}
