// Values that a tool fills in after synthesis: Flux's `${NAME}`, and the tokens of the AWS CDK and of CDKTF. The checks
// get a sample in place of each, so that they can judge the rest of its object.
import { checkObjects, type Finding } from "@gatewright/check";
import { entriesIn, isFields, isWithin, textAt } from "./json.ts";
import { contentOf, idOf, type Input, namespaceOf, placeOf, type Rendered } from "./rendered.ts";

type Value = string | number | boolean;
type Values = (name: string, fallback?: string) => Value | undefined;

/**
 * Flux writes `$${NAME}` for the text `${NAME}`. The groups are the name, and the default of `${NAME:=default}`. A string
 * function, as in `${NAME,,}`, is part of the name, because its result is another value.
 */
const placeholder =
  /(?<!\$)(?:\$|#(?=\{\w*Token\[))\{(\w*Token\[[^\]]*\]|[A-Za-z_]\w*(?:(?!:[-=])[:^,#%/][^{}]*(?=\}))?)(?::?[-=]([^{}]*))?\}/g;

/** The CDKs encode a token for a number as a huge negative one. */
const isToken = (value: unknown): value is number => typeof value === "number" && value < -1e280;

const namesIn = (value: unknown): readonly string[] => {
  if (isToken(value)) return [String(value)];
  return typeof value === "string" ? [...value.matchAll(placeholder)].map(([, name = ""]) => name) : [];
};

const isOnlyPlaceholder = (text: string): boolean => namesIn(text).length === 1 && text.replace(placeholder, "") === "";

function fillText(text: string, values: Values): Value {
  const [match] = text.matchAll(placeholder);
  if (match !== undefined && isOnlyPlaceholder(text)) return values(match[1] ?? "", match[2]) ?? text;
  return text.replace(placeholder, (whole, name: string, fallback?: string) => String(values(name, fallback) ?? whole));
}

function fill(value: unknown, values: Values): unknown {
  if (typeof value === "string") return fillText(value, values);
  if (isToken(value)) return values(String(value)) ?? value;
  if (Array.isArray(value)) return value.map((item) => fill(item, values));
  if (!isFields(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [fillText(key, values), fill(inner, values)]));
}

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only the values of placeholders change.
const filled = <Whole>(whole: Whole, values: Values) => fill(whole, values) as Whole;

const fillInput = ({ rendered, options }: Input, values: Values): Input => ({
  rendered: rendered.map(({ name, object }) => ({ name, object: filled(object, values) })),
  options: filled(options, values),
});

const isOfGatewayApi = ({ object }: Rendered): boolean => /gateway|aether|istio/.test(object.apiVersion);

/** Fills in the values that the app has given, and the defaults of placeholders. */
export function withValues({ rendered, options }: Input, given: Readonly<Record<string, Value>> = {}): Input {
  const valuesFor =
    (each?: Rendered): Values =>
    (name, fallback) => {
      if (Object.hasOwn(given, name) && given[name] !== undefined) return given[name];
      if (fallback === undefined || !/^(0|[1-9]\d*|true|false)$/.test(fallback)) return fallback;
      // Flux parses the YAML after it has filled it. In other kinds, such a text may as well be meant for a shell.
      return each === undefined || isOfGatewayApi(each) || each.object.kind === "Service"
        ? JSON.parse(fallback)
        : undefined;
    };
  return {
    rendered: rendered.map((each) => ({ name: each.name, object: filled(each.object, valuesFor(each)) })),
    options: filled(options, valuesFor()),
  };
}

/** The forms that the API's fields have, the most common first. Each gives different samples for different numbers. */
const forms: readonly ((number: number) => Value)[] = [
  (number) => `late-${number}`,
  (number) => number,
  (number) => `/late-${number}`,
  (number) => `https://late-${number}.example`,
  (number) => `${number}s`,
  (number) => `198.18.${number % 256}.0/24`,
  (number) => `198.18.${number % 256}.1`,
  (number) => 400 + number,
  () => true,
  // For a duration that must be longer or shorter than another.
  (number) => `${number}h`,
  (number) => `${number}ms`,
  () => "0s",
];

/** The rules that judge the form of a single value. */
const isOfForm = ({ severity, rule }: Finding): boolean =>
  severity === "error" && ["schema", "cel", "metadata", "builtin", "envoy"].includes(rule);

type Use = { readonly name: string; readonly object: string; readonly field: string; readonly isWhole: boolean };

const usesIn = ({ name: object, object: manifest }: Rendered): readonly Use[] =>
  entriesIn(manifest).flatMap(({ field, key, value }) =>
    [...namesIn(key), ...namesIn(value)].map((name) => ({
      name,
      object,
      field,
      isWhole: typeof value !== "string" || isOnlyPlaceholder(value),
    })),
  );

export type Sampled = Input & {
  /** The findings that hold whatever the values are. */
  readonly findings: () => readonly Finding[];
  /** Each late value that keeps something from being checked, with the text that takes its place. */
  readonly late: readonly string[];
  /** The names of all placeholders, in the order that decides their samples. */
  readonly placeholders: readonly string[];
};

/**
 * Replaces the placeholders that the checks object to. Others stay, since text such as a script may have them too.
 * With the `placeholders` of other objects as `order`, each placeholder gets the sample that it has there.
 */
export function withSamples(given: Input, order: readonly string[] = []): Sampled {
  const { input, unread } = withoutLateData(given);
  const uses = input.rendered.flatMap(usesIn);
  const byName = Map.groupBy(uses, ({ name }) => name);
  const names = [...new Set([...order, ...byName.keys()])];
  /** The index of each value's form. */
  const chosen = new Map<string, number>();
  /** Gives the values that are `varied` another sample of their form. */
  const samples =
    (varied: readonly string[] = []) =>
    (name: string) =>
      forms[chosen.get(name) ?? -1]?.(1 + names.indexOf(name) + (varied.includes(name) ? names.length : 0));
  const check = (varied?: readonly string[]) => {
    const { rendered, options } = fillInput(input, samples(varied));
    return checkObjects(rendered, options);
  };
  let found = uses.length === 0 ? undefined : check();
  /** For each value and form: the length of the closest field with an error. The shorter, the likelier another cause. */
  const misfits = new Map(names.map((name) => [name, new Map<number, number>()]));
  while (found !== undefined) {
    const before = JSON.stringify([...chosen]);
    for (const [name, tried] of misfits) {
      const form = chosen.get(name) ?? -1;
      const misfit = misfitOf(byName.get(name) ?? [], found, form === -1);
      if (tried.size > forms.length) continue;
      tried.set(form, misfit);
      if (misfit === -1) continue;
      const [[best] = [0]] = [...tried].filter(([each]) => each !== -1).toSorted(([, one], [, other]) => one - other);
      chosen.set(name, form + 1 < forms.length ? form + 1 : best);
    }
    if (JSON.stringify([...chosen]) === before) break;
    found = check();
  }

  const result = fillInput(input, samples());

  /** Checks with other samples. A value keeps its own if the other is invalid, which would hide all else of its object. */
  function checkVaried(first: readonly Finding[], varied: readonly string[]): ReadonlySet<string> {
    const second = check(varied);
    const known = new Set(first.map(placeOf));
    const added = second.filter((finding) => !known.has(placeOf(finding)));
    const fitting = varied.filter((name) => misfitOf(byName.get(name) ?? [], added, false) === -1);
    return fitting.length < varied.length ? checkVaried(first, fitting) : new Set(second.map(gistOf));
  }

  function findings(): readonly Finding[] {
    const first = (found ??= check());
    if (chosen.size === 0 || first.length === 0) return first;
    // A finding that quotes a sample is about the sample, and reads differently for another one.
    const second = checkVaried(first, [...chosen.keys()]);
    const sampled = uses.filter(({ name }) => chosen.has(name));
    // A late port may turn out to be the one that a reference names.
    const ported = new Set(
      sampled.filter(({ field }) => /^spec\.ports\[\d+\]\.port$/.test(field)).map(({ object }) => object),
    );
    const lacks = result.rendered.filter(({ name }) => ported.has(name)).map((each) => `${idOf(each)} has no port `);
    return first.flatMap((finding) => {
      if (lacks.some((text) => finding.message.includes(text))) return [];
      const own = sampled.filter((use) => isRefusedBy(finding, use));
      if (own.length === 0 && second.has(gistOf(finding))) return finding;
      // An error of form leaves its object out. Where that is due to a whole placeholder, the note says so.
      if (!isOfForm(finding) || (own.length > 0 && own.every(({ isWhole }) => isWhole))) return [];
      const hint = "no sample for the placeholder fits; if the text is right, give its value in the setting `values`";
      return { ...finding, severity: "warning" as const, hint };
    });
  }

  const late = [...chosen.keys()].flatMap((name) => {
    const all = byName.get(name) ?? [];
    const refused = all.filter((use) => found?.some((finding) => isRefusedBy(finding, use)));
    const effect = refused.length > 0 ? "no sample fits, so the object is left out" : `as ${samples()(name)}`;
    const what = name.startsWith("-") ? "a token" : `\${${name}}`;
    return (refused.length > 0 ? refused : all.slice(0, 1)).map(({ object }) => `${what} in ${object} (${effect})`);
  });
  return { ...result, findings, late: [...late, ...unread], placeholders: names };
}

const isRefusedBy = (finding: Finding, { object, field }: Use): boolean =>
  isOfForm(finding) && object === finding.name && field === finding.field;

/** A Service lacks a port whatever its name and namespace are. */
const gistOf = (finding: Finding): string => contentOf(finding).replace(/\S+(?= has no port )/, "");

function misfitOf(uses: readonly Use[], findings: readonly Finding[], isUnfilled: boolean): number {
  const own = findings.filter((finding) =>
    uses.some(
      ({ name, object, field }) =>
        (isOfForm(finding) && object === finding.name && isWithin(field, finding.field)) ||
        (isUnfilled && finding.message.includes(`{${name}`)),
    ),
  );
  return Math.max(-1, ...own.map(({ field }) => field.length));
}

/** No sample fits a key or a list of users. So a Secret or ConfigMap with late data counts as one outside of the app. */
function withoutLateData({ rendered, options }: Input) {
  const hasLateData = (each: Rendered) =>
    each.object.apiVersion === "v1" &&
    usesIn(each).some(
      ({ field, isWhole }) =>
        /^(data|stringData|binaryData)\./.test(field) &&
        (each.object.kind === "Secret" || (each.object.kind === "ConfigMap" && isWhole)),
    );
  const late = rendered.filter(hasLateData);
  const others = rendered.filter((each) => !late.includes(each));
  const existing = late.map((each) => ({
    ...each.object.metadata,
    kind: each.object.kind,
    namespace: namespaceOf(each),
  }));
  const readers = late.length === 0 ? [] : others.filter(isOfGatewayApi);
  const named = new Set(readers.flatMap(({ object }) => entriesIn(object).map(({ value }) => textAt(value, "name"))));
  return {
    input: { rendered: others, options: { ...options, existing: [...(options.existing ?? []), ...existing] } },
    unread: late.filter(({ object }) => named.has(object.metadata.name)).map((each) => `the data of ${idOf(each)}`),
  };
}
