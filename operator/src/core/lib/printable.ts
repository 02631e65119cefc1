/**
 * Characters that terminals or CI systems interpret, or that readers cannot see: control characters (C0, DEL, C1), line
 * and paragraph separators, bidirectional and invisible characters, unpaired surrogates; and the commands of GitHub
 * (`::error` at the start of a line, `##[error]` anywhere), Azure Pipelines and TeamCity.
 */
const unprintable =
  /[\p{Cc}\p{Zl}\p{Zp}\p{Cs}\p{Bidi_Control}\u00AD\u200B\u2060-\u206F\uFEFF\u{E0000}-\u{E007F}]|:(?=:)(?<=^\s*:)|#(?=#(?:vso|teamcity)?\[)/gu;

/** Makes untrusted text, such as a name, a path or a message of Envoy, safe to print on one line. */
export const printable = (text: string): string => text.replace(unprintable, escape);

/** Like `printable`, but keeps line breaks and tabs. JSON keeps its meaning. */
export const printableLines = (text: string): string =>
  text
    .split("\n")
    .map((line) => line.split("\t").map(printable).join("\t"))
    .join("\n");

const short: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** Escapes as in JSON, so that text within JSON keeps its meaning. */
const escape = (character: string): string =>
  short[character] ??
  character
    .split("")
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`)
    .join("");

/** A value as indented JSON that is safe for a terminal. */
export const printableJson = (value: unknown): string => printableLines(`${JSON.stringify(value, undefined, 2)}\n`);
