// A match that only adds a header or a query parameter to a guarded match of its route is a copy, such as Argo Rollouts
// makes for a canary. Any client can send these, so the copy gets the guards too: docs/reference/protections.md
import type { HTTPRouteFilter, HTTPRouteRule } from "@gatewright/crd-types/gateway/v1";
import { isNonRefusingScript } from "../../../access/index.ts";
import { all, conditionOfRule, hostRequestSpace, tryFindRequest } from "../../../core/conditions/index.ts";
import { type RouteMatch, routeBackendsOf, serviceChecksOf } from "../../../core/ir/index.ts";
import { deepEqual } from "../../../core/lib/index.ts";
import { objectKey } from "../../../core/kubernetes-facts/index.ts";
import { decidesWhoMayPass, hasOrderNeed, traitsOf } from "../../../filters/index.ts";
import { formatList } from "../../messages.ts";
import type { RankedRoute, TargetingFilter } from "../../views.ts";
import { addedConditionOf, withConditionsOf } from "../matches/copies.ts";
import type { References } from "../references.ts";
import type { TranslatedRule } from "./rule.ts";

/** A filter of a rule, with the way in which it applies. */
type RuleFilter = {
  readonly title: string;
  readonly role: "guard" | "prerequisite" | "first" | "other";
  readonly entry?: HTTPRouteFilter;
  readonly targeting?: TargetingFilter;
};

type CopyContext = {
  readonly namespace: string;
  readonly references: References;
  readonly targeting: readonly TargetingFilter[];
  readonly isMeantOpen: (rule: HTTPRouteRule) => boolean;
  readonly translate: (rule: HTTPRouteRule, index: number, targeting: readonly TargetingFilter[]) => TranslatedRule;
};

const searchStepsPerRoute = 1_000_000;

export function withGuardedCopies(
  rules: readonly HTTPRouteRule[],
  translated: readonly TranslatedRule[],
  context: CopyContext,
): readonly TranslatedRule[] {
  if (rules.length < 2 || !translated.some(({ routes }) => routes.some(conditionCount))) return translated;
  const space = hostRequestSpace(searchStepsPerRoute);
  const overlap = (...matches: readonly RouteMatch[]) =>
    tryFindRequest(all(matches.map(conditionOfRule)), space) !== "none";
  const known = new Map<number, readonly RuleFilter[]>();
  const filtersAt = (index: number) =>
    known.getOrInsertComputed(index, () => filtersOf(rules[index] ?? {}, translated[index]?.routes ?? [], context));
  const guardsAt = (index: number) => filtersAt(index).filter(({ role }) => role === "guard");
  const isChosen = (index: number) => guardsAt(index).length > 0 || context.isMeantOpen(rules[index] ?? {});
  const lacks = (index: number, other: number) =>
    guardsAt(other).filter((guard) => !filtersAt(index).some((own) => isSame(own, guard)));

  /** The guarded matches whose requests a match takes, up to the first that would otherwise get them all. */
  function originalsOf(copy: RankedRoute): readonly RankedRoute[] {
    const later = translated
      .flatMap(({ routes }) => routes)
      .filter((each) => addedConditionOf(copy, each) && isChosen(each.rank.rule))
      .filter(({ route }) => overlap(copy.route.match, route.match))
      .toSorted((left, right) => conditionCount(right) - conditionCount(left));
    const end = later.findIndex((each) => withConditionsOf(copy, each) === copy);
    // A match with a guard of its own offers another way to log in.
    return later
      .slice(0, end + 1 || undefined)
      .filter(
        ({ rank }) => lacks(copy.rank.rule, rank.rule).length > 0 && lacks(rank.rule, copy.rank.rule).length === 0,
      );
  }

  return translated.map((own, index) => {
    const rule = rules[index] ?? {};
    const copies = own.routes.filter((each) => each.route.action.kind === "forward" && conditionCount(each) > 0);
    if (copies.length === 0 || context.isMeantOpen(rule)) return own;
    const pairs = copies.flatMap((copy) => originalsOf(copy).map((original) => ({ copy, original })));
    const [first] = pairs;
    if (first === undefined) return own;
    const inherited = pairs
      .flatMap(({ original }) => filtersAt(original.rank.rule))
      .filter(({ role }) => role === "guard" || role === "prerequisite");
    const guarded = translateWith(inherited, rule, index, filtersAt(index), context);
    const routes = guarded.routes.flatMap((each) => {
      const isSameMatch = ({ route }: RankedRoute) => route.name === each.route.name;
      const narrowed = pairs.flatMap(({ copy, original }) =>
        isSameMatch(copy) ? withConditionsOf(each, original) : [],
      );
      // All routes of a rule run its RequestHeaderModifier at the same place, so they need the same filters.
      if (narrowed.includes(each) || guarded.order?.modifierAt !== undefined) return each;
      return [
        ...narrowed,
        ...own.routes.filter((one) => isSameMatch(one) && deepEqual(one.route.skips, each.route.skips)),
      ];
    });
    const titles = formatList(lacks(index, first.original.rank.rule).map(({ title }) => title));
    const remark = {
      rule: "hidden-rule",
      field: `spec.rules[${index}].matches[${first.copy.rank.match}]`,
      message:
        `any client can send the ${addedConditionOf(first.copy, first.original)}, so this match also passes ${titles} of spec.rules[${first.original.rank.rule}]; ` +
        "apply the filter to the whole route, or name this rule in the annotation gatewright.dev/public-rules",
    } as const;
    return { ...guarded, routes, remarks: [...guarded.remarks, remark] };
  });
}

