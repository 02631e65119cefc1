import { kinds } from "@gatewright/crd-types";
import type { Service } from "@gatewright/crd-types/core/v1";
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import { objectKey } from "../../../core/store/index.ts";
import { formatList } from "../../../gatewayapi/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { type ClusterReader, resourcePathOf } from "../reader.ts";
import { type DoctorResult, error, problemsOrOk, warning } from "../result.ts";

const loadBalancerAdvice =
  "install a controller for load balancers, or set spec.proxy.service.type to NodePort in the MeshConfig";

const namespacedName = ({ metadata }: Gateway | Service) => objectKey(metadata?.namespace ?? "", metadata?.name ?? "");
const lacksAddress = ({ status }: Service) => !status?.loadBalancer?.ingress?.length;

export const checkGatewayAddresses: DoctorCheck = async ({ reader, served }) => {
  const { controller, classes, gateways } = (await served()) ?? {};
  if (classes === undefined || gateways === undefined) return await checkLoadBalancers(reader);
  if (classes.length === 0) return [warning(`no GatewayClass has the controllerName ${controller}`, "create one")];
  const addressless = gateways.filter(({ status }) => !status?.addresses?.length);
  const pendingServices = addressless.length === 0 ? [] : (await loadBalancers(reader)).filter(lacksAddress);
  const message =
    gateways.length === 0 ? "Gatewright has no Gateways yet" : `each Gateway has an address (${gateways.length})`;
  return problemsOrOk(
    addressless.map((gateway) => diagnoseMissingAddress(gateway, pendingServices)),
    message,
  );
};

function diagnoseMissingAddress(gateway: Gateway, pendingServices: readonly Service[]): DoctorResult {
  const { namespace, name, uid } = gateway.metadata;
  const conditions = gateway.status?.conditions ?? [];
  const cause = conditions.find(({ type, status }) => ["Accepted", "Programmed"].includes(type) && status === "False");
  const message = `Gateway ${namespacedName(gateway)} has no address`;
  if (cause === undefined)
    return error(`${message} and no status`, "see whether the operator is ready and watches this namespace");
  const usesLoadBalancer = pendingServices.some(({ metadata }) =>
    metadata?.ownerReferences?.some((owner) => owner.uid === uid),
  );
  return error(
    `${message}: ${cause.message}`,
    usesLoadBalancer ? loadBalancerAdvice : `kubectl -n ${namespace} describe gateway ${name}`,
  );
}

/** Lists the Services of type LoadBalancer. API servers before 1.31 cannot select by type. */
const loadBalancers = async (reader: ClusterReader) =>
  (await reader.list<Service>(resourcePathOf(kinds.Service))).filter(({ spec }) => spec?.type === "LoadBalancer");

/** Before the installation, other LoadBalancer Services show whether Gateways will get an address. */
async function checkLoadBalancers(reader: ClusterReader): Promise<readonly DoctorResult[]> {
  const services = await loadBalancers(reader);
  if (services.length === 0 || !services.every(lacksAddress)) return [];
  return [
    warning(
      `no Service of type LoadBalancer has an address, so Gateways may get none: ${formatList(services.map(namespacedName))}`,
      loadBalancerAdvice,
    ),
  ];
}
