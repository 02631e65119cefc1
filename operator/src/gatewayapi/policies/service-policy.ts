// Decides which ServicePolicy, our policy for connections to backends, applies to each port, and if it is accepted.
import type { ServicePolicySpec } from "@gatewright/crd-types/config/v1";
import { PolicyConditionAccepted, PolicyReasonInvalid } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { conditionFor } from "../conditions.ts";
import { joinProblems, type Problem, warningOf } from "../problem.ts";
import type { DesiredCondition } from "../views.ts";
import type { BackendTls } from "./backend-tls.ts";
import { ignoredClusterIpWarnings } from "./cluster-ip.ts";
import {
  backendOfTarget,
  type BackendPolicyTarget,
  createPolicyPrecedence,
  policyTargetProblems,
  type PolicyTargets,
  policyTargetsOf,
  portOfTarget,
} from "./targets.ts";
import { unreadProblem } from "../unread.ts";
import { describeBackend } from "../backend-objects.ts";

type ServicePolicyView = {
  /** Independent of any Gateway. */
  readonly accepted: DesiredCondition;
  /** The names of the backends that the policy targets. */
  readonly services: readonly string[];
  /** Whether the policy's `unverifiedTLS` applies to some target. */
  readonly isUnverified: boolean;
};

export type ServicePolicies = {
  /** Keyed by ServicePolicy key. */
  readonly views: Table<ServicePolicyView>;
  /**
   * The spec of the policy that applies to a port of a Service. `unread` means that the policy has fields that we
   * cannot read, and then Envoy must not connect to the backends.
   */
  readonly settingsFor: (service: string, portName: string) => ServicePolicySpec | "unread" | undefined;
  /** The key of the policy that applies to this port, unless that policy has fields that we cannot read. */
  readonly policyAt: (service: string, portName: string) => string | undefined;
};

/** The schema rejects all wrong values, so a policy that we can read has problems only with its targets. */
export function createServicePolicies(
  graph: Graph,
  store: Store,
  { policyFor }: BackendTls,
  backends: PolicyTargets,
  hasMesh: () => boolean = () => false,
): ServicePolicies {
  const { ServicePolicy } = store.objects;
  const { winnerAt, conflictOf } = createPolicyPrecedence(graph, ServicePolicy);
  const views = graph.map("servicePolicies", {
    from: ServicePolicy,
    compute: (policy, key): ServicePolicyView => {
      const targets = policyTargetsOf(policy);
      const missing = policyTargetProblems(backends, policy);
      const problem =
        unreadProblem(policy, PolicyReasonInvalid) ??
        conflictOf(key, targets) ??
        (missing.length === targets.length ? joinProblems(missing) : undefined);
      const unverified = policy.spec.unverifiedTLS === undefined ? [] : targets.map(({ target }) => target);
      const verified = unverified.filter(
        (target) => policyFor(backendOfTarget(target), portOfTarget(target)) !== undefined,
      );
      const services = [...new Set(targets.map(({ target }) => backendOfTarget(target)))];
      const byClusterIp = policy.spec.routeTo === "ClusterIP" ? services : [];
      return {
        accepted: conditionFor(PolicyConditionAccepted, problem, [
          ...missing,
          ...verified.map(ignoredUnverifiedTls),
          ...targets.flatMap((each) => udpPortWarnings(each, backends)),
          ...byClusterIp.flatMap((name) => ignoredClusterIpWarnings(name, backends.serviceOf(name), hasMesh())),
        ]),
        services,
        isUnverified: verified.length < unverified.length,
      };
    },
  });
  return {
    views,
    policyAt: (service, portName) => {
      const winner = winnerAt(service, portName);
      const policy = winner === undefined ? undefined : ServicePolicy.get(winner);
      return policy && unreadProblem(policy) === undefined ? winner : undefined;
    },
    settingsFor: (service, portName) => {
      const winner = winnerAt(service, portName);
      const policy = winner === undefined ? undefined : ServicePolicy.get(winner);
      if (policy === undefined) return undefined;
      if (unreadProblem(policy) !== undefined) return "unread";
      return policy.spec.routeTo === "ClusterIP" && hasMesh() ? { ...policy.spec, routeTo: "Endpoints" } : policy.spec;
    },
  };
}

const ignoredUnverifiedTls = (target: string): Problem => ({
  reason: "no-effect",
  field: "spec.unverifiedTLS",
  message: `has no effect on ${describeBackend(backendOfTarget(target))}, which has a BackendTLSPolicy`,
});

function udpPortWarnings({ target, field }: BackendPolicyTarget, backends: PolicyTargets): readonly Problem[] {
  const [service, portName] = [backendOfTarget(target), portOfTarget(target)];
  const ports = (backends.serviceOf(service)?.spec?.ports ?? []).filter(
    ({ name }) => portName === "" || name === portName,
  );
  const udp = ports.find(({ protocol }) => protocol === "UDP");
  if (udp === undefined) return [];
  const remedy = ports.every(({ protocol }) => protocol === "UDP") ? "" : "; name the other ports in sectionName";
  return [
    warningOf(
      "unused-for-udp",
      `the policy has no effect on UDP port ${udp.port} of ${describeBackend(service)}${remedy}`,
      field,
    ),
  ];
}
