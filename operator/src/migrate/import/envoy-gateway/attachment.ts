// Attaches the HTTPFilters that Envoy Gateway's policies become to Gateways, routes and rules. There, the most specific
// policy replaces the others. Our filters add up, so a filter gets exceptions where another replaces it.
//
// An excepted route could get more paths later, so a guard gets exceptions only with the user's consent. Attaching the
// Gateway's filters to each route would leave new routes unprotected. Selectors cannot exclude a route by name, miss
// new namespaces, and apply at all parents. A field that switches a Gateway's filter off would let any route remove its
// guards.
//
// The import writes a second Gateway: each parent has one controller, and tools such as external-dns rely on that.
import { namespacedName, type SourceObject } from "../input/objects.ts";
import type { ImportNotes } from "../report/notes.ts";
import {
  describeObject,
  type EnvoyGatewayConversion,
  failClosedFilter,
  failClosedPurpose,
  hasReferenceGrant,
  importedName,
  type PolicyFilter,
} from "./conversion.ts";
import {
  canBeExcepted,
  coversWholeWildcard,
  exceptionsFor,
  formatMatchScope,
  type MatchScope,
  matchScopesOf,
  mayOverlapException,
} from "./exceptions.ts";
import { type SpecField, specFieldOf } from "./field.ts";
import type { FilterWriter } from "./filter-writer.ts";
import { objectsSelectedBy, type PolicyIndex, type PolicyTargetRef, toPolicyTarget } from "./policies.ts";
import {
  hostnamesAt,
  isHttpKind,
  lacksNamespaceLabels,
  routeKinds,
  selectsNamespace,
  type SourceListener,
  type SourceRoute,
  type Topology,
} from "./topology.ts";
import { releaseTakenHosts } from "./taken-hosts.ts";
import { isGuardFeature } from "./verdicts.ts";

export type AttachingConversion = EnvoyGatewayConversion & Topology & { readonly writer: FilterWriter };

/** A filter with the requests that skip it. */
type FilterWithExceptions = { readonly filter: PolicyFilter; readonly excepted: MatchScope[] };

/** An HTTPFilter can have 32 exceptions, and an address list may need one of them itself. */
const maxExceptions = 31;

const hasFilter = (filters: readonly PolicyFilter[], { key }: PolicyFilter): boolean =>
  filters.some((each) => each.key === key);
const distinctFilters = (filters: readonly PolicyFilter[]): readonly PolicyFilter[] =>
  filters.filter((filter, index) => !hasFilter(filters.slice(0, index), filter));

/** The features that concern only HTTP. */
const httpFeatures = /^(cors|csrf|basicAuth|apiKeyAuth|jwt|oidc|extAuth)$/;

/** The filters whose features Envoy Gateway applies to a listener, or to a target of this kind. */
function applicableFilters(
  { notes }: AttachingConversion,
  filters: readonly PolicyFilter[],
  kind: string,
  listener?: SourceListener,
): readonly PolicyFilter[] {
  const isHttp = listener?.isHttp ?? (isHttpKind(kind) || !routeKinds.includes(kind));
  return filters.flatMap((filter) => {
    const { field, spec } = filter;
    // Only a rule can have an idle timeout. A Gateway gets a setting instead.
    if ("idleTimeout" in spec) return isHttpKind(kind) ? filter : [];
    if (field.feature === "tls" && listener?.field.at("tls").isSet === false) return [];
    if (isHttp) return filter;
    if (field.source.kind === "ClientTrafficPolicy") return filter.purpose === failClosedPurpose ? filter : [];
    if (field.source.kind !== "SecurityPolicy" || httpFeatures.test(field.feature)) return [];
    if ("rbac" in spec) return filter;
    notes.confirm(
      field.subject,
      "TCP, TLS and UDP refuse all clients, since the policy has rules that need an HTTP request: give these listeners a list of IP ranges",
    );
    return failClosedFilter(field);
  });
}

