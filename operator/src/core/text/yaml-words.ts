// Resolves YAML's plain (unquoted) scalars as kubectl does (sigs.k8s.io/yaml, which reads YAML 1.1 as Go does): `yes`
// and `on` are true, `0120` is 80, `0o17` is 15, `1_000` is 1000; `12:30:45` and dates are text.

const keywordValues: ReadonlyMap<string, null | boolean> = new Map<string, null | boolean>([
  ...["", "~", "null", "Null", "NULL"].map((word) => [word, null] as const),
  ...["y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "true", "True", "TRUE"].map((word) => [word, true] as const),
  ...["n", "N", "no", "No", "NO", "off", "Off", "OFF", "false", "False", "FALSE"].map((word) => [word, false] as const),
]);

/** Numbers that JSON does not have. kubectl rejects them; `readYaml` does so too, and reports where they are. */
const nonFiniteNumbers: ReadonlyMap<string, number> = new Map([
  ...[".nan", ".NaN", ".NAN"].map((word) => [word, Number.NaN] as const),
  ...[".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF"].map((word) => [word, Number.POSITIVE_INFINITY] as const),
  ...["-.inf", "-.Inf", "-.INF"].map((word) => [word, Number.NEGATIVE_INFINITY] as const),
]);

const integer = /^([-+]?)(?:0x([0-9a-f_]+)|0b([01_]+)|0o([0-7_]+)|0([0-7]+)|([1-9][0-9]*|0))$/i;
const real = /^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)(e[-+]?[0-9]+)?$/i;

/** The number that an unquoted word stands for; undefined if it is text. */
function parseYamlNumber(source: string): number | undefined {
  const word = nonFiniteNumbers.get(source);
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

const yamlKeywordValueOf = (source: string): null | boolean | undefined => keywordValues.get(source);

export type Scalar = null | boolean | number | string;

/**
 * Matches the words that may mean something other than text. All others are text, which saves the lookup for most
 * values.
 */
const mayBeNonStringPattern = /^(?:[-+.0-9~yYnNtTfFoO]|$)/;

/** The value of an unquoted word without a tag. */
export function resolvePlainScalar(source: string): Scalar {
  if (!mayBeNonStringPattern.test(source)) return source;
  const word = yamlKeywordValueOf(source);
  return word === undefined ? (parseYamlNumber(source) ?? source) : word;
}

const standardTagPrefix = "tag:yaml.org,2002:";

/** The value of a scalar with a tag; undefined if they do not match. Unknown tags make it text. */
export function resolveTaggedScalar(rawTag: string, source: string): Scalar | undefined {
  const tag = rawTag.startsWith("!!") ? standardTagPrefix + rawTag.slice(2) : rawTag.replace(/^!<(.*)>$/, "$1");
  const value = resolvePlainScalar(source);
  switch (tag) {
    case `${standardTagPrefix}null`:
      return value === null ? null : undefined;
    case `${standardTagPrefix}bool`:
      return typeof value === "boolean" ? value : undefined;
    case `${standardTagPrefix}int`:
      return Number.isInteger(value) ? value : undefined;
    case `${standardTagPrefix}float`:
      return typeof value === "number" ? value : undefined;
    case `${standardTagPrefix}timestamp`:
      return /^\d{4}-\d/.test(source) ? source : undefined;
    case `${standardTagPrefix}binary`:
      return Buffer.from(source, "base64").toString("utf8");
    default:
      return source;
  }
}
