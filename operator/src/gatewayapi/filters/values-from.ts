// Implements `valuesFrom`, which fills fields of a filter's or an extension's config from Secrets and ConfigMaps.
import { isUtf8 } from "node:buffer";
import type { ValueFrom } from "@gatewright/crd-types/config/v1";
import { canonicalConfigJson, configSizeProblem } from "../../core/ir/index.ts";
import { fillField, stepsOfField } from "../../core/lib/index.ts";
import { type FormProblem, isBytesFieldPath, type ValueReader } from "../../filters/index.ts";

type JsonTree = { [key: string]: unknown };

/** Fills in the fields of `valuesFrom`, and creates their missing parents. */
export function fillValuesFrom(
  config: Readonly<Record<string, unknown>>,
  valuesFrom: readonly ValueFrom[],
  values: ValueReader,
): { readonly config: unknown } | { readonly field: string; readonly message: string } {
  const copy: JsonTree = structuredClone(config);
  for (const [index, source] of valuesFrom.entries()) {
    const at = `spec.valuesFrom[${index}]`;
    const [steps, text] = [stepsOfField(source.field), values.text(source, at)];
    // JSON encodes bytes as base64. An entry that is in base64 already stays as it is.
    const isRaw = /[^\w\s+/=-]/.test(text) && isBytesFieldPath(copy, steps);
    const message = fillField(copy, "typedConfig", steps, isRaw ? values.text(source, at, "base64") : text);
    if (message !== undefined) return { field: `${at}.field`, message: `${source.field} ${message}` };
  }
  return { config: copy };
}

/**
 * Fills in the parameters of a script, a plugin or a module, whose field has this `name`. A grant lets a filter use a
 * Secret, but code could hand it to its author, so code reads only its own namespace.
 */
export function fillValuesForCode(
  name: string,
  config: Readonly<Record<string, unknown>> = {},
  valuesFrom: readonly ValueFrom[],
  values: Pick<ValueReader, "text" | "reject">,
): { readonly config: JsonTree } | FormProblem {
  const copy: JsonTree = structuredClone(config);
  for (const [index, source] of valuesFrom.entries()) {
    const at = `spec.valuesFrom[${index}]`;
    if (source.namespace !== undefined)
      return { field: `${at}.namespace`, message: "must be omitted: code can read values only from its own namespace" };
    const text = values.text(source, at);
    // Decoding replaces invalid bytes, which would turn a random key into another, weaker one.
    if (text.includes("\uFFFD") && !isUtf8(Buffer.from(values.text(source, at, "base64"), "base64")))
      values.reject?.(
        at,
        `entry ${JSON.stringify(source.key)} is not UTF-8 text: encode binary data for code in base64`,
      );
    // An unset variable makes such a Secret, and a request with an empty header would then have the right key.
    if (text === "" && source.kind !== "ConfigMap") values.reject?.(at, `entry ${JSON.stringify(source.key)} is empty`);
    const message = fillField(copy, name, stepsOfField(source.field), text);
    if (message !== undefined) return { field: `${at}.field`, message: `${source.field} ${message}` };
  }
  return configSizeProblem(canonicalConfigJson(copy), `spec.${name}`) ?? { config: copy };
}

/**
 * Whether a problem at `problemField` may be caused by a value from `valuesFrom`: it is the filled field, lies below
 * it, or is the message that contains it.
 */
export function isOfFilledField({ field }: ValueFrom, problemField: string): boolean {
  const filled = pathSegmentsOf(`spec.typedConfig.${field}`);
  const steps = pathSegmentsOf(problemField);
  return steps.length >= filled.length - 1 && filled.every((step, index) => (steps[index] ?? step) === step);
}

const pathSegmentsOf = (path: string): readonly string[] => path.match(/[^.[\]"]+/g) ?? [];

/** Keeps the values of Secrets out of a problem's message, which ends up in statuses and logs. */
export function redactSecretMessage(valuesFrom: readonly ValueFrom[], field: string, message: string): string {
  const source = valuesFrom.find((each) => (each.kind ?? "Secret") === "Secret" && isOfFilledField(each, field));
  return source === undefined
    ? message
    : `is invalid with entry ${JSON.stringify(source.key)} of Secret ${source.name}, whose value is not shown; check it for a trailing line break, and write %% for a percent sign in a header`;
}
