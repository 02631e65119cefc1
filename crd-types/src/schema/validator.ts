// Compiles a CRD's OpenAPI schema to a function that validates a value as the API server does.
import { compileArray } from "./arrays.ts";
import { compileComposition } from "./composition.ts";
import { compileEmbedded } from "./embedded.ts";
import { heededFormat } from "./formats.ts";
import { canonicalJson } from "./go-text.ts";
import { compileNumber } from "./numbers.ts";
import { compileObject } from "./objects.ts";
import { type Findings, reportType, reportUnsupported, type Validator } from "./problem.ts";
import type { Schema } from "./schema.ts";
import { compileString } from "./strings.ts";
import { type JsonType, typeOf } from "./types.ts";

/** Compiling costs a thousand times as much as validating. */
export function compileValidator(schema: Schema): Validator {
  const types = expectedTypes(schema);
  const checks: Readonly<Partial<Record<JsonType, Validator | undefined>>> = {
    string: compileString(schema),
    integer: compileNumber(schema),
    number: compileNumber(schema),
    array: compileArray(schema, compileValidator),
    object: joined(compileObject(schema, compileValidator), compileEmbedded(schema)),
  };
  const checkComposition = compileComposition(schema, compileValidator);
  const checkEnum = compileEnum(schema);

  return (value, findings) => {
    const problemsBefore = findings.problems.length;
    const type = typeOf(value);
    if (type === "null") {
      if (types.length > 0 && schema.nullable !== true) reportType(findings, types.join(","), "null");
      checkEnum?.(value, findings);
      return;
    }
    if (types.length > 0 && !accepts(types, type)) reportMismatch(schema, types, type, findings);
    checkComposition?.(value, findings);
    checks[type]?.(value, findings);
    checkEnum?.(value, findings);
    if (findings.problems.length === problemsBefore) findings.matches++;
  };
}

function expectedTypes(schema: Schema): readonly string[] {
  if (schema["x-kubernetes-int-or-string"] === true) return ["integer", "string"];
  return schema.type === undefined ? [] : [schema.type];
}

const accepts = (types: readonly string[], type: JsonType): boolean =>
  types.includes(type) || (type === "integer" && types.includes("number"));

/**
 * Reports a value of the wrong type. As in the API server, the message names the schema's format instead of its type if
 * there is a format and the value is neither a string nor a list.
 */
function reportMismatch(schema: Schema, types: readonly string[], type: JsonType, findings: Findings): void {
  const isScalar = type !== "string" && type !== "array";
  const foundFormat = type === "integer" ? "int64" : type === "number" ? "float64" : "";
  const format = heededFormat(schema);
  // kube-openapi accepts a list for a string with a format. We treat that as a bug and reject it.
  if (isScalar && format !== undefined) reportType(findings, format, foundFormat);
  else reportType(findings, types.join(","), type);
}

function compileEnum(schema: Schema): Validator | undefined {
  const allowed = schema.enum;
  if (allowed === undefined || allowed.length === 0) return undefined;
  const texts = new Set(allowed.filter((one) => one !== null).map(canonicalJson));
  const strings = new Set(allowed.filter((one) => typeof one === "string"));
  return (value, findings) => {
    const isAllowed = typeof value === "string" ? strings.has(value) : texts.has(canonicalJson(value));
    if (!isAllowed) reportUnsupported(findings, value, allowed);
  };
}

function joined(...validators: readonly (Validator | undefined)[]): Validator | undefined {
  const present = validators.filter((validator) => validator !== undefined);
  if (present.length < 2) return present[0];
  return (value, findings) => {
    for (const validator of present) validator(value, findings);
  };
}
