// Builds the status of each ServicePolicy. A standby is a backend in its `failover`, and a primary is its target.
import { PolicyConditionAccepted } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { describeBackend, targetedBackend } from "../backend-objects.ts";
import type { TranslationInputs } from "../inputs.ts";
import { joinProblems, type Problem } from "../problem.ts";
import { conditionFor, falseCondition, problemsOfConditions, withWarnings } from "../conditions.ts";
import type { BackendLimits } from "../gateway/index.ts";
import type { ServicePolicies } from "../policies/index.ts";
import { describeClass } from "../messages.ts";
import type { DesiredCondition, DesiredStatus } from "../views.ts";
import { ancestorsStatus } from "./ancestors.ts";
import type { AncestorFinder } from "./backend-tls.ts";
import { deriveStatuses, statusWithConditions } from "./derive.ts";
import { createIneffectiveSettings } from "./ineffective-settings.ts";
import { createCallerWarnings } from "./mtls-callers.ts";
import { createMtlsCondition } from "./mtls.ts";
import type { StatusSources } from "./sources.ts";

export function createServicePolicyStatuses(
  graph: Graph,
  inputs: TranslationInputs,
  { servicePolicies, backendLimits, failover, enrolments, enrolledPods, clusters, inFlight }: StatusSources,
  { reaching: gatewaysReferencing, sending: gatewaysSendingTo }: AncestorFinder,
): Table<DesiredStatus> {
  const mtlsOf = createMtlsCondition(graph, inputs, enrolments, enrolledPods);
  const callerWarningsOf = createCallerWarnings(graph, inputs, enrolments, { sending: gatewaysSendingTo });
  const ineffectiveOf = createIneffectiveSettings(graph, clusters);
  return deriveStatuses(graph, "ServicePolicy", {
    from: inputs.store.objects.ServicePolicy,
    compute: (policy, key) => {
      const view = servicePolicies.views.get(key);
      if (view === undefined) return undefined;
      const accepted = withWarnings(view.accepted, [
        ...callerWarningsOf(policy),
        ...ineffectiveOf(policy.spec, view.services),
        ...view.services.flatMap((name) => inFlight.warningsOf(describeBackend(name))),
      ]);
      const resolved = policy.spec.failover === undefined ? [] : [resolvedRefs(failover.problemsOf(key))];
      const mtlsConditions = [mtlsOf(key) ?? []].flat();
      const gateways = gatewaysReferencing(view.services);
      const atGateways = gateways.map((gateway) => {
        const limits = view.isUnverified && accepted.status === "True" ? backendLimits.get(gateway) : undefined;
        return limits?.deniesUnverified ? unverifiedTlsDenied(key, limits) : accepted;
      });
      // If the policy has ancestors, and none of them accepts it, its overall condition is that of the first ancestor.
      const [overall = accepted] = atGateways.includes(accepted) ? [] : atGateways;
      const ancestors = gateways.map((gateway, at) => ({
        gateway,
        conditions: [atGateways[at] ?? accepted, ...resolved],
      }));
      return {
        ...statusWithConditions(
          policy,
          [overall, ...resolved, ...mtlsConditions],
          ancestorsStatus(policy, ancestors, inputs.settings),
        ),
        problems: problemsOfConditions([...new Set([accepted, ...atGateways, ...resolved, ...mtlsConditions])]),
      };
    },
  });
}

const resolvedRefs = (problems: readonly Problem[]): DesiredCondition =>
  conditionFor(
    "ResolvedRefs",
    joinProblems(problems.map((each) => ({ ...each, message: `${each.message}; the standby is ignored` }))),
  );

const unverifiedTlsDenied = (key: string, { className }: BackendLimits): DesiredCondition =>
  falseCondition(PolicyConditionAccepted, {
    reason: "NotAllowed",
    field: "spec.unverifiedTLS",
    subject: { kind: "ServicePolicy", key, trouble: "not-allowed" },
    message: `the MeshConfig of ${describeClass(className)} does not set backends.unverifiedTLS to Allow; requests get 500, or go to a standby if there is one`,
  });

/**
 * Returns a function that names the primaries of a standby. A Gateway that connects to a primary also connects to its
 * standby.
 */
export function createPrimaryLookup(
  graph: Graph,
  { objects }: Store,
  { views }: ServicePolicies,
): (standby: string) => readonly string[] {
  const policies = graph.index("policiesOfStandby", objects.ServicePolicy, ({ metadata, spec: { failover = [] } }) =>
    failover.flatMap((ref) => targetedBackend(ref, ref.namespace ?? metadata.namespace ?? "") ?? []),
  );
  return (standby) => [...(policies.get(standby) ?? [])].flatMap((key) => views.get(key)?.services ?? []);
}
