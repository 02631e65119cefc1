import { randomUUID } from "node:crypto";
import type { Lease, LeaseSpec } from "@gatewright/crd-types/coordination/v1";

export type LeaseClaim = {
  readonly identity: string;
  readonly leaseDurationMs: number;
  readonly now: Date;
};

/** The identity of the Lease's holder. Empty if nobody holds it. */
export const leaseHolder = (lease: Lease | undefined): string => lease?.spec?.holderIdentity ?? "";

/** The spec of a Lease that this replica acquires or renews. */
export function acquiredLeaseSpec(
  previous: LeaseSpec | undefined,
  { identity, leaseDurationMs, now }: LeaseClaim,
): LeaseSpec {
  const isRenewal = previous?.holderIdentity === identity;
  const transitions = previous?.leaseTransitions ?? 0;
  return {
    ...previous,
    holderIdentity: identity,
    leaseDurationSeconds: Math.ceil(leaseDurationMs / 1_000),
    acquireTime: (isRenewal ? previous.acquireTime : undefined) ?? microTime(now),
    renewTime: microTime(now),
    // Creating a Lease is not a transition.
    leaseTransitions: previous === undefined || isRenewal ? transitions : transitions + 1,
  };
}

/** The spec of a released Lease, which others can acquire at once. */
export const releasedLeaseSpec = (previous: LeaseSpec | undefined, now: Date): LeaseSpec => ({
  ...previous,
  holderIdentity: "",
  leaseDurationSeconds: 1,
  acquireTime: microTime(now),
  renewTime: microTime(now),
});

const microTime = (time: Date): string => time.toISOString().replace("Z", "000Z");

/** A unique name for this process in the Lease; it begins with the name of the host (the pod). */
export const leaseIdentity = (host: string): string => `${host}_${randomUUID()}`;
