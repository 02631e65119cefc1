// Reduces each filter to a fingerprint and its effects on requests, for `diff` and `exposure`.
import { type Cause, filtersOfRoute, type RequestFilter, type Route, type VirtualHost } from "../../core/ir/index.ts";
import {
  checksPreRewritePaths,
  type ClientNetwork,
  type EffectCase,
  guardContextOf,
  type GuardEffects,
  guardEffectsOf,
  guardsOfUnroutedPaths,
  isExtAuthzFilter,
  secondRunEffectsOf,
  uncheckedRewritesOf,
  unconditionalEffect,
  withAssumptions,
} from "../../access/index.ts";
import { deepEqual, fieldsOf } from "../../core/lib/index.ts";
import { forwardAuth, shortNameOf, traitsOf, withheldBy } from "../../filters/index.ts";
import { originToRef } from "../explain/index.ts";
import type { ObjectFieldRef } from "../overview/index.ts";
import { type ComparedBackend, toComparedBackend } from "./backends.ts";
import { always, never } from "./condition.ts";
import type { Configuration } from "./configuration.ts";
import { exceptionConditions } from "./exceptions.ts";
import { fingerprint } from "./fingerprint.ts";

export { type GuardEffect, unconditionalEffect } from "../../access/index.ts";

export type ComparedFilter = GuardEffects & {
  /** In the form `HTTPFilter demo/login (oidc)`. */
  readonly name: string;
  readonly type: string;
  readonly ref: ObjectFieldRef | undefined;
  /** Equal for filters that do the same, whatever their names and exceptions are. */
  readonly id: string;
  readonly isGuard: boolean;
  /** Set if it refuses all requests in place of invalid filters: why. */
  readonly causes?: readonly Cause[];
  /** The server from which it takes error pages. */
  readonly pages?: ComparedBackend;
  /** For a rate limit: the name of its counter, which rate-limit-counters.ts compares. */
  readonly count?: { readonly name: string; readonly isLocal: boolean };
};

const filterCache = new WeakMap<Configuration, WeakMap<RequestFilter, Map<string, ComparedFilter>>>();

export function describeFilter(
  configuration: Configuration,
  filter: RequestFilter,
  network: ClientNetwork = {},
): ComparedFilter {
  const cacheOfConfiguration =
    filterCache.get(configuration) ?? new WeakMap<RequestFilter, Map<string, ComparedFilter>>();
  const [variants, id] = [
    cacheOfConfiguration.get(filter) ?? new Map<string, ComparedFilter>(),
    JSON.stringify(network),
  ];
  const result = variants.get(id) ?? toComparedFilter(configuration, filter, network);
  filterCache.set(configuration, cacheOfConfiguration.set(filter, variants.set(id, result)));
  return result;
}

/** The members of a filter that say where it comes from, or that are compared in another form. */
const ignoredMembers = Object.fromEntries(
  "origin author guardsRedirects causes counter isTargeting isRepeated secondRun hasSecrets servers config except exceptOnHost"
    .split(" ")
    .map((name) => [name, undefined]),
);

const comparedConfigOf = (filter: RequestFilter): unknown =>
  filter.filter === forwardAuth.name || withheldBy(filter)
    ? { ...fieldsOf(filter.config), rewrites: undefined, withholds: undefined }
    : filter.config;

function toComparedFilter(configuration: Configuration, filter: RequestFilter, network: ClientNetwork): ComparedFilter {
  const { origin, servers } = filter;
  const ref = origin && originToRef(origin);
  if (ref !== undefined && configuration.isAssumed?.(ref)) {
    const name = `${ref.kind} ${ref.key} (not in the input)`;
    return { name, type: name, ref, id: name, isGuard: true, cases: unconditionalEffect("unknown") };
  }
  const type = shortNameOf(filter.filter);
  const context = guardContextOf(configuration.store.objects.HTTPFilter.get(ref?.key ?? ""), network);
  const guardEffects = secondRunEffectsOf(filter, context) ?? guardEffectsOf(filter, context);
  const pages =
    traitsOf(filter).replacesResponses && servers?.[0] && toComparedBackend(configuration, servers[0].cluster);
  const calledServers = servers?.map(({ cluster, authority }) => [
    toComparedBackend(configuration, cluster)?.id,
    authority,
  ]);
  return {
    name: ref ? `${ref.kind} ${ref.key} (${type})` : type,
    type,
    ref,
    id: fingerprint([{ ...filter, ...ignoredMembers }, calledServers, comparedConfigOf(filter)]),
    isGuard: guardEffects.cases.every(({ effect }) => effect !== "changes"),
    ...(pages && { pages }),
    ...(filter.causes && { causes: filter.causes }),
    ...(traitsOf(filter).limit && { count: { name: filter.counter ?? ref?.key ?? "", isLocal: "counter" in filter } }),
    ...guardEffects,
    cases: prependExceptionCases(filter, guardEffects.cases),
  };
}

const guardsMissingFromOther = (route: Route, other: Route): readonly RequestFilter[] =>
  filtersOfRoute(route).filter(
    (guardEffects) =>
      traitsOf(guardEffects).isGuard &&
      !filtersOfRoute(other).some(({ origin }) => deepEqual(origin, guardEffects.origin)),
  );

/** The authorization servers that take the place of another rule's guards, for the paths to which a route rewrites. */
const replacingAuthServers = (other: Route, route: Route): readonly RequestFilter[] =>
  guardsMissingFromOther(other, route).length > 0 ? guardsMissingFromOther(route, other).filter(isExtAuthzFilter) : [];

/**
 * Returns a function that adds an assumption (`checksPreRewritePaths`) to guards that see a request's path only before
 * the route rewrites it. The assumption is that such a guard checks the paths as clients send them.
 */
export function rewriteAssumptionAdder(
  host: VirtualHost | undefined,
  route: Route,
): (filter: ComparedFilter) => ComparedFilter {
  const uncheckedRewrites = host ? uncheckedRewritesOf(host, route) : [];
  const unroutedPathGuards = host && guardsOfUnroutedPaths(host, route);
  const types = uncheckedRewrites
    .flatMap(({ other, shared, others }) => [...shared, ...others, ...replacingAuthServers(other, route)])
    .concat(unroutedPathGuards ?? [])
    .map(({ filter }) => shortNameOf(filter));
  return (filter) =>
    types.includes(filter.type) || ((uncheckedRewrites.length > 0 || unroutedPathGuards) && filter.type === "program")
      ? { ...filter, cases: filter.cases.map((each) => withAssumptions([checksPreRewritePaths], each)) }
      : filter;
}

/**
 * Returns the filter's cases, preceded by one `skipped` case for each of its exceptions. The first matching case
 * applies.
 */
export const prependExceptionCases = (filter: RequestFilter, cases: readonly EffectCase[]): readonly EffectCase[] =>
  reachableCases([
    ...exceptionConditions(filter).map((each): EffectCase => ({ ...each, effect: "skipped" })),
    ...cases,
  ]);

const reachableCases = (cases: readonly EffectCase[]): readonly EffectCase[] =>
  cases.slice(0, cases.findIndex(({ when }) => when === always) + 1).filter(({ when }) => when !== never);

/** Whether a filter's server may do anything with a request. That of a rate limit or a login only follows its protocol. */
export function hasDecidingServer(filter: RequestFilter): boolean {
  const { isGuard, changesAnyHeader, limit } = traitsOf(filter);
  return isExtAuthzFilter(filter) || (isGuard === true && changesAnyHeader === true && limit === undefined);
}
