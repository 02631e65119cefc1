// A receiver runs the guards of a Service after the filters of routes, and they may decide by the headers in which Envoy says who the client
// is. So these are kept like the headers of a login, wherever a rule reaches the receiver of another team: docs/adr/0075.
import { isGuardedLater, type Route } from "../../core/ir/index.ts";
import { backendOfCluster } from "../backends/index.ts";
import { backendsOf, filtersOfAuthor, namesIn, writesOf } from "./additions.ts";

export const forwardingHeaders = ["x-envoy-external-address", "x-forwarded-for", "x-forwarded-proto"];

export const reachesGuardsOfOthers = (rule: Pick<Route, "action">, namespace: string): boolean =>
  backendsOf(rule)
    .filter(isGuardedLater)
    .flatMap(({ cluster, members = [] }) => [cluster, ...members])
    .some((cluster) => backendOfCluster(cluster)?.key.startsWith(`${namespace}/`) !== true);

/** The changes of these headers that are undone, in words. */
export function futileForwarding(
  rule: Pick<Route, "action" | "filters" | "extensions" | "requestHeaders">,
  namespace: string,
): readonly string[] {
  if (!reachesGuardsOfOthers(rule, namespace)) return [];
  const changed = backendsOf(rule).flatMap((backend) => [
    ...namesIn(rule.requestHeaders, backend.requestHeaders),
    ...filtersOfAuthor(rule, backend).flatMap(writesOf),
  ]);
  return forwardingHeaders
    .filter((name) => changed.includes(name))
    .map((name) => `its change of ${name} has no effect: the guards of another namespace's backend may decide by it`);
}
