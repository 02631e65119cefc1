// Handles a rule that rewrites to another rule's paths, and has a different guard (auth filter). API keys may replace
// passwords, except for the requests that skip the API keys by an exception or as CORS preflights: the gaps.
import { preflight } from "../../core/conditions/index.ts";
import type { FilterException } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { effectOn, type Guard, isIgnoredOn, isLenient, lostClientGuards } from "../rules/guards.ts";
import { bypassesGuards, type Exemption, type HostRule, type HostRules } from "../rules/rules.ts";
import { formatRange, isWideRange } from "../verdict/assumptions.ts";
import { plainEffectsOf } from "../verdict/effects.ts";

/** A fixed refusal, and a rule that fails closed, have no alternative. */
export const hasOtherAuthentication = ({ guards: own }: HostRule, { guards: other }: HostRule): boolean =>
  own.isGuarded &&
  other.certain !== undefined &&
  own.possible.some(({ id, choosesClients }) => choosesClients && !other.possible.some((each) => each.id === id));

const allowsPreflights = ({ filter }: Guard): boolean =>
  filter !== undefined && plainEffectsOf(filter).cases.some(({ shown }) => shown === preflight);

const isForAnybody = ({ clients }: FilterException): boolean => clients?.map(formatRange).some(isWideRange) ?? true;

/**
 * How to close the gaps that exceptions and CORS preflights leave in a rule's authentication, as far as the `lacked`
 * guards do not have them too. Undefined if one of its filters has no gap.
 */
export function gapsOfAuthentication({ route, guards }: HostRule, guarded: HostRule, lacked: readonly Guard[]) {
  const own = (guards.certain ?? []).filter((guard) => guard.choosesClients && effectOn(route, guard) === "guards");
  const exceptionsOf = ({ filter }: Guard) =>
    (filter?.except ?? [])
      .filter((entry) => !isIgnoredOn(route, entry))
      .map(({ isByRoute: _isByRoute, unless: _unless, ...entry }) => entry);
  if (!own.every((guard) => allowsPreflights(guard) || exceptionsOf(guard).some(isForAnybody))) return undefined;
  const strict = lacked.filter((guard) => !isLenient(guard, guarded.route));
  const isHarmless = (entry: FilterException) =>
    !isForAnybody(entry) || strict.every(({ except }) => !entry.path && except.some((each) => deepEqual(each, entry)));
  return {
    enforced: own
      .filter((guard) => !exceptionsOf(guard).every(isHarmless))
      .map((guard) => ({ ...guard, except: exceptionsOf(guard).filter(isHarmless) })),
    // With `cors`, Envoy answers preflights itself.
    refusesPreflights: route.cors === undefined && own.every(allowsPreflights) && !strict.every(allowsPreflights),
  };
}

/** The rules before `guarded` that only turn some clients away. Their paths need no authentication. */
export const openRulesBefore = (guarded: HostRule, rewriting: HostRule, { near }: HostRules): readonly Exemption[] =>
  near(guarded)
    .filter(
      (each) => each.index < guarded.index && each.route.action.kind === "forward" && bypassesGuards(rewriting, each),
    )
    .filter(({ guards, route }) => lostClientGuards(rewriting.guards, guards).every((each) => isLenient(each, route)))
    .map(({ route }) => ({ match: route.match, of: route }));
