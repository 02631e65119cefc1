// Finds which `rateLimit` rules of Envoy Gateway's BackendTrafficPolicies apply, alone and after a merge of two.
import type { SourceObject } from "../input/objects.ts";
import { SpecField, specFieldOf } from "./field.ts";

export const hasSelectors = (rule: SpecField): boolean => rule.at("clientSelectors").items.length > 0;

/** The rules of one scope that Envoy Gateway reads. */
export const rulesIn = (field: SpecField, scope: "local" | "global"): readonly SpecField[] =>
  field.at("type").text === (scope === "local" ? "Global" : "Local") ? [] : field.at(`${scope}.rules`).items;

/**
 * What is left of each policy's `rateLimit` after Envoy Gateway's merge. A strategic merge keeps the rules of both
 * policies. A JSON merge keeps the parent's rules only if the route's policy has none. The local rule without selectors
 * is an exception: it always comes from the route's policy, so it is dropped if that policy has none. It counts only
 * the requests that match no rule of either policy.
 */
export function mergeRateLimits(chain: readonly SourceObject[], isStrategic: boolean): readonly SpecField[] {
  const stated = chain.map((policy) => specFieldOf(policy).member("rateLimit")).filter(({ isSet }) => isSet);
  const [parent, own] = stated;
  if (parent === undefined || own === undefined) return stated;
  const withRules = ({ source, path }: SpecField, ...scopes: readonly (readonly SpecField[])[]) => {
    const [local, global] = scopes.map((rules) => ({ rules: rules.map(({ value }) => value) }));
    return new SpecField(source, path, { local, global });
  };
  const [parentRules, routeRules] = [rulesIn(parent, "local"), rulesIn(own, "local")];
  const staysApart = routeRules.length === 0 || (isStrategic && [...parentRules, ...routeRules].every(hasSelectors));
  const inherited =
    staysApart || (!isStrategic && routeRules.some(hasSelectors)) ? [] : parentRules.filter(hasSelectors);
  const global = rulesIn(own, "global");
  return [
    withRules(
      parent,
      staysApart ? parentRules : [],
      isStrategic || global.length === 0 ? rulesIn(parent, "global") : [],
    ),
    withRules(own, [...routeRules, ...inherited], global),
  ];
}
