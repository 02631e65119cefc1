// Makes up a sample for each placeholder without a value, such as `${HOST}`, in the same way for all commands.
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
import { check, type CheckOptions, type CheckResult } from "./check.ts";
import type { Input } from "./input.ts";
import { isTranslated, readManifests } from "./manifests.ts";
import { findingsForAnyValues, unfilledErrorsIn } from "./sampled-findings.ts";

type SampleOptions = Pick<CheckOptions, "controllerName" | "gatewayClass" | "rootNamespace" | "isComplete" | "values">;

/** Chooses a sample for each placeholder that the checks object to. Each version of the objects is checked by itself. */
export function chooseSamples(versions: readonly CheckResult["objects"][], options: SampleOptions): Values {
  const sides = versions.map((objects) =>
    objects
      .filter(isTranslated)
      .map(({ value }, index) => ({ name: String(index), object: value }))
      .filter((each) => usesIn(each).length > 0),
  );
  const names = [
    ...new Set(
      sides
        .flat()
        .flatMap(usesIn)
        .map(({ name }) => name),
    ),
  ];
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

/** The user's values, and samples for the placeholders that have neither a value nor a default. */
export function valuesAndSamplesFor(inputs: readonly Input[], options: SampleOptions) {
  const { values = {} } = options;
  return { values, samples: chooseSamples([readManifests(inputs, { values }).objects], options) };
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

type CheckWithSamples = {
  readonly options: CheckOptions;
  /** Shows the placeholders in the result, and warns at the first error that a sample avoids. */
  readonly report: (result: CheckResult) => CheckResult;
};

/** How to check the inputs again, if the first check has found an error at a placeholder. */
export function planCheckWithSamples(
  inputs: readonly Input[],
  options: CheckOptions,
  asWritten: CheckResult,
): CheckWithSamples | undefined {
  const unfilled = unfilledErrorsIn(asWritten);
  if (unfilled.length === 0) return undefined;
  const { values, samples } = valuesAndSamplesFor(inputs, options);
  const sampled = unfilled.filter(({ name }) => Object.hasOwn(samples, name));
  const names = new Set(sampled.map(({ name }) => formatPlaceholder(name)));
  const message = `a sample was checked in place of ${[...names].join(", ")}`;
  const hint = "give the real values with --values";
  const warnings = sampled
    .slice(0, 1)
    .map(({ error }) => ({ ...error, severity: "warning", rule: "not-rendered", message, hint }) as const);
  return {
    options: { ...options, values, samples },
    report: (result) => ({
      ...result,
      findings: [...warnings, ...withPlaceholders(findingsForAnyValues(result, samples), samples)],
    }),
  };
}
