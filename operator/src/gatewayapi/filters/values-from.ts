import type { ValueFrom } from "@gatewright/crd-types/config/v1";
import { leadsToBytes, type ValueReader } from "../../filters/index.ts";

type Tree = { [key: string]: unknown };

/** Fills in the fields of `valuesFrom`, and creates their missing parents. */
export function withValues(
  config: Readonly<Record<string, unknown>>,
  valuesFrom: readonly ValueFrom[],
  values: ValueReader,
): { readonly config: unknown } | { readonly field: string; readonly message: string } {
  const copy: Tree = structuredClone(config);
  for (const [index, source] of valuesFrom.entries()) {
    const at = `spec.valuesFrom[${index}]`;
    const [steps, text] = [stepsOf(source.field), values.text(source, at)];
    // JSON has bytes in base64. An entry that is in base64 already stays as it is.
    const isRaw = /[^\w\s+/=-]/.test(text) && leadsToBytes(copy, steps);
    const message = fill(copy, steps, isRaw ? values.text(source, at, "base64") : text);
    if (message !== undefined) return { field: `${at}.field`, message: `${source.field} ${message}` };
  }
  return { config: copy };
}

/**
 * Whether a problem at `place` may be caused by a value from `valuesFrom`: the place is the filled field, lies below
 * it, or is the message that contains it.
 */
export function isOfFilledField({ field }: ValueFrom, place: string): boolean {
  const filled = namesOf(`spec.typedConfig.${field}`);
  const steps = namesOf(place);
  return steps.length >= filled.length - 1 && filled.every((step, index) => (steps[index] ?? step) === step);
}

const namesOf = (path: string): readonly string[] => path.match(/[^.[\]"]+/g) ?? [];

/**
 * Keeps the values of Secrets out of a problem's message, which may quote the value that it is about, and ends up in
 * statuses and logs.
 */
export function withoutSecrets(valuesFrom: readonly ValueFrom[], field: string, message: string): string {
  const source = valuesFrom.find((each) => (each.kind ?? "Secret") === "Secret" && isOfFilledField(each, field));
  return source === undefined
    ? message
    : `is invalid with entry ${JSON.stringify(source.key)} of Secret ${source.name}, which is not shown; look for a line break at its end, and write %% for a percent sign in a header`;
}

/** Splits a path into steps: `a.b[0].c` gives `a`, `b`, 0 and `c`. */
const stepsOf = (path: string): readonly (string | number)[] =>
  [...path.matchAll(/[^.[\]]+/g)].map(([step], index) => (index > 0 && /^\d+$/.test(step) ? Number(step) : step));

function fill(root: Tree, steps: readonly (string | number)[], value: string): string | undefined {
  let here: unknown = root;
  for (const [index, step] of steps.entries()) {
    if (typeof step === "string" && ["__proto__", "constructor", "prototype"].includes(step)) return "is no field";
    if (typeof here !== "object" || here === null || Array.isArray(here) !== (typeof step === "number"))
      return `does not fit typedConfig: ${steps.slice(0, index).join(".")} is something else`;
    if (typeof step === "number" && Array.isArray(here) && step > here.length) return "leaves entries out";
    const present: unknown = Reflect.get(here, step);
    if (index === steps.length - 1) {
      if (present !== undefined) return "has a value in typedConfig, too";
      Reflect.set(here, step, value);
      return undefined;
    }
    const next = present ?? (typeof steps[index + 1] === "number" ? [] : {});
    if (present === undefined) Reflect.set(here, step, next);
    here = next;
  }
  return "is no field";
}
