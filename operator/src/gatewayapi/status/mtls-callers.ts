// Warnings about the `callers` of a ServicePolicy. A caller that the list lacks gets 403, and no other status says why.
import type { Caller, ServicePolicy } from "@gatewright/crd-types/config/v1";
import { gatewaySpiffeId, nodesConfiguration } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { objectKey, storeKeyOf } from "../../core/store/index.ts";
import { describeBackend } from "../backend-objects.ts";
import type { Enrolment } from "../enrolment.ts";
import type { TranslationInputs } from "../inputs.ts";
import type { Enrolments } from "../mtls/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { AncestorFinder } from "./backend-tls.ts";

const plaintextAllowed = warningOf(
  "plaintext-allowed",
  "clients without mTLS skip the Service's filters, and can claim any identity in x-forwarded-client-cert; remove this setting once all clients use mTLS",
  "spec.mtls.plaintext",
);

export function createCallerWarnings(
  graph: Graph,
  { store: { objects }, settings, meshNodes }: TranslationInputs,
  { wanted: desiredPorts, trust }: Enrolments,
  { sending: gatewaysSendingTo }: Pick<AncestorFinder, "sending">,
): (policy: ServicePolicy) => readonly Problem[] {
  const portsOf = graph.index("checkedPortsOfPolicy", desiredPorts, ({ policy, isImported, problem }) =>
    isImported || problem ? [] : [policy],
  );
  const podsOf = graph.index("podsOfAccount", objects.Pod, ({ spec }, key) =>
    [spec?.serviceAccountName ?? "", "*"].map((account) => objectKey(namespaceOf(key), account)),
  );
  // A status reads this table instead of the index, so that it is not computed again for each pod that starts.
  const accountsInUse = graph.join("accountsInUse", { keysOf: [podsOf], compute: () => true });

  function unlistedGatewayWarnings({ service, port, callers }: Enrolment, trustDomain: string): readonly Problem[] {
    const isListed = (id: string) =>
      callers.some(({ kind, value }) => (kind === "exact" ? id === value : id.startsWith(value)));
    return gatewaysSendingTo(service, [port])
      .filter((gateway) => gateway !== nodesConfiguration && !isListed(gatewaySpiffeId(trustDomain, gateway)))
      .map((gateway) => ({
        reason: "caller-refused",
        field: "spec.mtls.callers",
        message: `Gateway ${gateway} has a route to port ${port} of ${describeBackend(service)}, but is not listed in callers, so its requests get 403`,
      }));
  }

  function unknownCallerMessage({ gateway, serviceAccount }: Caller, policyNamespace: string): string | undefined {
    const { namespace = policyNamespace, name = "" } = gateway ?? serviceAccount ?? {};
    const key = objectKey(namespace, name);
    if (gateway) return objects.Gateway.get(key) ? undefined : `this cluster has no Gateway ${key}`;
    return serviceAccount && !accountsInUse.get(key)
      ? `no pod of this cluster runs as ServiceAccount ${key}`
      : undefined;
  }

  return (policy) => {
    const { callers, plaintext } = policy.spec.mtls ?? {};
    // The schema does not allow `callers` together with `plaintext: Allow`.
    if (plaintext === "Allow") return portsOf.get(storeKeyOf(policy)) ? [plaintextAllowed] : [];
    const { trustDomain } = (callers && trust.get(nodesConfiguration)) ?? {};
    if (callers === undefined || trustDomain === undefined) return [];
    const ports = [...(portsOf.get(storeKeyOf(policy)) ?? [])].toSorted().flatMap((key) => desiredPorts.get(key) ?? []);
    // Only an operator that watches a whole cluster knows that a caller does not exist.
    const watchesWholeCluster = meshNodes?.get(nodesConfiguration)?.kind === "some" && !settings.watchesSomeNamespaces;
    const absent = (watchesWholeCluster && ports.length > 0 ? callers : []).flatMap((caller, index) => {
      const message = unknownCallerMessage(caller, policy.metadata.namespace ?? "");
      return message === undefined ? [] : { reason: "caller-unknown", field: `spec.mtls.callers[${index}]`, message };
    });
    return [...ports.flatMap((port) => unlistedGatewayWarnings(port, trustDomain)), ...absent];
  };
}
