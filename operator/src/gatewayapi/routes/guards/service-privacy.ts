// What a Service's filters add to a request is meant for that Service alone. `owned-headers.ts` hides such headers from
// the routes of other namespaces. Where hiding is not enough, this file rejects the rule, or removes the parts that
// could read them. It also tells the route's author which changes have no effect. See docs/adr/0075.
import {
  backendsOf,
  checksOf,
  listsOfBackend,
  mapRuleFilters,
  type Mirror,
  type RequestFilter,
  type Route,
  type WeightedBackend,
  withLists,
} from "../../../core/ir/index.ts";
import { headersOf, isEnvoyFilter, notesKey, traitsOf, withoutLateReads } from "../../../filters/index.ts";
import {
  type Additions,
  additionsOf,
  filtersOfAuthor,
  filtersOfService,
  foreignTo,
  hiddenFrom,
  namesIn,
  titleOf,
  writerOf,
  writesOf,
} from "../additions.ts";
import { futileForwarding } from "./forwarding-headers.ts";
import type { References } from "../references.ts";
import type { RuleReport } from "../report.ts";
import { clientHeaders, takesOver } from "./skipped-logins.ts";

type Treatment = Pick<Route, "action" | "filters" | "extensions" | "requestHeaders">;

type Context = { readonly namespace: string; readonly references: References; readonly report: RuleReport };

export function withPrivateServices<T extends Treatment>(rule: T, context: Context): T {
  const { namespace, report } = context;
  const { action } = rule;
  for (const message of futileForwarding(rule, namespace)) report.remark("", message);
  if (action.kind !== "forward" || action.backends.every((backend) => filtersOfService(backend).length === 0))
    return rule;
  const refusals = action.backends.flatMap((backend) => refusalOf(rule, backend, namespace) ?? []);
  for (const message of new Set(refusals)) report.refuse("", message, "IncompatibleFilters");
  const remarks = action.backends.flatMap((backend) => [
    ...futileChanges(rule, backend, additionsOf(checksOf(backend)).named, namespace),
    ...overtakenChanges(rule, backend),
    ...futileReads(rule, backend, additionsOf(foreignTo(namespace, checksOf(backend)))),
  ]);
  const blind = <F extends RequestFilter>(filter: F, backends: readonly WeightedBackend[]): F => {
    const own = blinded(filter, backends, namespace);
    if (own !== filter) remarks.push(lostResponseHeaders(filter));
    return own;
  };
  const blindRule = mapRuleFilters(rule, (list) => list.map((filter) => blind(filter, action.backends)));
  const backends = action.backends.map((backend) =>
    withLists(backend, {
      backendRef: listsOfBackend(backend.filters).backendRef.map((each) => blind(each, [backend])),
    }),
  );
  for (const message of new Set(remarks)) report.remark("", message);
  const mirrors = action.mirrors.filter((mirror) => mayCopy(mirror, action.backends, context));
  return { ...blindRule, action: { ...action, backends, mirrors } };
}

/**
 * Returns a filter of `namespace` without the parts that would copy private headers into the response. These are a
 * backend's credential, and whatever the Services of other namespaces have added to the request.
 */
export function blinded<F extends RequestFilter>(
  filter: F,
  backends: readonly WeightedBackend[],
  namespace: string,
): F {
  const additions = additionsOf(hiddenFrom(namespace, backends.flatMap(filtersOfService)));
  return withoutLateReads(filter, (header) => writerOf(additions, header) !== undefined);
}

export const lostResponseHeaders = (filter: RequestFilter): string =>
  `${titleOf(filter)} cannot copy to the response a request header that a filter of the Service may write`;

/** Why a filter of `namespace` cannot run for this backend: it could read a header that the Service's filters add. */
export function lateReadOf(filter: RequestFilter, backend: WeightedBackend, namespace: string): string | undefined {
  const { named, unnamed } = additionsOf(hiddenFrom(namespace, filtersOfService(backend)));
  const writer = unnamed ?? [...named.values()][0];
  return writer && (traitsOf(filter).readsLate ?? readsNotes(filter))
    ? `${titleOf(filter)} could read what ${titleOf(writer)} adds to requests for its Service`
    : undefined;
}

