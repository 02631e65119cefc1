import type { ServicePolicy } from "@gatewright/crd-types/config/v1";
import type { Service } from "@gatewright/crd-types/core/v1";
import type { XBackendTrafficPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import {
  type BackendTLSPolicy,
  PolicyReasonConflicted,
  PolicyReasonInvalid,
  PolicyReasonTargetNotFound,
} from "@gatewright/crd-types/gateway/v1";
import { type Graph, type Table } from "../../core/lib/index.ts";
import { describeBackend, missingBackendCause, targetedBackend } from "../backend-objects.ts";
import { oldestKeyOf } from "../created-at.ts";
import { joinProblems, type Problem } from "../problem.ts";

// Resolves the `targetRefs` of policies for backends, and decides which of several policies applies to a port. A target
// is written `BACKEND|PORT`, by their names. PORT is empty if the policy targets the whole backend.

const targetKey = (service: string, portName: string): string => `${service}|${portName}`;

export const backendOfTarget = (target: string): string => target.slice(0, target.indexOf("|"));

export const portOfTarget = (target: string): string => target.slice(target.indexOf("|") + 1);

const formatTarget = (target: string): string => target.replace("|", " ").trimEnd();

type BackendPolicy = BackendTLSPolicy | ServicePolicy | XBackendTrafficPolicy;

export type BackendPolicyKind = BackendPolicy["kind"];

/** What policies need to know of backends, by their names. */
export type PolicyTargets = {
  /** The backend in the form of a Service. */
  readonly serviceOf: (name: string) => Service | undefined;
  /** Why policies of this kind cannot target the backend. */
  readonly refusalOf: (name: string, policy: BackendPolicyKind) => string | undefined;
};

export type BackendPolicyTarget = { readonly target: string; readonly field: string };

/** The backends that a policy targets. Targets that are not backends are ignored. */
export function policyTargetsOf({
  kind,
  metadata: { namespace = "" },
  spec,
}: BackendPolicy): readonly BackendPolicyTarget[] {
  const refs: readonly { group?: string; kind?: string; name: string; sectionName?: string }[] = spec.targetRefs;
  return refs.flatMap(({ sectionName = "", ...ref }, index) => {
    const isCore = ref.group === "core" && kind === "ServicePolicy";
    const backend = targetedBackend(isCore ? { ...ref, group: "" } : ref, namespace);
    return backend === undefined
      ? []
      : [{ target: targetKey(backend, sectionName), field: `spec.targetRefs[${index}]` }];
  });
}

const targetKeysOf = (policy: BackendPolicy): readonly string[] => policyTargetsOf(policy).map(({ target }) => target);

/** The targets to which a policy cannot attach. */
export const policyTargetProblems = (backends: PolicyTargets, policy: BackendPolicy): readonly Problem[] =>
  policyTargetsOf(policy).flatMap(({ target, field }) => {
    const [name, port] = [backendOfTarget(target), portOfTarget(target)];
    const refusal = backends.refusalOf(name, policy.kind);
    if (refusal !== undefined) return { reason: PolicyReasonInvalid, field, message: refusal };
    const reason = PolicyReasonTargetNotFound;
    const service = backends.serviceOf(name);
    if (service === undefined) return { reason, field, ...missingBackendCause(name) };
    return port === "" || service.spec?.ports?.some((each) => each.name === port)
      ? []
      : { reason, field, message: `${describeBackend(name)} has no port named ${port}` };
  });

export type PolicyPrecedence = {
  /** The key of the policy that applies to a port. A policy for the port wins, then the oldest. */
  readonly winnerAt: (service: string, portName: string) => string | undefined;
  readonly conflictOf: (key: string, targets: readonly BackendPolicyTarget[]) => Problem | undefined;
};

/** Decides among the policies of one kind. */
export function createPolicyPrecedence(graph: Graph, policies: Table<BackendPolicy>): PolicyPrecedence {
  const byTarget = graph.index(`${policies.name}ByTarget`, policies, targetKeysOf);

  const oldestPolicyKey = (target: string) => oldestKeyOf(policies, byTarget.get(target));

  const conflictOf = (key: string, targets: readonly BackendPolicyTarget[]): Problem | undefined =>
    joinProblems(
      targets
        .filter(({ target }) => oldestPolicyKey(target) !== key)
        .map(({ target, field }) => ({
          reason: PolicyReasonConflicted,
          field,
          message: `the older policy ${oldestPolicyKey(target)} has the same target, ${formatTarget(target)}`,
        })),
    );

  return {
    winnerAt: (service, portName) =>
      oldestPolicyKey(targetKey(service, portName)) ?? oldestPolicyKey(targetKey(service, "")),
    conflictOf,
  };
}
