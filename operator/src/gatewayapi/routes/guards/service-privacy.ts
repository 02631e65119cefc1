// Keeps routes from reading the headers that a Service's filters add, such as credentials. Where hiding them
// (`owned-headers.ts`) is not enough, this rejects the rule, or removes the mirrors and response headers that could
// leak them. It also warns of changes that have no effect: README.md.
import {
  filterListsOfBackend,
  mapRuleFilters,
  type Mirror,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  serviceChecksOf,
  type WeightedBackend,
  withBackendFilterLists,
} from "../../../core/ir/index.ts";
import {
  headerUseOf,
  isEnvoyFilter,
  savedHeadersKeyPrefix,
  traitsOf,
  withoutLateReads,
} from "../../../filters/index.ts";
import {
  type AddedHeaders,
  addedHeadersOf,
  describeFilter,
  filtersHiddenFrom,
  filtersOfService,
  filtersOutsideNamespace,
  headerWriterOf,
  modifiedHeaderNames,
  namedHeaderWrites,
  routeAuthorFilters,
} from "../added-headers.ts";
import { forwardingHeaderWarnings } from "./forwarding-headers.ts";
import type { References } from "../references.ts";
import type { RuleReport } from "../report.ts";
import { clientHeaders, mayTakeOverHeaders } from "./skipped-logins.ts";

type RuleBehaviour = Pick<Route, "action" | "filters" | "requestHeaders">;

type PrivacyContext = { readonly namespace: string; readonly references: References; readonly report: RuleReport };

export function hideServiceHeaders<T extends RuleBehaviour>(rule: T, context: PrivacyContext): T {
  const { namespace, report } = context;
  const { action } = rule;
  for (const message of forwardingHeaderWarnings(rule, namespace)) report.warn("", message);
  if (action.kind !== "forward" || action.backends.every((backend) => filtersOfService(backend).length === 0))
    return rule;
  const refusals = action.backends.flatMap((backend) => privacyViolationOf(rule, backend, namespace) ?? []);
  for (const message of new Set(refusals)) report.refuse("", message, "IncompatibleFilters");
  const warnings = action.backends.flatMap((backend) => [
    ...undoneChangeWarnings(rule, backend, addedHeadersOf(serviceChecksOf(backend)).named, namespace),
    ...overwrittenChangeWarnings(rule, backend),
    ...hiddenReadWarnings(rule, backend, addedHeadersOf(filtersOutsideNamespace(namespace, serviceChecksOf(backend)))),
  ]);
  const withoutLeaks = <F extends RequestFilter>(filter: F, backends: readonly WeightedBackend[]): F => {
    const own = withoutPrivateReads(filter, backends, namespace);
    if (own !== filter) warnings.push(blockedHeaderCopyWarning(filter));
    return own;
  };
  const safeRule = mapRuleFilters(rule, (list) => list.map((filter) => withoutLeaks(filter, action.backends)));
  const backends = action.backends.map((backend) =>
    withBackendFilterLists(backend, {
      backendRef: filterListsOfBackend(backend.filters).backendRef.map((each) => withoutLeaks(each, [backend])),
    }),
  );
  for (const message of new Set(warnings)) report.warn("", message);
  const mirrors = action.mirrors.filter((mirror) => mayMirror(mirror, action.backends, context));
  return { ...safeRule, action: { ...action, backends, mirrors } };
}

/**
 * Returns a filter of `namespace` without the parts that would copy private headers into the response. These are a
 * backend's credential, and whatever the Services of other namespaces have added to the request.
 */
export function withoutPrivateReads<F extends RequestFilter>(
  filter: F,
  backends: readonly WeightedBackend[],
  namespace: string,
): F {
  const additions = addedHeadersOf(filtersHiddenFrom(namespace, backends.flatMap(filtersOfService)));
  return withoutLateReads(filter, (header) => headerWriterOf(additions, header) !== undefined);
}

export const blockedHeaderCopyWarning = (filter: RequestFilter): string =>
  `${describeFilter(filter)} cannot copy to the response a request header that a filter of the Service may write`;

/** Why a filter of `namespace` cannot run for this backend: it could read a header that the Service's filters add. */
function privateHeaderReadError(
  filter: RequestFilter,
  backend: WeightedBackend,
  namespace: string,
): string | undefined {
  const { named, unnamed } = addedHeadersOf(filtersHiddenFrom(namespace, filtersOfService(backend)));
  const writer = unnamed ?? [...named.values()][0];
  return writer && (traitsOf(filter).readsLate ?? readsSavedHeaders(filter))
    ? `${describeFilter(filter)} could read what ${describeFilter(writer)} adds to requests for its Service`
    : undefined;
}

