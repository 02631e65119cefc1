// Finds which `rateLimit` rules of Envoy Gateway's BackendTrafficPolicies apply, alone and after a merge of two.
import type { SourceObject } from "../input/objects.ts";
import { SpecField, specFieldOf } from "./field.ts";

export const hasSelectors = (rule: SpecField): boolean => rule.at("clientSelectors").items.length > 0;

/** The rules of one scope that Envoy Gateway reads. */
export const rateLimitRulesIn = (field: SpecField, scope: "local" | "global"): readonly SpecField[] =>
  field.at("type").text === (scope === "local" ? "Global" : "Local") ? [] : field.at(`${scope}.rules`).items;

/**
 * What is left of each policy's `rateLimit` after Envoy Gateway's merge. A strategic merge keeps the rules of both
 * policies. A JSON merge keeps the parent's rules only if the route's policy has none. The local rule without selectors
 * is an exception: it always comes from the route's policy, so it is dropped if that policy has none. It counts only
 * the requests that match no rule of either policy.
 */
export function mergeRateLimits(chain: readonly SourceObject[], isStrategic: boolean): readonly SpecField[] {
  const rateLimits = chain.map((policy) => specFieldOf(policy).member("rateLimit")).filter(({ isSet }) => isSet);
  const [parent, routeLimit] = rateLimits;
  if (parent === undefined || routeLimit === undefined) return rateLimits;
  const withRules = ({ source, path }: SpecField, ...scopes: readonly (readonly SpecField[])[]) => {
    const [local, global] = scopes.map((rules) => ({ rules: rules.map(({ value }) => value) }));
    return new SpecField(source, path, { local, global });
  };
  const [parentRules, routeRules] = [rateLimitRulesIn(parent, "local"), rateLimitRulesIn(routeLimit, "local")];
  const keepsParentRulesSeparate =
    routeRules.length === 0 || (isStrategic && [...parentRules, ...routeRules].every(hasSelectors));
  const inherited =
    keepsParentRulesSeparate || (!isStrategic && routeRules.some(hasSelectors)) ? [] : parentRules.filter(hasSelectors);
  const global = rateLimitRulesIn(routeLimit, "global");
  return [
    withRules(
      parent,
      keepsParentRulesSeparate ? parentRules : [],
      isStrategic || global.length === 0 ? rateLimitRulesIn(parent, "global") : [],
    ),
    withRules(routeLimit, [...routeRules, ...inherited], global),
  ];
}
