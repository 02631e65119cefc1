// In Envoy Gateway, the most specific policy replaces the others. Our filters add up instead, so a filter gets
// exceptions for the routes and rules whose own policy replaces it.
//
// An excepted route could get more paths later, and a new route could take over an excepted rule's paths. So a guard
// gets exceptions only with the user's consent. The alternatives are worse. Attaching the Gateway's filters to each
// route would leave new routes unprotected. Selectors cannot exclude a route by name, miss new namespaces, and apply at
// all parents. A field that switches a Gateway's filter off would let any route remove its guards.
//
// The import writes a second Gateway, because each parent has exactly one controller, and tools such as external-dns
// rely on that.
import { keyOf, type SourceObject } from "../input/objects.ts";
import type { Notes } from "../report/notes.ts";
import {
  closedFilter,
  closedPurpose,
  type Conversion,
  describe,
  type Filter,
  isGranted,
  newName,
} from "./conversion.ts";
import {
  canBeExcepted,
  exceptionsFor,
  formatRegion,
  isEverything,
  type Region,
  regionsOf,
  takesFrom,
} from "./exceptions.ts";
import { type Field, specOf } from "./field.ts";
import type { FilterWriter } from "./filter-writer.ts";
import { type Policies, selectedBy, type Target, targetOf } from "./policies.ts";
import {
  choosesNamespace,
  hostnamesAt,
  isHttpKind,
  type Listener,
  mayRefuse,
  type Route,
  routeKinds,
  type Topology,
} from "./topology.ts";
import { isGuard } from "./verdicts.ts";

export type Placing = Conversion & Topology & { readonly writer: FilterWriter };

/** A filter with the requests that skip it. */
type Placed = { readonly filter: Filter; readonly excepted: Region[] };

/** An HTTPFilter can have 32 exceptions, and an address list may need one of them itself. */
const maxExceptions = 31;

const has = (filters: readonly Filter[], { key }: Filter): boolean => filters.some((each) => each.key === key);
const distinct = (filters: readonly Filter[]): readonly Filter[] =>
  filters.filter((filter, index) => !has(filters.slice(0, index), filter));

/** The features that concern only HTTP. */
const httpFeatures = /^(cors|csrf|basicAuth|apiKeyAuth|jwt|oidc|extAuth)$/;

/** The filters whose features Envoy Gateway applies to a listener, or to a target of this kind. */
function fitting({ notes }: Placing, filters: readonly Filter[], kind: string, listener?: Listener): readonly Filter[] {
  const isHttp = listener?.isHttp ?? (isHttpKind(kind) || !routeKinds.includes(kind));
  return filters.flatMap((filter) => {
    const { field, spec } = filter;
    // Only a rule can have an idle timeout. A Gateway gets a setting instead.
    if ("idleTimeout" in spec) return isHttpKind(kind) ? filter : [];
    if (field.feature === "tls" && listener?.field.at("tls").isSet === false) return [];
    if (isHttp) return filter;
    if (field.source.kind === "ClientTrafficPolicy") return filter.purpose === closedPurpose ? filter : [];
    if (field.source.kind !== "SecurityPolicy" || httpFeatures.test(field.feature)) return [];
    if ("rbac" in spec) return filter;
    notes.confirm(
      field.subject,
      "TCP, TLS and UDP refuse all clients, since the policy has rules that need an HTTP request: give these listeners a list of IP ranges",
    );
    return closedFilter(field);
  });
}

/** Attaches a filter to listeners of a Gateway, or to the Gateway itself if these are all of them. */
export function attachToListeners(
  placing: Placing,
  filter: Filter,
  listeners: readonly Listener[],
  except: readonly Region[] = [],
): void {
  const { writer, notes } = placing;
  const [{ gateway } = {}] = listeners;
  if (gateway === undefined) return;
  const attach = (target: Target) =>
    writer.attach(filter, { ...target, name: newName(placing, target.name) }, exceptionsFor(except));
  const all = placing.listeners.filter((listener) => listener.gateway === gateway);
  if (all.every((listener) => listener.isHttp && listeners.includes(listener))) return attach(targetOf(gateway));
  for (const { parent, name } of listeners) attach(targetOf(parent, name));
  const mayHaveSets = (specOf(gateway).at("allowedListeners.namespaces.from").text ?? "None") !== "None";
  const message = `its filters target single listeners of ${describe(gateway)}: import again when you add a listener`;
  const subject = { source: filter.field.source, topic: "listeners" };
  if (mayHaveSets && isGuard(filter.field)) notes.confirm(subject, `${message} or a ListenerSet`);
  else notes.add(subject, "differs", message);
}

