// Random routes and filters, valid or not, of a namespace that owns nothing but its own Service.
import { schemas } from "@gatewright/crd-types/schemas";
import { filterRef, type Manifest } from "../../support/manifest.ts";
import { type Dice, type Feature, isValid } from "../support/features.ts";
import { drawMatch, drawRewrite, type Host, logins, type Match, type Request, root, type Rule } from "./hosts.ts";
import { rankOf, ruleFor, takes } from "./model.ts";
import { entryOf, filterOf, guardOf, routeOf } from "./objects.ts";

const namespace = "other";
const granted = "shop/shared:80";

const regex = (value: string) => ({ type: "RegularExpression", value }) as const;

const brokenMatches = [
  { path: regex("/(?!shop|api)[a-z]+/reports") },
  { path: regex("/admin(?!/help).*") },
  { path: root, headers: [{ ...regex("*canary=1*"), name: "cookie" }] },
  { path: { type: "PathPrefix", value: "/api" }, queryParams: [{ ...regex("(?<=a)b"), name: "v" }] },
] as const;

/** No grant lets the neighbour use `shop/app`. */
const targets = ["other/app:80", "other/app:80", granted, "other/gone:80", "shop/app:80", "shop/app:80", 403, 404];

export type Neighbour = {
  readonly rule: Rule;
  readonly isMatchValid: boolean;
  /** A route without hostnames gets only the requests that the host's own routes do not take. */
  readonly namesHost: boolean;
  readonly feature?: { readonly of: Feature["of"]; readonly fields: object };
  readonly listsMissingFilter: boolean;
};

function drawFeature(features: readonly Feature[], dice: Dice): NonNullable<Neighbour["feature"]> {
  const { of, draw } = dice.pick(features.filter((each) => /^(?:rule|filter|HTTPFilter)$/.test(each.of)));
  const fields = draw(dice);
  const isDrawn = !Object.values(fields).includes(undefined);
  return isDrawn && (of !== "HTTPFilter" || isValid(schemas.HTTPFilter.properties?.["spec"] ?? {}, fields))
    ? { of, fields }
    : drawFeature(features, dice);
}

export function drawNeighbour(features: readonly Feature[], dice: Dice, index: number): Neighbour {
  const { pick, chance } = dice;
  const isMatchValid = chance(0.7);
  const valid = pick<Match>([drawMatch(dice), drawMatch(dice), drawMatch(dice), { path: pick([root, regex("/.*")]) }]);
  const match = isMatchValid ? valid : pick<Match>(brokenMatches);
  const to = pick(targets);
  const rule = {
    name: `n${index}`,
    namespace,
    match,
    to,
    ...(chance(0.5) && { guard: { namespace, login: logins[index] ?? "basicAuth", except: [] } }),
    ...(typeof to === "string" && drawRewrite(dice, match)),
  };
  return {
    rule,
    isMatchValid,
    namesHost: chance(0.75),
    ...(chance(0.4) && { feature: drawFeature(features, dice) }),
    listsMissingFilter: chance(0.1),
  };
}

export function objectsOfNeighbour(
  site: string,
  { rule, namesHost, feature, listsMissingFilter }: Neighbour,
): readonly Manifest[] {
  const name = `${site}-${rule.name}`;
  const entry = entryOf(site, rule);
  const filters = [
    ...entry.filters,
    ...(feature?.of === "filter" ? [feature.fields] : []),
    ...(listsMissingFilter ? [filterRef("gone")] : []),
  ];
  const targetRefs = [{ kind: "HTTPRoute", name }];
  return [
    routeOf(
      site,
      rule,
      { ...entry, ...(feature?.of === "rule" && feature.fields), filters },
      namesHost ? undefined : [],
    ),
    ...(rule.guard ? [guardOf(site, rule.guard, [])] : []),
    ...(feature?.of === "HTTPFilter" ? [filterOf(namespace, name, { ...feature.fields, targetRefs })] : []),
  ];
}

/** Whether the law lets this neighbour change what happens to the request. */
export function mayChange({ rule, isMatchValid, namesHost }: Neighbour, host: Host, request: Request): boolean {
  const own = ruleFor(host.rules, request);
  if (own === undefined || (own.to === granted && rule.to === granted)) return true;
  return isMatchValid && namesHost && takes(rule.match, request) && rankOf(rule.match) >= rankOf(own.match);
}
