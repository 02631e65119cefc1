import { hostname } from "node:os";
import type { ApiServer, Namespaces } from "../../cluster/kubernetes/index.ts";
import {
  createLeaderElection,
  createOtherOperators,
  leaseIdentity,
  type LeaderElection,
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
};

export function candidacyOf(
  options: OperatorOptions,
  api: ApiServer,
  namespace: string,
  namespaces: Namespaces,
): Candidacy {
  if (!options.leaderElection) return { election: leadingAlone() };
  const common = { api, namespace, controllerName: options.controllerName, logger: options.logger, clock: systemClock };
  const others = createOtherOperators(common);
  const election = createLeaderElection({
    ...common,
    others,
    watched: namespaces.list,
    name: "gatewright",
    identity: leaseIdentity(instanceOf(options)),
    now: () => new Date(),
  });
  return { election, others };
}
