// Translates the paths of an RBAC policy for a rule whose URL rewrite reaches the same pages: if `/de` is rewritten to
// `/`, a test for `/metrics` becomes one for `/de/metrics`. See access/rewrites.
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  type Permission,
  PermissionSchema,
  type Principal,
  PrincipalSchema,
  RBAC_Action,
} from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { type StringMatcher, StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import {
  all,
  conditionOfPath,
  hostRequestSpace,
  not,
  type RequestCondition,
  tryFindRequest,
} from "../../core/conditions/index.ts";
import type { ExtensionConfig } from "../../core/ir/index.ts";
import { escapeRegex, literalPrefix, parseRegex, regexTokens } from "../../core/regex/index.ts";
import { caseInsensitivePattern, fitsEnvoyRegexLimit, pathPattern, regexStringMatcher } from "../kit/index.ts";

/** The prefixes, without a final slash, of the rewriting rule (`sent`) and of the policy's own rule (`direct`). */
export type PrefixMapping = { readonly sent: string; readonly direct: string };

/**
 * Returns the policy with its paths translated. Undefined if a path matcher cannot be translated, or the policy may
 * read the path in another way.
 */
export function translatePolicyPaths(
  config: ExtensionConfig,
  prefixes: PrefixMapping | undefined,
): ExtensionConfig | undefined {
  if (!config.typeUrl.endsWith(RBACPerRouteSchema.typeName)) return undefined;
  function translateNode(node: Permission | Principal, denies: boolean): boolean {
    const part = "rule" in node ? node.rule : node.identifier;
    if (part.case === "notRule" || part.case === "notId") return translateNode(part.value, !denies);
    if (part.case === "andRules" || part.case === "orRules")
      return part.value.rules.every((one) => translateNode(one, denies));
    if (part.case === "andIds" || part.case === "orIds")
      return part.value.ids.every((one) => translateNode(one, denies));
    if (part.case === "header") return part.value.name !== ":path";
    if (part.case !== "urlPath") return part.case !== "uriTemplate" && part.case !== "matcher";
    const value = prefixes && part.value.rule.value && translatePathMatcher(prefixes, part.value.rule.value, denies);
    if (value === undefined) return false;
    const any = { case: "any", value: true } as const;
    if (typeof value === "object") part.value.rule = { case: "path", value };
    else if ("rule" in node)
      node.rule = value ? any : { case: "notRule", value: create(PermissionSchema, { rule: any }) };
    else node.identifier = value ? any : { case: "notId", value: create(PrincipalSchema, { identifier: any }) };
    return true;
  }
  const message = fromBinary(RBACPerRouteSchema, config.value);
  const { rules, shadowRules, matcher } = message.rbac ?? {};
  // A policy that only audits refuses nothing, so it may keep some of its paths.
  const [isTranslated] = [rules, shadowRules].map((each) =>
    Object.values(each?.policies ?? {}).every(
      ({ permissions, principals, condition, checkedCondition }) =>
        (condition ?? checkedCondition) === undefined &&
        [...permissions, ...principals].every((node) => translateNode(node, each?.action === RBAC_Action.DENY)),
    ),
  );
  return isTranslated && !matcher ? { ...config, value: toBinary(RBACPerRouteSchema, message) } : undefined;
}

/** The matcher for the paths below `prefixes.sent`, or the result for all. `denies`: a match counts as a denial. */
function translatePathMatcher(
  prefixes: PrefixMapping,
  test: StringMatcher,
  denies: boolean,
): StringMatcher | boolean | undefined {
  const { matchPattern: match, ignoreCase } = test;
  const matching = (regex: string) => create(StringMatcherSchema, regexStringMatcher(regex));
  if (match.case === "exact" || match.case === "prefix") {
    const fold = (text: string) => (denies || ignoreCase ? text.toLowerCase() : text);
    const [value, direct] = [fold(match.value), fold(prefixes.direct)];
    if (match.case === "prefix" && (direct || "/").startsWith(value)) return true;
    if (value === "/" && direct === "") return matching(`${escapeRegex(prefixes.sent)}/?`);
    const moved = prefixes.sent + match.value.slice(direct.length);
    return `${value}/`.startsWith(`${direct}/`) && { ...test, matchPattern: { case: match.case, value: moved || "/" } };
  }
  if (match.case === undefined || match.case === "custom") return undefined;
  const regex = translatePathRegex(
    prefixes,
    match.case === "safeRegex"
      ? match.value.regex
      : `${ignoreCase ? "(?i)" : ""}.*${escapeRegex(match.value)}${match.case === "contains" ? ".*" : ""}`,
  );
  return typeof regex === "string" ? matching(regex) : regex;
}

/** A regex for the paths below `sent` whose counterparts below `direct` match `value`, or the result for all of them. */
function translatePathRegex({ sent, direct }: PrefixMapping, value: string): string | boolean | undefined {
  const regex = parseRegex(value);
  if (regex.kind === "invalid") return undefined;
  const unanchored = regexTokens(value)
    .filter((token) => token !== "^")
    .join("");
  const after = (prefix: string) => `${pathPattern(prefix)}(?:${unanchored})${regex.matches(direct || "/") ? "?" : ""}`;
  const matching = (pattern: string) => conditionOfPath({ kind: "regex", value: pattern });
  const matchesNoRequest = (...parts: readonly RequestCondition[]) =>
    tryFindRequest(all([conditionOfPath({ kind: "prefix", value: direct }), ...parts]), hostRequestSpace(100_000)) ===
    "none";
  const ifEnvoyAccepts = (pattern: string) => (fitsEnvoyRegexLimit(pattern) ? pattern : undefined);
  if (direct === "") return ifEnvoyAccepts(after(sent));
  const [flag = ""] = /^\(\?i\)/.exec(unanchored) ?? [];
  if (literalPrefix(unanchored.slice(flag.length)).startsWith(direct))
    return ifEnvoyAccepts(`${pathPattern(sent)}(?:${flag}${unanchored.slice(flag.length + direct.length)})`);
  if (matchesNoRequest(matching(caseInsensitivePattern(value)))) return false;
  const [original, moved] = [matching(value), matching(after(direct))];
  if (matchesNoRequest(not(original))) return true;
  // A regex such as `.*\.php` tests only what follows the prefix. One that matches only in another case is not
  // translated.
  const isEquivalent =
    !matchesNoRequest(original) && matchesNoRequest(original, not(moved)) && matchesNoRequest(not(original), moved);
  return isEquivalent ? ifEnvoyAccepts(after(sent)) : undefined;
}
