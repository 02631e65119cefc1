// Warns of RBAC policies that are valid but miss requests, as by a literal `*` or a test of the raw `:path`.
import { fromBinary } from "@bufbuild/protobuf";
import type { RBACPolicy } from "@gatewright/crd-types/config/v1";
import { type Permission, type Principal, RBAC_Action } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import type { HeaderMatcher } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import type { StringMatcher } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import type { ExtensionConfig } from "../../core/ir/index.ts";
import type { FormWarning, RawConfigWarning } from "../kit/index.ts";

const starWarning = "* is not a wildcard here, so the policy matches only values with a literal *";

/** The headers and claims in whose values `*` is common. */
const mayHaveStar = /^(accept(-.*)?|if(-none)?-match|scope|scp|permissions)$/i;

export const wildcardWarnings = (policies: readonly RBACPolicy[]): readonly FormWarning[] =>
  policies.flatMap(({ principals = [], permissions = [] }, policy) => {
    const warn = (field: string, text: string | undefined, remedy: string): readonly FormWarning[] =>
      text?.includes("*")
        ? [{ field: `policies[${policy}].${field}`, rule: "literal-star", message: `${starWarning}; ${remedy}` }]
        : [];
    const warnOfValue = (field: string, { name, value } = { name: "", value: "" }) =>
      mayHaveStar.test(name)
        ? []
        : warn(`${field}.value`, value, "list the values, or use the opaque form with a safeRegex");
    const belowPrefix = "use a pathPrefix without *, which matches all paths below it";
    return [
      ...principals.flatMap(({ claim, spiffeId }, index) => [
        ...warnOfValue(`principals[${index}].claim`, claim),
        ...warn(`principals[${index}].spiffeId`, spiffeId, "use namespace to match all IDs of a namespace"),
      ]),
      ...permissions.flatMap(({ path, pathPrefix, header }, index) => [
        ...warn(`permissions[${index}].path`, path, belowPrefix),
        ...warn(`permissions[${index}].pathPrefix`, pathPrefix, belowPrefix),
        ...warnOfValue(`permissions[${index}].header`, header),
      ]),
    ];
  });

const conditionOf = (node: Permission | Principal) => ("rule" in node ? node.rule : node.identifier);

/** A test of a policy. `denies` says whether matching the test counts towards refusing a request. */
type LeafCondition = { readonly part: ReturnType<typeof conditionOf>; readonly denies: boolean };

function leafConditionsOf(node: Permission | Principal, denies: boolean): readonly LeafCondition[] {
  const part = conditionOf(node);
  if (part.case === "notRule" || part.case === "notId") return leafConditionsOf(part.value, !denies);
  if (part.case === "andRules" || part.case === "orRules")
    return part.value.rules.flatMap((each) => leafConditionsOf(each, denies));
  if (part.case === "andIds" || part.case === "orIds")
    return part.value.ids.flatMap((each) => leafConditionsOf(each, denies));
  return [{ part, denies }];
}

export function rbacWarningsOf({ value }: ExtensionConfig): readonly RawConfigWarning[] {
  const { rules } = fromBinary(RBACPerRouteSchema, value).rbac ?? {};
  if (rules === undefined || rules.action === RBAC_Action.LOG) return [];
  return Object.entries(rules.policies).flatMap(([name, { permissions, principals }]) => {
    const leaves = [...permissions, ...principals].flatMap((each) =>
      leafConditionsOf(each, rules.action === RBAC_Action.DENY),
    );
    const warnings: RawConfigWarning[] = [];
    if (leaves.some(hasLiteralStar))
      warnings.push({
        rule: "literal-star",
        message: `policy ${name}: ${starWarning}; use prefix, suffix or safeRegex`,
      });
    if (
      leaves.some(
        ({ part, denies }) => part.case === "header" && denies !== part.value.invertMatch && matchesRawPath(part.value),
      )
    )
      warnings.push({
        rule: "raw-path",
        message: `policy ${name} denies by the header :path, so a client can bypass it with an equivalent path, such as /admin;x/ for /admin/; use urlPath`,
      });
    return warnings;
  });
}

function hasLiteralStar({ part }: LeafCondition): boolean {
  if (part.case === "urlPath") return matchesLiteralStar(part.value.rule.value);
  if (part.case === "header") {
    const { name, headerMatchSpecifier: expected } = part.value;
    return expected.case === "stringMatch" && !mayHaveStar.test(name) && matchesLiteralStar(expected.value);
  }
  const claim =
    part.case === "sourcedMetadata" ? part.value.metadataMatcher : part.case === "metadata" ? part.value : undefined;
  const expected = claim?.value?.matchPattern;
  return (
    expected?.case === "stringMatch" &&
    !mayHaveStar.test(claim?.path.at(-1)?.segment.value ?? "") &&
    matchesLiteralStar(expected.value)
  );
}

/** A `contains` match for `*` may be meant literally. */
function matchesLiteralStar(matcher: StringMatcher | undefined): boolean {
  const { case: by, value } = matcher?.matchPattern ?? {};
  return by !== "contains" && typeof value === "string" && value.includes("*");
}

/** Whether a test of `:path` is about the path. Only this header has the query, so a test of the query has no better form. */
function matchesRawPath({ name, headerMatchSpecifier: expected }: HeaderMatcher): boolean {
  if (name !== ":path" || expected.case !== "stringMatch") return false;
  const { matchPattern: pattern } = expected.value;
  const text = pattern.case === "safeRegex" ? pattern.value.regex : pattern.value;
  // A path parameter cannot break up a match that lies within a single segment.
  if (pattern.case === "contains" && /^\/?[^/]*$/.test(pattern.value)) return false;
  return typeof text === "string" && text !== "/" && !text.includes("=");
}
