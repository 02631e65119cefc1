// Finds a rule's changes of `x-forwarded-for` and similar headers that must be undone. With mTLS, a Service's access
// checks (guards) run on its pod's node, after the route's filters, and may rely on these headers. So a route of
// another namespace must not change them: README.md.
import { mayHaveReceiverGuards, type Route, routeBackendsOf } from "../../../core/ir/index.ts";
import { namespaceOfCluster } from "../../backends/index.ts";
import { headersChangedByAuthor } from "../added-headers.ts";

export const forwardingHeaders = ["x-envoy-external-address", "x-forwarded-for", "x-forwarded-proto"];

export const reachesForeignGuards = (rule: Pick<Route, "action">, namespace: string): boolean =>
  routeBackendsOf(rule)
    .filter(mayHaveReceiverGuards)
    .flatMap(({ cluster, members = [] }) => [cluster, ...members])
    .some((cluster) => namespaceOfCluster(cluster) !== namespace);

/** Describes the rule's changes of these headers, which have no effect because they are undone. */
export function forwardingHeaderWarnings(
  rule: Pick<Route, "action" | "filters" | "requestHeaders">,
  namespace: string,
): readonly string[] {
  if (!reachesForeignGuards(rule, namespace)) return [];
  const changed = headersChangedByAuthor(rule);
  return forwardingHeaders
    .filter((name) => changed.includes(name))
    .map(
      (name) =>
        `changing ${name} has no effect: the guards of a backend in another namespace may depend on that header`,
    );
}
