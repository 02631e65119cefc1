import { infraKinds, reservedPorts, toLabelValue } from "../../cluster/infra/index.ts";
import {
  type Applier,
  type ClassFinalizers,
  createApplier,
  createClassFinalizers,
  createEventRecorder,
  createStatusWriter,
  type EventRecorder,
  type StatusWriter,
} from "../../cluster/writer/kubernetes/index.ts";
import { systemClock } from "../../core/lib/index.ts";
import { statusFieldManager } from "../../stored/index.ts";
import { reportChangedAddresses } from "../address-events.ts";
import { replicaNameOf } from "../election.ts";
import type { EnvoyHealth } from "../envoy-health/envoy-health.ts";
import type { OperatorOptions } from "../options.ts";
import { findEnvoyCrashes } from "../proxy-crashes.ts";
import { createStatusOwnership } from "../status-ownership.ts";
import type { LateBoundParts } from "./pipeline.ts";
import type { Replica } from "./replica.ts";

/** The parts through which the leader writes statuses, events, the objects of Gateways and finalizers. */
export type Writers = {
  readonly statuses: StatusWriter;
  readonly events: EventRecorder;
  readonly applier: Applier;
  readonly finalizers: ClassFinalizers;
};

export function createWriters(
  options: OperatorOptions,
  replica: Replica,
  health: EnvoyHealth,
  { runtimeOf, replaceKey }: LateBoundParts,
): Writers {
  const { api, namespace, discovery, reconciler, modules, pods, namespaces, others } = replica;
  const { isLeader } = replica.election;
  const { logger, controllerName } = options;
  const common = { api, logger, isLeader, clock: systemClock };
  const now = () => new Date();
  const events = createEventRecorder({ ...common, controllerName, instance: replicaNameOf(options), now });
  const reportAddresses = reportChangedAddresses(reconciler.store, events);
  const applier = createApplier({
    ...common,
    controllerName,
    isOwnClass: (label) => [...reconciler.translation.classes.keys()].some((name) => toLabelValue(name) === label),
    kinds: infraKinds,
    namespaces,
    reservedPorts,
    // A Gateway whose class does not exist (`unclaimed`) counts too, because it may still be ours.
    isOurs: (gateway) =>
      reconciler.statuses.get(`Gateway ${gateway}`) !== undefined || reconciler.unclaimed.get(gateway) !== undefined,
    onPlacement: (gateway, placement) => {
      reconciler.place(gateway, placement);
      reportAddresses(gateway, placement);
    },
    onState: health.setState,
    onEnvoys: health.setEnvoys,
    onSecretDeleted: replaceKey,
    onPods: (changes) => {
      pods.observe(changes);
      for (const crash of findEnvoyCrashes(changes, () => reconciler.ir.proxies.keys(), runtimeOf))
        modules.trials.crashed(crash);
    },
  });
  const statuses = createStatusWriter({
    ...common,
    now,
    fieldManager: statusFieldManager,
    statuses: reconciler.statuses,
    store: reconciler.store,
    versionOf: (kind) => discovery.served().get(kind)?.version,
    controllerName,
    ...(others && { isReporter: createStatusOwnership(namespace, others) }),
    onWritten: events.record,
  });
  return { statuses, events, applier, finalizers: createClassFinalizers({ ...common, controllerName }) };
}