/** Attaches a filter to listeners of a Gateway, or to the Gateway itself if these are all of them. */
export function attachToListeners(
  context: AttachingConversion,
  filter: PolicyFilter,
  listeners: readonly SourceListener[],
  except: readonly MatchScope[] = [],
): void {
  const { writer, notes } = context;
  const [{ gateway } = {}] = listeners;
  if (gateway === undefined) return;
  const attach = (target: PolicyTargetRef) =>
    writer.attach(filter, { ...target, name: importedName(context, target.name) }, exceptionsFor(except));
  const all = context.listeners.filter((listener) => listener.gateway === gateway);
  if (all.every((listener) => listener.isHttp && listeners.includes(listener))) return attach(toPolicyTarget(gateway));
  for (const { parent, name } of listeners) attach(toPolicyTarget(parent, name));
  if (isGuardFeature(filter.field)) for (const listener of listeners) releaseTakenHosts(context, listener);
  const allowsListenerSets = (specFieldOf(gateway).at("allowedListeners.namespaces.from").text ?? "None") !== "None";
  const message = `its filters target single listeners of ${describeObject(gateway)}: import again when you add a listener`;
  const subject = { source: filter.field.source, topic: "listeners" };
  if (allowsListenerSets && isGuardFeature(filter.field)) notes.confirm(subject, `${message} or a ListenerSet`);
  else notes.add(subject, "differs", message);
}

/**
 * An exception stays in effect when routes are edited later, so the user must agree before a guard gets one. A saved
 * answer must not allow another namespace, or a catch-all rule, to skip the guard.
 */
function askToSkipGuard(
  notes: ImportNotes,
  { field }: PolicyFilter,
  policy: SourceObject,
  scopes: readonly MatchScope[] = [],
): boolean {
  if (!isGuardFeature(field)) return true;
  const { source } = field;
  const topic = [
    "replaced",
    policy.namespace === source.namespace ? [] : policy.namespace,
    scopes.some(coversWholeWildcard) ? "ALL" : [],
  ]
    .flat()
    .join("/");
  const where = scopes.map(formatMatchScope).join(", ") || "its listener";
  const why = `${describeObject(policy)} replaces it for ${where}; until you decide, these requests must pass both`;
  const choices = {
    except: scopes.some(({ routeName }) => routeName)
      ? "the route skips this policy's guards, also for the hosts and paths that it gets later"
      : "they skip this policy's guards, also if another route gets them, now or later",
    both: "they pass the guards of both policies",
  };
  return notes.ask({ source, topic }, why, choices) === "except";
}

/** Lets the requests of a rule skip the filters that its own policy replaces. */
function exemptFromReplacedFilters(
  { notes }: AttachingConversion,
  attached: readonly FilterWithExceptions[],
  desiredFilters: readonly PolicyFilter[],
  scopes: readonly MatchScope[],
  policy: SourceObject,
): void {
  const isReplaced = ({ filter }: FilterWithExceptions) => !hasFilter(desiredFilters, filter);
  // A guard may need what an earlier one has verified, so the guards are replaced together.
  const replacesGuards = attached.some((each) => isGuardFeature(each.filter.field) && isReplaced(each));
  for (const each of attached) {
    const { field } = each.filter;
    if (isGuardFeature(field) ? !replacesGuards : !isReplaced(each)) continue;
    const isPossible =
      scopes.length > 0 &&
      scopes.every(canBeExcepted) &&
      exceptionsFor([...each.excepted, ...scopes]).length <= maxExceptions;
    if (isPossible && askToSkipGuard(notes, each.filter, policy, scopes)) each.excepted.push(...scopes);
    else if (!isPossible && isReplaced(each))
      notes.confirm(
        { source: policy, topic: "replaces" },
        `its requests also pass ${field.feature} of ${describeObject(field.source)}: no exception fits the matches of its rules`,
      );
  }
}

