// Records for the import's report what becomes of each field of an Envoy Gateway object: its verdict. If a guard cannot
// be converted, its routes return 403.
import type { Fields } from "../../../core/lib/index.ts";
import type { SourceObject } from "../input/objects.ts";
import { blockedChoices, type Choices, type ImportNotes } from "../report/notes.ts";
import { convertPlainSettings, fieldCatalogsByKind } from "./catalog/index.ts";
import { type SpecField, specFieldOf } from "./field.ts";

/** What happens to a feature that is not converted. With `closed`, its targets return 403. */
export type RefusalOutcome = "closed" | "left out";

export type FieldVerdicts = ReturnType<typeof createFieldVerdicts>;

const ignoreChoice = { ignore: "convert the rest without this field" };
const unknownFieldMessage = "Envoy Gateway 1.10 has no such field or value";

export const isGuardFeature = ({ source, feature }: SpecField): boolean =>
  fieldCatalogsByKind.get(source.kind)?.guards.test(feature) ?? true;

export function createFieldVerdicts(notes: ImportNotes) {
  const outcomes = new Map<SourceObject, Map<string, RefusalOutcome>>();
  const catalogRowsFor = (source: SourceObject) =>
    fieldCatalogsByKind.get(source.kind)?.judge(specFieldOf(source)) ?? [];

  /** Refuses to convert a field's feature, unless the user has picked one of `choices`: then it returns that. */
  function refuse(field: SpecField, why: string, choices: Choices = {}): string | undefined {
    const failsClosed = isGuardFeature(field);
    const answer = failsClosed
      ? notes.ask(field.subject, why, { ...blockedChoices, ...choices }, "blocked")
      : notes.ask(field.subject, `${field.feature} is left out: ${why}`, { accept: "leave it out", ...choices });
    if (answer !== undefined && !["deny", "open", "accept"].includes(answer)) return answer;
    const features = outcomesOf(field.source);
    if (features.get(field.feature) !== "closed")
      features.set(field.feature, failsClosed && answer !== "open" ? "closed" : "left out");
    return undefined;
  }

  /**
   * The refused features of an object. The first call marks the object as used, and applies the catalog's `refused`
   * verdicts.
   */
  function outcomesOf(source: SourceObject): Map<string, RefusalOutcome> {
    const known = outcomes.get(source);
    if (known !== undefined) return known;
    const features = new Map<string, RefusalOutcome>();
    outcomes.set(source, features);
    for (const { field, ruling } of catalogRowsFor(source))
      if (ruling === undefined && isGuardFeature(field)) refuse(field, unknownFieldMessage, ignoreChoice);
      else if (ruling?.verdict === "refused" && field.value !== false) refuse(field, ruling.message, ignoreChoice);
    return features;
  }

  return {
    refuse,
    outcomesOf,
    isUsed: (source: SourceObject): boolean => outcomes.has(source),
    isClosed: (source: SourceObject): boolean => [...outcomesOf(source).values()].includes("closed"),
    /** The spec that the plain settings of an object become. */
    settingsOf(source: SourceObject): Fields {
      const catalog = fieldCatalogsByKind.get(source.kind);
      outcomesOf(source);
      return catalog === undefined ? {} : convertPlainSettings(catalog, specFieldOf(source));
    },
    /** Adds the catalog's verdict for each field for which the conversion has made no note. */
    noteFields(source: SourceObject): void {
      for (const { field, ruling } of catalogRowsFor(source)) {
        const { subject, feature } = field;
        if (notes.has(source, subject.topic)) continue;
        const { verdict = "left out", message = unknownFieldMessage } = ruling ?? {};
        if (outcomesOf(source).has(feature)) notes.add(subject, "no effect", `${feature} is not converted`);
        else if (ruling?.isRisky?.(field)) notes.confirm(subject, message);
        else if (verdict !== "left out" && verdict !== "refused") notes.add(subject, verdict, message);
        else if (field.value === false) notes.add(subject, "no effect", "it is switched off");
        else notes.confirm(subject, `it is left out: ${message}`);
      }
    },
  };
}
