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
import { escapeRegex, literalPrefix } from "../../core/lib/index.ts";
import {
  anyParameters,
  ignoringParameters,
  inAnyCase,
  keptSlashesPattern,
  type MatchInit,
  withParameters,
  withPathRegex,
} from "../kit/index.ts";

/**
 * Makes the rules apply to a path both with and without its parameters (`;…`), and case-insensitively. A path that
 * matches a rule in only one of these interpretations must also meet the requirements of the later rules that it may
 * match.
 */
export function coverJwtPaths(config: JwtAuthentication): JwtAuthentication {
  const all = config.rules.map((rule) => {
    const pattern = rule.match && patternOf(rule.match);
    return { rule, pattern, start: literalPrefix(pattern ?? "").toLowerCase(), required: requirementsOf(rule, config) };
  });
  const rules = all.flatMap(({ rule, pattern, start, required }, index) => {
    if (rule.match === undefined || pattern === undefined) return [rule];
    const together = all
      .slice(index)
      .filter((other) => other.start.startsWith(start) || start.startsWith(other.start))
      .flatMap((other) => other.required);
    const { $typeName: _, ...match } = rule.match;
    const regex = ignoringParameters(pattern);
    const ambiguous = withPathRegex(match, regex ?? anyParameters, { invertMatch: regex !== undefined });
    const slashes = keptSlashesPattern(pattern);
    const variants = [ambiguous, ...(slashes === undefined ? [] : [withPathRegex(match, slashes)])];
    const pathSpecifier = {
      case: "safeRegex",
      value: { regex: ignoringParameters(inAnyCase(pattern)) ?? anyParameters },
    } as const;
    return [
      ...(match.pathSpecifier.case === "safeRegex"
        ? variants.flatMap((each) => requiring(together, withParameters(each)))
        : []),
      rule,
      ...(required.length > 0 ? requiring(together, { ...match, pathSpecifier }) : []),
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

function requiring(all: readonly JwtRequirement[], match: MatchInit): readonly RequirementRule[] {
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

function patternOf({ pathSpecifier: path, caseSensitive = true }: RouteMatch): string | undefined {
  if (path.case === "safeRegex") return path.value.regex;
  if (path.case !== "path" && path.case !== "prefix" && path.case !== "pathSeparatedPrefix") return undefined;
  if (path.case === "prefix" && path.value.length <= 1) return undefined;
  const rest = { path: "", prefix: ".*", pathSeparatedPrefix: "(?:/.*)?" }[path.case];
  return (caseSensitive ? "" : "(?i)") + escapeRegex(path.value) + rest;
}
