import { hostname } from "node:os";
import type { ApiServer, WatchedNamespaces } from "../../cluster/kubernetes/index.ts";
import {
  createLeaderElection,
  createOtherOperators,
  createUnheldLease,
  type LeaderElection,
  leaseIdentity,
  type OtherOperators,
} from "../../cluster/lease/index.ts";
import { systemClock } from "../../core/lib/index.ts";
import { leadingAlone } from "./leading-alone.ts";
import type { OperatorOptions } from "./options.ts";

/** The pod's name, which is its hostname. */
export const instanceOf = ({ env }: Pick<OperatorOptions, "env">): string => env["POD_NAME"] || hostname();

export type Candidacy = {
  readonly election: LeaderElection;
  /** The other operators of the cluster. Undefined for an operator that runs alone. */
  readonly others?: OtherOperators;
  /** Tells the other operators that this namespace has an operator. */
  readonly announce?: () => Promise<void>;
};

export function candidacyOf(
  options: OperatorOptions,
  api: ApiServer,
  namespace: string,
  namespaces: WatchedNamespaces,
): Candidacy {
  if (!options.leaderElection) return { election: leadingAlone() };
  const common = { api, namespace, controllerName: options.controllerName, logger: options.logger, clock: systemClock };
  const others = createOtherOperators(common);
  const lease = { ...common, watched: namespaces.list, name: "gatewright", now: () => new Date() };
  const election = createLeaderElection({ ...lease, others, identity: leaseIdentity(instanceOf(options)) });
  return { election, others, announce: () => createUnheldLease(lease) };
}
