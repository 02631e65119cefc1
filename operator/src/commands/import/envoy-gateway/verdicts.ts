// Gives fields their verdicts, and remembers the features that are not converted.
import type { Fields } from "../../../core/lib/index.ts";
import type { SourceObject } from "../input/objects.ts";
import { blockedChoices, type Choices, type Notes } from "../report/notes.ts";
import { catalogs, settingsOf } from "./catalog/index.ts";
import { type Field, specOf } from "./field.ts";

/** What happens to a feature that is not converted. With `closed`, its targets return 403. */
export type Outcome = "closed" | "left out";

export type Verdicts = ReturnType<typeof createVerdicts>;

const ignore = { ignore: "convert the rest without this field" };
const unknownField = "Envoy Gateway 1.10 has no such field or value";

export const isGuard = ({ source, feature }: Field): boolean => catalogs.get(source.kind)?.guards.test(feature) ?? true;

export function createVerdicts(notes: Notes) {
  const outcomes = new Map<SourceObject, Map<string, Outcome>>();
  const judge = (source: SourceObject) => catalogs.get(source.kind)?.judge(specOf(source)) ?? [];

  /**
   * Refuses to convert the feature of a field: the targets of a guard fail closed, and any other feature is left out.
   * If the user has picked one of `choices`, the feature is not refused, and this returns the answer.
   */
  function refuse(field: Field, why: string, choices: Choices = {}): string | undefined {
    const closes = isGuard(field);
    const answer = closes
      ? notes.ask(field.subject, why, { ...blockedChoices, ...choices }, "blocked")
      : notes.ask(field.subject, `${field.feature} is left out: ${why}`, { accept: "leave it out", ...choices });
    if (answer !== undefined && !["deny", "open", "accept"].includes(answer)) return answer;
    const features = outcomesOf(field.source);
    if (features.get(field.feature) !== "closed")
      features.set(field.feature, closes && answer !== "open" ? "closed" : "left out");
    return undefined;
  }

  /**
   * The refused features of an object. The first call marks the object as used, and applies the catalog's `refused`
   * verdicts.
   */
  function outcomesOf(source: SourceObject): Map<string, Outcome> {
    const known = outcomes.get(source);
    if (known !== undefined) return known;
    const features = new Map<string, Outcome>();
    outcomes.set(source, features);
    for (const { field, ruling } of judge(source))
      if (ruling === undefined && isGuard(field)) refuse(field, unknownField, ignore);
      else if (ruling?.verdict === "refused" && field.value !== false) refuse(field, ruling.message, ignore);
    return features;
  }

  return {
    refuse,
    outcomesOf,
    isUsed: (source: SourceObject): boolean => outcomes.has(source),
    isClosed: (source: SourceObject): boolean => [...outcomesOf(source).values()].includes("closed"),
    /** The spec that the plain settings of an object become. */
    settingsOf(source: SourceObject): Fields {
      const catalog = catalogs.get(source.kind);
      outcomesOf(source);
      return catalog === undefined ? {} : settingsOf(catalog, specOf(source));
    },
    /** Adds the catalog's verdict for each field for which the conversion has made no note. */
    noteFields(source: SourceObject): void {
      for (const { field, ruling } of judge(source)) {
        const { subject, feature } = field;
        if (notes.has(source, subject.topic)) continue;
        const { verdict = "left out", message = unknownField } = ruling ?? {};
        if (outcomesOf(source).has(feature)) notes.add(subject, "no effect", `${feature} is not converted`);
        else if (ruling?.isRisky?.(field)) notes.confirm(subject, message);
        else if (verdict !== "left out" && verdict !== "refused") notes.add(subject, verdict, message);
        else if (field.value === false) notes.add(subject, "no effect", "it is switched off");
        else notes.confirm(subject, `it is left out: ${message}`);
      }
    },
  };
}
