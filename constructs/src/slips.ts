// Slips of a program that give a valid object with another meaning.
import type { ApiObject } from "cdk8s";
import { isFields, listAt, textAt, valueAt } from "./json.ts";
import { resolutionOf } from "./kubernetes-object.ts";
import { produced } from "./options.ts";
import type { Problem } from "./resolve.ts";

export function slipsIn(object: ApiObject): readonly Problem[] {
  const { kind } = object;
  if (!/Route$|^(HTTPFilter|Gateway|ListenerSet|ReferenceGrant)$/.test(kind)) return [];
  const manifest: unknown = object.toJson();
  return [
    ...undefinedConditions(kind, resolutionOf(object).value),
    ...missingWeights(manifest),
    ...slashedExpressions(manifest),
  ];
}

/** The fields whose absence lets more requests or references pass. cdk8s leaves out a field that is undefined. */
const conditions: Readonly<Record<string, RegExp>> = {
  HTTPFilter: /^spec\.(except\[\d+\]\.|rbac\.policies\[\d+\]\.(principals|permissions))/,
  HTTPRoute: /^spec\.rules\[\d+\]\.matches\[\d+\]\.path\.value$/,
  GRPCRoute: /^spec\.rules\[\d+\]\.matches\[\d+\]\.method\.service$/,
  Gateway: /\.namespaces\.selector\./,
  ListenerSet: /\.namespaces\.selector\./,
  ReferenceGrant: /^spec\.to\[\d+\]\.name$/,
};

function undefinedConditions(kind: string, spec: unknown): readonly Problem[] {
  const pattern = conditions[kind];
  // The conditions of a policy that denies let fewer requests pass if one is missing.
  const denies = valueAt(spec, "rbac.action") === "DENY";
  const message =
    "it is undefined, and without it the condition would match more; give a value, or leave the field out";
  return (pattern ? undefinedIn(spec, "spec") : [])
    .filter((field) => pattern?.test(field) && !(denies && field.startsWith("spec.rbac")))
    .map((field) => ({ severity: "error", field, rule: "undefined-condition", message }));
}

function undefinedIn(given: unknown, field: string): readonly string[] {
  const value = produced(given);
  if (value === undefined) return [field];
  if (Array.isArray(value)) return value.flatMap((item, index) => undefinedIn(item, `${field}[${index}]`));
  if (!isFields(value) || Object.getPrototypeOf(value) !== Object.prototype) return [];
  return Object.entries(value).flatMap(([name, inner]) => undefinedIn(inner, `${field}.${name}`));
}

/** A weight is no percentage: beside a backend without one, the weight 10 gets ten of eleven requests. */
const missingWeights = (route: unknown): readonly Problem[] =>
  listAt(route, "spec.rules").flatMap((rule, index): readonly Problem[] => {
    const weights = listAt(rule, "backendRefs").map((backend) => valueAt(backend, "weight"));
    const at = weights.indexOf(undefined);
    if (at === -1 || weights.every((weight) => weight === undefined || weight === 0 || weight === 1)) return [];
    const total = weights.reduce<number>((sum, weight) => sum + Number(weight ?? 1), 0);
    const share = total > 0 ? `, and gets ${Number((100 / total).toPrecision(2))}% of the requests` : "";
    const message = `it has no weight beside a backend that has one, so its weight is 1${share}; give each backend a weight`;
    return [{ severity: "warning", field: `spec.rules[${index}].backendRefs[${at}]`, rule: "missing-weight", message }];
  });

/** `String(/^\/a$/)` keeps the slashes around the expression. */
function slashedExpressions(manifest: unknown): readonly Problem[] {
  const paths = [
    ...listAt(manifest, "spec.rules").flatMap((rule, index) =>
      listAt(rule, "matches").map((_, at) => `spec.rules[${index}].matches[${at}].path`),
    ),
    ...listAt(manifest, "spec.except").map((_, index) => `spec.except[${index}].path`),
  ];
  const message =
    "it has the slashes of a JavaScript RegExp, so it does not match the paths that it is meant for; pass the RegExp's `source`";
  return paths
    .filter((path) => textAt(manifest, `${path}.type`) === "RegularExpression")
    .filter((path) => /^\/(\^|\\\/).*\/[a-z]*$|^\/\^/.test(textAt(manifest, `${path}.value`) ?? ""))
    .map((path) => ({ severity: "warning", field: `${path}.value`, rule: "literal-path", message }));
}
