import { parseVirtualHostKey, type RouteTable } from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import { type HostBuild, keyOfOffer, type ListCandidate, listCandidateOf } from "./route/index.ts";

/**
 * Finds the lists of HTTP filters that many VHDS hosts of a route table have in common, and that the table could store
 * once for all of them. Returns them by the table's key.
 */
export function createListCandidates(
  graph: Graph,
  hosts: Table<HostBuild & { readonly table: RouteTable }>,
): (routeTable: string) => readonly ListCandidate[] {
  const hostsByList = graph.index("xds hosts by list", hosts, ({ encoded, table }, key) =>
    (table.discovery === "vhds" ? (encoded?.offers ?? []) : []).map(
      (offer) => `${keyOfOffer(offer)} ${parseVirtualHostKey(key).routeTable}`,
    ),
  );
  const candidates = graph.map("xds shared lists", {
    from: hostsByList,
    compute: (keys, list) => {
      const [first = ""] = keys;
      const offer = hosts.get(first)?.encoded?.offers?.find((each) => list.startsWith(`${keyOfOffer(each)} `));
      return listCandidateOf(offer, keys.size);
    },
    equal: (left, right) => left.rank === right.rank,
  });
  const byTable = graph.index("xds shared lists of tables", candidates, (_, list) => [
    list.slice(list.indexOf(" ") + 1),
  ]);
  return (routeTable) => [...(byTable.get(routeTable) ?? [])].flatMap((list) => candidates.get(list) ?? []);
}
