// Reads manifests for the commands, and fills placeholders such as `${HOST}` with the same sample values for all.
import {
  chooseForms,
  filled,
  formatPlaceholder,
  type Forms,
  lookupIn,
  sampleOf,
  usesIn,
  type Values,
} from "@gatewright/crd-types/internal";
import { check, type CheckResult, findingsForAnyValues, type Input, type UnfilledError } from "../check/index.ts";
import { mapPair, type Pair } from "../request-classes/index.ts";
import { distinct } from "./reported-outcome.ts";
import { inputObjects, isTranslated } from "./unseen/entry.ts";
import { type ReviewOptions, type ReviewSource, sourceFromInputs } from "./versions.ts";

function chooseSampleValues(sources: readonly ReviewSource[], options: ReviewOptions): Values {
  const sides = sources.map((source) =>
    inputObjects(source)
      .filter(isTranslated)
      .map(({ value }, index) => ({ name: String(index), object: value }))
      .filter((each) => usesIn(each).length > 0),
  );
  const names = distinct(
    sides
      .flat()
      .flatMap(usesIn)
      .map(({ name }) => name),
  );
  const sampleFor = (forms: Forms, name: string) => {
    const sample = sampleOf(forms, name, 1 + names.indexOf(name)) ?? "";
    // The allow-list names hosts, so a host's sample must not depend on the other placeholders.
    const isNamed = typeof sample === "string" && /^[A-Z][A-Z\d_]{0,40}[A-Z\d]$/.test(name);
    return isNamed ? sample.replace(/(?<=late-)\d+/, name.toLowerCase().replaceAll("_", "-")) : sample;
  };
  const samplesOf = (forms: Forms) =>
    Object.fromEntries([...forms.keys()].map((name) => [name, sampleFor(forms, name)]));
  const settings = { ...options, channel: "experimental", hasOverlay: true, nowMs: Date.now() } as const;
  const chosen = sides.flatMap((objects) => [
    ...chooseForms(objects.flatMap(usesIn), (forms) => {
      const lookup = lookupIn(samplesOf(forms));
      const inputs = objects.map(({ name, object }) => ({ name, values: [filled(object, lookup)] }));
      return check(inputs, settings).findings.map((finding) => ({ ...finding, name: finding.file }));
    }).chosen,
  ]);
  return samplesOf(new Map(chosen));
}

/** Returns a function that reads one of these sides. */
function createSourceReader(
  sides: readonly (readonly Input[])[],
  options: ReviewOptions,
): (inputs: readonly Input[]) => ReviewSource {
  const { values = {} } = options;
  const faultless = options.earlierWork?.faultless;
  const sourcesWithoutSamples = new Map(
    options.samples ? [] : sides.map((inputs) => [inputs, sourceFromInputs(inputs, { values, faultless })]),
  );
  const samples = options.samples ?? chooseSampleValues([...sourcesWithoutSamples.values()], options);
  return (inputs) =>
    (Object.keys(samples).length === 0 && sourcesWithoutSamples.get(inputs)) || {
      ...sourceFromInputs(inputs, { values, samples, faultless }),
      samples,
    };
}

/** Puts the placeholders back into a report. A sample such as a port stays, since it may also stand for itself. */
export function withPlaceholders<Report>(report: Report, samples: Values = {}): Report {
  const names = new Map(Object.entries(samples).map(([name, sample]) => [String(sample), formatPlaceholder(name)]));
  const texts = [...names.keys()].filter((text) => text.includes("late-")).toSorted((a, b) => b.length - a.length);
  if (texts.length === 0) return report;
  // `late-1` is also a part of names such as `template-1`.
  const patternOf = (text: string) => (/^late-\d+$/.test(text) ? `(?<![a-z])${text}(?!\\d)` : RegExp.escape(text));
  const pattern = new RegExp(texts.map(patternOf).join("|"), "g");
  return JSON.parse(JSON.stringify(report), (_, value: unknown) =>
    typeof value === "string" ? value.replaceAll(pattern, (text) => names.get(text) ?? text) : value,
  );
}

export const readSource = (inputs: readonly Input[], options: ReviewOptions): ReviewSource =>
  createSourceReader([inputs], options)(inputs);

export const readSourcePair = (sides: Pair<readonly Input[]>, options: ReviewOptions): Pair<ReviewSource> =>
  mapPair(sides, createSourceReader(sides, options));

/** Chooses a sample for each placeholder that has no value, and that the checks object to as it is written. */
export const chooseSamples = (inputs: readonly Input[], options: ReviewOptions) => ({
  values: options.values ?? {},
  samples: readSource(inputs, options).samples ?? {},
});

/** Shows the placeholders in the result of a check with samples, and warns at the first error that a sample avoids. */
export function reportSamples(result: CheckResult, samples: Values, unfilled: readonly UnfilledError[]): CheckResult {
  const sampled = unfilled.filter(({ name }) => Object.hasOwn(samples, name));
  const names = distinct(sampled.map(({ name }) => formatPlaceholder(name))).join(", ");
  const message = `a sample was checked in place of ${names}`;
  const hint = "give the real values with --values";
  const warnings = sampled
    .slice(0, 1)
    .map(({ error }) => ({ ...error, severity: "warning", rule: "not-rendered", message, hint }) as const);
  return { ...result, findings: [...warnings, ...withPlaceholders(findingsForAnyValues(result, samples), samples)] };
}
