// cdk8s leaves out a field that is undefined or null, as from an unset variable. Some objects are valid without the field,
// and then let more requests or references pass.
import { camelCase, isFields, isPlain, partsOf, valueAt } from "./json.ts";
import { settled } from "./options.ts";
import type { Problem } from "./resolve.ts";

const conditions: Readonly<Record<string, RegExp>> = {
  HTTPFilter: /^spec\.(except\[\d+\]\.|rbac\.policies\[\d+\]\.(principals|permissions))/,
  HTTPRoute: /^spec\.rules\[\d+\]\.matches\[\d+\]\.path\.value$/,
  GRPCRoute: /^spec\.rules\[\d+\]\.matches\[\d+\]\.method\.service$/,
  Gateway: /\.namespaces\.selector\./,
  ListenerSet: /\.namespaces\.selector\./,
  ReferenceGrant: /^spec\.to\[\d+\]\.name$/,
};

export function undefinedConditions(kind: string, given: unknown): readonly Problem[] {
  const pattern = conditions[kind];
  if (pattern === undefined) return [];
  const spec = settled(given);
  // The conditions of a policy that denies let fewer requests pass if one is missing.
  const denies = valueAt(spec, "rbac.action") === "DENY";
  const typed = partsOf(spec, "spec").flatMap(({ field, value }) =>
    isUnset(value) && pattern.test(field) && !(denies && field.startsWith("spec.rbac")) ? field : [],
  );
  const config = valueAt(spec, "typedConfig");
  const message = "it is undefined, and without it more would pass; give a value, or leave the field out";
  return [...typed, ...unsetShares(config), ...(isRbac(config) ? unsetInRbac(config, "spec.typedConfig") : [])].map(
    (field) => ({ severity: "error", field, rule: "undefined-condition", message }),
  );
}

const isUnset = (value: unknown): boolean => value === undefined || value === null;

/** Without its numerator, the share of the requests that a filter checks is 0%. */
const unsetShares = (config: unknown): readonly string[] =>
  partsOf(config, "spec.typedConfig").flatMap(({ field, value }) =>
    isUnset(value) && /\.filter(Enabled|Enforced)\.defaultValue\.numerator$/.test(camelCase(field)) ? field : [],
  );

const isRbac = (config: unknown): boolean => /\.rbac\.v3\.RBAC(PerRoute)?$/.test(String(valueAt(config, "@type")));

/**
 * By the name of a message of Envoy's RBAC, the fields of which it needs one to refuse anything. A header without a value
 * to match passes with any value, and a filter without rules passes all requests.
 */
const needed: Readonly<Record<string, RegExp>> = {
  typedConfig: /^(rbac|(shadow)?([rR]ules|[mM]atcher))$/,
  rbac: /^(shadow)?([rR]ules|[mM]atcher)$/,
  header: /^(?!invert)\w+Match(Specifier)?$/,
  authenticated: /^principalName$/,
  rangeMatch: /^start$/,
  destinationPortRange: /^start$/,
};

/** `allows` says whether the requests that `message` matches pass. Each negation on the way turns that round. */
function unsetInRbac(message: unknown, field: string, allows = true): readonly string[] {
  if (Array.isArray(message)) return message.flatMap((item, at) => unsetInRbac(item, `${field}[${at}]`, allows));
  // The name of a policy is the user's, and says nothing about its message.
  const name = /\.policies\.[^[]*$/.test(field) ? "policy" : camelCase(field.slice(field.lastIndexOf(".") + 1));
  if (!isFields(message) || !isPlain(message) || name.startsWith("shadow") || message["action"] === "LOG") return [];
  const isNegated =
    /^not(Id|Rule)$/.test(name) ||
    message["action"] === "DENY" ||
    (message["invertMatch"] ?? message["invert_match"]) === true;
  const passes = allows !== isNegated;
  const pattern = Object.hasOwn(needed, name) ? needed[name] : undefined;
  const stated = Object.keys(message).filter((key) => pattern?.test(camelCase(key)));
  const unset = passes && stated.every((key) => isUnset(message[key])) ? stated.slice(0, 1) : [];
  return [
    ...unset.map((key) => `${field}.${key}`),
    ...Object.entries(message).flatMap(([key, inner]) => unsetInRbac(inner, `${field}.${key}`, passes)),
  ];
}
