// Resolves port and hostname conflicts between the listeners of a Gateway and of its ListenerSets (its parents).
import { ListenerReasonHostnameConflict, ListenerReasonProtocolConflict } from "@gatewright/crd-types/gateway/v1";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { anyHost } from "../attach/index.ts";
import type { Problem } from "../problem.ts";
import { formatList } from "../messages.ts";
import { parseParentKey } from "../listener-parents.ts";
import { type ContendingListener, findListenerConflicts, initialProtocolOf, socketOf } from "./conflicts.ts";
import type { DeclaredListeners } from "./stated-listeners.ts";

/** The conflicts of a parent's listeners, with each other and with other parents, by listener name. */
export type ListenerConflictLookup = (parent: string) => ReadonlyMap<string, Problem>;

/** The Gateway or ListenerSet that has precedence on a port, and the `initialProtocolOf` its listeners there. */
type SocketClaim = { readonly parent: string; readonly transports: readonly string[] };

/**
 * The parent with precedence wins even if it cannot serve right now: replacing a certificate must not hand a host to
 * another tenant. `findListenerConflicts` handles conflicts within a parent.
 * https://gateway-api.sigs.k8s.io/geps/gep-1713/#listener-precedence
 */
export function createListenerClaims(graph: Graph, declared: Table<DeclaredListeners>): ListenerConflictLookup {
  const socketKey = (gateway: string, contender: ContendingListener) => `${gateway} ${socketOf(contender)}`;
  const hostKey = (gateway: string, contender: ContendingListener) =>
    `${socketKey(gateway, contender)} ${contender.hostname}`;
  const claimsOf = (keyOf: typeof socketKey) => (view: DeclaredListeners) =>
    claimingListeners(view).map((listener) => keyOf(view.gateway, listener));
  const socketClaimants = graph.index("socketClaimants", declared, claimsOf(socketKey));
  const hostClaimants = graph.index("hostClaimants", declared, claimsOf(hostKey));

  const byPrecedence = (parents: ReadonlySet<string> | undefined) =>
    [...(parents ?? [])]
      .flatMap((parent) => {
        const view = declared.get(parent);
        return view === undefined ? [] : [{ parent, view }];
      })
      .toSorted((left, right) => compareText(left.view.precedence, right.view.precedence));

  const sockets = graph.map("claimedSockets", {
    from: socketClaimants,
    compute: (claimants, key): SocketClaim | undefined => {
      const [first] = byPrecedence(claimants);
      if (first === undefined) return undefined;
      const here = claimingListeners(first.view).filter((listener) => socketKey(first.view.gateway, listener) === key);
      const serving = here.filter(({ serves }) => serves);
      const transports = (serving.length === 0 ? here : serving).map(({ protocol }) => initialProtocolOf(protocol));
      return { parent: first.parent, transports: [...new Set(transports)].toSorted() };
    },
  });

  /** Whether the listener's protocol is compatible with other parents' claims on the port. */
  const isCompatibleOnPort = (parent: string, gateway: string, listener: ContendingListener): boolean => {
    const socket = sockets.get(socketKey(gateway, listener));
    return (
      socket === undefined ||
      socket.parent === parent ||
      socket.transports.every((transport) => transport === initialProtocolOf(listener.protocol))
    );
  };

  const hosts = graph.map("claimedHosts", {
    from: hostClaimants,
    compute: (claimants, key): string | undefined =>
      byPrecedence(claimants).find(({ parent, view }) =>
        claimingListeners(view).some(
          (listener) => hostKey(view.gateway, listener) === key && isCompatibleOnPort(parent, view.gateway, listener),
        ),
      )?.parent,
  });

  return (parent) => {
    const view = declared.get(parent);
    const conflicts = new Map<string, Problem>();
    if (view === undefined) return conflicts;
    const remaining = [];
    for (const listener of claimingListeners(view)) {
      const socket = sockets.get(socketKey(view.gateway, listener));
      const owner = hosts.get(hostKey(view.gateway, listener));
      if (socket !== undefined && !isCompatibleOnPort(parent, view.gateway, listener))
        conflicts.set(listener.name, protocolConflict(listener, socket));
      else if (owner !== undefined && owner !== parent) conflicts.set(listener.name, hostnameConflict(listener, owner));
      else remaining.push(listener);
    }
    for (const [name, problem] of findListenerConflicts(remaining.filter(({ serves }) => serves)))
      conflicts.set(name, problem);
    return conflicts;
  };
}

const claimingListeners = ({ listeners }: DeclaredListeners) => listeners.filter(({ claims }) => claims);

/** Names the winner of a conflict for messages. A ListenerSet may belong to another team, so its name is not given. */
const describeWinner = (parent: string): string => {
  const { kind, key } = parseParentKey(parent);
  return kind === "Gateway" ? `Gateway ${key}` : "another ListenerSet, which takes precedence";
};

const protocolConflict = ({ port }: ContendingListener, { parent, transports }: SocketClaim): Problem => ({
  reason: ListenerReasonProtocolConflict,
  message: `port ${port} is already used for ${formatList(transports)} by ${describeWinner(parent)}`,
});

const hostnameConflict = ({ port, hostname }: ContendingListener, owner: string): Problem => ({
  reason: ListenerReasonHostnameConflict,
  message: `port ${port} with ${hostname === anyHost ? "no hostname" : `hostname ${hostname}`} is already used by ${describeWinner(owner)}`,
});
