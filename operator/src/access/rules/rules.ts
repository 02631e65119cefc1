// Indexes a virtual host's rules with their backends and guards. `bypassesGuards` says whether a request that Envoy
// gives to the `matched` rule could reach what the `guarded` rule protects: docs/reference/protections.md
import {
  destinationsOf,
  type FilterException,
  gatewayOf,
  isSubstituteResponse,
  namespaceOfDestination,
  type Route,
  routeBackendsOf,
  type RouteMatch,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import {
  commonPathPrefix,
  coversPaths,
  indexByPathPrefix,
  lowerCaseMatch,
  matchesAllRequests,
  pathsOverlap,
} from "./paths.ts";
import {
  admitsMoreClients,
  bypassedAccessGuards,
  createRouteGuardFinder,
  guardsBypassedBy,
  type RouteGuards,
} from "./guards.ts";
import { createWiderRegexTest, type WiderRegexTest } from "./regex-reach.ts";

export type HostRule = {
  readonly route: Route;
  /** Its position on the host. The rule with the lowest one wins. */
  readonly index: number;
  /** The literal text with which all its paths start. */
  readonly start: string;
  readonly guards: RouteGuards;
  /** The backends that the rule's guards protect. */
  readonly destinations: readonly string[];
  /**
   * Like `destinations`, but without the routes of other namespaces. Only these backends also represent other backends
   * with the same pods.
   */
  readonly named: readonly string[];
};

export type HostRules = {
  readonly host: VirtualHost;
  readonly all: readonly HostRule[];
  /** The rules that may share a path with this one, itself included, in their order. */
  readonly near: (rule: HostRule) => readonly HostRule[];
  readonly isWiderRegex: WiderRegexTest;
};

export function hostRulesOf(host: VirtualHost): HostRules {
  const guardsOf = createRouteGuardFinder(host);
  const all = host.routes.map((route, index) => {
    // The callback and logout paths of an OIDC filter do not correspond to any path of a backend.
    const own =
      route.origin.kind === "HTTPFilter" ? [] : (destinationsOf(route) ?? (isRefusal(route) ? undefined : []));
    const later = own ? [] : host.routes.slice(index + 1);
    const destinations = own ?? backendsBehindRefusal(route, later, host);
    const named =
      own ??
      backendsBehindRefusal(
        route,
        later.filter(({ origin }) => origin.namespace === route.origin.namespace),
        host,
      );
    return { route, index, start: commonPathPrefix(route.match.path), guards: guardsOf(route), destinations, named };
  });
  let near: HostRules["near"] | undefined;
  return { host, all, near: (rule) => (near ??= indexByPathPrefix(all))(rule), isWiderRegex: createWiderRegexTest() };
}

const isRefusal = ({ action }: Route): boolean =>
  action.kind === "respond" && (isSubstituteResponse(action) || [401, 403, 404].includes(action.status));

/**
 * Returns the backends that a refusing rule protects. A fixed 401, 403 or 404, or a rule that fails closed, counts as a
 * guard of the backends that would otherwise get its paths, unless they are another team's.
 */
function backendsBehindRefusal(
  { match, origin }: Route,
  routes: readonly Route[],
  { proxy }: VirtualHost,
): readonly string[] {
  const later = routes.filter((each) => pathsOverlap(lowerCaseMatch(each.match.path), lowerCaseMatch(match.path)));
  // A rule for all these paths hides only the later rules of its own namespace, so that no neighbour can lift the guard.
  const reached = Map.groupBy(later, (each) => each.origin.namespace)
    .values()
    .flatMap((own) => {
      const end = own.findIndex((each) => each.action.kind === "forward" && matchesAllRequests(each.match, match.path));
      return own.slice(0, end + 1 || undefined);
    });
  const owners = (route: Route, destination: string) => [
    route.origin.namespace,
    namespaceOfDestination(destination),
    namespaceOf(gatewayOf(proxy)),
  ];
  return reached
    .flatMap((each) => destinationsOf(each)?.filter((one) => owners(each, one).includes(origin.namespace)) ?? [])
    .toArray();
}

export const rewrittenHostOf = ({ route }: Pick<HostRule, "route">): string | undefined =>
  route.action.kind === "forward" ? (routeBackendsOf(route)[0]?.hostRewrite ?? route.action.rewrite?.host) : undefined;

/** Whether `matched` forwards to a backend of `guarded`. With `sharesPods`, the Services of one owner count as one. */
export function sharesBackend(
  matched: Pick<HostRule, "route" | "destinations">,
  guarded: HostRule,
  sharesPods = false,
): boolean {
  const [one, other] = [rewrittenHostOf(matched), rewrittenHostOf(guarded)];
  if (matched.route.action.kind !== "forward" || (one && other && one !== other)) return false;
  const { namespace } = guarded.route.origin;
  const mayShare = (own: string, guardedBackend: string) =>
    namespaceOfDestination(own) === namespaceOfDestination(guardedBackend) &&
    [namespaceOfDestination(own), matched.route.origin.namespace].includes(namespace);
  return matched.destinations.some(
    (own) =>
      guarded.destinations.includes(own) ||
      (sharesPods && guarded.named.some((guardedBackend) => mayShare(own, guardedBackend))),
  );
}

/** Whether `matched` lets clients reach a backend that `guarded` blocks them from. */
export const bypassesGuards = (matched: HostRule, guarded: HostRule): boolean =>
  admitsMoreClients(matched.guards, guarded.guards) && sharesBackend(matched, guarded);

/** Whether an earlier rule's regex must leave the paths of `guarded` to that rule. Only a guard's namespace can waive that. */
export const mustYield = (matched: HostRule, { route, guards }: HostRule, { isWiderRegex }: HostRules): boolean =>
  matched.route.match.path.kind === "regex" &&
  bypassedAccessGuards(matched.guards, guards).some(
    ({ filter }) => !route.mayBeHidden || (filter?.origin ?? route.origin).namespace !== route.origin.namespace,
  ) &&
  isWiderRegex(matched.route, route);

/**
 * Whether the fail-closed replacement of an invalid match precedes a rule. It never precedes other teams' rules for
 * other backends, or their fixed responses.
 */
export const isBlockedByInvalidMatch = (matched: HostRule, { route: { origin }, destinations }: HostRule): boolean =>
  matched.route.origin.namespace === origin.namespace ||
  (matched.route.action.kind === "forward" &&
    matched.destinations.some((at) => destinations.includes(at) || namespaceOfDestination(at) === origin.namespace));

/**
 * A subset of a rule's requests that is exempt from its guards. `of` is the earlier rule that matches them; without it,
 * an exception exempts them.
 */
export type Exemption = { readonly match: RouteMatch; readonly of?: Route };

/**
 * The requests of `guarded` that the host already serves with no more guards than `matched` has, through precedence or
 * exceptions. For paths with parameters, rate limits, body limits, module overrides and other Services count too.
 */
export function exemptionsOf(
  matched: HostRule,
  guarded: HostRule,
  rules: HostRules,
  forPathParameters = false,
): readonly Exemption[] {
  const earlier = rules
    .near(guarded)
    .filter(
      (each) =>
        each.index < guarded.index &&
        each.index !== matched.index &&
        each.route.action.kind === "forward" &&
        sharesBackend(matched, each, forPathParameters) &&
        !admitsMoreClients(matched.guards, each.guards) &&
        !mustYield(each, guarded, rules),
    );
  const [first, ...others] = guardsBypassedBy(matched.guards, guarded.guards).filter(
    (each) => forPathParameters || each.choosesClients,
  );
  const isSharedByAllGuards = (entry: FilterException) =>
    others.every(({ except }) => except.some((one) => deepEqual(one, entry)));
  const own = guarded.route.match.path;
  const excepted = (first?.except ?? [])
    .filter((entry) => (entry.clients ?? entry.hostnames) === undefined && isSharedByAllGuards(entry))
    .flatMap(({ path = own, methods = [undefined] }) =>
      methods.map((method) => ({
        match: { path: coversPaths(path, own) ? own : path, headers: [], queryParams: [], ...(method && { method }) },
      })),
    );
  return [...earlier.map(({ route }) => ({ match: route.match, of: route })), ...excepted];
}
