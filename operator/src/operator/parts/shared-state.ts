import { systemClock } from "../../core/lib/index.ts";
import { replicaNameOf } from "../election.ts";
import { persistHolds, type SavedHolds } from "../memory/saved-holds.ts";
import { withEnvoyReports } from "../module-delivery.ts";
import { createModuleRecords, type ModuleRecords } from "../module-records.ts";
import type { OperatorOptions } from "../options.ts";
import { createRejectionSharing, type RejectionSharing } from "../rejection-sharing.ts";
import type { LateBoundParts } from "./pipeline.ts";
import type { Replica } from "./replica.ts";

/**
 * What operator replicas share through ConfigMaps: their Envoys' NACKs (`refusals`), the results of test loads of
 * modules (`records`), and the targets of guards (`holds`).
 */
export type SharedState = {
  readonly refusals: RejectionSharing;
  readonly records: ModuleRecords;
  readonly holds: SavedHolds;
};

export function createSharedState(
  options: OperatorOptions,
  replica: Replica,
  { isServing }: LateBoundParts,
): SharedState {
  const { api, namespace, election, modules, reconciler } = replica;
  const refusals = createRejectionSharing({
    api,
    namespace,
    instance: replicaNameOf(options),
    podUid: options.env["POD_UID"],
    controllerName: options.controllerName,
    version: options.version,
    reconciler: withEnvoyReports(reconciler, modules),
    isLeader: election.isLeader,
    logger: options.logger,
    clock: systemClock,
    now: () => new Date(),
  });
  const records = createModuleRecords({
    ...options,
    api,
    namespace,
    modules,
    isServing,
    isLeader: election.isLeader,
    clock: systemClock,
  });
  const holds = persistHolds(reconciler, {
    ...options,
    api,
    namespace,
    isLeader: election.isLeader,
    clock: systemClock,
  });
  return { refusals, records, holds };
}
