// Resolves YAML's plain (unquoted) scalars as kubectl does (sigs.k8s.io/yaml, which reads YAML 1.1 as Go does): `yes`
// and `on` are true, `0120` is 80, `0o17` is 15, `1_000` is 1000; `12:30:45` and dates are text.

const words: ReadonlyMap<string, null | boolean> = new Map<string, null | boolean>([
  ...["", "~", "null", "Null", "NULL"].map((word) => [word, null] as const),
  ...["y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "true", "True", "TRUE"].map((word) => [word, true] as const),
  ...["n", "N", "no", "No", "NO", "off", "Off", "OFF", "false", "False", "FALSE"].map((word) => [word, false] as const),
]);

/** Numbers that JSON does not have. kubectl rejects them; `readYaml` does so too, and reports where they are. */
const beyondJson: ReadonlyMap<string, number> = new Map([
  ...[".nan", ".NaN", ".NAN"].map((word) => [word, Number.NaN] as const),
  ...[".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF"].map((word) => [word, Number.POSITIVE_INFINITY] as const),
  ...["-.inf", "-.Inf", "-.INF"].map((word) => [word, Number.NEGATIVE_INFINITY] as const),
]);

const integer = /^([-+]?)(?:0x([0-9a-f_]+)|0b([01_]+)|0o([0-7_]+)|0([0-7]+)|([1-9][0-9]*|0))$/i;
const real = /^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)(e[-+]?[0-9]+)?$/i;

/** The number that an unquoted word stands for; undefined if it is text. */
export function numberOf(source: string): number | undefined {
  const word = beyondJson.get(source);
  if (word !== undefined) return word;
  // In a word that begins with a point, underscores make it text.
  const digits = source.startsWith(".") ? source : /^[-+0-9]/.test(source) ? source.replaceAll("_", "") : "";
  const parts = integer.exec(digits);
  if (parts !== null) {
    const [, sign, hex, binary, octal, oldOctal, decimal] = parts;
    const size = decimal ?? (hex && `0x${hex}`) ?? (binary && `0b${binary}`) ?? `0o${octal ?? oldOctal}`;
    const value = Number(size);
    return sign === "-" && value !== 0 ? -value : value;
  }
  if (!real.test(digits)) return undefined;
  const value = Number(digits);
  // Go treats a number that is out of range as text.
  return Number.isFinite(value) ? value : undefined;
}

export const wordOf = (source: string): null | boolean | undefined => words.get(source);

export type Scalar = null | boolean | number | string;

/**
 * Matches the words that may mean something other than text. All others are text, which saves the lookup for most
 * values.
 */
const mayMeanMore = /^(?:[-+.0-9~yYnNtTfFoO]|$)/;

/** The value of an unquoted word without a tag. */
export function plainValue(source: string): Scalar {
  if (!mayMeanMore.test(source)) return source;
  const word = wordOf(source);
  return word === undefined ? (numberOf(source) ?? source) : word;
}

const standard = "tag:yaml.org,2002:";

/** The value of a scalar with a tag; undefined if they do not match. Unknown tags make it text. */
export function taggedValue(rawTag: string, source: string): Scalar | undefined {
  const tag = rawTag.startsWith("!!") ? standard + rawTag.slice(2) : rawTag.replace(/^!<(.*)>$/, "$1");
  const value = plainValue(source);
  switch (tag) {
    case `${standard}null`:
      return value === null ? null : undefined;
    case `${standard}bool`:
      return typeof value === "boolean" ? value : undefined;
    case `${standard}int`:
      return Number.isInteger(value) ? value : undefined;
    case `${standard}float`:
      return typeof value === "number" ? value : undefined;
    case `${standard}timestamp`:
      return /^\d{4}-\d/.test(source) ? source : undefined;
    case `${standard}binary`:
      return Buffer.from(source, "base64").toString("utf8");
    default:
      return source;
  }
}
