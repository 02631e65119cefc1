// Makes a policy refuse what its author means to refuse: there, `*` is a wildcard, and a test of the header `:path`
// covers the other spellings of that path. A test that admits requests stays as it is written.
import { clone, create, fromBinary, isMessage } from "@bufbuild/protobuf";
import {
  type Permission,
  PermissionSchema,
  type Principal,
  PrincipalSchema,
} from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import type { HeaderMatcher } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  type RBACPerRoute,
  RBACPerRouteSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { type StringMatcher, StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import type { ExtensionConfig } from "../../core/ir/index.ts";
import { escapeRegex } from "../../core/regex/index.ts";
import { fitsEnvoyRegexLimit, type MetadataEntry, metadataReadByConfig, regexStringMatcher } from "../kit/index.ts";
import { conditionOf, type LeafCondition, leafConditionsOf, metadataTestOf } from "./conditions.ts";
import { deniesPaths, markPathTests } from "./matcher-spellings.ts";
import { isTestOfPath } from "./paths.ts";

type Node = Permission | Principal;

/** The headers and claims in whose values `*` is common. */
export const mayHaveStar = /^(accept(-.*)?|if(-none)?-match|scope|scp|permissions)$/i;

const matcherOf = (by: "exact" | "prefix" | "suffix" | "contains", value: string, ignoreCase = false) =>
  create(StringMatcherSchema, { matchPattern: { case: by, value }, ignoreCase });

/** The text of a matcher that has a `*`. A `contains` match for it may be meant literally. */
function starredTextOf({ matchPattern: { case: by, value } }: StringMatcher): string | undefined {
  return by !== "contains" && typeof value === "string" && value.includes("*") ? value : undefined;
}

function matchersIn(message: unknown): readonly StringMatcher[] {
  if (typeof message !== "object" || message === null || message instanceof Uint8Array) return [];
  return isMessage(message, StringMatcherSchema) ? [message] : Object.values(message).flatMap(matchersIn);
}

/** The matchers of a test in which `*` looks like a wildcard. */
export function starredMatchersOf(node: Node): readonly StringMatcher[] {
  const part = conditionOf(node);
  const name = part.case === "header" ? part.value.name : metadataTestOf(node)?.path.at(-1)?.segment.value;
  // `OPTIONS *` has this path.
  const isLiteral = (text: string) => text === "*" && name === ":path";
  return mayHaveStar.test(name ?? "")
    ? []
    : matchersIn(node).filter((each) => !isLiteral(starredTextOf(each) ?? "*") && starredTextOf(each));
}

function asWildcard(matcher: StringMatcher): StringMatcher {
  const [text = "", { ignoreCase, matchPattern }] = [starredTextOf(matcher), matcher];
  const [before, after] = [matchPattern.case === "suffix" ? "*" : "", matchPattern.case === "prefix" ? "*" : ""];
  const parts = `${before}${text}${after}`.split(/\*+/);
  const regex = (ignoreCase ? "(?i)" : "") + parts.map(escapeRegex).join(".*");
  return create(StringMatcherSchema, regexStringMatcher(fitsEnvoyRegexLimit(regex) ? regex : ".*"));
}

/** A final `/*` means the prefix, as in the routes of most web frameworks. */
function asPathWildcards(matcher: StringMatcher): readonly StringMatcher[] {
  const { matchPattern, ignoreCase } = matcher;
  const [, prefix] = /^([^*]*)\/\*+$/.exec(starredTextOf(matcher) ?? "") ?? [];
  if (prefix === undefined || matchPattern.case === "suffix") return [asWildcard(matcher)];
  return [matcherOf("prefix", `${prefix}/`, ignoreCase), ...(prefix ? [matcherOf("exact", prefix, ignoreCase)] : [])];
}

function pathTest(like: Node, value: StringMatcher): Node {
  const test = { case: "urlPath", value: { rule: { case: "path", value } } } as const;
  return "rule" in like ? create(PermissionSchema, { rule: test }) : create(PrincipalSchema, { identifier: test });
}

/** A copy of a test that holds for the requests which have its value. */
function positiveCopyOf(node: Node): Node {
  const copy = "rule" in node ? clone(PermissionSchema, node) : clone(PrincipalSchema, node);
  const [part, metadata] = [conditionOf(copy), metadataTestOf(copy)];
  if (part.case === "header") part.value.invertMatch = false;
  if (metadata) metadata.invert = false;
  return copy;
}

function wildcardTestsOf(node: Node): readonly Node[] {
  const starred = starredMatchersOf(node);
  if (starred.length === 0) return [];
  if (conditionOf(node).case === "urlPath") return starred.flatMap(asPathWildcards).map((each) => pathTest(node, each));
  const copy = positiveCopyOf(node);
  for (const matcher of starredMatchersOf(copy)) Object.assign(matcher, asWildcard(matcher));
  return [copy];
}

function stringMatcherOf({ headerMatchSpecifier: expected }: HeaderMatcher): StringMatcher | undefined {
  if (expected.case === "stringMatch") return expected.value;
  if (expected.case === "safeRegexMatch") return create(StringMatcherSchema, regexStringMatcher(expected.value.regex));
  if (expected.case === undefined || typeof expected.value !== "string") return undefined;
  const kinds = { exactMatch: "exact", prefixMatch: "prefix", suffixMatch: "suffix" } as const;
  return matcherOf(new Map(Object.entries(kinds)).get(expected.case) ?? "contains", expected.value);
}

/** Only the header `:path` has the query, so a test of the query has no better form. */
function urlPathTestsOf(node: Node): readonly Node[] {
  const part = conditionOf(node);
  const matcher = part.case === "header" && part.value.name === ":path" ? stringMatcherOf(part.value) : undefined;
  return matcher && isTestOfPath(matcher) ? [pathTest(node, clone(StringMatcherSchema, matcher))] : [];
}

/** The name by which an HTTPFilter does without each widening. The second also widens the results of the first. */
const widenings = [
  ["raw-path", urlPathTestsOf],
  ["literal-star", wildcardTestsOf],
] as const;

/** Changes a test so that the `others` count like its own value. */
function addAlternatives({ node, isInverted }: LeafCondition, others: readonly Node[]): void {
  if ("rule" in node) {
    const more = others.filter((each) => "rule" in each);
    const rules = [
      { rule: node.rule },
      ...more.map((value) => (isInverted ? { rule: { case: "notRule", value } as const } : value)),
    ];
    node.rule = create(PermissionSchema, {
      rule: { case: isInverted ? "andRules" : "orRules", value: { rules } },
    }).rule;
    return;
  }
  const more = others.filter((each) => "identifier" in each);
  const ids = [
    { identifier: node.identifier },
    ...more.map((value) => (isInverted ? { identifier: { case: "notId", value } as const } : value)),
  ];
  node.identifier = create(PrincipalSchema, {
    identifier: { case: isInverted ? "andIds" : "orIds", value: { ids } },
  }).identifier;
}

export function widenDenials({ rbac }: RBACPerRoute, acknowledged: readonly string[]): void {
  if (rbac?.matcher && !acknowledged.includes("raw-path") && deniesPaths(rbac.matcher)) markPathTests(rbac.matcher);
  for (const [, testsOf] of widenings.filter(([each]) => !acknowledged.includes(each)))
    for (const leaf of [rbac?.rules, rbac?.shadowRules].flatMap(leafConditionsOf)) {
      const others = leaf.denies ? testsOf(leaf.node) : [];
      if (others.length > 0) addAlternatives(leaf, others);
    }
}

const rbacOf = ({ typeUrl, value }: ExtensionConfig) =>
  typeUrl.endsWith(RBACPerRouteSchema.typeName) ? fromBinary(RBACPerRouteSchema, value).rbac : undefined;

const denialsOf = (config: ExtensionConfig): readonly Node[] =>
  leafConditionsOf(rbacOf(config)?.rules).flatMap(({ node, denies }) => (denies ? node : []));

/** The names that a filter must acknowledge if it is to refuse only what it literally says. */
export function wideningsOf(config: ExtensionConfig): readonly (typeof widenings)[number][0][] {
  const matcher = rbacOf(config)?.matcher;
  if (matcher) return deniesPaths(matcher) ? ["raw-path"] : [];
  const denials = denialsOf(config);
  return widenings.flatMap(([name, testsOf]) => (denials.some((node) => testsOf(node).length > 0) ? name : []));
}

/** The metadata and filter state without which a policy refuses fewer requests. */
export const metadataDeniedBy = (config: ExtensionConfig): readonly MetadataEntry[] =>
  denialsOf(config).flatMap(metadataReadByConfig);
