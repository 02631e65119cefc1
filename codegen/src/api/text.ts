/** Writes untrusted text into TypeScript, so that it cannot end a comment or string or act as a tag. */

/**
 * The doc comment for a ts-morph structure; empty without text and tags. JSDoc tags in `text` are escaped, but those in
 * `tags`, such as `@experimental`, are not.
 */
export const docsOf = (text: string, tags: readonly string[] = []): string[] => {
  const lines = [...proseLines(text), ...tags.map((tag) => escapeForComment(tag).replaceAll("\n", " "))];
  return lines.length === 0 ? [] : [lines.join("\n")];
};

const proseLines = (text: string): string[] => {
  const trimmed = text.trim();
  if (trimmed === "") return [];
  return escapeForComment(trimmed)
    .split("\n")
    .map((line) => escapeTags(line.trimEnd()));
};

// Makes a text safe inside a comment. Control and invisible characters are removed before `*/` is escaped, since
// removing one between `*` and `/` would create a new `*/`.
const escapeForComment = (text: string): string =>
  text
    .replaceAll(/\r\n?|[\u0085\u2028\u2029]/g, "\n")
    // oxlint-disable-next-line no-control-regex -- control characters are what is removed
    .replaceAll(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u200b-\u200f\u202a-\u202e\u2066-\u2069\ufeff]/g, "")
    .replaceAll("*/", "*\\/");

// Converts Go's `Deprecated: why` to `@deprecated why`, and escapes all other tags.
const escapeTags = (line: string): string =>
  line
    .replaceAll("{@", "{\\@")
    .replace(/^(\s*)@/, "$1\\@")
    .replace(/^Deprecated: /, "@deprecated ");

/** A string, number or boolean as a literal. */
export const literal = (value: string | number | boolean): string =>
  JSON.stringify(value).replaceAll(
    /[\u007f-\u009f\u2028\u2029\ufeff]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** Quotes a property name if it is not an identifier. */
export const propertyName = (name: string): string => (/^[A-Za-z_$][\w$]*$/.test(name) ? name : literal(name));
