// Moves the paths of a policy to another rule: if `/de` is rewritten to `/`, a test for `/metrics` becomes one for
// `/de/metrics`.
import { create } from "@bufbuild/protobuf";
import { StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import { all, type Condition, conditionOfPath, not, plainSpace, tryFindRequest } from "../../core/conditions/index.ts";
import { type ExtensionConfig, pathChangeOf, type Route } from "../../core/ir/index.ts";
import { escapeRegex, parseRegex, regexTokens } from "../../core/lib/index.ts";
import { byRegex, fitsEnvoy, pathPattern, type PathReplacer, replacePolicyPaths } from "../../filters/index.ts";
import { withoutSlash } from "../rules/paths.ts";
import { isExact, pathsLeadingTo } from "./paths.ts";
import { backendPathsOf } from "./reach.ts";

/** A policy of `other`, for the requests of `own`. Undefined if one of its paths cannot be moved. */
export function movePolicy(config: ExtensionConfig, own: Route, other: Route): ExtensionConfig | undefined {
  const mount = mountOf(own, other);
  return replacePolicyPaths(config, (...test) => mount && testBelow(mount, ...test));
}

/** Two prefixes, without a final slash, below which a rewriting rule and another rule serve the same pages. */
type Mount = { readonly sent: string; readonly direct: string };

function mountOf(own: Route, other: Route): Mount | undefined {
  const [one, two] = [own, other].map((route) => {
    const [{ path }, change, target] = [route.match, pathChangeOf(route), backendPathsOf(route)];
    if (change === undefined) return { from: "", to: "" };
    const replacesPrefix = path.kind === "prefix" && target?.kind === "prefix" && isExact(path, change);
    return replacesPrefix ? { from: withoutSlash(path.value), to: withoutSlash(target.value) } : undefined;
  });
  return one && two && { sent: one.from + two.to.slice(one.to.length), direct: two.from + one.to.slice(two.to.length) };
}

/** A policy's test of paths, for the requests that arrive below `mount.sent`. */
function testBelow(mount: Mount, ...[test, denies]: Parameters<PathReplacer>): ReturnType<PathReplacer> {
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
  const [regex, bare] = [parseRegex(value), regexTokens(value).filter((token) => token !== "^")];
  if (regex.kind === "invalid") return undefined;
  const after = (prefix: string) =>
    `${pathPattern(prefix)}(?:${bare.join("")})${regex.matches(direct || "/") ? "?" : ""}`;
  const [stated, moved] = [
    conditionOfPath({ kind: "regex", value }),
    conditionOfPath({ kind: "regex", value: after(direct) }),
  ];
  const isEmpty = (...parts: readonly Condition[]) =>
    tryFindRequest(all([conditionOfPath({ kind: "prefix", value: direct }), ...parts]), plainSpace(100_000)) === "none";
  const fitting = (pattern: string) => (fitsEnvoy(pattern) ? pattern : undefined);
  // A regex such as `.*\.php` tests only what follows the prefix.
  if (direct === "" || (isEmpty(stated, not(moved)) && isEmpty(not(stated), moved))) return fitting(after(sent));
  if (isEmpty(not(stated))) return true;
  const leading = pathsLeadingTo(
    { kind: "regex", value },
    { kind: "prefix", value: sent },
    { kind: "prefix", value: direct },
  );
  return leading.kind === "some" ? fitting(leading.pattern) : leading.kind === "none" ? false : undefined;
}
