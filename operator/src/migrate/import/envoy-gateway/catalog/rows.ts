// Builds the catalogs: tables that say for each field of Envoy Gateway's kinds what the import does with it. A feature
// is a top-level field of a spec.
import { type Fields, fieldsOf, isFields } from "../../../../core/lib/index.ts";
import { deepMerge, nestUnder, type SpecField } from "../field.ts";

export type CatalogRow = {
  /**
   * The fields, separated by spaces. `a.{b,c}` is short for `a.b a.c`, `a[]` is each item of a list, `a.*` is `a` with
   * all that it has, `a()` is `a` without fields, and `a=x|y` is `a` with one of these values.
   * The first row that fits a field applies.
   */
  readonly fields: string;
  /** "left out" drops only this field. "refused" drops its whole feature, or makes a guard's targets return 403. */
  readonly verdict: "same" | "differs" | "no effect" | "left out" | "refused";
  readonly message: string;
  /** Whether a difference can refuse, admit or reroute a request, so that the user must confirm it. */
  readonly isRisky?: (field: SpecField) => boolean;
  /**
   * For a plain setting: the path that it gets in the converted spec. After a trailing dot, the field's own name is
   * appended.
   */
  readonly to?: string;
  readonly convert?: (field: SpecField) => unknown;
};

const rowBuilder =
  (verdict: CatalogRow["verdict"]) =>
  (fields: string, message: string): CatalogRow => ({ fields, verdict, message });

export const same = rowBuilder("same");
export const differs = rowBuilder("differs");
export const noEffect = rowBuilder("no effect");
export const dropField = rowBuilder("left out");
export const failClosedOrDrop = rowBuilder("refused");

/** Turns a difference into a question for the user: for all values, or only for those that `isRisky` selects. */
export const needsConfirmation = (ruling: CatalogRow, isRisky: CatalogRow["isRisky"] = () => true): CatalogRow => ({
  ...ruling,
  isRisky,
});

/** A row for plain settings, which become fields of a MeshConfig or a ServicePolicy. */
export function settingRow(
  fields: string,
  to: string,
  convert?: CatalogRow["convert"],
  difference?: string,
): CatalogRow {
  const message = [to.replace(/\.$/, ""), difference ?? []].flat().join("; ");
  return { fields, verdict: difference === undefined ? "same" : "differs", message, to, ...(convert && { convert }) };
}

/** Returns a converter that looks a field's value up in a table. */
export const mapByTable =
  (values: Fields) =>
  ({ text = "" }: SpecField): unknown =>
    Object.hasOwn(values, text) ? values[text] : undefined;

export const policyTargetRows: readonly CatalogRow[] = [
  same("{targetRef,targetRefs[]}.{group,kind,name,sectionName}", "targetRefs"),
  same(
    "targetSelectors[].{group,kind,matchLabels.*,matchExpressions[].{key,operator,values[]}}",
    "targetSelectors for routes, and targetRefs for the Gateways and ListenerSets of the input",
  ),
  differs(
    "targetSelectors[].namespaces.{from=Same|All|Selector,selector.*}",
    "the filters are written for each namespace whose ReferenceGrant is in the input; import again when you add one",
  ),
  same("mergeType=StrategicMerge|JSONMerge", "the routes in the input get the result of the merge"),
];

export type FieldCatalog = {
  readonly rulings: readonly CatalogRow[];
  /** Matches the names of the features that are guards. */
  readonly guards: RegExp;
  /** Each field that is set, with its row. The row is undefined if the catalog lacks the field. */
  readonly judge: (field: SpecField) => readonly { readonly field: SpecField; readonly ruling?: CatalogRow }[];
};

function expandBraces(pattern: string): readonly string[] {
  const [wildcardEntry, choices] = /\{([^{}]*)\}/.exec(pattern) ?? [];
  if (wildcardEntry === undefined || choices === undefined) return [pattern];
  return [...new Set(choices.split(",").flatMap((choice) => expandBraces(pattern.replace(wildcardEntry, choice))))];
}

export const fieldsOfRow = ({ fields }: CatalogRow): readonly string[] => fields.split(" ").flatMap(expandBraces);

export function createFieldCatalog(guardFeatures: RegExp, rulings: readonly CatalogRow[]): FieldCatalog {
  const entries = rulings.flatMap((ruling) =>
    fieldsOfRow(ruling).map((pattern) => {
      const [topic = "", values] = pattern.split("=");
      return { topic, values: values?.split("|"), ruling };
    }),
  );
  const byTopic = Map.groupBy(entries, ({ topic }) => topic);
  // Each path includes the character that follows it: `a.` is an object, and `a[` is a list.
  const parents = new Set(
    entries.flatMap(({ topic }) => [...topic.matchAll(/[.[]/g)].map(({ index }) => topic.slice(0, index + 1))),
  );

  const judge: FieldCatalog["judge"] = (field) => {
    const { topic, value, text } = field;
    if (!field.isSet) return [];
    const wildcardEntry = byTopic.get(`${topic}.*`)?.[0];
    if (wildcardEntry !== undefined) return [{ field, ruling: wildcardEntry.ruling }];
    if (Array.isArray(value) && parents.has(`${topic}[`)) return field.items.flatMap(judge);
    // An empty object can switch a feature on.
    const emptyObjectEntry =
      isFields(value) && Object.keys(value).length === 0 ? byTopic.get(`${topic}()`)?.[0] : undefined;
    if (emptyObjectEntry !== undefined) return [{ field, ruling: emptyObjectEntry.ruling }];
    if (isFields(value) && (field.path.length === 0 || parents.has(`${topic}.`)))
      return Object.keys(value).flatMap((name) => judge(field.member(name)));
    const entry =
      text === undefined ? undefined : byTopic.get(topic)?.find(({ values }) => values?.includes(text) ?? true);
    return [{ field, ...(entry && { ruling: entry.ruling }) }];
  };
  return { rulings, guards: guardFeatures, judge };
}

/** The spec that the plain settings of an object become. */
export function convertPlainSettings({ judge }: FieldCatalog, spec: SpecField): Fields {
  const parts = judge(spec).flatMap(({ field, ruling }) => {
    if (ruling?.to === undefined) return [];
    const value = ruling.convert ? ruling.convert(field) : field.value;
    const names = ruling.to.split(".").map((name) => name || String(field.path.at(-1)));
    return value === undefined ? [] : [nestUnder(names, value)];
  });
  return fieldsOf(parts.reduce(deepMerge, {}));
}
