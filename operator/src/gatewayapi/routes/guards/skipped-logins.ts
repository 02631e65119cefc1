// Decides when a later authentication filter ("login") may set the identity headers of an earlier one: only for the
// requests that skip the earlier filter by its `except`. docs/reference/filter-laws.md
import { ownsFilterOrBackends } from "../../../access/index.ts";
import {
  type FilterList,
  isAlwaysSkipped,
  type RequestFilter,
  type Route,
  routeBackendsOf,
} from "../../../core/ir/index.ts";
import { deepEqual } from "../../../core/lib/index.ts";
import { isLoginServer, skipMarkOfFilter, traitsOf, vouchesForHeaders } from "../../../filters/index.ts";
import { namespaceOfCluster } from "../../backends/index.ts";
import { filtersOfAuthor, writesOf } from "../added-headers.ts";
import { certificateHeader } from "./certificate-header.ts";
import { forwardingHeaders } from "./forwarding-headers.ts";

type NamespacedRule = Pick<Route, "action" | "filters" | "extensions"> & { readonly namespace: string };

/**
 * The headers in which Envoy says who the client is. No authentication filter owns them, so skipping one never releases
 * them.
 */
export const clientHeaders: readonly string[] = [...forwardingHeaders, certificateHeader];

const isLogin = (filter: RequestFilter): boolean => vouchesForHeaders(traitsOf(filter));

/**
 * The authentication filters of a rule that call a server in another namespace. That server may rely on the headers of
 * earlier authentication filters.
 */
const foreignAuthCalls = (rule: NamespacedRule): FilterList =>
  routeBackendsOf(rule)
    .flatMap((backend) => filtersOfAuthor(rule, backend))
    .filter(isLoginServer)
    .filter(({ servers = [] }) =>
      servers.some(({ cluster }) => (namespaceOfCluster(cluster) ?? rule.namespace) !== rule.namespace),
    );

/**
 * Whether a rule's filter `later` may set the headers of `owner`, for the requests that skip `owner`. Another
 * namespace's server may name the user itself, but must not get one from the rule. With `isForServers`, the question is
 * about the headers that servers get.
 */
export const takesOver = (
  owner: RequestFilter,
  later: RequestFilter,
  rule: NamespacedRule,
  isForServers = false,
): boolean =>
  owner.except !== undefined &&
  isLogin(owner) &&
  isLogin(later) &&
  ownsFilterOrBackends(rule.namespace, owner, rule) &&
  (rule.namespace === owner.origin?.namespace ||
    foreignAuthCalls(rule).every((each) => !isForServers && deepEqual(each, later)));

/**
 * Of the headers `names`, those that must be kept while the `later` filters run. `yields` has the marks of the `owners`
 * that a request must have skipped before a later authentication filter may set a header.
 */
export function keptAmong(
  names: readonly string[],
  owners: FilterList,
  later: FilterList,
  route: Route,
  isForServers = false,
) {
  const rule = { ...route, namespace: route.origin.namespace };
  const yielded = names.flatMap((name) => {
    if (clientHeaders.includes(name)) return [];
    const writers = (filters: FilterList) => filters.filter((filter) => writesOf(filter).includes(name));
    const own = owners.some(({ except }) => except) ? writers(owners) : [];
    const isTaken =
      own.length > 0 && writers(later).some((login) => own.every((each) => takesOver(each, login, rule, isForServers)));
    return isTaken ? [[name, own.filter((each) => !isAlwaysSkipped(each)).map(skipMarkOfFilter)] as const] : [];
  });
  const { always = [], marked = [] } = Object.groupBy(yielded, ([, marks]) => (marks.length > 0 ? "marked" : "always"));
  return {
    names: names.filter((name) => !always.some(([other]) => other === name)).toSorted(),
    ...(marked.length > 0 && { yields: Object.fromEntries(marked) }),
  };
}
