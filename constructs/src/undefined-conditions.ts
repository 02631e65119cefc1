// Finds match conditions that are undefined or null, as from an unset variable. cdk8s leaves such a field out, and the
// object, still valid, then lets more requests or references pass.
import { isUnset, partsOf, valueAt } from "./json.ts";
import { type Gap, gapsInOpaque } from "./open-guards.ts";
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
  // In a deny policy, a missing condition lets fewer requests pass, not more.
  const denies = valueAt(spec, "rbac.action") === "DENY";
  const typed = partsOf(spec, "spec").flatMap(({ field, value }) =>
    isUnset(value) && pattern.test(field) && !(denies && field.startsWith("spec.rbac")) ? field : [],
  );
  const message =
    "it is undefined, and without it more requests would be allowed; give a value, or leave the field out";
  return [
    ...typed.map((field): Gap => ({ severity: "error", field })),
    ...gapsInOpaque(valueAt(spec, "typedConfig")),
  ].map((gap) => ({ ...gap, rule: "undefined-condition", message }));
}
