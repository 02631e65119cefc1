import { randomUUID } from "node:crypto";

/** A unique name for this process in the Lease; it begins with the name of the host (the pod). */
export const leaseIdentity = (host: string): string => `${host}_${randomUUID()}`;