/** The filters that every request of a rule is certain to pass. */
const guaranteedFilters = (
  attached: readonly FilterWithExceptions[],
  scopes: readonly MatchScope[],
): readonly PolicyFilter[] =>
  attached.flatMap(({ filter, excepted }) =>
    excepted.some((each) => scopes.some((scope) => mayOverlapException(scope, each))) ? [] : filter,
  );

const matchScopesAt = ({ source }: SourceRoute, rule: SpecField, listener?: SourceListener) =>
  isHttpKind(source.kind) ? matchScopesOf(rule, hostnamesAt(source, listener)) : [];

/** Writes the selectors for routes, so that later routes get the filters too. Returns the filters of known routes. */
function attachBySelectors(
  context: AttachingConversion,
  policies: PolicyIndex,
): ReadonlyMap<SourceObject, readonly PolicyFilter[]> {
  const { all, writer, notes } = context;
  const selected = new Map<SourceObject, readonly PolicyFilter[]>();
  const grantingNamespaces = all("ReferenceGrant").map(({ namespace }) => namespace);
  for (const selector of policies.all.flatMap((policy) => specFieldOf(policy).at("targetSelectors").items)) {
    const { source: policy } = selector;
    const kind = selector.at("kind").text ?? "";
    if (!routeKinds.includes(kind)) continue;
    const filters = applicableFilters(context, policies.filtersOf([policy]), kind);
    const labels = {
      matchLabels: selector.at("matchLabels").value,
      matchExpressions: selector.at("matchExpressions").value,
    };
    const namespaces = [...new Set([policy.namespace, ...grantingNamespaces])].filter(
      (namespace) =>
        selectsNamespace(context, selector.at("namespaces"), namespace) &&
        hasReferenceGrant(context, policy, { kind, namespace }),
    );
    for (const namespace of namespaces)
      for (const filter of filters) writer.select(filter, namespace, { kind, ...labels });
    for (const route of objectsSelectedBy(context, selector).filter(({ namespace }) => namespaces.includes(namespace)))
      selected.set(route, [...(selected.get(route) ?? []), ...filters]);
    if (
      (selector.at("namespaces.from").text ?? "Same") !== "Same" &&
      filters.some(({ field }) => isGuardFeature(field))
    )
      notes.confirm(
        selector.at("namespaces.from").subject,
        `its guards apply only in these namespaces, whose ReferenceGrants are in the input: ${namespaces.join(", ")}`,
      );
  }
  return selected;
}

/**
 * Attaches to a route and its rules the filters that they need and do not already get from their listeners or from
 * selectors.
 */
