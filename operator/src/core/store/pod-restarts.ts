import { fieldOf, listOf, sumOf } from "../lib/index.ts";

/**
 * Counts the restarts of all containers in a pod's `status`. A recreated sandbox can keep its IP address with a new MAC
 * address. Its containers restart, and the new count makes the mesh's node learn the MAC address again.
 */
export const countContainerRestarts = (status: unknown): number =>
  sumOf(
    ["initContainerStatuses", "containerStatuses"].flatMap((list) => listOf(fieldOf(status, list))),
    (container) => Number(fieldOf(container, "restartCount") ?? 0),
  );
