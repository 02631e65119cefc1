import { UDPProtocolType } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { ListenerGroup } from "../views.ts";
import { anyHost, widerHostnames } from "./hostnames.ts";

/**
 * The hostnames that listeners serve, or for which they refuse all requests. Each is also indexed by the wildcards that
 * cover it, so a lookup need not scan the listeners.
 */
export type ServedHosts = {
  /** The `parentKey`s that serve exactly this hostname on the port. */
  readonly at: (gateway: string, port: number, hostname: string) => ReadonlySet<string>;
  /** The hostnames served on the port that the wildcard `hostname` covers, except `hostname` itself. */
  readonly within: (gateway: string, port: number, hostname: string) => ReadonlySet<string>;
  /** The number of hostnames that `within` returns. */
  readonly countWithin: (gateway: string, port: number, hostname: string) => number;
};

const none: ReadonlySet<string> = new Set();

export function createServedHosts(graph: Graph, groups: Table<ListenerGroup>): ServedHosts {
  // UDP has no hostnames, and its ports are separate from TCP's.
  const at = graph.index("servedHosts", groups, ({ gateway, listeners }) =>
    listeners
      .filter(({ programmable, closesHost, protocol }) => (programmable || closesHost) && protocol !== UDPProtocolType)
      .map(({ port, hostname = anyHost }) => hostKey(gateway, port, hostname)),
  );
  const within = graph.index("servedHostsWithin", at, (_, key) => {
    const { gateway, port, hostname } = parseHostKey(key);
    return widerHostnames(hostname).map((wider) => hostKey(gateway, port, wider));
  });
  return {
    at: (gateway, port, hostname) => at.get(hostKey(gateway, port, hostname)) ?? none,
    within: (gateway, port, hostname) =>
      new Set([...(within.get(hostKey(gateway, port, hostname)) ?? none)].map(hostnameIn)),
    countWithin: (gateway, port, hostname) => within.get(hostKey(gateway, port, hostname))?.size ?? 0,
  };
}

const hostKey = (gateway: string, port: number, hostname: string): string => `${gateway} ${port} ${hostname}`;

const hostnameIn = (key: string): string => key.slice(key.lastIndexOf(" ") + 1);

function parseHostKey(key: string): { readonly gateway: string; readonly port: number; readonly hostname: string } {
  const [gateway = "", port = "", hostname = ""] = key.split(" ");
  return { gateway, port: Number(port), hostname };
}
