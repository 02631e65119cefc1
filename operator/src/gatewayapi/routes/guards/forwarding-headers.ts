// With mTLS, a Service's guards run at the receiver, after the filters of routes. These guards may rely on the headers
// in which Envoy says who the client is. So if a rule leads to another namespace's receiver, its changes of these
// headers are undone, as for the headers that authentication sets: docs/adr/0075.
import { isGuardedLater, type Route, routeBackendsOf } from "../../../core/ir/index.ts";
import { namespaceOfCluster } from "../../backends/index.ts";
import { changedByAuthor } from "../added-headers.ts";

export const forwardingHeaders = ["x-envoy-external-address", "x-forwarded-for", "x-forwarded-proto"];

export const reachesGuardsOfOthers = (rule: Pick<Route, "action">, namespace: string): boolean =>
  routeBackendsOf(rule)
    .filter(isGuardedLater)
    .flatMap(({ cluster, members = [] }) => [cluster, ...members])
    .some((cluster) => namespaceOfCluster(cluster) !== namespace);

/** Describes the rule's changes of these headers, which have no effect because they are undone. */
export function undoneForwardingChanges(
  rule: Pick<Route, "action" | "filters" | "extensions" | "requestHeaders">,
  namespace: string,
): readonly string[] {
  if (!reachesGuardsOfOthers(rule, namespace)) return [];
  const changed = changedByAuthor(rule);
  return forwardingHeaders
    .filter((name) => changed.includes(name))
    .map(
      (name) =>
        `changing ${name} has no effect: the guards of a backend in another namespace may depend on that header`,
    );
}
