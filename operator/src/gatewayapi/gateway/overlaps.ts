import { HTTPSProtocolType } from "@gatewright/crd-types/gateway/v1";
import type { Table } from "../../core/lib/index.ts";
import { anyHost, type ServedHosts, widerHostnames } from "../attach/index.ts";
import { parseParentKey } from "../listener-parents.ts";
import type { ListenerGroup, ListenerView } from "../views.ts";

/**
 * Names the HTTPS listeners of the same port whose hostnames overlap with this listener's. Listeners of other
 * ListenerSets are only counted, since they may belong to other teams.
 */
export type OverlapsOf = (gateway: string, parent: string, listener: ListenerView) => readonly string[];

/**
 * Finds listeners with overlapping hostnames: a client may reuse one connection for both, if the certificate covers
 * both. It looks hostnames up instead of scanning the listeners. https://gateway-api.sigs.k8s.io/geps/gep-3567/
 */
export function createOverlaps(groups: Table<ListenerGroup>, served: ServedHosts): OverlapsOf {
  const serves = (listener: ListenerView, port: number, hostname: string) =>
    listener.programmable &&
    !listener.isCopy &&
    listener.protocol === HTTPSProtocolType &&
    listener.port === port &&
    (listener.hostname ?? anyHost) === hostname;

  return (gateway, parent, listener) => {
    if (!listener.programmable || listener.protocol !== HTTPSProtocolType) return [];
    const { port, hostname = anyHost } = listener;
    const visibleNames: string[] = [];
    let otherSetCount = 0;
    for (const host of [...widerHostnames(hostname), ...served.within(gateway, port, hostname)])
      for (const at of served.at(gateway, port, host))
        for (const overlapping of groups.get(at)?.listeners ?? []) {
          if (!serves(overlapping, port, host)) continue;
          // The owner of a ListenerSet may learn the names of the Gateway's listeners, but not those of other sets.
          if (at === parent) visibleNames.push(overlapping.name);
          else if (parseParentKey(at).kind === "Gateway") visibleNames.push(`${overlapping.name} of the Gateway`);
          else otherSetCount++;
        }
    const names = visibleNames.toSorted();
    const isOfSet = parseParentKey(parent).kind !== "Gateway";
    if (otherSetCount === 1) names.push(`a listener of ${isOfSet ? "another" : "a"} ListenerSet`);
    if (otherSetCount > 1) names.push(`${otherSetCount} listeners of ${isOfSet ? "other " : ""}ListenerSets`);
    return names;
  };
}
