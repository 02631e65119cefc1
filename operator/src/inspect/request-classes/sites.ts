// Divides requests by what decides before any route does: Gateway, port, TLS server name and host.
import {
  consumerChain,
  type FilterChain,
  type Listener,
  type VirtualHost,
  virtualHostKey,
} from "../../core/ir/index.ts";
import { compareText } from "../../core/lib/index.ts";
import { lookupNames } from "../../core/replay/index.ts";
import type { Configuration } from "./configuration.ts";

export type Site = {
  /** Undefined in the mesh. */
  readonly gateway: string | undefined;
  readonly scheme: "http" | "https" | "tcp" | "tls" | "udp";
  readonly port: number;
  /** A hostname, a wildcard or `*`. */
  readonly host: string;
  /** The other hosts of the port, some of which may take requests from a wildcard. */
  readonly hosts: ReadonlySet<string>;
  /** A hostname that belongs to `host`. */
  readonly exampleHost: string;
  /** Set if the connection was opened for another host than the request names. */
  readonly serverName?: string;
  /** In the mesh: the namespace of the clients, if it has routes of its own. */
  readonly clientNamespace?: string;
};

/** What takes the requests of a site in one configuration. Without a listener, nothing does. */
export type Entrance = {
  readonly configuration: Configuration;
  readonly listener?: Listener | undefined;
  readonly chain?: FilterChain | undefined;
  readonly host?: VirtualHost | undefined;
  /** In the mesh: the key of the Service. */
  readonly service?: string;
};

export type Pair<T> = readonly [before: T, after: T];

export const mapPair = <T, R>([before, after]: Pair<T>, map: (item: T, index: 0 | 1) => R): Pair<R> => [
  map(before, 0),
  map(after, 1),
];

export type Location = { readonly site: Site; readonly entrances: Pair<Entrance> };

/**
 * Pairs the listeners of each port in both configurations. `renamed` maps a Gateway's old key to its new key. Without
 * `before`, no listener has a counterpart.
 */
export function portsOf(
  before: Configuration | undefined,
  after: Configuration,
  renamed: ReadonlyMap<string, string> = new Map(),
): readonly Pair<Entrance>[] {
  const listenersOf = (configuration: Configuration | undefined, names?: ReadonlyMap<string, string>) =>
    new Map(
      [...(configuration?.ir.listeners.keys() ?? [])].flatMap((key) => {
        const listener = configuration?.ir.listeners.get(key);
        if (listener === undefined || listener.quic || listener.receives) return [];
        return [[key.replace(listener.proxy, names?.get(listener.proxy) ?? listener.proxy), listener] as const];
      }),
    );
  const [earlier, later] = [listenersOf(before, renamed), listenersOf(after)];
  return [...new Set([...earlier.keys(), ...later.keys()])].toSorted(compareText).map((key) => [
    { configuration: before ?? after, listener: earlier.get(key) },
    { configuration: after, listener: later.get(key) },
  ]);
}

type Names = Pick<ReadonlySet<string>, "has">;

/** The name or wildcard among `names` that Envoy chooses for a host. */
const ownerOf = (host: string, names: Names): string => lookupNames(host).find((name) => names.has(name)) ?? "*";

function exampleOf(host: string, hosts: Names): string {
  if (!host.startsWith("*")) return host;
  for (let count = 0; ; count++) {
    const example = host === "*" ? `any.example${count || ""}` : `any${count || ""}${host.slice(1)}`;
    if (ownerOf(example, hosts) === host) return example;
  }
}

const isTls = ({ tls, passthrough }: FilterChain): boolean => (tls ?? passthrough) !== undefined;

