// Parses one YAML or JSON document of a manifest, and rejects what kubectl would.
import { limitAliasesOfObject, objectSizeProblem } from "./limits.ts";
import { createLineTable, lineOfFirstContent } from "./locate.ts";
import type { DocumentText } from "./split.ts";
import { readYaml, type OffsetMessage } from "../../../core/text/index.ts";

/** A message with its position, counted from 1 within the document. */
export type LineMessage = { readonly message: string; readonly line: number; readonly column: number };

export type ParseResult =
  | {
      readonly kind: "value";
      readonly value: unknown;
      /** What kubectl accepts although it is probably a mistake. */
      readonly warnings: readonly LineMessage[];
    }
  | ({ readonly kind: "problem" } & LineMessage);

const slashCommentMessage = "this is not a comment: comments in YAML begin with #, and JSON has none";

/** Never throws because of the content, and limits time and memory. */
export function parseDocument({ text, isJson, refusal }: DocumentText): ParseResult {
  const rejection = refusal ?? objectSizeProblem(text);
  if (rejection !== undefined)
    return { kind: "problem", message: rejection, line: lineOfFirstContent(text), column: 1 };
  const refused = findKubectlRejection(text);
  if (refused !== undefined) return { kind: "problem", ...withPosition(text, refused) };
  const read = readYaml(text, { isJson, countAlias: limitAliasesOfObject(text) });
  // YAML reads a comment in JSON style as text that continues on the next lines.
  if (read.kind === "value" && typeof read.value === "string" && /^\/[/*]/.test(read.value))
    return { kind: "problem", message: slashCommentMessage, line: lineOfFirstContent(text), column: 1 };
  if (read.kind === "value")
    return { kind: "value", value: read.value, warnings: read.remarks.map((warning) => withPosition(text, warning)) };
  // At a bracket that is never closed, the parser gives up behind the last line.
  const offset = Math.min(read.offset, text.trimEnd().length);
  return { kind: "problem", ...withPosition(text, findHiddenCause(text, offset) ?? { ...read, offset }) };
}

/**
 * Finds a mistake to which neither the parser's reason nor its position would lead the reader, up to the end of the
 * line where the parser gave up. A no-break space further up than the line before is harmless, as in a comment.
 */
function findHiddenCause(text: string, failedAt: number): OffsetMessage | undefined {
  const read = text.slice(0, failedAt) + (/^.*/.exec(text.slice(failedAt))?.[0] ?? "");
  const template = read.search(/(?<=^|[\s:[,-])\{\{/);
  if (template !== -1)
    return { message: "this is a template, not YAML: render it first (as `helm template` does)", offset: template };
  const start = read.lastIndexOf("\n", read.lastIndexOf("\n") - 1) + 1;
  const space = read.slice(start).search(/(?<=^|[\s:-])\u00A0/);
  const message = "this is a no-break space, U+00A0: YAML takes only plain spaces";
  return space === -1 ? undefined : { message, offset: start + space };
}

/** Parses a text that is a single YAML document. */
export const parseText = (text: string): ParseResult => parseDocument({ text, linesBefore: 0, isJson: false });

/** Finds what js-yaml accepts but kubectl does not. */
function findKubectlRejection(text: string): OffsetMessage | undefined {
  const bomOffset = text.includes("\uFEFF") ? text.search(/(?<=\n)\uFEFF/) : -1;
  if (bomOffset !== -1)
    return { message: "this line begins with an invisible byte order mark, U+FEFF: remove it", offset: bomOffset };
  const separatorOffset = text.includes("---") ? text.search(/^---/m) : -1;
  return separatorOffset === -1
    ? undefined
    : { message: "`---` must be on a line of its own", offset: separatorOffset };
}

const withPosition = (text: string, { message, offset }: OffsetMessage): LineMessage => ({
  message,
  ...createLineTable(text)(offset),
});
