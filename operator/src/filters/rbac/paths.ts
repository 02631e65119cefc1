// Hardens RBAC policies against bypass by path parameters, case or IPv4-mapped addresses: access/plan/path-variants.ts.
import { create } from "@bufbuild/protobuf";
import {
  type Permission,
  Permission_SetSchema,
  type Principal,
  Principal_SetSchema,
  RBAC_Action,
} from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import type { RBAC } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import type { PathMatcher } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/path_pb";
import type { StringMatcher } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import type { StringMatcher as MatcherStringMatcher } from "@gatewright/crd-types/proto/xds/type/matcher/v3/string_pb";
import { mappedRange, unmappedRange } from "../../core/ir/index.ts";
import { escapeRegex } from "../../core/regex/index.ts";
import {
  caseInsensitivePattern,
  hasPathParametersPattern,
  keptSlashesPattern,
  patternIgnoringParameters,
  regexStringMatcher,
} from "../kit/index.ts";
import { requireVerification } from "./certificates.ts";

/**
 * Changes `config` to cover path variants. A deny rule then matches if the path matches with or without its parameters
 * (`;…`), case-insensitively. An allow rule matches only if the path matches both with and without them.
 */
export function hardenRbacPaths(config: RBAC): void {
  for (const rules of [config.rules, config.shadowRules]) {
    if (rules === undefined || rules.action === RBAC_Action.LOG) continue;
    const denies = rules.action === RBAC_Action.DENY;
    for (const { permissions, principals } of Object.values(rules.policies)) {
      for (const permission of permissions) hardenPermission(permission, denies);
      for (const principal of principals) hardenPrincipal(principal, denies);
    }
  }
}

function hardenPermission(permission: Permission, denies: boolean): void {
  const { rule } = permission;
  if (rule.case === "notRule") hardenPermission(rule.value, !denies);
  if (rule.case === "andRules" || rule.case === "orRules")
    for (const each of rule.value.rules) hardenPermission(each, denies);
  const variant = rule.case === "urlPath" && pathVariantMatchers(rule.value, denies);
  if (!variant) return;
  const unless = variant.unless && { rule: { case: "notRule", value: { rule: variant.unless } } as const };
  const value = create(Permission_SetSchema, { rules: [{ rule }, { rule: variant.path }, unless ?? []].flat() });
  permission.rule = { case: denies ? "orRules" : "andRules", value };
}

function hardenPrincipal(principal: Principal, denies: boolean): void {
  const { identifier } = principal;
  if (identifier.case === "notId") hardenPrincipal(identifier.value, !denies);
  if (identifier.case === "andIds" || identifier.case === "orIds")
    for (const each of identifier.value.ids) hardenPrincipal(each, denies);
  addIpv4MappedRange(principal);
  if (!denies) requireVerification(principal);
  const variant = identifier.case === "urlPath" && pathVariantMatchers(identifier.value, denies);
  if (!variant) return;
  const unless = variant.unless && { identifier: { case: "notId", value: { identifier: variant.unless } } as const };
  const value = create(Principal_SetSchema, {
    ids: [{ identifier }, { identifier: variant.path }, unless ?? []].flat(),
  });
  principal.identifier = { case: denies ? "orIds" : "andIds", value };
}

const wildcards = { exact: ["", ""], prefix: ["", ".*"], suffix: [".*", ""], contains: [".*", ".*"] };

/** `rules` and `matcher` have the same test in messages of two packages. */
type TextTest = Pick<StringMatcher | MatcherStringMatcher, "matchPattern" | "ignoreCase">;

/** Whether a test of the header `:path` means a path. That header also has the query, and `*` in `OPTIONS *`. */
export function isTestOfPath({ matchPattern: match }: TextTest): boolean {
  const text = match.case === "safeRegex" ? match.value.regex : match.value;
  if (typeof text !== "string" || ["/", "*"].includes(text)) return false;
  return !text.includes("=") && (match.case === "safeRegex" || !text.includes("?"));
}

function patternOf({ matchPattern: match, ignoreCase }: TextTest): string | undefined {
  if (match.case === undefined || match.case === "custom") return undefined;
  if (match.case === "safeRegex") return match.value.regex;
  return (ignoreCase ? "(?i)" : "") + wildcards[match.case].join(escapeRegex(match.value));
}

/** A pattern for all spellings of the paths that a test matches, with any query. */
export function spellingsPattern(test: TextTest): string | undefined {
  const pattern = patternOf(test);
  if (pattern === undefined) return undefined;
  return patternIgnoringParameters(caseInsensitivePattern(pattern)) ?? hasPathParametersPattern;
}

function pathVariantMatchers({ rule: { value: test } }: PathMatcher, denies: boolean) {
  const pattern = test && (denies ? spellingsPattern(test) : patternOf(test));
  if (pattern === undefined) return undefined;
  if (denies) return { path: urlPath(pattern), unless: undefined };
  const by = test?.matchPattern.case;
  // Path parameters cannot make a path match an exact or prefix rule that allows, so it needs no change.
  if (by === "exact" || by === "prefix") return undefined;
  const slashes = by === "safeRegex" ? keptSlashesPattern(pattern) : undefined;
  const path = urlPath(patternIgnoringParameters(pattern) ?? "[^;]*");
  return { path, unless: slashes === undefined ? undefined : urlPath(slashes) };
}

const urlPath = (regex: string) =>
  ({ case: "urlPath", value: { rule: { case: "path", value: regexStringMatcher(regex) } } }) as const;

/**
 * Changes a principal with an IPv4 range, in either notation, so that it matches both `192.0.2.1` and
 * `::ffff:192.0.2.1`, which a proxy may report for that address.
 */
export function addIpv4MappedRange(principal: Principal): void {
  const { identifier } = principal;
  if (identifier.case !== "remoteIp" && identifier.case !== "sourceIp" && identifier.case !== "directRemoteIp") return;
  const { value } = identifier;
  const range = unmappedRange({ address: value.addressPrefix, prefixLength: value.prefixLen ?? 0 });
  if (range.address !== value.addressPrefix)
    [value.addressPrefix, value.prefixLen] = [range.address, range.prefixLength];
  // The address of the connection itself never comes from a proxy, so it needs no mapped form.
  const mapped = identifier.case === "directRemoteIp" ? undefined : mappedRange(range);
  if (mapped === undefined) return;
  const variant = { case: identifier.case, value: { addressPrefix: mapped.address, prefixLen: mapped.prefixLength } };
  principal.identifier = {
    case: "orIds",
    value: create(Principal_SetSchema, { ids: [{ identifier }, { identifier: variant }] }),
  };
}
