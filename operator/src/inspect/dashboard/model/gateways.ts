// Builds the dashboard's items for Gateways and their listeners, from their statuses. A Gateway's `costs` say how much
// of its configuration quota each namespace uses, and how many routes exceed it.
import type { Translation } from "../../../gatewayapi/index.ts";
import { fieldOf, listOf, textOf } from "../../../core/lib/index.ts";
import type { GatewayItem, ListenerItem } from "../items.ts";
import { uncoveredHosts } from "./certificates.ts";
import { listenerId, parseObjectName, toObjectName } from "./names.ts";

export function* gatewayItems(translation: Translation): Generator<GatewayItem | ListenerItem> {
  const { listenerGroups, statuses, budgets } = translation;
  const namespaceCosts = [...budgets.costs.keys()].flatMap((key) => budgets.costs.get(key) ?? []);
  const costsByGateway = Map.groupBy(namespaceCosts, ({ gateway }) => gateway);
  for (const parent of listenerGroups.keys()) {
    const { gateway = "", listeners = [] } = listenerGroups.get(parent) ?? {};
    const object = parseObjectName(parent);
    const status = statuses.get(parent)?.status;
    if (object.kind === "Gateway") {
      const addresses = listOf(status?.["addresses"]).map((address) => textOf(fieldOf(address, "value")));
      const costs = costsByGateway.get(gateway)?.map(({ namespace, bytes, budget, excesses: overBudget }) => ({
        namespace,
        bytes,
        budget,
        excessRoutes: overBudget.size,
      }));
      yield {
        type: "gateway",
        id: gateway,
        object,
        addresses,
        ...(costs && { costs }),
        ...notProgrammedReason(status),
      };
    }
    for (const { name, protocol, port, hostname, attached, certificates } of listeners.filter(
      ({ isCopy }) => !isCopy,
    )) {
      const exactHostnames = hostname === undefined || hostname.startsWith("*") ? [] : [hostname];
      const listenerStatus = listOf(status?.["listeners"]).find((listener) => fieldOf(listener, "name") === name);
      yield {
        type: "listener",
        id: listenerId(parent, name),
        object,
        gateway,
        name,
        protocol,
        port,
        ...(hostname !== undefined && { hostname }),
        attachedRoutes: Number(fieldOf(listenerStatus, "attachedRoutes") ?? 0),
        ...(attached && {
          filters: attached.flatMap(({ key, problem }) => (problem ? [] : toObjectName("HTTPFilter", key))),
        }),
        ...(uncoveredHosts(exactHostnames, certificates, translation).length > 0 && { isUncovered: true }),
        ...notProgrammedReason(listenerStatus),
      };
    }
  }
}

function notProgrammedReason(status: unknown): { readonly failure?: string } {
  const programmed = listOf(fieldOf(status, "conditions")).find((each) => fieldOf(each, "type") === "Programmed");
  return fieldOf(programmed, "status") === "True"
    ? {}
    : { failure: textOf(fieldOf(programmed, "reason")) || "Pending" };
}