/**
 * An exception stays in effect when routes are edited later, so the user must agree before a guard gets one. A saved
 * answer must not allow another namespace, or a catch-all rule, to skip the guard.
 */
function maySkip(notes: Notes, { field }: Filter, policy: SourceObject, regions: readonly Region[] = []): boolean {
  if (!isGuard(field)) return true;
  const { source } = field;
  const topic = [
    "replaced",
    policy.namespace === source.namespace ? [] : policy.namespace,
    regions.some(isEverything) ? "ALL" : [],
  ]
    .flat()
    .join("/");
  const where = regions.map(formatRegion).join(", ") || "its listener";
  const why = `${describe(policy)} replaces it for ${where}; until you decide, these requests must pass both`;
  const choices = {
    except: regions.some(({ routeName }) => routeName)
      ? "the route skips this policy's guards, also for the hosts and paths that it gets later"
      : "they skip this policy's guards, also if another route gets them, now or later",
    both: "they pass the guards of both policies",
  };
  return notes.ask({ source, topic }, why, choices) === "except";
}

/** Lets the requests of a rule skip the filters that its own policy replaces. */
function exempt(
  { notes }: Placing,
  placed: readonly Placed[],
  wanted: readonly Filter[],
  regions: readonly Region[],
  policy: SourceObject,
): void {
  const isLacking = ({ filter }: Placed) => !has(wanted, filter);
  // A guard may need what an earlier one has verified, so the guards are replaced together.
  const replacesGuards = placed.some((each) => isGuard(each.filter.field) && isLacking(each));
  for (const each of placed) {
    const { field } = each.filter;
    if (isGuard(field) ? !replacesGuards : !isLacking(each)) continue;
    const isPossible =
      regions.length > 0 &&
      regions.every(canBeExcepted) &&
      exceptionsFor([...each.excepted, ...regions]).length <= maxExceptions;
    if (isPossible && maySkip(notes, each.filter, policy, regions)) each.excepted.push(...regions);
    else if (!isPossible && isLacking(each))
      notes.confirm(
        { source: policy, topic: "replaces" },
        `its requests also pass ${field.feature} of ${describe(field.source)}: no exception fits the matches of its rules`,
      );
  }
}

/** The filters that every request of a rule is certain to pass. */
const sureOf = (placed: readonly Placed[], regions: readonly Region[]): readonly Filter[] =>
  placed.flatMap(({ filter, excepted }) =>
    excepted.some((each) => regions.some((region) => takesFrom(region, each))) ? [] : filter,
  );

const regionsAt = ({ source }: Route, rule: Field, listener?: Listener) =>
  isHttpKind(source.kind) ? regionsOf(rule, hostnamesAt(source, listener)) : [];

