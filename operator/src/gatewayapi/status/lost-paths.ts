import { HTTPFilterReasonConflicted } from "@gatewright/crd-types/config/v1";
import type { VirtualHost } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Problem } from "../problem.ts";
import { lostPathsOf } from "../routes/index.ts";
import { indexFindings } from "./findings.ts";

/**
 * Returns a function that lists the paths that an HTTPFilter should handle but that do not reach it, at the first host
 * that has any. With `isVital` it lists the paths without which the filter cannot work, and otherwise the rest.
 */
export function createLostPaths(
  graph: Graph,
  hosts: Table<VirtualHost>,
): (filter: string, isVital?: boolean) => readonly Problem[] {
  const losing = indexFindings(graph, "hostsLosingPaths", hosts, (host) =>
    lostPathsOf(host).map(({ filter, isVital, ...problem }) => ({ about: `${filter} ${isVital}`, problem })),
  );
  return (key, isVital = false) => {
    const [first] = losing(`${key} ${isVital}`);
    return (first?.found ?? []).map(({ problem }) => ({ reason: HTTPFilterReasonConflicted, ...problem }));
  };
}
