import { startOf } from "../../access/index.ts";
import { filtersOfHost, keyOfOrigin, type PathMatch, type VirtualHost } from "../../core/ir/index.ts";
import { type Graph, parseRegex, type Table } from "../../core/lib/index.ts";
import { listed } from "../messages.ts";
import type { Problem } from "../problem.ts";
import { indexFindings } from "./findings.ts";

/** Returns a warning if an exception of an HTTPFilter does not hold for some rules, because of their rewrites or headers. */
export function createLostExceptions(graph: Graph, hosts: Table<VirtualHost>): (filter: string) => readonly Problem[] {
  const losing = indexFindings(graph, "hostsWithLostExceptions", hosts, lostOn);
  return (key) => {
    const found = [...new Set(losing(key).flatMap((each) => each.found.map(({ rule }) => rule)))].toSorted();
    if (found.length === 0) return [];
    const message = `an exception does not hold for ${listed(found)}, where a rewrite, or another namespace's header such as X-Original-URL, may lead to what the filter guards; remove that header, or move the open requests to a route that rewrites only to their own paths, and name it in except.routes`;
    return [{ reason: "no-effect", message, isWarning: true }];
  };
}

const lostOn = (host: VirtualHost) =>
  filtersOfHost(host).flatMap(({ origin, except = [] }) =>
    except
      .flatMap(({ path, unless = [] }) => unless.filter((rule) => path === undefined || mayShare(path, rule.path)))
      .map(({ rule }) => ({
        about: keyOfOrigin(origin),
        rule: `${rule.field ?? "a rule"} of ${rule.kind} ${keyOfOrigin(rule)}`,
      })),
  );

/**
 * Whether a path may match both. The guard takes every regular expression to match the excepted paths, but a rule that
 * gets none of them loses nothing by that.
 */
function mayShare(one: PathMatch, other: PathMatch): boolean {
  if (one.kind !== "regex") return other.kind !== "regex" || mayShare(other, one);
  if (other.kind === "exact") {
    const regex = parseRegex(one.value);
    return regex.kind === "invalid" || regex.matches(other.value);
  }
  return startOf(one).startsWith(startOf(other)) || startOf(other).startsWith(startOf(one));
}
