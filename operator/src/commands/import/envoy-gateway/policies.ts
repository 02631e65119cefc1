// Which policy of a kind applies to which target, and the filters that a policy becomes.
import { compareText, fieldOf, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { manifest } from "../convert/output.ts";
import { dig, keyOf, type SourceObject } from "../input/objects.ts";
import { denial } from "../report/notes.ts";
import { closedFilter, type Conversion, describe, type Filter, isGranted, rejectionOf } from "./conversion.ts";
import { Field, merged, specOf } from "./field.ts";
import { mergeRateLimits } from "./limit-rules.ts";
import { choosesNamespace, labelsOf, type Listener, type Route, routeKinds, selects } from "./topology.ts";
import { isGuard } from "./verdicts.ts";

export type Target = {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly sectionName?: string | undefined;
};

/** Reads a feature of a policy, after the merge with the policy above it. */
export type Features = (name: string) => Field;

/** Converts the features of a kind that become filters, by their names. */
export type Converters = Readonly<
  Record<string, (conversion: Conversion, field: Field, features: Features) => readonly Filter[]>
>;

export type Policies = {
  readonly all: readonly SourceObject[];
  /** Each target, with the policy that takes precedence for it. */
  readonly winners: readonly (readonly [Target, SourceObject])[];
  /** The policy that targets exactly this object or section. */
  readonly of: (target: Target) => SourceObject | undefined;
  /** The policy that applies to those routes of a listener that have no policy of their own. */
  readonly above: (listener: Listener | undefined) => SourceObject | undefined;
  /** The policies that apply to a rule on a listener. The last one takes precedence. */
  readonly chain: (route: Route, rule: Field | undefined, listener: Listener | undefined) => readonly SourceObject[];
  readonly filtersOf: (chain: readonly SourceObject[]) => readonly Filter[];
};

export const targetOf = ({ kind, namespace, name }: Target, sectionName?: string): Target => ({
  kind,
  namespace,
  name,
  sectionName,
});

const idOf = (target: Target) =>
  `${target.kind} ${keyOf(target)}${target.sectionName ? ` (${target.sectionName})` : ""}`;
const ageOf = ({ value }: SourceObject) => textOf(dig(value, "metadata", "creationTimestamp"));
const targetKinds = new Set(["Gateway", "ListenerSet", ...routeKinds]);

/** The objects of the input that a selector of a policy chooses. */
export const selectedBy = (conversion: Conversion, selector: Field): readonly SourceObject[] =>
  conversion
    .all(selector.at("kind").text ?? "")
    .filter(
      (object) =>
        choosesNamespace(conversion, selector.at("namespaces"), object.namespace) &&
        selects(selector, labelsOf(object)) &&
        isGranted(conversion, selector.source, object),
    );

function targetsOf(conversion: Conversion, policy: SourceObject): readonly Target[] {
  const spec = specOf(policy);
  const named = [spec.at("targetRef"), ...spec.at("targetRefs").items]
    .filter(({ isSet }) => isSet)
    .map((ref) => ({
      kind: ref.at("kind").text ?? "",
      namespace: policy.namespace,
      name: ref.at("name").text ?? "",
      sectionName: ref.at("sectionName").text,
    }));
  const selectors = spec.at("targetSelectors").items;
  if (named.length + selectors.length === 0)
    conversion.notes.confirm(
      { source: policy, topic: "targetRefs" },
      "it is left out: it has no list targetRefs or targetSelectors",
    );
  const selected = selectors.flatMap((selector) => selectedBy(conversion, selector));
  return [...named, ...selected.map((object) => targetOf(object))].filter((target) => {
    if (targetKinds.has(target.kind)) return true;
    const why = `it is not imported for ${idOf(target)}: give a backend a ServicePolicy`;
    conversion.notes.confirm({ source: policy, topic: "targetRefs" }, why);
    return false;
  });
}

/** Of several policies for one target, Envoy Gateway applies only the oldest. */
function findWinners(conversion: Conversion, all: readonly SourceObject[]) {
  const { notes, verdicts } = conversion;
  const winners = new Map<string, readonly [Target, SourceObject]>();
  for (const policy of all.toSorted((left, right) => compareText(ageOf(left), ageOf(right))))
    for (const target of targetsOf(conversion, policy)) {
      const [, older = policy] = winners.get(idOf(target)) ?? [];
      winners.set(idOf(target), [target, older]);
      if (older === policy) continue;
      notes.add({ source: policy, topic: "targetRefs" }, "not served", `${describe(older)} has ${idOf(target)}`);
      if (ageOf(older) !== "" && ageOf(policy) !== "") continue;
      const why = `${describe(policy)} targets ${idOf(target)} too; the older one applies, but the input lacks their creation timestamps`;
      const field = specOf(older).at("targetRefs");
      const choices = { older: "this one is older" };
      const features = Object.keys(fieldsOf(specOf(policy).value)).map((name) => specOf(policy).member(name));
      if (!features.some(isGuard)) notes.ask(field.subject, `${why}, so the import applies this one`, choices);
      else if (notes.ask(field.subject, why, { ...denial, ...choices }, "blocked") !== "older")
        verdicts.outcomesOf(older).set(field.feature, "closed");
    }
  return winners;
}

export const isStrategic = (policy: SourceObject): boolean => specOf(policy).at("mergeType").text === "StrategicMerge";

/** A strategic merge joins these lists by the `type` of their items. Any other list replaces that of the parent. */
const joinedLists = new Set(["compression", "compressor", "httpUpgrade"]);

/** The features of a policy after its merge. Each is attributed to the last policy that has it. */
export function featuresOf(chain: readonly SourceObject[], last: SourceObject): Features {
  return (name) => {
    const stated = chain.map((policy) => specOf(policy).member(name)).filter(({ isSet }) => isSet);
    const values = stated.map(({ value }) => value);
    const byType = () => Map.groupBy(values.flatMap(listOf), (item) => fieldOf(item, "type")).values();
    const isJoined = isStrategic(last) && joinedLists.has(name) && values.length > 1;
    const value = isJoined ? [...byType()].map((items) => items.reduce(merged)) : values.reduce(merged, undefined);
    return new Field(stated.at(-1)?.source ?? last, [name], value, stated);
  };
}

/**
 * Converts the features of an object. If one of them fails closed, only the filter that returns 403 and the address
 * lists remain.
 */
export function convertFeatures(
  conversion: Conversion,
  chain: readonly SourceObject[],
  converters: Converters,
): readonly Filter[] {
  const { verdicts } = conversion;
  const last = chain.at(-1);
  if (last === undefined) return [];
  const features = featuresOf(chain, last);
  const partsOf = (name: string) =>
    name === "rateLimit" ? mergeRateLimits(chain, isStrategic(last)) : [features(name)];
  const parts = Object.entries(converters).flatMap(([name, convert]) =>
    partsOf(name).map((field) => ({ name, convert, field })),
  );
  const filters = parts.flatMap(({ name, convert, field }) => {
    const isRefused = () => verdicts.outcomesOf(field.source).has(name);
    const made = !field.isSet || isRefused() ? [] : convert(conversion, field, features);
    for (const { spec } of isRefused() ? [] : made) {
      const rejection = rejectionOf(manifest("HTTPFilter", { name: "imported" }, spec));
      if (rejection !== undefined) verdicts.refuse(field, `its HTTPFilter would be invalid: ${rejection.message}`);
    }
    return isRefused() ? [] : made;
  });
  const closed = chain.flatMap((policy) =>
    [...verdicts.outcomesOf(policy)].flatMap(([name, outcome]) =>
      outcome === "closed" ? closedFilter(specOf(policy).member(name)) : [],
    ),
  );
  return closed.length === 0 ? filters : [...closed, ...filters.filter(({ spec }) => "rbac" in fieldsOf(spec))];
}

export function readPolicies(conversion: Conversion, kind: string, converters: Converters): Policies {
  const all = conversion.all(kind);
  const winners = findWinners(conversion, all);
  const of: Policies["of"] = (target) => winners.get(idOf(target))?.[1];
  const above: Policies["above"] = (listener) =>
    listener &&
    (of(targetOf(listener.parent, listener.name)) ?? of(targetOf(listener.parent)) ?? of(targetOf(listener.gateway)));
  const known = new Map<string, readonly Filter[]>();
  return {
    all,
    winners: [...winners.values()],
    of,
    above,
    chain({ source }, rule, listener) {
      const own = of(targetOf(source, rule?.at("name").text)) ?? of(targetOf(source));
      const parent = own === undefined || specOf(own).at("mergeType").isSet ? above(listener) : undefined;
      return [parent ?? [], own ?? []].flat();
    },
    filtersOf(chain) {
      const id = chain.map(keyOf).join(" ");
      const filters = known.get(id) ?? convertFeatures(conversion, chain, converters);
      known.set(id, filters);
      return filters;
    },
  };
}
