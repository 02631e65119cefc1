// Validates a string's length, pattern and format against a CRD's OpenAPI schema, with the API server's messages.
import { formatOf, heededFormat } from "./formats.ts";

import { reportInvalid, reportTooLong, reportType, type Validator } from "./problem.ts";
import { matcherOf } from "./pattern.ts";
import type { Schema } from "./schema.ts";

export function compileString(schema: Schema): Validator | undefined {
  const { minLength = 0, maxLength = Number.POSITIVE_INFINITY, pattern = "" } = schema;
  const matcher = pattern === "" ? undefined : matcherOf(pattern);
  const formatName = heededFormat(schema) ?? "";
  const format = formatOf(formatName);
  if (minLength === 0 && maxLength === Number.POSITIVE_INFINITY && matcher === undefined && format === undefined)
    return undefined;

  return (value, findings) => {
    if (typeof value !== "string") return;
    // Checking the length first also bounds the cost of the pattern.
    if (isLongerThan(value, maxLength)) reportTooLong(findings, maxLength);
    else if (minLength > 0 && !isLongerThan(value, minLength - 1))
      reportInvalid(findings, value, `should be at least ${minLength} chars long`);
    else if (matcher !== undefined && !matcher.test(value)) reportInvalid(findings, value, `should match '${pattern}'`);
    if (format !== undefined && !format(value)) reportType(findings, formatName, value);
  };
}

/** Counts the characters only if the length in UTF-16 units leaves doubt. */
function isLongerThan(text: string, max: number): boolean {
  if (text.length <= max) return false;
  if (text.length > 2 * max) return true;
  let count = 0;
  for (let index = 0; index < text.length; index++) {
    if ((text.codePointAt(index) ?? 0) > 0xffff) index++;
    count++;
  }
  return count > max;
}
