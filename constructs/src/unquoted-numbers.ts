// Finds the strings that cdk8s writes without quotes although kubectl reads them as numbers, such as `0o17`.
import { Yaml } from "cdk8s";

type Path = readonly (string | number)[];

const number = /^[-+]?(0x[0-9a-f]+|0b[01]+|0o[0-7]+|(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?)$/i;

function isMisread(text: string): boolean {
  const digits = /^[-+\d]/.test(text) ? text.replaceAll("_", "") : text;
  // kubectl takes a number that is out of range as text.
  return number.test(digits) && Math.abs(Number(digits)) !== Infinity && Yaml.stringify(text) === `${text}\n`;
}

/** The paths of the strings and keys that cdk8s writes without quotes, and kubectl reads as numbers. */
export function unquotedNumbersIn(value: unknown, path: Path = []): readonly Path[] {
  if (typeof value === "string") return isMisread(value) ? [path] : [];
  if (typeof value !== "object" || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((item, index) => unquotedNumbersIn(item, [...path, index]));
  return Object.entries(value).flatMap(([key, inner]) =>
    isMisread(key) ? [[...path, key]] : unquotedNumbersIn(inner, [...path, key]),
  );
}

/** The message omits the string, which may be a secret. */
export const unquotedNumberMessage =
  "cdk8s writes this string without quotes, and kubectl reads it as a number; change the string, or quote it in the output";
