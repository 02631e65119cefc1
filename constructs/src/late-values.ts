// Checks an app whose objects have late values: placeholders such as `${DOMAIN}`, which Flux or Helm fills in later. It
// substitutes sample values, and keeps only the findings that do not depend on the samples.
import type { Finding } from "@gatewright/check";
import {
  chooseForms,
  filled,
  formatPlaceholder,
  type Forms,
  givenOrDefault,
  hasLateData,
  isOfForm,
  isOfGatewayApi,
  type Lookup,
  misfitOf,
  sampleOf,
  type Use,
  usesIn,
  type Values,
} from "@gatewright/crd-types/internal";
import { entriesIn, textAt } from "./json.ts";
import { checkOnce } from "./last-check.ts";
import { contentOf, idOf, type Input, namespaceOf, placeOf } from "./rendered.ts";

const fillInput = ({ rendered, options }: Input, lookup: Lookup): Input => ({
  rendered: rendered.map(({ name, object }) => ({ name, object: filled(object, lookup) })),
  options: filled(options, lookup),
});

/** Fills in the values that the app has given, and the defaults of placeholders. */
export const withValues = ({ rendered, options }: Input, given: Values = {}): Input => ({
  rendered: rendered.map(({ name, object }) => ({ name, object: filled(object, givenOrDefault(given, object)) })),
  options: filled(options, givenOrDefault(given)),
});

export type Sampled = Input & {
  /** The findings that hold whatever the values are. */
  readonly findings: () => readonly Finding[];
  /** Each late value that prevents a check, with the text that replaces it. */
  readonly late: readonly string[];
  /** The names of all placeholders, in the order that decides their samples. */
  readonly placeholders: readonly string[];
  readonly samples: Values;
};

/**
 * Replaces the placeholders that the checks reject with sample values. If `order` has the `placeholders` of other
 * objects, each placeholder gets the same sample as there.
 */
export function withSamples(given: Input, order: readonly string[] = []): Sampled {
  const { input, unread } = withoutLateData(given);
  const uses = input.rendered.flatMap(usesIn);
  const byName = Map.groupBy(uses, ({ name }) => name);
  const names = [...new Set([...order, ...byName.keys()])];
  /** Gives each value in `varied` a different sample of the same form. */
  const samples =
    (forms: Forms, varied: readonly string[] = []) =>
    (name: string) =>
      sampleOf(forms, name, 1 + names.indexOf(name) + (varied.includes(name) ? names.length : 0));
  const check = (forms: Forms, varied?: readonly string[]) => {
    const { rendered, options } = fillInput(input, samples(forms, varied));
    return checkOnce(rendered, options);
  };
  const { chosen, found } = chooseForms(uses, check);
  const result = fillInput(input, samples(chosen));

  /**
   * Checks again with different samples. A value keeps its first sample if the second is invalid, since that would hide
   * all other findings about its object.
   */
  function checkVaried(first: readonly Finding[], varied: readonly string[]): ReadonlySet<string> {
    const second = check(chosen, varied);
    const known = new Set(first.map(placeOf));
    const added = second.filter((finding) => !known.has(placeOf(finding)));
    const fitting = varied.filter((name) => misfitOf(byName.get(name) ?? [], added, false) === -1);
    return fitting.length < varied.length ? checkVaried(first, fitting) : new Set(second.map(findingKey));
  }

  function findings(): readonly Finding[] {
    const first = found ?? check(chosen);
    if (chosen.size === 0 || first.length === 0) return first;
    // A finding that quotes a sample is only about that sample, so its text changes when the sample does.
    const second = checkVaried(first, [...chosen.keys()]);
    const sampled = uses.filter(({ name }) => chosen.has(name));
    // A late port may turn out to be the one that a reference names.
    const latePorts = new Set(
      sampled.filter(({ field }) => /^spec\.ports\[\d+\]\.port$/.test(field)).map(({ object }) => object),
    );
    const portErrors = result.rendered
      .filter(({ name }) => latePorts.has(name))
      .map((each) => `${idOf(each)} has no port `);
    return first.flatMap((finding) => {
      if (finding.rule === "internal") return finding;
      if (portErrors.some((text) => finding.message.includes(text))) return [];
      const own = sampled.filter((use) => isRefusedBy(finding, use));
      if (own.length === 0 && second.has(findingKey(finding))) return finding;
      // A schema error leaves its object out of the checks. If the cause is a placeholder that makes up a whole value,
      // the note says so.
      if (!isOfForm(finding) || (own.length > 0 && own.every(({ isWhole }) => isWhole))) return [];
      const hint =
        "no sample for the placeholder fits; if the placeholder is correct, give its value in the setting `values`";
      return { ...finding, severity: "warning" as const, hint };
    });
  }

  const late = [...chosen.keys()].flatMap((name) => {
    const all = byName.get(name) ?? [];
    const refused = all.filter((use) => found?.some((finding) => isRefusedBy(finding, use)));
    const effect = refused.length > 0 ? "no sample fits, so the object is left out" : `as ${samples(chosen)(name)}`;
    const what = name.startsWith("-") ? "a token" : formatPlaceholder(name);
    return (refused.length > 0 ? refused : all.slice(0, 1)).map(({ object }) => `${what} in ${object} (${effect})`);
  });
  const taken = Object.fromEntries([...chosen.keys()].map((name) => [name, samples(chosen)(name) ?? ""]));
  return { ...result, findings, late: [...late, ...unread], placeholders: names, samples: taken };
}

const isRefusedBy = (finding: Finding, { object, field }: Use): boolean =>
  isOfForm(finding) && object === finding.name && field === finding.field;

/** A Service's missing port is the same finding whatever the Service's name and namespace are. */
const findingKey = (finding: Finding): string => contentOf(finding).replace(/\S+(?= has no port )/, "");

/** A Secret or ConfigMap whose data are filled in later is treated as if it were outside of the app. */
function withoutLateData({ rendered, options }: Input) {
  const late = rendered.filter(({ object }) => hasLateData(object));
  const others = [...new Set(rendered).difference(new Set(late))];
  const existing = late.map((each) => ({
    ...each.object.metadata,
    kind: each.object.kind,
    namespace: namespaceOf(each),
  }));
  const readers = late.length === 0 ? [] : others.filter(({ object }) => isOfGatewayApi(object));
  const named = new Set(readers.flatMap(({ object }) => entriesIn(object).map(({ value }) => textAt(value, "name"))));
  return {
    input: { rendered: others, options: { ...options, existing: [...(options.existing ?? []), ...existing] } },
    unread: late.filter(({ object }) => named.has(object.metadata.name)).map((each) => `the data of ${idOf(each)}`),
  };
}