function attachToRoute(
  context: AttachingConversion,
  policies: PolicyIndex,
  route: SourceRoute,
  byListener: ReadonlyMap<SourceListener, readonly FilterWithExceptions[]>,
  selected: readonly PolicyFilter[],
): void {
  const { source, rules } = route;
  const listeners = route.listeners.length > 0 ? route.listeners : [undefined];
  const desiredFiltersOf = (rule?: SpecField, at: readonly (SourceListener | undefined)[] = listeners) =>
    at.flatMap((listener) =>
      applicableFilters(context, policies.filtersOf(policies.chain(route, rule, listener)), source.kind),
    );
  const missingFiltersOf = (rule?: SpecField) =>
    listeners.flatMap((listener) => {
      const scopes = rule === undefined ? [] : matchScopesAt(route, rule, listener);
      const present = [...selected, ...guaranteedFilters((listener && byListener.get(listener)) ?? [], scopes)];
      return desiredFiltersOf(rule, [listener]).filter((filter) => !hasFilter(present, filter));
    });
  const nameOf = (rule: SpecField) => (isHttpKind(source.kind) ? rule.at("name").text : undefined);
  const policyOf = (rule: SpecField) =>
    nameOf(rule) === undefined ? undefined : policies.of(toPolicyTarget(source, nameOf(rule)));
  const hasRoutePolicy = policies.of(toPolicyTarget(source)) !== undefined;
  const routeLevelRules = rules.filter(
    (rule) => policyOf(rule) === undefined && (hasRoutePolicy || nameOf(rule) === undefined),
  );
  const attached = distinctFilters([undefined, ...routeLevelRules].flatMap((rule) => missingFiltersOf(rule))).map(
    (filter): FilterWithExceptions => ({ filter, excepted: [] }),
  );
  const target = { ...toPolicyTarget(source), name: route.name };
  for (const rule of rules) {
    const policy = policyOf(rule);
    const scopes = matchScopesAt(route, rule);
    const overlapsOtherRule = routeLevelRules
      .flatMap((other) => matchScopesAt(route, other))
      .some((other) => scopes.some((each) => mayOverlapException(other, each)));
    if (policy !== undefined)
      exemptFromReplacedFilters(context, attached, desiredFiltersOf(rule), overlapsOtherRule ? [] : scopes, policy);
    for (const { field } of selected.filter((filter) => !hasFilter(desiredFiltersOf(rule), filter)))
      context.notes.confirm(
        { source: field.source, topic: "targetSelectors" },
        `${describeObject(source)} gets ${field.feature} by its labels, although another policy takes precedence there`,
      );
  }
  for (const rule of rules.filter((each) => !routeLevelRules.includes(each))) {
    const present = guaranteedFilters(attached, matchScopesAt(route, rule));
    for (const filter of distinctFilters(missingFiltersOf(rule)).filter((each) => !hasFilter(present, each)))
      context.writer.attach(filter, { ...target, sectionName: nameOf(rule) });
  }
  for (const { filter, excepted } of attached) context.writer.attach(filter, target, exceptionsFor(excepted));
}

/**
 * Attaches the filters of the policies whose targets are not in the input. We cannot tell which policies these replace.
 */
function attachToMissingTargets(context: AttachingConversion, policies: PolicyIndex): void {
  const { lookup, notes, writer } = context;
  const isRoute = ({ kind }: PolicyTargetRef) => routeKinds.includes(kind);
  const hasGatewayFilters = policies.winners.some(
    ([target, policy]) =>
      !isRoute(target) && context.verdicts.isUsed(policy) && policies.filtersOf([policy]).length > 0,
  );
  for (const [target, policy] of policies.winners) {
    if (lookup(target.kind, namespacedName(target)) !== undefined) continue;
    const name = isRoute(target) ? target.name : importedName(context, target.name);
    for (const filter of applicableFilters(context, policies.filtersOf([policy]), target.kind))
      writer.attach(filter, { ...target, name });
    const subject = { source: policy, topic: "targetRefs" };
    const missing = `${target.kind} ${namespacedName(target)} is not in the input`;
    if (!isRoute(target)) notes.confirm(subject, `${missing}: its filters target ${name}, which you must write`);
    else if (hasGatewayFilters || target.sectionName !== undefined)
      notes.confirm(subject, `${missing}, so its requests also pass the policies that this one replaces`);
    else notes.add(subject, "differs", `${missing}: it gets the filters, but its Services get no settings`);
  }
}

/** The parts of a route that get their exceptions together: the whole route if one policy has all its rules, or else each rule. */
function exceptionUnitsOf(policies: PolicyIndex, route: SourceRoute, listener: SourceListener) {
  const parts = route.rules.map((rule) => ({ rule, regions: matchScopesAt(route, rule, listener) }));
  if (new Set(route.rules.map((rule) => policies.chain(route, rule, listener).at(-1))).size > 1) return parts;
  const scopes = parts.flatMap((part) => part.regions).map((scope) => ({ ...scope, routeName: route.name }));
  return parts.slice(0, 1).map(({ rule }) => ({ rule, regions: scopes }));
}

