// Handles a rule that rewrites to another rule's paths, and has different authentication, such as API keys in place of
// passwords. That is accepted, except for its gaps: the requests that skip the API keys by an exception or as CORS
// preflights.
import { corsPreflightCondition } from "../../core/conditions/index.ts";
import type { FilterException } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  admitsAnonymousClients,
  bypassedAccessGuards,
  type Guard,
  guardEffectOnRoute,
  isExceptionIgnoredOn,
} from "../rules/guards.ts";
import { bypassesGuards, type Exemption, type HostRule, type HostRules } from "../rules/rules.ts";
import { formatRange, isWideRange } from "../verdict/assumptions.ts";
import { configEffectsOf } from "../verdict/effects.ts";

/** A fixed refusal, and a rule that fails closed, have no alternative. */
export const hasOtherAuthentication = ({ guards: rewritingGuards }: HostRule, { guards: other }: HostRule): boolean =>
  rewritingGuards.isGuarded &&
  other.certain !== undefined &&
  rewritingGuards.possible.some(
    ({ id, choosesClients }) => choosesClients && !other.possible.some((each) => each.id === id),
  );

const allowsPreflights = ({ filter }: Guard): boolean =>
  filter !== undefined && configEffectsOf(filter).cases.some(({ shown }) => shown === corsPreflightCondition);

const exemptsAnyClient = ({ clients }: FilterException): boolean => clients?.map(formatRange).some(isWideRange) ?? true;

/**
 * Says how to close the gaps in a rule's authentication that the `missingGuards` of the guarded rule do not have too:
 * which guards to enforce with fewer exceptions, and whether to refuse preflights. Undefined if one of the rule's
 * guards has no gap.
 */
export function closeAuthenticationGaps(
  { route, guards }: HostRule,
  guarded: HostRule,
  missingGuards: readonly Guard[],
) {
  const rewritingGuards = (guards.certain ?? []).filter(
    (guard) => guard.choosesClients && guardEffectOnRoute(route, guard) === "guards",
  );
  const exceptionsOf = ({ filter }: Guard) =>
    (filter?.except ?? [])
      .filter((entry) => !isExceptionIgnoredOn(route, entry))
      .map(({ isByRoute: _isByRoute, unless: _unless, ...entry }) => entry);
  if (!rewritingGuards.every((guard) => allowsPreflights(guard) || exceptionsOf(guard).some(exemptsAnyClient)))
    return undefined;
  const strictGuards = missingGuards.filter((guard) => !admitsAnonymousClients(guard, guarded.route));
  const isHarmless = (entry: FilterException) =>
    !exemptsAnyClient(entry) ||
    strictGuards.every(({ except }) => !entry.path && except.some((each) => deepEqual(each, entry)));
  return {
    enforced: rewritingGuards
      .filter((guard) => !exceptionsOf(guard).every(isHarmless))
      .map((guard) => ({ ...guard, except: exceptionsOf(guard).filter(isHarmless) })),
    // With `cors`, Envoy answers preflights itself.
    refusesPreflights:
      route.cors === undefined && rewritingGuards.every(allowsPreflights) && !strictGuards.every(allowsPreflights),
  };
}

/** The rules before `guarded` that only turn some clients away. Their paths need no authentication. */
export const earlierPublicExemptions = (
  guarded: HostRule,
  rewriting: HostRule,
  { near }: HostRules,
): readonly Exemption[] =>
  near(guarded)
    .filter(
      (each) => each.index < guarded.index && each.route.action.kind === "forward" && bypassesGuards(rewriting, each),
    )
    .filter(({ guards, route }) =>
      bypassedAccessGuards(rewriting.guards, guards).every((each) => admitsAnonymousClients(each, route)),
    )
    .map(({ route }) => ({ match: route.match, of: route }));
