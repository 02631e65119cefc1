import type { ServicePolicy } from "@gatewright/crd-types/config/v1";
import type { Service } from "@gatewright/crd-types/core/v1";
import {
  type BackendTLSPolicy,
  PolicyReasonConflicted,
  PolicyReasonTargetNotFound,
} from "@gatewright/crd-types/gateway/v1";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { joinProblems, type Problem } from "../problem.ts";

// A target is a Service, or one of its ports by name: `namespace/name|port`, nothing after the bar for the whole Service.

const targetKey = (service: string, portName: string): string => `${service}|${portName}`;

export const serviceOf = (target: string): string => target.slice(0, target.indexOf("|"));

export const portOf = (target: string): string => target.slice(target.indexOf("|") + 1);

const formatTarget = (target: string): string => target.replace("|", " ").trimEnd();

type Policy = BackendTLSPolicy | ServicePolicy;

export type StatedTarget = { readonly target: string; readonly field: string };

/** Ignores targets of other kinds. */
export const statedTargets = ({ kind: policy, metadata: { namespace = "" }, spec }: Policy): readonly StatedTarget[] =>
  spec.targetRefs.flatMap(({ group = "", kind = "Service", name, sectionName = "" }, index) =>
    (group === "" || (group === "core" && policy === "ServicePolicy")) && kind === "Service"
      ? [{ target: targetKey(objectKey(namespace, name), sectionName), field: `spec.targetRefs[${index}]` }]
      : [],
  );

const targetsOf = (policy: Policy): readonly string[] => statedTargets(policy).map(({ target }) => target);

/** Why a policy cannot attach to a target; undefined: it can. */
export function targetProblem({ target, field }: StatedTarget, service: Service | undefined): Problem | undefined {
  const key = serviceOf(target);
  const reason = PolicyReasonTargetNotFound;
  if (service === undefined) {
    const subject = { kind: "Service", key, trouble: "missing" } as const;
    return { reason, field, subject, message: `Service ${key} does not exist` };
  }
  const port = portOf(target);
  return port === "" || service.spec?.ports?.some(({ name }) => name === port)
    ? undefined
    : { reason, field, message: `Service ${key} has no port named ${port}` };
}

export type Precedence = {
  /** The key of the policy that applies to a port. A policy for the port wins, then the oldest. */
  readonly winnerAt: (service: string, portName: string) => string | undefined;
  readonly conflictOf: (key: string, targets: readonly StatedTarget[]) => Problem | undefined;
};

/** Decides among the policies of one kind. */
export function createPrecedence(graph: Graph, policies: Table<Policy>): Precedence {
  const byTarget = graph.index(`${policies.name}ByTarget`, policies, targetsOf);

  /** The oldest of the policies for the same target; names break ties. */
  function winnerOf(target: string): string | undefined {
    const rivals = [...(byTarget.get(target) ?? [])].map((key) => ({ key, since: ageOf(policies.get(key)) }));
    return rivals.toSorted((left, right) => compareText(left.since, right.since) || compareText(left.key, right.key))[0]
      ?.key;
  }

  const conflictOf = (key: string, targets: readonly StatedTarget[]): Problem | undefined =>
    joinProblems(
      targets
        .filter(({ target }) => winnerOf(target) !== key)
        .map(({ target, field }) => ({
          reason: PolicyReasonConflicted,
          field,
          message: `the older policy ${winnerOf(target)} has the same target, ${formatTarget(target)}`,
        })),
    );

  return {
    winnerAt: (service, portName) => winnerOf(targetKey(service, portName)) ?? winnerOf(targetKey(service, "")),
    conflictOf,
  };
}

/** A policy without a creation time counts as the oldest. */
function ageOf(policy: Policy | undefined): string {
  const time = Date.parse(policy?.metadata.creationTimestamp ?? "");
  return Number.isNaN(time) ? "" : new Date(time).toISOString();
}
