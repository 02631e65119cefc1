import { systemClock } from "../../core/lib/index.ts";
import { createDefaultClass, type DefaultClass } from "../default-class.ts";
import { type ClassRefRestorer, createClassRefRestorer } from "../memory/references.ts";
import type { OperatorOptions } from "../options.ts";
import type { Replica } from "./replica.ts";
import type { Writers } from "./writers.ts";

/** The parts that create the installation's GatewayClass, and restore removed `parametersRef`s of classes. */
export type ClassParts = {
  readonly firstClass: DefaultClass;
  readonly references: ClassRefRestorer;
};

export function createClassParts(options: OperatorOptions, replica: Replica, { events }: Writers): ClassParts {
  const { api, namespace, reconciler, election, announce } = replica;
  const common = { ...options, api, namespace, reconciler, isLeader: election.isLeader, clock: systemClock };
  return {
    references: createClassRefRestorer({ ...common, events }),
    firstClass: createDefaultClass({ ...common, announce }),
  };
}
