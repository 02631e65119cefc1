// Makes a `matcher` that denies a `:path` deny the other spellings of that path. It only adds branches that deny, so a
// request never passes because of them.
import { clone, create, fromBinary } from "@bufbuild/protobuf";
import { ActionSchema, RBAC_Action } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { HttpRequestHeaderMatchInputSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/http_inputs_pb";
import type { TypedExtensionConfig } from "@gatewright/crd-types/proto/xds/core/v3/extension_pb";
import {
  type Matcher,
  Matcher_MatcherList_FieldMatcherSchema as BranchSchema,
  Matcher_MatcherList_PredicateSchema as PredicateSchema,
  type Matcher_MatcherList_FieldMatcher as Branch,
  type Matcher_MatcherList_Predicate as Predicate,
  type Matcher_OnMatch as OnMatch,
  MatcherSchema,
} from "@gatewright/crd-types/proto/xds/type/matcher/v3/matcher_pb";
import type { StringMatcherSchema } from "@gatewright/crd-types/proto/xds/type/matcher/v3/string_pb";
import { type Init, packAny } from "../../core/proto/index.ts";
import { isTestOfPath, spellingsPattern } from "./paths.ts";

/** The name of an input whose tests mean the path. Only the stored bytes reach the code that builds the filter. */
const meansPath = "gatewright.path";

const nestedIn = (next: OnMatch | undefined) => (next?.onMatch.case === "matcher" ? [next.onMatch.value] : []);

function outcomesOf({ matcherType: node, onNoMatch }: Matcher): readonly (OnMatch | undefined)[] {
  if (node.case === "matcherList") return [...node.value.matchers.map(({ onMatch }) => onMatch), onNoMatch];
  const tree = node.value?.treeType;
  return [...(tree?.case === undefined || tree.case === "customMatch" ? [] : Object.values(tree.value.map)), onNoMatch];
}

/** The nested matchers come first. */
const matchersIn = (matcher: Matcher): readonly Matcher[] => [
  ...outcomesOf(matcher).flatMap(nestedIn).flatMap(matchersIn),
  matcher,
];

function mayLeadTo(verdict: "denial" | "admission", next: OnMatch | undefined): boolean {
  const node = next?.onMatch;
  if (node?.case === "matcher") return outcomesOf(node.value).some((each) => mayLeadTo(verdict, each));
  const config = node?.value?.typedConfig;
  const denies = config && fromBinary(ActionSchema, config.value).action === RBAC_Action.DENY;
  return denies === (verdict === "denial");
}

function inputsOf({ matchType: node }: Predicate): readonly (TypedExtensionConfig | undefined)[] {
  if (node.case === "singlePredicate") return [node.value.input];
  return node.case === "notMatcher" ? inputsOf(node.value) : (node.value?.predicate.flatMap(inputsOf) ?? []);
}

const readsPath = ({ typedConfig }: TypedExtensionConfig): boolean =>
  typedConfig?.typeUrl.endsWith(HttpRequestHeaderMatchInputSchema.typeName) === true &&
  fromBinary(HttpRequestHeaderMatchInputSchema, typedConfig.value).headerName.toLowerCase() === ":path";

/** Marks the tests of `:path` for `denyOtherSpellings`. */
export function markPathTests(matcher: Matcher): void {
  const inputs = matchersIn(matcher).flatMap(({ matcherType: node }) =>
    node.case === "matcherList"
      ? node.value.matchers.flatMap(({ predicate }) => (predicate ? inputsOf(predicate) : []))
      : node.value?.input,
  );
  for (const input of inputs) if (input && readsPath(input)) input.name = meansPath;
}

const testOf = (input: TypedExtensionConfig, value: Init<typeof StringMatcherSchema>) =>
  create(PredicateSchema, {
    matchType: { case: "singlePredicate", value: { input, matcher: { case: "valueMatch", value } } },
  });

const listOf = (how: "andMatcher" | "orMatcher", predicate: Predicate[]) =>
  create(PredicateSchema, { matchType: { case: how, value: { predicate } } });

const negated = (value: Predicate) => create(PredicateSchema, { matchType: { case: "notMatcher", value } });

/**
 * Lets the marked tests match other spellings too: those that are negated, or the others, as `widens` says. Returns the
 * same object if there is no such test.
 */
function withSpellings(predicate: Predicate, widens: "negated" | "plain"): Predicate {
  const { matchType: node } = predicate;
  if (node.case === undefined) return predicate;
  if (node.case === "notMatcher") {
    const inner = withSpellings(node.value, widens === "plain" ? "negated" : "plain");
    return inner === node.value ? predicate : negated(inner);
  }
  if (node.case !== "singlePredicate") {
    const parts = node.value.predicate.map((each) => withSpellings(each, widens));
    return parts.every((each, at) => each === node.value.predicate[at]) ? predicate : listOf(node.case, parts);
  }
  const { input, matcher: test } = node.value;
  if (widens === "negated" || input?.name !== meansPath || test.case !== "valueMatch") return predicate;
  const regex = isTestOfPath(test.value) && spellingsPattern(test.value);
  if (!regex) return predicate;
  const value = { engineType: { case: "googleRe2", value: {} }, regex } as const;
  return listOf("orMatcher", [predicate, testOf(input, { matchPattern: { case: "safeRegex", value } })]);
}

/** The branches for the requests that would miss a denial, or gain an admission, only by their spelling. */
function denialsBefore(predicate: Predicate | undefined, next: OnMatch | undefined): Branch[] {
  if (predicate === undefined) return [];
  const wider = mayLeadTo("denial", next) ? withSpellings(predicate, "plain") : predicate;
  const narrower = mayLeadTo("admission", next) ? withSpellings(predicate, "negated") : predicate;
  const typedConfig = packAny(ActionSchema, { name: "other-spelling", action: RBAC_Action.DENY });
  const onMatch = { onMatch: { case: "action", value: { name: "deny", typedConfig } } } as const;
  return [
    ...(wider === predicate ? [] : [[wider, negated(predicate)]]),
    ...(narrower === predicate ? [] : [[predicate, negated(narrower)]]),
  ].map((parts) => create(BranchSchema, { predicate: listOf("andMatcher", parts), onMatch }));
}

/** Changes one matcher without its nested ones, and returns the number of new branches. */
function addDenials(matcher: Matcher): number {
  const { matcherType: node } = matcher;
  if (node.case === "matcherList") {
    const { matchers } = node.value;
    node.value.matchers = matchers.flatMap((each) => [...denialsBefore(each.predicate, each.onMatch), each]);
    return node.value.matchers.length - matchers.length;
  }
  const { input, treeType: tree } = node.value ?? {};
  if (input === undefined || tree?.case === undefined || tree.case === "customMatch") return 0;
  const by = tree.case === "exactMatchMap" ? "exact" : "prefix";
  const matchers = Object.entries(tree.value.map).flatMap(([value, next]) =>
    denialsBefore(testOf(input, { matchPattern: { case: by, value } }), next),
  );
  if (matchers.length === 0) return 0;
  // A map cannot hold a pattern, so a list comes before it.
  const onNoMatch = { onMatch: { case: "matcher", value: { ...matcher } } } as const;
  Object.assign(
    matcher,
    create(MatcherSchema, { matcherType: { case: "matcherList", value: { matchers } }, onNoMatch }),
  );
  return matchers.length;
}

/** Changes a matcher whose tests `markPathTests` has marked. Returns whether it denies more now. */
export const denyOtherSpellings = (matcher: Matcher): boolean => matchersIn(matcher).map(addDenials).some(Boolean);

export function deniesPaths(matcher: Matcher): boolean {
  const copy = clone(MatcherSchema, matcher);
  markPathTests(copy);
  return denyOtherSpellings(copy);
}