/**
 * Whether a filter's configuration reads the filter state in which hidden headers are saved. It would have to contain
 * that state's key.
 */
const readsSavedHeaders = (filter: RequestFilter): boolean =>
  isEnvoyFilter(filter) && Buffer.from(filter.config.value).includes(savedHeadersKeyPrefix);

function privacyViolationOf(rule: RuleBehaviour, backend: WeightedBackend, namespace: string): string | undefined {
  const own = routeAuthorFilters(rule, backend);
  const { unnamed } = addedHeadersOf(filtersOutsideNamespace(namespace, serviceChecksOf(backend)));
  if (unnamed && own.length + modifiedHeaderNames(rule.requestHeaders, backend.requestHeaders).length > 0)
    return `the rule's filters could read or change what ${describeFilter(unnamed)} adds to requests for its Service`;
  return own.flatMap((filter) => privateHeaderReadError(filter, backend, namespace) ?? [])[0];
}

/** Describes a route's changes of headers that have no effect, because they are undone. */
export function undoneChangeWarnings(
  rule: RuleBehaviour,
  backend: WeightedBackend,
  owned: AddedHeaders["named"],
  namespace: string,
): readonly string[] {
  if (owned.size === 0) return [];
  const changes = [
    ...modifiedHeaderNames(rule.requestHeaders, backend.requestHeaders).map(
      (name) => [name, "RequestHeaderModifier"] as const,
    ),
    ...routeAuthorFilters(rule, backend).flatMap((filter) =>
      namedHeaderWrites(filter)
        .filter(
          (name) =>
            clientHeaders.includes(name) ||
            !mayTakeOverHeaders(owned.get(name) ?? filter, filter, { ...rule, namespace }),
        )
        .map((name) => [name, describeFilter(filter)] as const),
    ),
  ];
  return changes.flatMap(([name, title]) => {
    const owner = owned.get(name);
    const isSameFilter = owner?.origin !== undefined && describeFilter(owner) === title;
    return owner === undefined || isSameFilter
      ? []
      : `${title} has no effect on ${name}, which ${describeFilter(owner)} controls`;
  });
}

function overwrittenChangeWarnings(rule: RuleBehaviour, backend: WeightedBackend): readonly string[] {
  const { named } = addedHeadersOf(filterListsOfBackend(backend.filters).serviceChanges);
  return modifiedHeaderNames(rule.requestHeaders, backend.requestHeaders).flatMap((name) => {
    const owner = named.get(name);
    return owner ? `${describeFilter(owner)} changes ${name} for its Service after RequestHeaderModifier` : [];
  });
}

/**
 * Describes a route's attempts to read hidden headers. Filters with a server are not reported: a server gets whichever
 * headers there are, so we cannot tell that it misses one.
 */
const hiddenReadWarnings = (
  rule: RuleBehaviour,
  backend: WeightedBackend,
  { named }: AddedHeaders,
): readonly string[] =>
  routeAuthorFilters(rule, backend)
    .filter((filter) => !traitsOf(filter).authenticates)
    .flatMap((filter) =>
      [...named]
        .filter(([name]) => headerUseOf(filter)?.reads(name) && !namedHeaderWrites(filter).includes(name))
        .map(
          ([name, owner]) =>
            `${describeFilter(filter)} cannot read ${name}, which ${describeFilter(owner)} sets for its Service`,
        ),
    );

/**
 * Whether the mirror may get copies. Headers that the Services' filters are known to set are removed from a copy. But a
 * filter such as a script can add headers that we do not know, and then only a mirror in that filter's namespace gets
 * copies.
 */
function mayMirror(
  { cluster }: Mirror,
  backends: readonly WeightedBackend[],
  { references, report }: PrivacyContext,
): boolean {
  const receiver = references.cluster(cluster)?.origin;
  const { unnamed } = addedHeadersOf(filtersOutsideNamespace(receiver?.namespace, backends.flatMap(filtersOfService)));
  if (unnamed === undefined) return true;
  const mirror = `the mirror to ${receiver?.kind} ${receiver?.namespace}/${receiver?.name}`;
  report.warn(
    "filters",
    `${mirror} has no effect: the mirrored requests would contain what ${describeFilter(unnamed)} adds for its Service`,
  );
  return false;
}

/**
 * Says which of the filters `listenerSetFilters` could read the headers of the route's Services. They belong to a
 * ListenerSet in another namespace than its Gateway.
 */
export const privateHeaderReadErrors = (
  listenerSetFilters: readonly RequestFilter[],
  route: Pick<Route, "action">,
): readonly string[] =>
  routeBackendsOf(route).flatMap((backend) =>
    listenerSetFilters.flatMap(
      (filter) => privateHeaderReadError(filter, backend, filter.origin?.namespace ?? "") ?? [],
    ),
  );
