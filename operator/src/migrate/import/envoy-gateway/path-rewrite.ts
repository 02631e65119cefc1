// Envoy Gateway replaces the part of a path that a pattern matches. `pathRewrite` replaces the whole path, by a
// replacement that begins with a slash.
import { regexTokens } from "../../../core/regex/index.ts";

const maxGroups = 9;
const isQuantifier = (token = ""): boolean => /^[*+?{]/.test(token);

/** The indexes of the tokens that open a capturing group. */
const capturingGroupIndexes = (tokens: readonly string[]): readonly number[] =>
  tokens.flatMap((token, index) => ((token === "(" ? tokens[index + 1] !== "?" : /^\(\?P?</.test(token)) ? index : []));

/** Moves the slash out of a group such as `(/.*)` if the substitution begins with that group. */
function withLeadingSlash(tokens: readonly string[], substitution: string): readonly [readonly string[], string] {
  const digit = /^\\([1-9])/.exec(substitution)?.[1];
  const start = capturingGroupIndexes(tokens)[Number(digit) - 1];
  if (start === undefined) return [tokens, substitution];
  const end = tokens.indexOf(")", start);
  const isOutermost =
    tokens.slice(0, start).reduce((depth, each) => depth + Number(each.startsWith("(")) - Number(each === ")"), 0) ===
    0;
  const isSimple = isOutermost && !tokens.slice(start + 1, end).some((each) => /^[(|]/.test(each));
  if (!isSimple || tokens[start + 1] !== "/" || isQuantifier(tokens[start + 2]) || isQuantifier(tokens[end + 1]))
    return [tokens, substitution];
  return [tokens.toSpliced(start, 2, "/", "("), substitution.replaceAll(`\\${digit}`, `/\\${digit}`)];
}

/** A `pathRewrite` that replaces the first match as Envoy Gateway does. Undefined if there is none. */
export function wholePathRewrite(sourcePattern: string, sourceSubstitution: string) {
  const [tokens, substitution] = withLeadingSlash(regexTokens(sourcePattern), sourceSubstitution);
  let depth = 0;
  for (const token of tokens) {
    if (token === "|" && depth === 0) return undefined;
    depth += Number(token.startsWith("(")) - Number(token === ")");
  }
  const pattern = tokens.join("");
  const isAtStart = /^(\^|\(?\.\*)/.test(pattern);
  const isSlash = tokens[0] === "/";
  if (!isAtStart && (!/^[\w/]/.test(pattern) || isQuantifier(tokens[1]))) return undefined;
  if (((isAtStart || isSlash) && !substitution.startsWith("/")) || substitution.includes("\\0")) return undefined;
  // A new first group keeps what comes before the match, and a new last group what follows it.
  const addedLeadingGroups = isAtStart ? 0 : 1;
  const hasRest = tokens.at(-1) !== "$" && !/(^|[^\\])\.\*\)?$/.test(pattern);
  const lastGroupNumber = capturingGroupIndexes(tokens).length + addedLeadingGroups + Number(hasRest);
  if (lastGroupNumber > maxGroups) return undefined;
  const replaced = substitution.replaceAll(/\\(\d)|\\(\\)|\$/g, (_, digit?: string, backslash?: string) =>
    digit === undefined ? (backslash ?? "$$") : `$${Number(digit) + addedLeadingGroups}`,
  );
  const [head, start] = isAtStart
    ? [pattern, replaced]
    : isSlash
      ? [`^/((?:[^/]*/)*?)${pattern.slice(1)}`, `/$1${replaced.slice(1)}`]
      : [`^/(.*?)${pattern}`, `/$1${replaced}`];
  return hasRest
    ? { pattern: `${head}(.*)`, replacement: `${start}$${lastGroupNumber}` }
    : { pattern: head, replacement: start };
}
