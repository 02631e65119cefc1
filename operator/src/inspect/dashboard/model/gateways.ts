import type { Translation } from "../../../gatewayapi/index.ts";
import { fieldOf, listOf, textOf } from "../../../core/lib/index.ts";
import type { GatewayItem, ListenerItem } from "../items.ts";
import { uncoveredHosts } from "./certificates.ts";
import { listenerId, parseObjectName, toObjectName } from "./names.ts";

/** Gateways and their listeners, in the states that their statuses report. */
export function* gatewayItems(translation: Translation): Generator<GatewayItem | ListenerItem> {
  const { listenerGroups, statuses, budgets } = translation;
  const accounts = [...(budgets?.costs.keys() ?? [])].flatMap((key) => budgets?.costs.get(key) ?? []);
  const accountsAt = Map.groupBy(accounts, ({ gateway }) => gateway);
  for (const parent of listenerGroups.keys()) {
    const { gateway = "", listeners = [] } = listenerGroups.get(parent) ?? {};
    const object = parseObjectName(parent);
    const status = statuses.get(parent)?.status;
    if (object.kind === "Gateway") {
      const addresses = listOf(status?.["addresses"]).map((address) => textOf(fieldOf(address, "value")));
      const costs = accountsAt
        .get(gateway)
        ?.map(({ namespace, bytes, budget, excesses }) => ({ namespace, bytes, budget, excessRoutes: excesses.size }));
      yield { type: "gateway", id: gateway, object, addresses, ...(costs && { costs }), ...failureOf(status) };
    }
    for (const { name, protocol, port, hostname, attached, certificates } of listeners.filter(
      ({ isCopy }) => !isCopy,
    )) {
      const exact = hostname === undefined || hostname.startsWith("*") ? [] : [hostname];
      const own = listOf(status?.["listeners"]).find((listener) => fieldOf(listener, "name") === name);
      yield {
        type: "listener",
        id: listenerId(parent, name),
        object,
        gateway,
        name,
        protocol,
        port,
        ...(hostname !== undefined && { hostname }),
        attachedRoutes: Number(fieldOf(own, "attachedRoutes") ?? 0),
        ...(attached && {
          filters: attached.flatMap(({ key, problem }) => (problem ? [] : toObjectName("HTTPFilter", key))),
        }),
        ...(uncoveredHosts(exact, certificates, translation).length > 0 && { isUncovered: true }),
        ...failureOf(own),
      };
    }
  }
}

function failureOf(status: unknown): { readonly failure?: string } {
  const programmed = listOf(fieldOf(status, "conditions")).find((each) => fieldOf(each, "type") === "Programmed");
  return fieldOf(programmed, "status") === "True"
    ? {}
    : { failure: textOf(fieldOf(programmed, "reason")) || "Pending" };
}
