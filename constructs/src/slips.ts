// Lints for valid objects with an unintended meaning: empty targets, missing weights, and a RegExp's slashes.
import type { ApiObject } from "cdk8s";
import { listAt, textAt, valueAt } from "./json.ts";
import { resolutionOf } from "./kubernetes-object.ts";
import type { Problem } from "./resolve.ts";
import { undefinedConditions } from "./undefined-conditions.ts";
import { manifestOf } from "./unchanged.ts";

export function slipsIn(object: ApiObject): readonly Problem[] {
  const { kind } = object;
  if (kind === "TrafficExtension") return emptyTargets(resolutionOf(object).value);
  if (!/Route$|^(HTTPFilter|Gateway|ListenerSet|ReferenceGrant)$/.test(kind)) return [];
  const manifest: unknown = manifestOf(object);
  return [
    ...undefinedConditions(kind, resolutionOf(object).value),
    ...missingWeights(manifest),
    ...slashedExpressions(manifest),
  ];
}

/** The API reads an empty list as none, so a filter that has found no Gateway would put the code on all. */
function emptyTargets(spec: unknown): readonly Problem[] {
  const targets = valueAt(spec, "targetRefs");
  if (!Array.isArray(targets) || targets.length > 0 || valueAt(spec, "selector") !== undefined) return [];
  const message =
    "it is empty, so the extension would run on all Gateways; give a target, or leave the field out if you mean all";
  return [{ severity: "error", field: "spec.targetRefs", rule: "undefined-condition", message }];
}

/** A weight is not a percentage: next to a backend without a weight, the weight 10 gets ten of eleven requests. */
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

/** `String(/^\/a$/)` keeps the slashes around the regex. */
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
