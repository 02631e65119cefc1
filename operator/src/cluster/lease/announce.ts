import type { Lease } from "@gatewright/crd-types/coordination/v1";
import { resourcePath } from "../kubernetes/index.ts";
import type { LeaderElectionOptions } from "./election.ts";
import { withOwnerAnnotations } from "./lease-owner.ts";
import { releasedLeaseSpec } from "./lease-spec.ts";

type AnnounceOptions = Pick<LeaderElectionOptions, "api" | "namespace" | "name" | "controllerName" | "watched" | "now">;

/**
 * Creates the Lease without a holder, unless it exists. Other operators then know that the namespace belongs to this
 * operator, before it joins the election. Failures are ignored here, since the election reports them.
 */
export async function createUnheldLease({
  api,
  namespace,
  name,
  controllerName,
  watched,
  now,
}: AnnounceOptions): Promise<void> {
  const spec = releasedLeaseSpec(undefined, now());
  const lease: Lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name, namespace }, spec };
  const path = resourcePath({ group: "coordination.k8s.io", version: "v1", plural: "leases", namespace });
  await api
    .request({ method: "POST", path, body: withOwnerAnnotations(lease, controllerName, watched?.()) })
    .catch(() => undefined);
}
