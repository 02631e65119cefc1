// Enforces `hostOwners` on wildcard listeners: a team's `*.example.com` must not get another team's `shop.example.com`.
// The closest listener whose namespace may use the host gets it instead, through a copy of itself with that hostname.
// Later steps treat a copy like any listener with a more specific hostname, and no status shows it.
import { HTTPProtocolType, UDPProtocolType } from "@gatewright/crd-types/gateway/v1";
import { configurationOf, routeTableKey } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { anyHost, compareSpecificity, type HostShares, isHttp, isWildcard, widerHostnames } from "../attach/index.ts";
import { parentKey } from "../listener-parents.ts";
import type { GatewayView, ListenerSetView, ListenerView } from "../views.ts";

type ParentListener = { readonly parent: string; readonly namespace: string; readonly listener: ListenerView };

const claimsHostnames = ({ programmable, closesHost, protocol }: ListenerView): boolean =>
  (programmable || closesHost === true) && protocol !== UDPProtocolType;

/** Returns the copies of listeners that belong to a `parentKey`. */
export function createListenerCopies(
  graph: Graph,
  gateways: Table<GatewayView>,
  sets: Table<ListenerSetView>,
  shares: HostShares,
): (parent: string) => readonly ListenerView[] {
  const portsOf = (isWanted: (listener: ListenerView, set: ListenerSetView) => boolean) => (set: ListenerSetView) =>
    set.listeners
      .filter((each) => claimsHostnames(each) && isWanted(each, set))
      .map(({ port }) => `${set.gateway} ${port}`);
  const onPort = graph.index(
    "listenerSetsOfPort",
    sets,
    portsOf(() => true),
  );
  const withWildcards = graph.index(
    "teamsWildcardsOfPort",
    sets,
    portsOf(({ hostname = anyHost }, set) => isWildcard(hostname) && set.namespace !== namespaceOf(set.gateway)),
  );

  function listenersOn(gateway: string, port: number): readonly ParentListener[] {
    const ofSets = [...(onPort.get(`${gateway} ${port}`) ?? [])].toSorted();
    return [
      { parent: parentKey("Gateway", gateway), view: gateways.get(gateway) },
      ...ofSets.map((key) => ({ parent: parentKey("ListenerSet", key), view: sets.get(key) })),
    ].flatMap(({ parent, view }) =>
      (view?.listeners ?? [])
        .filter((listener) => listener.port === port && claimsHostnames(listener))
        .map((listener) => ({ parent, namespace: view?.namespace ?? "", listener })),
    );
  }

  const copies = graph.join<readonly ParentListener[]>("passedHostsOfPort", {
    keysOf: [withWildcards],
    compute: (key) => {
      const [gateway = "", port] = key.split(" ");
      if (!shares.hasOwners(gateway)) return undefined;
      const all = listenersOn(gateway, Number(port));
      // Of two listeners with one hostname, one has lost the conflict and can at most close the host.
      const byHostname = new Map(
        all
          .toSorted((left, right) => Number(left.listener.programmable) - Number(right.listener.programmable))
          .map((each) => [each.listener.hostname ?? anyHost, each]),
      );
      return listenerCopiesFor(byHostname, gateway, shares);
    },
  });
  const portsOfParent = graph.index("passedHostsOfParent", copies, (all) => all.map(({ parent }) => parent));

  return (parent) =>
    [...(portsOfParent.get(parent) ?? [])]
      .toSorted()
      .flatMap((port) => copies.get(port) ?? [])
      .flatMap((copy) => (copy.parent === parent ? copy.listener : []));
}

/** `byHostname` has the listeners of a port by hostname. */
function listenerCopiesFor(
  byHostname: ReadonlyMap<string, ParentListener>,
  gateway: string,
  shares: HostShares,
): readonly ParentListener[] {
  /** The listener that gets each hostname, copies included. Undefined if the hostname is closed. */
  const listenerByHost = new Map<string, ParentListener | undefined>(byHostname);
  const widestFirst = shares.listedWithin(gateway, anyHost).toSorted((left, right) => compareSpecificity(right, left));
  return widestFirst.flatMap((host) => {
    const hostnames = [host, ...widerHostnames(host)];
    const covering = hostnames.flatMap((hostname) => byHostname.get(hostname) ?? []);
    const mayUse = ({ namespace }: ParentListener) => shares.shareOf(gateway, namespace, host) === "all";
    const first = covering.find(mayUse);
    // Over HTTP, a listener that only closes its host leaves the requests to the filters of a wider one.
    const exposed = covering.some((each) => !mayUse(each)) && first?.listener.protocol === HTTPProtocolType;
    const receiver = exposed && !first.listener.programmable ? undefined : first;
    const template = receiver ?? covering.find(({ listener }) => listener.programmable) ?? covering[0];
    if (
      template === undefined ||
      receiver === listenerByHost.get(hostnames.find((each) => listenerByHost.has(each)) ?? "")
    )
      return [];
    listenerByHost.set(host, receiver);
    return {
      ...template,
      listener: withHostname(receiver?.listener ?? emptyListener(template.listener), host, gateway),
    };
  });
}

function withHostname(listener: ListenerView, hostname: string, gateway: string): ListenerView {
  const { port, protocol } = listener;
  const id = `${listener.id}/${hostname}`;
  // In the listener's own route table, the host keeps its open connections and the counts of its rate limits.
  const routeTable = (isHttp(protocol) && listener.routeTable) || routeTableKey(configurationOf(gateway), port, id);
  return { ...listener, id, hostname, routeTable, isCopy: true };
}

/** A listener without routes, filters or certificates. It returns 404 over HTTP, and closes connections with TLS. */
const emptyListener = ({ name, id, port, protocol, programmable, routeTable }: ListenerView): ListenerView => ({
  name,
  id,
  port,
  protocol,
  accepted: true,
  ...(protocol === HTTPProtocolType && routeTable !== undefined && { routeTable }),
  ...(programmable && protocol === HTTPProtocolType ? { programmable } : { programmable: false, closesHost: true }),
  certificates: [],
  supportedKinds: [],
  allowedNamespaces: { kind: "none" },
  conditions: [],
});
