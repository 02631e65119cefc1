/** A token of RE2's syntax: a quotation, an escape, a character class, the name of a group, or a single character. */
const tokenPattern =
  /\\Q[^]*?(?:\\E|$)|\\[xpP]\{[^}\\]*\}|\\x[0-9a-fA-F]{2}|\\[pP]\w|\\[0-7]{1,3}|\\[^]|\[\^?\]?(?:\[:\^?[a-z]+:\]|\\[^]|[^\]\\])*\]|\(\?P?<[^>]*>|%[0-9a-fA-F]{2}(?![*+?{])|[^]/g;

/**
 * Embeds a valid regex in a larger one so that it still matches the same: closes its quotations, removes the names of
 * its groups, which may not be unique, and its anchors.
 */
export function embedRegex(expression: string): string {
  const inner = expression.replaceAll(tokenPattern, (text) => {
    if (text.startsWith(String.raw`\Q`)) return text.endsWith(String.raw`\E`) ? text : `${text}${String.raw`\E`}`;
    if (text.startsWith("(?P<") || text.startsWith("(?<")) return "(";
    return anchors.has(text) ? "(?:)" : text;
  });
  return `(?:${inner})`;
}

const anchors: ReadonlySet<string> = new Set(["^", "$", String.raw`\A`, String.raw`\z`]);

/** Replaces each percent-encoded literal character of a regex, as in `/caf%C3%A9/.*`. */
export const mapPercentEscapes = (expression: string, map: (encoded: string) => string): string =>
  expression.replaceAll(tokenPattern, (text) => (text.length === 3 && text.startsWith("%") ? map(text) : text));

export const regexTokens = (expression: string): readonly string[] => expression.match(tokenPattern) ?? [];

/** A literal prefix of every match of the regex. It need not be the longest one. */
export function literalPrefix(expression: string): string {
  let depth = 0;
  for (const token of regexTokens(expression)) {
    if (token === "|" && depth === 0) return "";
    depth += Number(token.startsWith("(")) - Number(token === ")");
  }
  return /^\^?([\w/-]*)(?![*?{])/.exec(expression)?.[1] ?? "";
}

/** A pattern that matches `text` and nothing else. */
export const escapeRegex = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
