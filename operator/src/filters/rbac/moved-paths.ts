// Moves the paths of a policy to another rule: if `/de` is rewritten to `/`, a test for `/metrics` becomes one for
// `/de/metrics`. See access/rewrites.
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
import { escapeRegex, literalPrefix, parseRegex, regexTokens } from "../../core/lib/index.ts";
import { byRegex, fitsEnvoy, inAnyCase, pathPattern } from "../kit/index.ts";

/** Two prefixes, without a final slash, below which a rewriting rule and the policy's own rule serve the same pages. */
export type Mount = { readonly sent: string; readonly direct: string };

/** Undefined if a test of a path cannot be moved, or the policy may read the path in another way. */
export function movePolicy(config: ExtensionConfig, mount: Mount | undefined): ExtensionConfig | undefined {
  if (!config.typeUrl.endsWith(RBACPerRouteSchema.typeName)) return undefined;
  function move(node: Permission | Principal, denies: boolean): boolean {
    const own = "rule" in node ? node.rule : node.identifier;
    if (own.case === "notRule" || own.case === "notId") return move(own.value, !denies);
    if (own.case === "andRules" || own.case === "orRules") return own.value.rules.every((one) => move(one, denies));
    if (own.case === "andIds" || own.case === "orIds") return own.value.ids.every((one) => move(one, denies));
    if (own.case === "header") return own.value.name !== ":path";
    if (own.case !== "urlPath") return own.case !== "uriTemplate" && own.case !== "matcher";
    const value = mount && own.value.rule.value && testBelow(mount, own.value.rule.value, denies);
    if (value === undefined) return false;
    const any = { case: "any", value: true } as const;
    if (typeof value === "object") own.value.rule = { case: "path", value };
    else if ("rule" in node)
      node.rule = value ? any : { case: "notRule", value: create(PermissionSchema, { rule: any }) };
    else node.identifier = value ? any : { case: "notId", value: create(PrincipalSchema, { identifier: any }) };
    return true;
  }
  const message = fromBinary(RBACPerRouteSchema, config.value);
  const { rules, shadowRules, matcher } = message.rbac ?? {};
  // A policy that only audits refuses nothing, so it may keep some of its paths.
  const [isMoved] = [rules, shadowRules].map((each) =>
    Object.values(each?.policies ?? {}).every(
      ({ permissions, principals, condition, checkedCondition }) =>
        (condition ?? checkedCondition) === undefined &&
        [...permissions, ...principals].every((node) => move(node, each?.action === RBAC_Action.DENY)),
    ),
  );
  return isMoved && !matcher ? { ...config, value: toBinary(RBACPerRouteSchema, message) } : undefined;
}

/** A test for the requests below `mount.sent`, or the result for all of them. `denies`: a match counts against the client. */
function testBelow(mount: Mount, test: StringMatcher, denies: boolean): StringMatcher | boolean | undefined {
  const { matchPattern: match, ignoreCase } = test;
  const matching = (regex: string) => create(StringMatcherSchema, byRegex(regex));
  if (match.case === "exact" || match.case === "prefix") {
    const fold = (text: string) => (denies || ignoreCase ? text.toLowerCase() : text);
    const [value, direct] = [fold(match.value), fold(mount.direct)];
    if (match.case === "prefix" && (direct || "/").startsWith(value)) return true;
    if (value === "/" && direct === "") return matching(`${escapeRegex(mount.sent)}/?`);
    const moved = mount.sent + match.value.slice(direct.length);
    return `${value}/`.startsWith(`${direct}/`) && { ...test, matchPattern: { case: match.case, value: moved || "/" } };
  }
  if (match.case === undefined || match.case === "custom") return undefined;
  const regex = regexBelow(
    mount,
    match.case === "safeRegex"
      ? match.value.regex
      : `${ignoreCase ? "(?i)" : ""}.*${escapeRegex(match.value)}${match.case === "contains" ? ".*" : ""}`,
  );
  return typeof regex === "string" ? matching(regex) : regex;
}

/** A regex for the paths below `sent` whose counterparts below `direct` match `value`, or the result for all of them. */
function regexBelow({ sent, direct }: Mount, value: string): string | boolean | undefined {
  const regex = parseRegex(value);
  if (regex.kind === "invalid") return undefined;
  const bare = regexTokens(value)
    .filter((token) => token !== "^")
    .join("");
  const after = (prefix: string) => `${pathPattern(prefix)}(?:${bare})${regex.matches(direct || "/") ? "?" : ""}`;
  const matching = (pattern: string) => conditionOfPath({ kind: "regex", value: pattern });
  const isEmpty = (...parts: readonly RequestCondition[]) =>
    tryFindRequest(all([conditionOfPath({ kind: "prefix", value: direct }), ...parts]), hostRequestSpace(100_000)) ===
    "none";
  const fitting = (pattern: string) => (fitsEnvoy(pattern) ? pattern : undefined);
  if (direct === "") return fitting(after(sent));
  const [flag = ""] = /^\(\?i\)/.exec(bare) ?? [];
  if (literalPrefix(bare.slice(flag.length)).startsWith(direct))
    return fitting(`${pathPattern(sent)}(?:${flag}${bare.slice(flag.length + direct.length)})`);
  if (isEmpty(matching(inAnyCase(value)))) return false;
  const [stated, moved] = [matching(value), matching(after(direct))];
  if (isEmpty(not(stated))) return true;
  // A regex such as `.*\.php` tests only what follows the prefix. One that matches only in another case is not moved.
  const isSame = !isEmpty(stated) && isEmpty(stated, not(moved)) && isEmpty(not(stated), moved);
  return isSame ? fitting(after(sent)) : undefined;
}
