// Which ports a ServicePolicy with `mtls` applies to, and whom it admits.
import type { Caller, ServicePolicy } from "@gatewright/crd-types/config/v1";
import { accountId, type CallerMatch, gatewayId } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import { backendOfTarget, createPrecedence, statedTargets } from "./targets.ts";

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
      statedTargets(policy).map(({ target }) => backendOfTarget(target)),
    ),
    winnerAt: createPrecedence(graph, policies).winnerAt,
  };
}

export function callersOf({ metadata, spec }: ServicePolicy, domain: string): readonly CallerMatch[] {
  const local = metadata.namespace ?? "";
  return spec.mtls?.callers?.flatMap((caller) => matchOf(caller, local, domain) ?? []) ?? [everybodyIn(domain)];
}

export const everybodyIn = (domain: string): CallerMatch => ({ kind: "prefix", value: `spiffe://${domain}/` });

function matchOf({ serviceAccount, gateway, spiffe }: Caller, local: string, domain: string): CallerMatch | undefined {
  if (spiffe !== undefined) return { kind: "exact", value: spiffe };
  if (gateway !== undefined)
    return { kind: "exact", value: gatewayId(domain, objectKey(gateway.namespace ?? local, gateway.name)) };
  if (serviceAccount === undefined) return undefined;
  const { namespace = local, name } = serviceAccount;
  return name === "*"
    ? { kind: "prefix", value: accountId(domain, namespace, "") }
    : { kind: "exact", value: accountId(domain, namespace, name) };
}
