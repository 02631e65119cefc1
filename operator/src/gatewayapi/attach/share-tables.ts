// Indexes `hostOwners`, which restricts hostnames to namespaces, so that an edit recomputes only what depends on that
// hostname. A share is what a namespace may use of a host: all of it, or some path prefixes.
import type { HostOwner } from "@gatewright/crd-types/config/v1";
import { deepEqual, type Graph, namespaceOf, type Table } from "../../core/lib/index.ts";
import { type ListedHost, listedHosts } from "../owner-list.ts";
import { coversHostname, widerHostnames } from "./hostnames.ts";
import { commonShare, type HostShare, isNothing, shareIn } from "./host-share.ts";

/** Says which namespaces may use which hosts. `gateway` is the key of a Gateway. */
export type HostShares = {
  readonly hasOwners: (gateway: string) => boolean;
  /** The Gateway's own namespace may use each host. */
  readonly shareOf: (gateway: string, namespace: string, host: string) => HostShare;
  /** The namespaces that the entries for a host, and for the wildcards that cover it, name. */
  readonly namespacesAt: (gateway: string, host: string) => readonly string[];
  /** The listed hostnames that a wildcard covers, except the wildcard itself. */
  readonly listedWithin: (gateway: string, wildcard: string) => readonly string[];
  /** Those of `listedWithin` in which the namespace has a share by an entry that names it. */
  readonly givenWithin: (gateway: string, namespace: string, wildcard: string) => readonly string[];
  /** Those of `listedWithin` in which the namespace has another share than in the hosts around them. */
  readonly bordersWithin: (gateway: string, namespace: string, wildcard: string) => readonly string[];
};

export type OwnerSources = {
  /** Has the key `GATEWAY LIST` for each list that would apply to a Gateway. */
  readonly uses: Table<unknown>;
  /** The lists by their names, which have no spaces. */
  readonly lists: readonly Table<readonly HostOwner[]>[];
};

export function createHostShares(graph: Graph, { uses, lists }: OwnerSources): HostShares {
  // A key has the content of an entry, so an edit of a list reaches the next table only for the entries that differ.
  const contents = lists.map((table) =>
    graph.index(`hostsOf ${table.name}`, table, (list, name) =>
      [...listedHosts(list)].map(([hostname, host]) => `${name} ${hostname} ${JSON.stringify(host)}`),
    ),
  );
  const parsed = graph.join<ListedHost>("listedHostContents", {
    keysOf: contents,
    compute: (key) => JSON.parse(key.slice(listedKey(key).length)),
  });
  const hosts = graph.map("listedHosts", {
    from: graph.index("contentsOfListedHost", parsed, (_, key) => [listedKey(key)]),
    compute: ([content = ""]) => parsed.get(content),
  });
  const within = graph.index("listedHostsWithin", hosts, (_, key) => {
    const [list, hostname = ""] = key.split(" ");
    return widerHostnames(hostname).map((wider) => `${list} ${wider}`);
  });
  const given = graph.index("listedHostsOfNamespace", hosts, (host, key) =>
    namespacesIn(host).map((each) => `${key.split(" ")[0]} ${each}`),
  );
  const inUse = graph.join("ownerListsInUse", {
    keysOf: [uses],
    compute: (use) => lists.some((table) => table.get(secondWord(use)) !== undefined) || undefined,
  });
  const applying = graph.index("ownerListsOfGateway", inUse, (_, use) => use.split(" ", 1));
  const listsOf = (gateway: string) => [...(applying.get(gateway) ?? [])].map(secondWord).toSorted();

  const hostnamesIn = (index: Table<ReadonlySet<string>>, gateway: string, ...names: readonly string[]) => {
    const keys = listsOf(gateway).flatMap((list) => names.flatMap((name) => [...(index.get(`${list} ${name}`) ?? [])]));
    return [...new Set(keys.map(secondWord))].toSorted();
  };

  function shareOf(gateway: string, namespace: string, host: string): HostShare {
    if (namespace === namespaceOf(gateway)) return "all";
    return listsOf(gateway)
      .map((list) => shareIn((hostname) => hosts.get(`${list} ${hostname}`), namespace, host))
      .reduce(commonShare, "all");
  }

  return {
    hasOwners: (gateway) => applying.get(gateway) !== undefined,
    shareOf,
    namespacesAt: (gateway, host) =>
      listsOf(gateway)
        .flatMap((list) =>
          [host, ...widerHostnames(host)].flatMap((hostname) => hosts.get(`${list} ${hostname}`) ?? []),
        )
        .flatMap(namespacesIn)
        .filter((namespace) => namespace !== namespaceOf(gateway)),
    listedWithin: (gateway, wildcard) => hostnamesIn(within, gateway, wildcard),
    givenWithin: (gateway, namespace, wildcard) =>
      hostnamesIn(given, gateway, namespace, "*").filter(
        (host) => host !== wildcard && coversHostname(wildcard, host) && !isNothing(shareOf(gateway, namespace, host)),
      ),
    bordersWithin: (gateway, namespace, wildcard) =>
      hostnamesIn(within, gateway, wildcard).filter((host) => {
        const [around = wildcard] = widerHostnames(host);
        return !deepEqual(shareOf(gateway, namespace, host), shareOf(gateway, namespace, around));
      }),
  };
}

const namespacesIn = ({ owners = [], guests }: ListedHost): readonly string[] => [
  ...owners,
  ...guests.flatMap(({ namespaces }) => namespaces),
];

/** The list and the hostname at the start of a key. */
const listedKey = (key: string): string => key.split(" ", 2).join(" ");

const secondWord = (key: string): string => key.slice(key.indexOf(" ") + 1);
