// Keeps path parameters (`/admin;x`) from bypassing a `jwt_authn` rule: access/plan/path-variants.ts.
import { create, equals } from "@bufbuild/protobuf";
import type { RouteMatch } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  type JwtAuthentication,
  type JwtRequirement,
  JwtRequirementSchema,
  type RequirementRule,
  RequirementRuleSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import { escapeRegex, literalPrefix } from "../../core/regex/index.ts";
import {
  caseInsensitivePattern,
  hasPathParametersPattern,
  keptSlashesPattern,
  narrowToPathParameters,
  patternIgnoringParameters,
  type RouteMatchInit,
  withPathRegex,
} from "../kit/index.ts";

/**
 * Makes the rules apply to a path both with and without its parameters (`;…`), and case-insensitively. A path that
 * matches a rule in only one of these interpretations must also meet the requirements of the later rules that it may
 * match.
 */
export function hardenJwtRulePaths(config: JwtAuthentication): JwtAuthentication {
  const all = config.rules.map((rule) => {
    const pattern = rule.match && pathPatternOfMatch(rule.match);
    return { rule, pattern, start: literalPrefix(pattern ?? "").toLowerCase(), required: requirementsOf(rule, config) };
  });
  const rules = all.flatMap(({ rule, pattern, start: pathPrefix, required }, index) => {
    if (rule.match === undefined || pattern === undefined) return [rule];
    const overlappingRequirements = all
      .slice(index)
      .filter((other) => other.start.startsWith(pathPrefix) || pathPrefix.startsWith(other.start))
      .flatMap((other) => other.required);
    const { $typeName: _, ...match } = rule.match;
    const regex = patternIgnoringParameters(pattern);
    const ambiguousPathMatch = withPathRegex(match, regex ?? hasPathParametersPattern, {
      invertMatch: regex !== undefined,
    });
    const slashes = keptSlashesPattern(pattern);
    const variants = [ambiguousPathMatch, ...(slashes === undefined ? [] : [withPathRegex(match, slashes)])];
    const pathSpecifier = {
      case: "safeRegex",
      value: { regex: patternIgnoringParameters(caseInsensitivePattern(pattern)) ?? hasPathParametersPattern },
    } as const;
    return [
      ...(match.pathSpecifier.case === "safeRegex"
        ? variants.flatMap((each) => buildRuleRequiringAll(overlappingRequirements, narrowToPathParameters(each)))
        : []),
      rule,
      ...(required.length > 0 ? buildRuleRequiringAll(overlappingRequirements, { ...match, pathSpecifier }) : []),
    ];
  });
  return { ...config, rules };
}

function requirementsOf(
  { requirementType: type }: RequirementRule,
  { requirementMap }: JwtAuthentication,
): readonly JwtRequirement[] {
  const requirement = type.case === "requirementName" ? requirementMap[type.value] : type.value;
  return requirement?.requiresType.case === undefined ? [] : [requirement];
}

function buildRuleRequiringAll(all: readonly JwtRequirement[], match: RouteMatchInit): readonly RequirementRule[] {
  const requirements = all.filter(
    (one, index) => all.findIndex((other) => equals(JwtRequirementSchema, one, other)) === index,
  );
  const value =
    requirements.length > 1
      ? ({ requiresType: { case: "requiresAll", value: { requirements } } } as const)
      : requirements[0];
  return value === undefined
    ? []
    : [create(RequirementRuleSchema, { match, requirementType: { case: "requires", value } })];
}

function pathPatternOfMatch({ pathSpecifier: path, caseSensitive = true }: RouteMatch): string | undefined {
  if (path.case === "safeRegex") return path.value.regex;
  if (path.case !== "path" && path.case !== "prefix" && path.case !== "pathSeparatedPrefix") return undefined;
  if (path.case === "prefix" && path.value.length <= 1) return undefined;
  const rest = { path: "", prefix: ".*", pathSeparatedPrefix: "(?:/.*)?" }[path.case];
  return (caseSensitive ? "" : "(?i)") + escapeRegex(path.value) + rest;
}