/**
 * Whether a filter's configuration reads the filter state in which hidden headers are saved. It would have to contain
 * that state's key.
 */
const readsNotes = (filter: RequestFilter): boolean =>
  isEnvoyFilter(filter) && Buffer.from(filter.config.value).includes(notesKey);

function refusalOf(rule: Treatment, backend: WeightedBackend, namespace: string): string | undefined {
  const own = filtersOfAuthor(rule, backend);
  const { unnamed } = additionsOf(foreignTo(namespace, checksOf(backend)));
  if (unnamed && own.length + namesIn(rule.requestHeaders, backend.requestHeaders).length > 0)
    return `the rule's filters could read or change what ${titleOf(unnamed)} adds to requests for its Service`;
  return own.flatMap((filter) => lateReadOf(filter, backend, namespace) ?? [])[0];
}

/** Describes a route's changes of headers that have no effect, because they are undone. */
export function futileChanges(
  rule: Treatment,
  backend: WeightedBackend,
  owned: Additions["named"],
  namespace: string,
): readonly string[] {
  if (owned.size === 0) return [];
  const changes = [
    ...namesIn(rule.requestHeaders, backend.requestHeaders).map((name) => [name, "RequestHeaderModifier"] as const),
    ...filtersOfAuthor(rule, backend).flatMap((filter) =>
      writesOf(filter)
        .filter(
          (name) =>
            clientHeaders.includes(name) || !takesOver(owned.get(name) ?? filter, filter, { ...rule, namespace }),
        )
        .map((name) => [name, titleOf(filter)] as const),
    ),
  ];
  return changes.flatMap(([name, title]) => {
    const owner = owned.get(name);
    const isAgain = owner?.origin !== undefined && titleOf(owner) === title;
    return owner === undefined || isAgain ? [] : `${title} has no effect on ${name}, which ${titleOf(owner)} controls`;
  });
}

function overtakenChanges(rule: Treatment, backend: WeightedBackend): readonly string[] {
  const { named } = additionsOf(listsOfBackend(backend.filters).serviceChanges);
  return namesIn(rule.requestHeaders, backend.requestHeaders).flatMap((name) => {
    const owner = named.get(name);
    return owner ? `${titleOf(owner)} changes ${name} for its Service after RequestHeaderModifier` : [];
  });
}

/**
 * Describes a route's attempts to read hidden headers. Filters with a server are not reported: a server gets whichever
 * headers there are, so we cannot tell that it misses one.
 */
const futileReads = (rule: Treatment, backend: WeightedBackend, { named }: Additions): readonly string[] =>
  filtersOfAuthor(rule, backend)
    .filter((filter) => !traitsOf(filter).authenticates)
    .flatMap((filter) =>
      [...named]
        .filter(([name]) => headersOf(filter)?.reads(name) && !writesOf(filter).includes(name))
        .map(([name, owner]) => `${titleOf(filter)} cannot read ${name}, which ${titleOf(owner)} sets for its Service`),
    );

/**
 * Whether the mirror may get copies. Headers that the Services' filters are known to set are removed from a copy. But a
 * filter such as a script can add headers that we do not know, and then only a mirror in that filter's namespace gets
 * copies.
 */
function mayCopy({ cluster }: Mirror, backends: readonly WeightedBackend[], { references, report }: Context): boolean {
  const receiver = references.cluster(cluster)?.origin;
  const { unnamed } = additionsOf(foreignTo(receiver?.namespace, backends.flatMap(filtersOfService)));
  if (unnamed === undefined) return true;
  const mirror = `the mirror to ${receiver?.kind} ${receiver?.namespace}/${receiver?.name}`;
  report.remark(
    "filters",
    `${mirror} has no effect: the mirrored requests would contain what ${titleOf(unnamed)} adds for its Service`,
  );
  return false;
}

/**
 * Says which of the filters `ofSet` could read the headers of the route's Services. They belong to a ListenerSet in
 * another namespace than its Gateway.
 */
export const lateReadsOf = (ofSet: readonly RequestFilter[], route: Pick<Route, "action">): readonly string[] =>
  backendsOf(route).flatMap((backend) =>
    ofSet.flatMap((filter) => lateReadOf(filter, backend, filter.origin?.namespace ?? "") ?? []),
  );
