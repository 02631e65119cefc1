// Records on a leader election's Lease which operator owns it, so that several operators can share a cluster.
import { createHash } from "node:crypto";
import type { Lease } from "@gatewright/crd-types/coordination/v1";
import { controllerAnnotation } from "../../core/kubernetes-facts/index.ts";

const managedBy = { name: "app.kubernetes.io/managed-by", value: "gatewright" } as const;

/** Selects the Leases of all operators in the cluster. */
export const leaseSelector = `${managedBy.name}=${managedBy.value}`;

const namespacesAnnotation = "gatewright.dev/namespaces";

/** Adds the controller name to a Lease, and the namespaces of an operator that does not watch all. */
export function withOwnerAnnotations(lease: Lease, controllerName: string, namespaces?: readonly string[]): Lease {
  const { [namespacesAnnotation]: _, ...annotations } = lease.metadata.annotations ?? {};
  return {
    ...lease,
    metadata: {
      ...lease.metadata,
      labels: { ...lease.metadata.labels, [managedBy.name]: managedBy.value },
      annotations: {
        ...annotations,
        [controllerAnnotation]: controllerName,
        ...(namespaces !== undefined && { [namespacesAnnotation]: namespaces.join(",") }),
      },
    },
  };
}

/** The namespaces that the Lease's operator watches; undefined: all. */
export const watchedNamespacesOf = ({ metadata }: Lease): readonly string[] | undefined =>
  metadata.annotations?.[namespacesAnnotation]?.split(",");

export const isLeaseOf = ({ metadata }: Lease, controllerName: string): boolean =>
  metadata.annotations?.[controllerAnnotation] === controllerName;

/** A Lease without the annotation is from release 0.1, and belongs to the operator in its namespace. */
export const isLeaseOfOtherController = (lease: Lease, controllerName: string): boolean =>
  lease.metadata.annotations?.[controllerAnnotation] !== undefined && !isLeaseOf(lease, controllerName);

/** The Lease's name if another controller in the namespace already uses the default one. */
export const hashedLeaseName = (name: string, controllerName: string): string =>
  `${name}-${createHash("sha256").update(controllerName).digest("hex").slice(0, 8)}`;

/** Compares `creationTimestamp`, which has a resolution of seconds, and then the uid. */
export function isOlderLease({ metadata: one }: Lease, { metadata: other }: Lease): boolean {
  const ageOf = ({ creationTimestamp = "", uid = "" }: Lease["metadata"]) => `${creationTimestamp} ${uid}`;
  return ageOf(one) < ageOf(other);
}