const conditionCount = ({ rank }: RankedRoute): number => rank.headerCount + rank.queryParamCount;

const isSame = (one: RuleFilter, other: RuleFilter): boolean =>
  one.title === other.title && deepEqual(one.entry?.externalAuth, other.entry?.externalAuth);

/** Translates a rule as if it had these filters too, before its own. */
function translateWith(
  inherited: readonly RuleFilter[],
  rule: HTTPRouteRule,
  index: number,
  own: readonly RuleFilter[],
  { targeting, translate }: CopyContext,
): TranslatedRule {
  const added = inherited.filter((each, at) => inherited.findIndex((other) => isSame(each, other)) === at);
  // What the rule passes at its Service or backendRef must not run twice.
  const runsElsewhere = (filter: RuleFilter) =>
    own.some((each) => isSame(each, filter) && each.entry !== undefined && !rule.filters?.includes(each.entry));
  const listed = added.flatMap((each) => (each.entry && !runsElsewhere(each) ? each.entry : []));
  const kept = (rule.filters ?? []).filter((entry) => !listed.some((each) => deepEqual(each, entry)));
  const isFirst = (entry: HTTPRouteFilter) => own.some((each) => each.entry === entry && each.role === "first");
  const filters = [...kept.filter(isFirst), ...listed, ...kept.filter((entry) => !isFirst(entry))];
  const attached = added.flatMap(({ targeting: each }) =>
    each ? { filter: each.filter, field: each.field, isGuard: each.isGuard } : [],
  );
  return translate({ ...rule, filters }, index, [...targeting, ...attached]);
}

/** The filters that a rule's requests pass, as far as its namespace has written them. They need not be usable. */
function filtersOf(
  { name, filters = [], backendRefs = [] }: HTTPRouteRule,
  routes: readonly RankedRoute[],
  { namespace, references, targeting }: CopyContext,
): readonly RuleFilter[] {
  const ofServices = routes
    .slice(0, 1)
    .flatMap(({ route }) => routeBackendsOf(route).flatMap(serviceChecksOf))
    .flatMap(({ origin }): HTTPRouteFilter | [] =>
      origin?.kind === "HTTPFilter" && origin.namespace === namespace
        ? { type: "ExtensionRef", extensionRef: { group: "config.aether.io", kind: origin.kind, name: origin.name } }
        : [],
    );
  const ofEntry = (entry: HTTPRouteFilter): RuleFilter => {
    const { type, extensionRef: ref } = entry;
    if (ref)
      return { entry, title: `${ref.kind} ${objectKey(namespace, ref.name)}`, role: roleOf(references.filter(ref)) };
    return {
      entry,
      title: `the ${type}`,
      role: type === "ExternalAuth" ? "guard" : type === "CORS" ? "first" : "other",
    };
  };
  return [
    ...ofServices.map(ofEntry),
    ...targeting
      .filter(({ rule = name }) => rule === name)
      .map((each): RuleFilter => {
        const found = references.attached(each.filter);
        const role = found.kind === "unresolved" && !each.isGuard ? "other" : roleOf(found);
        return { targeting: each, title: `HTTPFilter ${each.filter}`, role };
      }),
    ...[...filters, ...backendRefs.flatMap((each) => each.filters ?? [])].map(ofEntry),
  ];
}

function roleOf(found: ReturnType<References["filter"]>): RuleFilter["role"] {
  if (found.kind !== "extension") return found.kind === "unresolved" ? "guard" : "other";
  const traits = traitsOf(found.extension);
  if (decidesWhoMayPass(traits) && !isNonRefusingScript(found.extension)) return "guard";
  if (traits.writesMetadata ?? traits.tagsClients ?? traits.provides) return "prerequisite";
  return (traits.isCors ?? hasOrderNeed(traits, "wholeBody")) ? "first" : "other";
}
