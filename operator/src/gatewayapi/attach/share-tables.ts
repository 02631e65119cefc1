// Indexes `hostOwners`, which restricts hostnames to namespaces, so that an edit recomputes only what depends on that
// hostname. A share is what a namespace may use of a host: all of it, or some path prefixes.
import type { HostOwner } from "@gatewright/crd-types/config/v1";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { type HostOwnership, includesNamespace, parseHostOwners } from "../owner-list.ts";
import { coversHostname, widerHostnames } from "./hostnames.ts";
import { type HostShare, intersectShares, isEmptyShare, namespaceShareOf } from "./host-share.ts";

/** Says which namespaces may use which hosts. `gateway` is the key of a Gateway. */
export type HostShares = {
  readonly hasOwners: (gateway: string) => boolean;
  /** The Gateway's own namespace may use each host. */
  readonly shareOf: (gateway: string, namespace: string, host: string) => HostShare;
  /** Whether a namespace has all of a host by an entry that names it. `*` names none. */
  readonly isNamedOwner: (gateway: string, namespace: string, host: string) => boolean;
  /** Whether an entry that is more exact than a wildcard makes a namespace an owner of some hosts of `hostname`. */
  readonly ownsWithin: (gateway: string, namespace: string, wildcard: string, hostname: string) => boolean;
  /** The namespaces that the entries for a host, and for the wildcards that cover it, name. */
  readonly namespacesAt: (gateway: string, host: string) => readonly string[];
  /** The listed hostnames that a wildcard covers, except the wildcard itself. */
  readonly listedWithin: (gateway: string, wildcard: string) => readonly string[];
  /** Those of `listedWithin` in which the namespace has a share by an entry that names it. */
  readonly givenWithin: (gateway: string, namespace: string, wildcard: string) => readonly string[];
  /** Those of `listedWithin` in which one of the namespaces has another share than in the hosts around them. */
  readonly bordersWithin: (gateway: string, namespaces: ReadonlySet<string>, wildcard: string) => readonly string[];
  /** A list with each namespace that has a share in a host. Undefined if every namespace has one. */
  readonly sharersOf: (gateway: string, host: string) => readonly string[] | undefined;
};

export type HostOwnerSources = {
  /** Has the key `GATEWAY LIST` for each list that would apply to a Gateway. */
  readonly uses: Table<unknown>;
  /** The lists by their names, which have no spaces. */
  readonly lists: readonly Table<readonly HostOwner[]>[];
};

/** A namespace that no entry can name. */
const unnamed = "-";

