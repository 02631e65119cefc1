// Resolves which of Envoy Gateway's policies applies to each listener, route and rule, and converts it to filters. A
// feature is a top-level field of a policy's spec.
import { compareText, fieldOf, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { createManifest } from "../convert/output.ts";
import { dig, namespacedName, type SourceObject } from "../input/objects.ts";
import { denyChoice } from "../report/notes.ts";
import {
  describeObject,
  type EnvoyGatewayConversion,
  failClosedFilter,
  findAdmissionError,
  hasReferenceGrant,
  type PolicyFilter,
} from "./conversion.ts";
import { deepMerge, SpecField, specFieldOf } from "./field.ts";
import { mergeRateLimits } from "./limit-rules.ts";
import {
  routeKinds,
  selectorMatches,
  selectsNamespace,
  sourceLabels,
  type SourceListener,
  type SourceRoute,
} from "./topology.ts";
import { isGuardFeature } from "./verdicts.ts";

export type PolicyTargetRef = {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly sectionName?: string | undefined;
};

/** Reads a feature of a policy, after the merge with the policy above it. */
export type FeatureReader = (name: string) => SpecField;

/** Converts the features of a kind that become filters, by their names. */
export type Converters = Readonly<
  Record<
    string,
    (conversion: EnvoyGatewayConversion, field: SpecField, features: FeatureReader) => readonly PolicyFilter[]
  >
>;

export type PolicyIndex = {
  readonly all: readonly SourceObject[];
  /** Each target, with the policy that takes precedence for it. */
  readonly winners: readonly (readonly [PolicyTargetRef, SourceObject])[];
  /** The policy that targets exactly this object or section. */
  readonly of: (target: PolicyTargetRef) => SourceObject | undefined;
  /** The policy that applies to those routes of a listener that have no policy of their own. */
  readonly above: (listener: SourceListener | undefined) => SourceObject | undefined;
  /** The policies that apply to a rule on a listener. The last one takes precedence. */
  readonly chain: (
    route: SourceRoute,
    rule: SpecField | undefined,
    listener: SourceListener | undefined,
  ) => readonly SourceObject[];
  readonly filtersOf: (chain: readonly SourceObject[]) => readonly PolicyFilter[];
};

export const toPolicyTarget = ({ kind, namespace, name }: PolicyTargetRef, sectionName?: string): PolicyTargetRef => ({
  kind,
  namespace,
  name,
  sectionName,
});

const targetKey = (target: PolicyTargetRef) =>
  `${target.kind} ${namespacedName(target)}${target.sectionName ? ` (${target.sectionName})` : ""}`;
const creationTimestampOf = ({ value }: SourceObject) => textOf(dig(value, "metadata", "creationTimestamp"));
const targetKinds = new Set(["Gateway", "ListenerSet", ...routeKinds]);

/** The objects of the input that a selector of a policy chooses. */
export const objectsSelectedBy = (conversion: EnvoyGatewayConversion, selector: SpecField): readonly SourceObject[] =>
  conversion
    .all(selector.at("kind").text ?? "")
    .filter(
      (object) =>
        selectsNamespace(conversion, selector.at("namespaces"), object.namespace) &&
        selectorMatches(selector, sourceLabels(object)) &&
        hasReferenceGrant(conversion, selector.source, object),
    );

function targetsOf(conversion: EnvoyGatewayConversion, policy: SourceObject): readonly PolicyTargetRef[] {
  const spec = specFieldOf(policy);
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
  const selected = selectors.flatMap((selector) => objectsSelectedBy(conversion, selector));
  return [...named, ...selected.map((object) => toPolicyTarget(object))].filter((target) => {
    if (targetKinds.has(target.kind)) return true;
    const why = `it is not imported for ${targetKey(target)}: give a backend a ServicePolicy`;
    conversion.notes.confirm({ source: policy, topic: "targetRefs" }, why);
    return false;
  });
}

/** Of several policies for one target, Envoy Gateway applies only the oldest. */
function findEffectivePolicies(conversion: EnvoyGatewayConversion, all: readonly SourceObject[]) {
  const { notes, verdicts } = conversion;
  const winners = new Map<string, readonly [PolicyTargetRef, SourceObject]>();
  for (const policy of all.toSorted((left, right) =>
    compareText(creationTimestampOf(left), creationTimestampOf(right)),
  ))
    for (const target of targetsOf(conversion, policy)) {
      const [, older = policy] = winners.get(targetKey(target)) ?? [];
      winners.set(targetKey(target), [target, older]);
      if (older === policy) continue;
      notes.add(
        { source: policy, topic: "targetRefs" },
        "not served",
        `${describeObject(older)} has ${targetKey(target)}`,
      );
      if (creationTimestampOf(older) !== "" && creationTimestampOf(policy) !== "") continue;
      const why = `${describeObject(policy)} targets ${targetKey(target)} too; the older one applies, but the input lacks their creation timestamps`;
      const field = specFieldOf(older).at("targetRefs");
      const choices = { older: "this one is older" };
      const features = Object.keys(fieldsOf(specFieldOf(policy).value)).map((name) => specFieldOf(policy).member(name));
      if (!features.some(isGuardFeature)) notes.ask(field.subject, `${why}, so the import applies this one`, choices);
      else if (notes.ask(field.subject, why, { ...denyChoice, ...choices }, "blocked") !== "older")
        verdicts.outcomesOf(older).set(field.feature, "closed");
    }
  return winners;
}

export const usesStrategicMerge = (policy: SourceObject): boolean =>
  specFieldOf(policy).at("mergeType").text === "StrategicMerge";

/** A strategic merge joins these lists by the `type` of their items. Any other list replaces that of the parent. */
const listsMergedByType = new Set(["compression", "compressor", "httpUpgrade"]);

/** The features of a policy after its merge. Each is attributed to the last policy that has it. */
export function mergedFeatureReader(chain: readonly SourceObject[], last: SourceObject): FeatureReader {
  return (name) => {
    const setFields = chain.map((policy) => specFieldOf(policy).member(name)).filter(({ isSet }) => isSet);
    const values = setFields.map(({ value }) => value);
    const byType = () => Map.groupBy(values.flatMap(listOf), (item) => fieldOf(item, "type")).values();
    const isJoined = usesStrategicMerge(last) && listsMergedByType.has(name) && values.length > 1;
    const value = isJoined
      ? [...byType()].map((items) => items.reduce(deepMerge))
      : values.reduce(deepMerge, undefined);
    return new SpecField(setFields.at(-1)?.source ?? last, [name], value, setFields);
  };
}

/**
 * Converts the features of an object. If one of them fails closed, only the filter that returns 403 and the address
 * lists remain.
 */
export function convertFeatures(
  conversion: EnvoyGatewayConversion,
  chain: readonly SourceObject[],
  converters: Converters,
): readonly PolicyFilter[] {
  const { verdicts } = conversion;
  const last = chain.at(-1);
  if (last === undefined) return [];
  const features = mergedFeatureReader(chain, last);
  const partsOf = (name: string) =>
    name === "rateLimit" ? mergeRateLimits(chain, usesStrategicMerge(last)) : [features(name)];
  const parts = Object.entries(converters).flatMap(([name, convert]) =>
    partsOf(name).map((field) => ({ name, convert, field })),
  );
  const filters = parts.flatMap(({ name, convert, field }) => {
    const isRefused = () => verdicts.outcomesOf(field.source).has(name);
    const converted = !field.isSet || isRefused() ? [] : convert(conversion, field, features);
    for (const { spec } of isRefused() ? [] : converted) {
      const rejection = findAdmissionError(createManifest("HTTPFilter", { name: "imported" }, spec));
      if (rejection !== undefined) verdicts.refuse(field, `its HTTPFilter would be invalid: ${rejection.message}`);
    }
    return isRefused() ? [] : converted;
  });
  const closed = chain.flatMap((policy) =>
    [...verdicts.outcomesOf(policy)].flatMap(([name, outcome]) =>
      outcome === "closed" ? failClosedFilter(specFieldOf(policy).member(name)) : [],
    ),
  );
  return closed.length === 0 ? filters : [...closed, ...filters.filter(({ spec }) => "rbac" in fieldsOf(spec))];
}

export function readPolicies(conversion: EnvoyGatewayConversion, kind: string, converters: Converters): PolicyIndex {
  const all = conversion.all(kind);
  const winners = findEffectivePolicies(conversion, all);
  const of: PolicyIndex["of"] = (target) => winners.get(targetKey(target))?.[1];
  const above: PolicyIndex["above"] = (listener) =>
    listener &&
    (of(toPolicyTarget(listener.parent, listener.name)) ??
      of(toPolicyTarget(listener.parent)) ??
      of(toPolicyTarget(listener.gateway)));
  const filterCache = new Map<string, readonly PolicyFilter[]>();
  return {
    all,
    winners: [...winners.values()],
    of,
    above,
    chain({ source }, rule, listener) {
      const routePolicy = of(toPolicyTarget(source, rule?.at("name").text)) ?? of(toPolicyTarget(source));
      const parent =
        routePolicy === undefined || specFieldOf(routePolicy).at("mergeType").isSet ? above(listener) : undefined;
      return [parent ?? [], routePolicy ?? []].flat();
    },
    filtersOf(chain) {
      const id = chain.map(namespacedName).join(" ");
      const filters = filterCache.get(id) ?? convertFeatures(conversion, chain, converters);
      filterCache.set(id, filters);
      return filters;
    },
  };
}
