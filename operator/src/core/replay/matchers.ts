// Evaluates Envoy's string, header, CIDR and tree matchers, for the simulation in `gatewright explain`. The logic has
// three values: undefined means that the result is unknown.
import { BlockList, isIPv6 } from "node:net";
import type { Any } from "@bufbuild/protobuf/wkt";
import type { CidrRange } from "@gatewright/crd-types/proto/envoy/config/core/v3/address_pb";
import type { HeaderMatcher } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { StringMatcher } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import type {
  Matcher,
  Matcher_MatcherList_Predicate,
} from "@gatewright/crd-types/proto/xds/type/matcher/v3/matcher_pb";
import type { RE2JS } from "re2js";
import { bytesOf, compileRegex } from "../regex/index.ts";
import { CannotSay } from "./known-fields.ts";
import { headerLinesOf, type ReplayRequest } from "./request.ts";

export type MaybeBoolean = boolean | undefined;

export const maybeNot = (value: MaybeBoolean): MaybeBoolean => (value === undefined ? undefined : !value);
export const maybeSome = (values: readonly MaybeBoolean[]): MaybeBoolean =>
  values.includes(true) || (values.includes(undefined) ? undefined : false);
export const maybeEvery = (values: readonly MaybeBoolean[]): MaybeBoolean => maybeNot(maybeSome(values.map(maybeNot)));

/** Caches compiled patterns, since some are matched against every header of every request. */
const compiled = new Map<string, RE2JS>();
const maxCompiled = 100;

export function matchesRegex(pattern: string, text: string): boolean {
  const regex = compiled.get(pattern) ?? compileRegex(pattern);
  if (compiled.size >= maxCompiled) compiled.clear();
  compiled.set(pattern, regex);
  return regex.matches(bytesOf(text));
}

/** Replaces all matches; `\1` in the substitution is a group. */
export function replaceRegex(pattern: string, substitution: string, text: string): string {
  const matcher = compileRegex(pattern).matcher(text);
  const expand = (_: string, escaped: string) =>
    /\d/.test(escaped) ? (matcher.group(Number(escaped)) ?? "") : escaped;
  let result = "";
  let end: number | undefined;
  while (matcher.find()) {
    // RE2 skips an empty match directly after another match.
    if (matcher.end() === end) continue;
    result += text.slice(end, matcher.start()) + substitution.replaceAll(/\\(.)/g, expand);
    end = matcher.end();
  }
  return result + text.slice(end);
}

export function matchesString(matcher: StringMatcher | undefined, text: string | undefined): MaybeBoolean {
  if (matcher === undefined || text === undefined) return undefined;
  const { matchPattern: pattern, ignoreCase } = matcher;
  const fold = (value: string) => (ignoreCase ? value.toLowerCase() : value);
  switch (pattern.case) {
    case "exact":
      return fold(text) === fold(pattern.value);
    case "prefix":
      return fold(text).startsWith(fold(pattern.value));
    case "suffix":
      return fold(text).endsWith(fold(pattern.value));
    case "contains":
      return fold(text).includes(fold(pattern.value));
    case "safeRegex":
      return matchesRegex(pattern.value.regex, text);
    default:
      return undefined;
  }
}

/** Whether the lines of a header match. One matching line of a repeated header is enough. */
export function matchesHeader(matcher: HeaderMatcher, lines: readonly (string | undefined)[]): MaybeBoolean {
  const { headerMatchSpecifier: specifier, invertMatch, treatMissingHeaderAsEmpty } = matcher;
  if (specifier.case === "presentMatch")
    return treatMissingHeaderAsEmpty ? undefined : (lines.length > 0 === specifier.value) !== invertMatch;
  if (specifier.case !== "stringMatch" && specifier.case !== "rangeMatch") return undefined;
  const values = lines.length === 0 && treatMissingHeaderAsEmpty ? [""] : lines;
  const matches = maybeSome(
    values.map((line) =>
      specifier.case === "stringMatch" ? matchesString(specifier.value, line) : isInIntegerRange(specifier.value, line),
    ),
  );
  return values.length > 0 && invertMatch ? maybeNot(matches) : matches;
}

function isInIntegerRange(
  { start, end }: { readonly start: bigint; readonly end: bigint },
  text: string | undefined,
): MaybeBoolean {
  if (text === undefined) return undefined;
  return /^[+-]?\d+$/.test(text) && BigInt(text) >= start && BigInt(text) < end;
}

const familyOf = (address: string) => (isIPv6(address) ? "ipv6" : "ipv4");

export function isInRanges(
  ranges: readonly Pick<CidrRange, "addressPrefix" | "prefixLen">[],
  address: string | undefined,
): MaybeBoolean {
  if (address === undefined) return undefined;
  const family = familyOf(address);
  const list = new BlockList();
  for (const { addressPrefix, prefixLen = 0 } of ranges)
    if (familyOf(addressPrefix) === family)
      list.addSubnet(addressPrefix, Math.min(prefixLen, family === "ipv4" ? 32 : 128), family);
  return list.check(address, family);
}

/** The action that a matcher selects, given the value of each input of a tree, and whether each predicate of a list holds. */
export function selectAction(
  matcher: Matcher | undefined,
  valueOf: (input: Any | undefined) => string | undefined,
  isTrue?: (predicate: Matcher_MatcherList_Predicate | undefined) => boolean,
): Any | undefined {
  const outcome = matcher && matchOf(matcher, valueOf, isTrue)?.onMatch;
  return outcome?.case === "matcher" ? selectAction(outcome.value, valueOf, isTrue) : outcome?.value?.typedConfig;
}

function matchOf(
  { matcherType: tree, onNoMatch }: Matcher,
  valueOf: (input: Any | undefined) => string | undefined,
  isTrue: ((predicate: Matcher_MatcherList_Predicate | undefined) => boolean) | undefined,
): Matcher["onNoMatch"] {
  let selected = onNoMatch;
  if (tree.case === "matcherTree" && tree.value.treeType.case === "exactMatchMap") {
    const { map } = tree.value.treeType.value;
    const value = valueOf(tree.value.input?.typedConfig);
    if (value !== undefined && Object.hasOwn(map, value)) selected = map[value];
  } else if (tree.case === "matcherTree" && tree.value.treeType.case === "prefixMatchMap") {
    const { map } = tree.value.treeType.value;
    const value = valueOf(tree.value.input?.typedConfig);
    const longest = Object.keys(map)
      .toSorted()
      .findLast((prefix) => value?.startsWith(prefix));
    if (longest !== undefined) selected = map[longest];
  } else if (tree.case === "matcherList" && isTrue !== undefined) {
    selected = tree.value.matchers.find(({ predicate }) => isTrue(predicate))?.onMatch ?? onNoMatch;
  } else if (tree.case !== undefined) throw new CannotSay("a matcher that is not a map");
  return selected;
}

/** The name and its wildcards, in the order in which Envoy looks them up. */
export const hostnameLookupOrder = (name: string): readonly string[] => [
  name,
  ...[...name.matchAll(/(?<=.)\./g)].map(({ index }) => `*${name.slice(index)}`),
];

export const matchesAllHeaders = (headers: readonly HeaderMatcher[], request: ReplayRequest): MaybeBoolean =>
  maybeEvery(headers.map((matcher) => matchesHeader(matcher, headerLinesOf(request, matcher.name.toLowerCase()))));
