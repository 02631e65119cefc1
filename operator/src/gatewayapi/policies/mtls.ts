// Finds which ports a ServicePolicy with `mtls` applies to, and translates its `callers` into matches on SPIFFE IDs.
import type { Caller, ServicePolicy } from "@gatewright/crd-types/config/v1";
import { type CallerMatch, gatewaySpiffeId, serviceAccountSpiffeId } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import { backendOfTarget, createPolicyPrecedence, policyTargetsOf } from "./targets.ts";

export type MtlsPolicies = {
  /** The ServicePolicies that set `mtls`. */
  readonly policies: Table<ServicePolicy>;
  /** A table whose keys are those of the Services that these policies target. */
  readonly services: Table<unknown>;
  /**
   * The key of the policy whose `mtls` applies to a port. Policies without `mtls` do not compete, so none of them can
   * cancel it.
   */
  readonly winnerAt: (service: string, portName: string) => string | undefined;
};

export function createMtlsPolicies(graph: Graph, { objects }: Store): MtlsPolicies {
  const policies = graph.map("mtlsPolicies", {
    from: objects.ServicePolicy,
    compute: (policy): ServicePolicy | undefined => policy.spec.mtls && policy,
    equal: Object.is,
  });
  return {
    policies,
    services: graph.index("servicesWithMtls", policies, (policy) =>
      policyTargetsOf(policy).map(({ target }) => backendOfTarget(target)),
    ),
    winnerAt: createPolicyPrecedence(graph, policies).winnerAt,
  };
}

export function allowedCallerMatches({ metadata, spec }: ServicePolicy, trustDomain: string): readonly CallerMatch[] {
  const policyNamespace = metadata.namespace ?? "";
  return (
    spec.mtls?.callers?.flatMap((caller) => spiffeMatchOf(caller, policyNamespace, trustDomain) ?? []) ?? [
      trustDomainMatch(trustDomain),
    ]
  );
}

export const trustDomainMatch = (trustDomain: string): CallerMatch => ({
  kind: "prefix",
  value: `spiffe://${trustDomain}/`,
});

function spiffeMatchOf(
  { serviceAccount, gateway, spiffe }: Caller,
  policyNamespace: string,
  trustDomain: string,
): CallerMatch | undefined {
  if (spiffe !== undefined) return { kind: "exact", value: spiffe };
  if (gateway !== undefined)
    return {
      kind: "exact",
      value: gatewaySpiffeId(trustDomain, objectKey(gateway.namespace ?? policyNamespace, gateway.name)),
    };
  if (serviceAccount === undefined) return undefined;
  const { namespace = policyNamespace, name } = serviceAccount;
  return name === "*"
    ? { kind: "prefix", value: serviceAccountSpiffeId(trustDomain, namespace, "") }
    : { kind: "exact", value: serviceAccountSpiffeId(trustDomain, namespace, name) };
}
