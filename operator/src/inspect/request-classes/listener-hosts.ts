// Divides requests for `diff` by what Envoy matches before any route: Gateway, port, SNI and host.
import {
  consumerChainName,
  type FilterChain,
  type Listener,
  type VirtualHost,
  virtualHostKey,
} from "../../core/ir/index.ts";
import { compareText } from "../../core/lib/index.ts";
import { hostnameLookupOrder } from "../../core/replay/index.ts";
import type { Configuration } from "./configuration.ts";

export type ListenerHost = {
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

/** What Envoy selects for a `ListenerHost` in one configuration. All are absent if nothing listens on the port. */
export type SelectedChain = {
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

export type HostComparison = { readonly listenerHost: ListenerHost; readonly selected: Pair<SelectedChain> };

/** Pairs the listeners of each port in both configurations. `renamed` maps a Gateway's old key to its new key. */
export function pairListeners(
  before: Configuration | undefined,
  after: Configuration,
  renamed: ReadonlyMap<string, string> = new Map(),
): readonly Pair<SelectedChain>[] {
  const listenersOf = (configuration: Configuration | undefined, names?: ReadonlyMap<string, string>) =>
    new Map(
      [...(configuration?.ir.listeners.keys() ?? [])].flatMap((key) => {
        const listener = configuration?.ir.listeners.get(key);
        if (listener === undefined || listener.quic || listener.receives) return [];
        return [[key.replace(listener.proxy, names?.get(listener.proxy) ?? listener.proxy), listener] as const];
      }),
    );
  const [oldListeners, newListeners] = [listenersOf(before, renamed), listenersOf(after)];
  return [...new Set([...oldListeners.keys(), ...newListeners.keys()])].toSorted(compareText).map((key) => [
    { configuration: before ?? after, listener: oldListeners.get(key) },
    { configuration: after, listener: newListeners.get(key) },
  ]);
}

type HostnameSet = Pick<ReadonlySet<string>, "has">;

/** The name or wildcard among `names` that Envoy chooses for a host. */
const matchingDomain = (host: string, names: HostnameSet): string =>
  hostnameLookupOrder(host).find((name) => names.has(name)) ?? "*";

function exampleHostnameFor(host: string, hosts: HostnameSet): string {
  if (!host.startsWith("*")) return host;
  for (let count = 0; ; count++) {
    const example = host === "*" ? `any.example${count || ""}` : `any${count || ""}${host.slice(1)}`;
    if (matchingDomain(example, hosts) === host) return example;
  }
}

const isTls = ({ tls, passthrough }: FilterChain): boolean => (tls ?? passthrough) !== undefined;

export function* listenerHostsOf(port: Pair<SelectedChain>): Generator<HostComparison> {
  const listener = port[1].listener ?? port[0].listener;
  if (listener === undefined) return;
  if (listener.captures) return yield* meshHostsOf(port, listener);
  const chains = mapPair(port, (each) => each.listener?.filterChains ?? []);
  const plaintextChains = mapPair(chains, (all) => all.find((chain) => !isTls(chain)));
  const base = { gateway: listener.proxy, port: listener.port };
  if (listener.udp || plaintextChains.some(Boolean)) {
    const selected = mapPair(port, (each, side) => ({ ...each, chain: plaintextChains[side] }));
    const scheme = listener.udp ? "udp" : plaintextChains.some((chain) => chain?.http) ? "http" : "tcp";
    yield* hostComparisonsOfChain(selected, { ...base, scheme }, "*", new Set());
  }
  const tlsChainsBySni = mapPair(chains, (all) => {
    const namesOf = ({ serverNames }: FilterChain) => (serverNames.length > 0 ? serverNames : ["*"]);
    return new Map(all.filter(isTls).flatMap((chain) => namesOf(chain).map((name) => [name, chain] as const)));
  });
  const serverNames = new Set(tlsChainsBySni.flatMap((each) => [...each.keys()]));
  for (const name of serverNames) {
    // A TCP proxy takes a TLS connection like any other.
    const selected = mapPair(port, (each, side) => ({
      ...each,
      chain:
        tlsChainsBySni[side].get(matchingDomain(name, tlsChainsBySni[side])) ??
        (plaintextChains[side]?.tcp && plaintextChains[side]),
    }));
    const scheme = selected.some(({ chain }) => chain?.http) ? "https" : "tls";
    yield* hostComparisonsOfChain(selected, { ...base, scheme }, name, serverNames);
  }
}

function* hostComparisonsOfChain(
  selected: Pair<SelectedChain>,
  base: Pick<ListenerHost, "gateway" | "port" | "scheme">,
  serverName: string,
  serverNames: ReadonlySet<string>,
): Generator<HostComparison> {
  const domains = mapPair(selected, ({ configuration: { ir }, chain }) => {
    const keys = [...(ir.virtualHostsOf.get(chain?.http?.routeTable ?? "") ?? [])];
    return new Set(keys.map((key) => key.slice(key.lastIndexOf("/") + 1)));
  });
  const hostsOfChain = new Set([serverName, ...domains[0], ...domains[1]]);
  const hosts = { has: (name: string) => hostsOfChain.has(name) || serverNames.has(name) };
  const all = serverName.startsWith("*") && serverNames.size > 0 ? hostsOfChain.union(serverNames) : hostsOfChain;
  for (const host of hostsOfChain) {
    const exampleHost = exampleHostnameFor(host, hosts);
    const isMisdirected = serverNames.size > 0 && matchingDomain(exampleHost, serverNames) !== serverName;
    yield {
      listenerHost: {
        ...base,
        host,
        hosts: all,
        exampleHost,
        ...(isMisdirected && { serverName: exampleHostnameFor(serverName, hosts) }),
      },
      selected: mapPair(selected, (each, side) => ({
        ...each,
        host: virtualHostAt(each, matchingDomain(host, domains[side])),
      })),
    };
  }
}

const virtualHostAt = ({ configuration, chain }: SelectedChain, domain: string): VirtualHost | undefined =>
  chain?.http && configuration.ir.virtualHosts.get(virtualHostKey(chain.http.routeTable, domain));

function* meshHostsOf(port: Pair<SelectedChain>, { name, port: number }: Listener): Generator<HostComparison> {
  const service = name.replace(/:\d+$/, "");
  const host = `${service.split("/").toReversed().join(".")}.svc`;
  const consumers = new Set(port.flatMap(({ listener }) => listener?.captures?.consumers ?? []));
  for (const namespace of [undefined, ...consumers]) {
    const selected = mapPair(port, (each): SelectedChain => {
      const { captures, filterChains = [] } = each.listener ?? {};
      const chainName =
        namespace && captures?.consumers.includes(namespace) ? consumerChainName(namespace) : captures?.others;
      const selection = { ...each, service, chain: filterChains.find((chain) => chain.name === chainName) };
      return { ...selection, host: virtualHostAt(selection, "*") };
    });
    const scheme = selected.some(({ chain }) => chain?.http) ? "http" : "tcp";
    const listenerHost = {
      gateway: undefined,
      scheme,
      port: number,
      host,
      hosts: new Set([host]),
      exampleHost: host,
    } as const;
    yield { listenerHost: { ...listenerHost, ...(namespace && { clientNamespace: namespace }) }, selected };
  }
}
