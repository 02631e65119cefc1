import { kinds } from "@gatewright/crd-types";
import type { Pod, Service } from "@gatewright/crd-types/core/v1";
import { ownLabels, selectorMismatch } from "../../../core/kubernetes-facts/index.ts";
import { storeKeyOf } from "../../../core/store/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { error, ok, problemsOrOk } from "../result.ts";

/** Checks that the operator's Service selects its pods. Envoys notice a broken one only when they reconnect. */
export const checkOperatorService: DoctorCheck = async ({ reader, installation, namespace }) => {
  const { deployment } = (await installation()) ?? {};
  if (deployment === undefined) return [];
  const service = await reader.get<Service>(resourcePathOf(kinds.Service, namespace, "gatewright"));
  const name = `Service ${namespace}/gatewright`;
  const [effect, advice] = ["Envoys cannot connect", "apply install.yaml or upgrade the Helm release again"];
  if (service === undefined) return [error(`${name} does not exist, so ${effect}`, advice)];
  const mismatch = selectorMismatch(service.spec?.selector, [deployment.spec?.template.metadata?.labels ?? {}]);
  return [
    mismatch === undefined
      ? ok(`${name} selects the operator's pods`)
      : error(`${name} selects no pod of the operator, so ${effect}: ${mismatch}`, advice),
  ];
};

const envoySelector = {
  query: { labelSelector: `${ownLabels.managedBy}=gatewright,${ownLabels.component}=proxy` },
};

/** Checks that each Gateway's Service selects its Envoys: the operator keeps labels that others add to a selector. */
export const checkGatewayServices: DoctorCheck = async ({ reader, served }) => {
  const gateways = new Set((await served())?.gateways.map(storeKeyOf));
  if (gateways.size === 0) return [];
  const [services, pods] = await Promise.all([
    reader.list<Service>(resourcePathOf(kinds.Service), envoySelector),
    reader.list<Pod>(resourcePathOf(kinds.Pod), envoySelector),
  ]);
  const gatewayOf = ({ metadata }: Pod | Service) => `${metadata.namespace}/${metadata.labels?.[ownLabels.gateway]}`;
  const envoys = Map.groupBy(pods, gatewayOf);
  const problems = services.flatMap((service) => {
    const { namespace, ownerReferences = [] } = service.metadata;
    if (!ownerReferences.some(({ kind, name }) => kind === "Gateway" && gateways.has(`${namespace}/${name}`)))
      return [];
    const labels = (envoys.get(gatewayOf(service)) ?? []).map(({ metadata }) => metadata.labels ?? {});
    const mismatch = selectorMismatch(service.spec?.selector, labels);
    return mismatch === undefined
      ? []
      : error(
          `Service ${storeKeyOf(service)} selects no Envoy of its Gateway: ${mismatch}`,
          "correct the selector with kubectl edit, and any admission policy that has changed it",
        );
  });
  return problemsOrOk(problems, "every Gateway's Service selects its Envoys");
};