/** Writes the selectors for routes, so that later routes get the filters too. Returns the filters of known routes. */
function placeSelectors(placing: Placing, policies: Policies): ReadonlyMap<SourceObject, readonly Filter[]> {
  const { all, writer, notes } = placing;
  const selected = new Map<SourceObject, readonly Filter[]>();
  const granting = all("ReferenceGrant").map(({ namespace }) => namespace);
  for (const selector of policies.all.flatMap((policy) => specOf(policy).at("targetSelectors").items)) {
    const { source: policy } = selector;
    const kind = selector.at("kind").text ?? "";
    if (!routeKinds.includes(kind)) continue;
    const filters = fitting(placing, policies.filtersOf([policy]), kind);
    const labels = {
      matchLabels: selector.at("matchLabels").value,
      matchExpressions: selector.at("matchExpressions").value,
    };
    const namespaces = [...new Set([policy.namespace, ...granting])].filter(
      (namespace) =>
        choosesNamespace(placing, selector.at("namespaces"), namespace) &&
        isGranted(placing, policy, { kind, namespace }),
    );
    for (const namespace of namespaces)
      for (const filter of filters) writer.select(filter, namespace, { kind, ...labels });
    for (const route of selectedBy(placing, selector).filter(({ namespace }) => namespaces.includes(namespace)))
      selected.set(route, [...(selected.get(route) ?? []), ...filters]);
    if ((selector.at("namespaces.from").text ?? "Same") !== "Same" && filters.some(({ field }) => isGuard(field)))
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
function placeAtRoute(
  placing: Placing,
  policies: Policies,
  route: Route,
  above: ReadonlyMap<Listener, readonly Placed[]>,
  selected: readonly Filter[],
): void {
  const { source, rules } = route;
  const listeners = route.listeners.length > 0 ? route.listeners : [undefined];
  const wantedBy = (rule?: Field, at: readonly (Listener | undefined)[] = listeners) =>
    at.flatMap((listener) => fitting(placing, policies.filtersOf(policies.chain(route, rule, listener)), source.kind));
  const missingAt = (rule?: Field) =>
    listeners.flatMap((listener) => {
      const regions = rule === undefined ? [] : regionsAt(route, rule, listener);
      const present = [...selected, ...sureOf((listener && above.get(listener)) ?? [], regions)];
      return wantedBy(rule, [listener]).filter((filter) => !has(present, filter));
    });
  const nameOf = (rule: Field) => (isHttpKind(source.kind) ? rule.at("name").text : undefined);
  const policyOf = (rule: Field) =>
    nameOf(rule) === undefined ? undefined : policies.of(targetOf(source, nameOf(rule)));
  const hasOwn = policies.of(targetOf(source)) !== undefined;
  const shared = rules.filter((rule) => policyOf(rule) === undefined && (hasOwn || nameOf(rule) === undefined));
  const placed = distinct([undefined, ...shared].flatMap((rule) => missingAt(rule))).map(
    (filter): Placed => ({ filter, excepted: [] }),
  );
  const target = { ...targetOf(source), name: route.name };
  for (const rule of rules) {
    const policy = policyOf(rule);
    const regions = regionsAt(route, rule);
    const isTaken = shared
      .flatMap((other) => regionsAt(route, other))
      .some((other) => regions.some((each) => takesFrom(other, each)));
    if (policy !== undefined) exempt(placing, placed, wantedBy(rule), isTaken ? [] : regions, policy);
    for (const { field } of selected.filter((filter) => !has(wantedBy(rule), filter)))
      placing.notes.confirm(
        { source: field.source, topic: "targetSelectors" },
        `${describe(source)} gets ${field.feature} by its labels, although another policy takes precedence there`,
      );
  }
  for (const rule of rules.filter((each) => !shared.includes(each))) {
    const present = sureOf(placed, regionsAt(route, rule));
    for (const filter of distinct(missingAt(rule)).filter((each) => !has(present, each)))
      placing.writer.attach(filter, { ...target, sectionName: nameOf(rule) });
  }
  for (const { filter, excepted } of placed) placing.writer.attach(filter, target, exceptionsFor(excepted));
}

/**
 * Attaches the filters of the policies whose targets are not in the input. We cannot tell which policies these replace.
 */
function placeAtMissing(placing: Placing, policies: Policies): void {
  const { lookup, notes, writer } = placing;
  const isRoute = ({ kind }: Target) => routeKinds.includes(kind);
  const hasGatewayFilters = policies.winners.some(
    ([target, policy]) =>
      !isRoute(target) && placing.verdicts.isUsed(policy) && policies.filtersOf([policy]).length > 0,
  );
  for (const [target, policy] of policies.winners) {
    if (lookup(target.kind, keyOf(target)) !== undefined) continue;
    const name = isRoute(target) ? target.name : newName(placing, target.name);
    for (const filter of fitting(placing, policies.filtersOf([policy]), target.kind))
      writer.attach(filter, { ...target, name });
    const subject = { source: policy, topic: "targetRefs" };
    const missing = `${target.kind} ${keyOf(target)} is not in the input`;
    if (!isRoute(target)) notes.confirm(subject, `${missing}: its filters target ${name}, which you must write`);
    else if (hasGatewayFilters || target.sectionName !== undefined)
      notes.confirm(subject, `${missing}, so its requests also pass the policies that this one replaces`);
    else notes.add(subject, "differs", `${missing}: it gets the filters, but its Services get no settings`);
  }
}

/** The parts of a route that get their exceptions together: the whole route if one policy has all its rules, or else each rule. */
function partsOf(policies: Policies, route: Route, listener: Listener) {
  const parts = route.rules.map((rule) => ({ rule, regions: regionsAt(route, rule, listener) }));
  if (new Set(route.rules.map((rule) => policies.chain(route, rule, listener).at(-1))).size > 1) return parts;
  const regions = parts.flatMap((part) => part.regions).map((region) => ({ ...region, routeName: route.name }));
  return parts.slice(0, 1).map(({ rule }) => ({ rule, regions }));
}

/** The filters of each listener, with the exceptions for the routes whose policies replace them. */
function placeAtListeners(placing: Placing, policies: Policies): ReadonlyMap<Listener, readonly Placed[]> {
  const { listeners, routes } = placing;
  const above = new Map(
    listeners.map((listener) => {
      const filters = policies.filtersOf([policies.above(listener) ?? []].flat());
      return [
        listener,
        distinct(fitting(placing, filters, "Gateway", listener)).map((filter): Placed => ({ filter, excepted: [] })),
      ];
    }),
  );
  for (const route of routes)
    for (const listener of route.listeners)
      for (const { rule, regions } of partsOf(policies, route, listener)) {
        const chain = policies.chain(route, rule, listener);
        const [own, placed = []] = [chain.at(-1), above.get(listener)];
        if (own === undefined || own === policies.above(listener)) continue;
        const wanted = policies.filtersOf(chain);
        // If the listener does not admit the route, another route gets these requests, and an exception would leave
        // that route unprotected.
        const isGuardReplaced = placed.some(({ filter }) => isGuard(filter.field) && !has(wanted, filter));
        if (isGuardReplaced && mayRefuse(placing, listener, route)) {
          placing.notes.confirm(
            { source: own, topic: "replaces" },
            `its requests also pass the policy of the listener, which may refuse the route: add Namespace ${route.source.namespace} to the input`,
          );
          continue;
        }
        if (!listener.isHttp) {
          // Such a listener serves one route. Only an address list of that route replaces the listener's.
          if (fitting(placing, wanted, route.source.kind).length === 0) continue;
          if (routes.every((other) => other === route || !other.listeners.includes(listener))) {
            above.set(
              listener,
              placed.filter(({ filter }) => has(wanted, filter) || !maySkip(placing.notes, filter, own)),
            );
            continue;
          }
        }
        exempt(placing, placed, wanted, regions, own);
        const isGuarded = sureOf(placed, regions).some(({ field }) => isGuard(field));
        if (
          isGuarded &&
          wanted.some((filter) => filter.purpose === "cors" && !placed.some((each) => each.filter.key === filter.key))
        )
          placing.notes.confirm(
            { source: own, topic: "cors" },
            "CORS preflights must pass the guards of the Gateway first, and a refusal by those guards lacks this policy's Access-Control-* headers",
          );
      }
  return above;
}

export function placeFilters(placing: Placing, policies: Policies): void {
  const { routes } = placing;
  if (policies.all.length === 0) return;
  const above = placeAtListeners(placing, policies);
  const groups = Map.groupBy(
    [...above].flatMap(([listener, placed]) => placed.map((each) => ({ listener, ...each }))),
    ({ listener, filter, excepted }) =>
      JSON.stringify([keyOf(listener.gateway), keyOf(filter.field.source), filter.key, exceptionsFor(excepted)]),
  );
  for (const group of groups.values()) {
    const [first] = group;
    if (first)
      attachToListeners(
        placing,
        first.filter,
        group.map(({ listener }) => listener),
        first.excepted,
      );
  }
  const selected = placeSelectors(placing, policies);
  for (const route of routes) {
    // A copy that exists alongside its original route has no labels.
    const byLabels = route.name === route.source.name ? selected.get(route.source) : undefined;
    placeAtRoute(placing, policies, route, above, byLabels ?? []);
  }
  placeAtMissing(placing, policies);
}
