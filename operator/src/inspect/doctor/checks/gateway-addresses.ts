import { kinds } from "@gatewright/crd-types";
import type { Service } from "@gatewright/crd-types/core/v1";
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import { objectKey } from "../../../core/store/index.ts";
import { listed } from "../../../gatewayapi/index.ts";
import type { Check } from "../cluster-facts.ts";
import { pathOf, type Reader } from "../reader.ts";
import { error, orOk, type Result, warning } from "../result.ts";

const provide = "install a controller for load balancers, or set spec.proxy.service.type to NodePort in the MeshConfig";

const nameOf = ({ metadata }: Gateway | Service) => objectKey(metadata?.namespace ?? "", metadata?.name ?? "");
const isWaiting = ({ status }: Service) => !status?.loadBalancer?.ingress?.length;

export const checkGatewayAddresses: Check = async ({ reader, served }) => {
  const { controller, classes, gateways } = (await served()) ?? {};
  if (classes === undefined || gateways === undefined) return await checkLoadBalancers(reader);
  if (classes.length === 0) return [warning(`no GatewayClass has the controllerName ${controller}`, "create one")];
  const without = gateways.filter(({ status }) => !status?.addresses?.length);
  const waiting = without.length === 0 ? [] : (await loadBalancers(reader)).filter(isWaiting);
  const message =
    gateways.length === 0 ? "Gatewright has no Gateways yet" : `each Gateway has an address (${gateways.length})`;
  return orOk(
    without.map((gateway) => problemOf(gateway, waiting)),
    message,
  );
};

function problemOf(gateway: Gateway, waiting: readonly Service[]): Result {
  const { namespace, name, uid } = gateway.metadata;
  const conditions = gateway.status?.conditions ?? [];
  const cause = conditions.find(({ type, status }) => ["Accepted", "Programmed"].includes(type) && status === "False");
  const message = `Gateway ${nameOf(gateway)} has no address`;
  if (cause === undefined)
    return error(`${message} and no status`, "see whether the operator is ready and watches this namespace");
  const isBalanced = waiting.some(({ metadata }) => metadata?.ownerReferences?.some((owner) => owner.uid === uid));
  return error(
    `${message}: ${cause.message}`,
    isBalanced ? provide : `kubectl -n ${namespace} describe gateway ${name}`,
  );
}

/**
 * Lists the Services of type LoadBalancer. We filter them here, because API servers before 1.31 cannot select by type.
 */
const loadBalancers = async (reader: Reader) =>
  (await reader.list<Service>(pathOf(kinds.Service))).filter(({ spec }) => spec?.type === "LoadBalancer");

/**
 * Checks whether other Services have got load balancers. Before the installation, that shows whether Gateways will get
 * an address.
 */
async function checkLoadBalancers(reader: Reader): Promise<readonly Result[]> {
  const services = await loadBalancers(reader);
  if (services.length === 0 || !services.every(isWaiting)) return [];
  return [
    warning(
      `no Service of type LoadBalancer has an address, so Gateways may get none: ${listed(services.map(nameOf))}`,
      provide,
    ),
  ];
}