export function* sitesOf(port: Pair<Entrance>): Generator<Location> {
  const listener = port[1].listener ?? port[0].listener;
  if (listener === undefined) return;
  if (listener.captures) return yield* meshSitesOf(port, listener);
  const chains = mapPair(port, (each) => each.listener?.filterChains ?? []);
  const plain = mapPair(chains, (all) => all.find((chain) => !isTls(chain)));
  const base = { gateway: listener.proxy, port: listener.port };
  if (listener.udp || plain.some(Boolean)) {
    const entrances = mapPair(port, (each, side) => ({ ...each, chain: plain[side] }));
    const scheme = listener.udp ? "udp" : plain.some((chain) => chain?.http) ? "http" : "tcp";
    yield* hostsAt(entrances, { ...base, scheme }, "*", new Set());
  }
  const named = mapPair(chains, (all) => {
    const namesOf = ({ serverNames }: FilterChain) => (serverNames.length > 0 ? serverNames : ["*"]);
    return new Map(all.filter(isTls).flatMap((chain) => namesOf(chain).map((name) => [name, chain] as const)));
  });
  const serverNames = new Set(named.flatMap((each) => [...each.keys()]));
  for (const name of serverNames) {
    // A TCP proxy takes a TLS connection like any other.
    const entrances = mapPair(port, (each, side) => ({
      ...each,
      chain: named[side].get(ownerOf(name, named[side])) ?? (plain[side]?.tcp && plain[side]),
    }));
    const scheme = entrances.some(({ chain }) => chain?.http) ? "https" : "tls";
    yield* hostsAt(entrances, { ...base, scheme }, name, serverNames);
  }
}

function* hostsAt(
  entrances: Pair<Entrance>,
  base: Pick<Site, "gateway" | "port" | "scheme">,
  serverName: string,
  serverNames: ReadonlySet<string>,
): Generator<Location> {
  const domains = mapPair(entrances, ({ configuration: { ir }, chain }) => {
    const keys = [...(ir.virtualHostsOf.get(chain?.http?.routeTable ?? "") ?? [])];
    return new Set(keys.map((key) => key.slice(key.lastIndexOf("/") + 1)));
  });
  const own = new Set([serverName, ...domains[0], ...domains[1]]);
  const hosts = { has: (name: string) => own.has(name) || serverNames.has(name) };
  const all = serverName.startsWith("*") && serverNames.size > 0 ? own.union(serverNames) : own;
  for (const host of own) {
    const exampleHost = exampleOf(host, hosts);
    const isMisdirected = serverNames.size > 0 && ownerOf(exampleHost, serverNames) !== serverName;
    yield {
      site: {
        ...base,
        host,
        hosts: all,
        exampleHost,
        ...(isMisdirected && { serverName: exampleOf(serverName, hosts) }),
      },
      entrances: mapPair(entrances, (each, side) => ({ ...each, host: hostAt(each, ownerOf(host, domains[side])) })),
    };
  }
}

const hostAt = ({ configuration, chain }: Entrance, domain: string): VirtualHost | undefined =>
  chain?.http && configuration.ir.virtualHosts.get(virtualHostKey(chain.http.routeTable, domain));

function* meshSitesOf(port: Pair<Entrance>, { name, port: number }: Listener): Generator<Location> {
  const service = name.replace(/:\d+$/, "");
  const host = `${service.split("/").toReversed().join(".")}.svc`;
  const consumers = new Set(port.flatMap(({ listener }) => listener?.captures?.consumers ?? []));
  for (const namespace of [undefined, ...consumers]) {
    const entrances = mapPair(port, (each): Entrance => {
      const { captures, filterChains = [] } = each.listener ?? {};
      const wanted = namespace && captures?.consumers.includes(namespace) ? consumerChain(namespace) : captures?.others;
      const entrance = { ...each, service, chain: filterChains.find((chain) => chain.name === wanted) };
      return { ...entrance, host: hostAt(entrance, "*") };
    });
    const scheme = entrances.some(({ chain }) => chain?.http) ? "http" : "tcp";
    const site = { gateway: undefined, scheme, port: number, host, hosts: new Set([host]), exampleHost: host } as const;
    yield { site: { ...site, ...(namespace && { clientNamespace: namespace }) }, entrances };
  }
}
