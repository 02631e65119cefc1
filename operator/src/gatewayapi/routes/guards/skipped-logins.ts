//  ("login") =>
import { ownsFilterOrBackends } from "../../../access/index.ts";
import {
  type FilterList,
  isAlwaysSkipped,
  type RequestFilter,
  type Route,
  routeBackendsOf,
} from "../../../core/ir/index.ts";
import { deepEqual } from "../../../core/lib/index.ts";
import { callsAuthServer, setsTrustedHeaders, skipFlagOfFilter, traitsOf } from "../../../filters/index.ts";
import { namespaceOfCluster } from "../../backends/index.ts";
import { namedHeaderWrites, routeAuthorFilters } from "../added-headers.ts";
import { xfccHeaderName } from "./certificate-header.ts";
import { forwardingHeaders } from "./forwarding-headers.ts";

type NamespacedRule = Pick<Route, "action" | "filters"> & { readonly namespace: string };

/**
 * The headers in which Envoy says who the client is. No authentication filter owns them, so skipping one never releases
 * them.
 */
export const clientHeaders: readonly string[] = [...forwardingHeaders, xfccHeaderName];

const isAuthFilter = (filter: RequestFilter): boolean => setsTrustedHeaders(traitsOf(filter));

/**
 * The authentication filters of a rule that call a server in another namespace. That server may rely on the headers of
 * earlier authentication filters.
 */
const foreignAuthCalls = (rule: NamespacedRule): FilterList =>
  routeBackendsOf(rule)
    .flatMap((backend) => routeAuthorFilters(rule, backend))
    .filter(callsAuthServer)
    .filter(({ servers = [] }) =>
      servers.some(({ cluster }) => (namespaceOfCluster(cluster) ?? rule.namespace) !== rule.namespace),
    );

/**
 * Whether a rule's filter `later` may set the headers of `owner`, for the requests that skip `owner`. Another
 * namespace's server may name the user itself, but must not get one from the rule. With `isForServers`, the question is
 * about the headers that servers get.
 */
export const mayTakeOverHeaders = (
  owner: RequestFilter,
  later: RequestFilter,
  rule: NamespacedRule,
  isForServers = false,
): boolean =>
  owner.except !== undefined &&
  isAuthFilter(owner) &&
  isAuthFilter(later) &&
  ownsFilterOrBackends(rule.namespace, owner, rule) &&
  (rule.namespace === owner.origin?.namespace ||
    foreignAuthCalls(rule).every((each) => !isForServers && deepEqual(each, later)));

/**
 * Returns those of the headers `names` that must be saved and restored around the `later` filters. `yields` maps a
 * header to the skip flags of the `owners` that set it: only a request that has skipped them all lets a later
 * authentication filter set that header.
 */
export function headersToPreserve(
  names: readonly string[],
  owners: FilterList,
  later: FilterList,
  route: Route,
  isForServers = false,
) {
  const rule = { ...route, namespace: route.origin.namespace };
  const releasedHeaders = names.flatMap((name) => {
    if (clientHeaders.includes(name)) return [];
    const writers = (filters: FilterList) => filters.filter((filter) => namedHeaderWrites(filter).includes(name));
    const own = owners.some(({ except }) => except) ? writers(owners) : [];
    const isTaken =
      own.length > 0 &&
      writers(later).some((authFilter) =>
        own.every((each) => mayTakeOverHeaders(each, authFilter, rule, isForServers)),
      );
    return isTaken ? [[name, own.filter((each) => !isAlwaysSkipped(each)).map(skipFlagOfFilter)] as const] : [];
  });
  const { always = [], marked = [] } = Object.groupBy(releasedHeaders, ([, marks]) =>
    marks.length > 0 ? "marked" : "always",
  );
  return {
    names: names.filter((name) => !always.some(([other]) => other === name)).toSorted(),
    ...(marked.length > 0 && { yields: Object.fromEntries(marked) }),
  };
}