export function createHostShares(graph: Graph, { uses, lists }: HostOwnerSources): HostShares {
  // A key has the content of an entry, so an edit of a list reaches the next table only for the entries that differ.
  const contents = lists.map((table) =>
    graph.index(`hostsOf ${table.name}`, table, (list, name) =>
      [...parseHostOwners(list)].map(([hostname, host]) => `${name} ${hostname} ${JSON.stringify(host)}`),
    ),
  );
  const parsed = graph.join<HostOwnership>("listedHostContents", {
    keysOf: contents,
    compute: (key) => JSON.parse(key.slice(listAndHostnameOf(key).length)),
  });
  const hosts = graph.map("listedHosts", {
    from: graph.index("contentsOfListedHost", parsed, (_, key) => [listAndHostnameOf(key)]),
    compute: ([content = ""]) => parsed.get(content),
  });
  const hostsByWildcard = graph.index("listedHostsWithin", hosts, (_, key) => {
    const [list, hostname = ""] = key.split(" ");
    return widerHostnames(hostname).map((wider) => `${list} ${wider}`);
  });
  const hostsByNamespace = graph.index("listedHostsOfNamespace", hosts, (host, key) =>
    namespacesIn(host).map((each) => `${key.split(" ")[0]} ${each}`),
  );
  const inUse = graph.join("ownerListsInUse", {
    keysOf: [uses],
    compute: (use) => lists.some((table) => table.get(afterFirstSpace(use)) !== undefined) || undefined,
  });
  const listsByGateway = graph.index("ownerListsOfGateway", inUse, (_, use) => use.split(" ", 1));
  const listsOf = (gateway: string) => [...(listsByGateway.get(gateway) ?? [])].map(afterFirstSpace).toSorted();

  const hostnamesIn = (index: Table<ReadonlySet<string>>, gateway: string, ...names: readonly string[]) => {
    const keys = listsOf(gateway).flatMap((list) => names.flatMap((name) => [...(index.get(`${list} ${name}`) ?? [])]));
    return [...new Set(keys.map(afterFirstSpace))].toSorted();
  };

  function shareOf(gateway: string, namespace: string, host: string): HostShare {
    if (namespace === namespaceOf(gateway)) return "all";
    return listsOf(gateway)
      .map((list) => namespaceShareOf((hostname) => hosts.get(`${list} ${hostname}`), namespace, host))
      .reduce(intersectShares, "all");
  }

  /** The owners by the first of these hostnames that has any, in each list. */
  const closestOwners = (gateway: string, hostnames: readonly string[]) =>
    listsOf(gateway).flatMap(
      (list) => hostnames.map((each) => hosts.get(`${list} ${each}`)?.owners).find(Boolean) ?? [],
    );

  function ownsWithin(gateway: string, namespace: string, wildcard: string, hostname: string): boolean {
    const isMoreExact = (each: string) => each !== wildcard && coversHostname(wildcard, each);
    return [hostname, ...hostnamesIn(hostsByWildcard, gateway, hostname)].some((host) =>
      includesNamespace(closestOwners(gateway, [host, ...widerHostnames(host)].filter(isMoreExact)), namespace),
    );
  }

  const namespacesAt = (gateway: string, host: string) =>
    listsOf(gateway)
      .flatMap((list) => [host, ...widerHostnames(host)].flatMap((hostname) => hosts.get(`${list} ${hostname}`) ?? []))
      .flatMap(namespacesIn)
      .filter((namespace) => namespace !== namespaceOf(gateway));

  /** All other namespaces have the same share in a host, so `unnamed` can stand for them. */
  const namedAt = (gateway: string, host: string) => new Set([namespaceOf(gateway), ...namespacesAt(gateway, host)]);

  return {
    hasOwners: (gateway) => listsByGateway.get(gateway) !== undefined,
    shareOf,
    isNamedOwner: (gateway, namespace, host) =>
      closestOwners(gateway, [host, ...widerHostnames(host)]).includes(namespace) &&
      shareOf(gateway, namespace, host) === "all",
    ownsWithin,
    namespacesAt,
    listedWithin: (gateway, wildcard) => hostnamesIn(hostsByWildcard, gateway, wildcard),
    givenWithin: (gateway, namespace, wildcard) =>
      hostnamesIn(hostsByNamespace, gateway, namespace, "*").filter(
        (host) =>
          host !== wildcard && coversHostname(wildcard, host) && !isEmptyShare(shareOf(gateway, namespace, host)),
      ),
    bordersWithin: (gateway, namespaces, wildcard) =>
      hostnamesIn(hostsByWildcard, gateway, wildcard).filter((host) => {
        const [around = wildcard] = widerHostnames(host);
        const named = namedAt(gateway, host).intersection(namespaces);
        return [...(named.size < namespaces.size ? [unnamed] : []), ...named].some(
          (namespace) => !deepEqual(shareOf(gateway, namespace, host), shareOf(gateway, namespace, around)),
        );
      }),
    sharersOf: (gateway, host) =>
      isEmptyShare(shareOf(gateway, unnamed, host)) ? [...namedAt(gateway, host)] : undefined,
  };
}

const namespacesIn = ({ owners = [], guests }: HostOwnership): readonly string[] => [
  ...owners,
  ...guests.flatMap(({ namespaces }) => namespaces),
];

/** The list and the hostname at the start of a key. */
const listAndHostnameOf = (key: string): string => key.split(" ", 2).join(" ");

const afterFirstSpace = (key: string): string => key.slice(key.indexOf(" ") + 1);
