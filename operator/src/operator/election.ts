// Sets up leader election among the operator's replicas, and the discovery of other installations in the cluster.
import { hostname } from "node:os";
import type { ApiServer, WatchedNamespaces } from "../cluster/kubernetes/index.ts";
import {
  createLeaderElection,
  createOtherOperators,
  createUnheldLease,
  type LeaderElection,
  leaseIdentity,
  type OtherOperators,
} from "../cluster/lease/index.ts";
import { systemClock } from "../core/lib/index.ts";
import type { OperatorOptions } from "./options.ts";

/** The pod's name, which is its hostname. */
export const replicaNameOf = ({ env }: Pick<OperatorOptions, "env">): string => env["POD_NAME"] || hostname();

export type ElectionParts = {
  readonly election: LeaderElection;
  /** The other operators of the cluster. Undefined for an operator that runs alone. */
  readonly others?: OtherOperators;
  /** Tells the other operators that this namespace has an operator. */
  readonly announce?: () => Promise<void>;
};

export function createElectionParts(
  options: OperatorOptions,
  api: ApiServer,
  namespace: string,
  namespaces: WatchedNamespaces,
): ElectionParts {
  if (!options.leaderElection) return { election: createSoloElection() };
  const common = { api, namespace, controllerName: options.controllerName, logger: options.logger, clock: systemClock };
  const others = createOtherOperators(common);
  const lease = { ...common, watched: namespaces.list, name: "gatewright", now: () => new Date() };
  const election = createLeaderElection({ ...lease, others, identity: leaseIdentity(replicaNameOf(options)) });
  return { election, others, announce: () => createUnheldLease(lease) };
}

/** An election with one candidate, for a single replica. It leads from the start. */
function createSoloElection(): LeaderElection {
  const listeners = new Set<(leads: boolean) => void>();
  let leads = false;
  return {
    start: () => {
      leads = true;
      for (const listener of listeners) listener(true);
    },
    isLeader: () => leads,
    onChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    standAside: () => undefined,
    stats: () => ({ leads, holder: "", leaseTransitions: 0, acquired: leads ? 1 : 0, failures: 0 }),
    stop: async () => {
      leads = false;
    },
  };
}