/** The filters of each listener, with the exceptions for the routes whose policies replace them. */
function listenerFilters(
  context: AttachingConversion,
  policies: PolicyIndex,
): ReadonlyMap<SourceListener, readonly FilterWithExceptions[]> {
  const { listeners, routes } = context;
  const byListener = new Map(
    listeners.map((listener) => {
      const filters = policies.filtersOf([policies.above(listener) ?? []].flat());
      return [
        listener,
        distinctFilters(applicableFilters(context, filters, "Gateway", listener)).map(
          (filter): FilterWithExceptions => ({ filter, excepted: [] }),
        ),
      ];
    }),
  );
  for (const route of routes)
    for (const listener of route.listeners)
      for (const { rule, regions: scopes } of exceptionUnitsOf(policies, route, listener)) {
        const chain = policies.chain(route, rule, listener);
        const [routePolicy, attached = []] = [chain.at(-1), byListener.get(listener)];
        if (routePolicy === undefined || routePolicy === policies.above(listener)) continue;
        const desiredFilters = policies.filtersOf(chain);
        // If the listener does not admit the route, another route gets these requests, and an exception would leave
        // that route unprotected.
        const isGuardReplaced = attached.some(
          ({ filter }) => isGuardFeature(filter.field) && !hasFilter(desiredFilters, filter),
        );
        if (isGuardReplaced && lacksNamespaceLabels(context, listener, route)) {
          context.notes.confirm(
            { source: routePolicy, topic: "replaces" },
            `its requests also pass the policy of the listener, which may refuse the route: add Namespace ${route.source.namespace} to the input`,
          );
          continue;
        }
        if (!listener.isHttp) {
          // A TCP, TLS or UDP listener serves one route. Only an address list of that route replaces the listener's.
          if (applicableFilters(context, desiredFilters, route.source.kind).length === 0) continue;
          if (routes.every((other) => other === route || !other.listeners.includes(listener))) {
            byListener.set(
              listener,
              attached.filter(
                ({ filter }) =>
                  hasFilter(desiredFilters, filter) || !askToSkipGuard(context.notes, filter, routePolicy),
              ),
            );
            continue;
          }
        }
        exemptFromReplacedFilters(context, attached, desiredFilters, scopes, routePolicy);
        const isGuarded = guaranteedFilters(attached, scopes).some(({ field }) => isGuardFeature(field));
        if (
          isGuarded &&
          desiredFilters.some(
            (filter) => filter.purpose === "cors" && !attached.some((each) => each.filter.key === filter.key),
          )
        )
          context.notes.confirm(
            { source: routePolicy, topic: "cors" },
            "CORS preflights must pass the guards of the Gateway first, up to its authentication, and a refusal by those guards lacks this policy's Access-Control-* headers",
          );
      }
  return byListener;
}

export function attachPolicyFilters(context: AttachingConversion, policies: PolicyIndex): void {
  const { routes } = context;
  if (policies.all.length === 0) return;
  const byListener = listenerFilters(context, policies);
  const groups = Map.groupBy(
    [...byListener].flatMap(([listener, attached]) => attached.map((each) => ({ listener, ...each }))),
    ({ listener, filter, excepted }) =>
      JSON.stringify([
        namespacedName(listener.gateway),
        namespacedName(filter.field.source),
        filter.key,
        exceptionsFor(excepted),
      ]),
  );
  for (const group of groups.values()) {
    const [first] = group;
    if (first)
      attachToListeners(
        context,
        first.filter,
        group.map(({ listener }) => listener),
        first.excepted,
      );
  }
  const selected = attachBySelectors(context, policies);
  for (const route of routes) {
    // A copy that exists alongside its original route has no labels.
    const byLabels = route.name === route.source.name ? selected.get(route.source) : undefined;
    attachToRoute(context, policies, route, byListener, byLabels ?? []);
  }
  attachToMissingTargets(context, policies);
}
