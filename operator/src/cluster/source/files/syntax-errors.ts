// Explains YAML syntax errors by what the author did wrong and where; the parser only says where it gave up. Words of
// the text are never quoted, because they may be passwords.
import { type CST, LineCounter, Parser, parseDocument } from "yaml";
import { sumOf } from "../../../core/lib/index.ts";

export type SyntaxProblem = {
  readonly message: string;
  /** Counted from 1, within the document. */
  readonly line: number;
  readonly column: number;
};

/** Where the parser gave up, and its message. */
export type ParserFailure = SyntaxProblem;

type SyntaxContext = ParserFailure & {
  readonly text: string;
  readonly lines: readonly string[];
  /** The line where the parser gave up. */
  readonly here: string;
  /** The offset where the parser gave up. */
  readonly offset: number;
};

type SyntaxDiagnosis = (context: SyntaxContext) => SyntaxProblem | undefined;

/** The diagnoses take time in proportion to the text; larger texts get the parser's message. */
const maxExplainedLength = 256 * 1024;

export function explainSyntax(text: string, failure: ParserFailure): SyntaxProblem {
  if (text.length > maxExplainedLength) return { ...failure, message: toPlainMessage(failure.message) };
  const lines = text.split("\n").map((line) => line.replace(/\r$/, ""));
  const offset = sumOf(lines.slice(0, failure.line - 1), (line) => line.length + 1) + failure.column - 1;
  const context: SyntaxContext = { ...failure, text, lines, here: lines[failure.line - 1] ?? "", offset };
  for (const diagnose of diagnoses) {
    const found = diagnose(context);
    if (found !== undefined) return found;
  }
  return { ...failure, message: toPlainMessage(failure.message) };
}

const problemAt = (line: number, column: number, message: string): SyntaxProblem => ({ line, column, message });

/** The first diagnosis that matches wins. Those that explain all later errors come first. */
const diagnoses: readonly SyntaxDiagnosis[] = [
  diagnoseMergeConflict,
  diagnoseDirective,
  diagnoseCodeFence,
  diagnoseTemplate,
  diagnoseSeparator,
  diagnoseSlashComment,
  diagnoseNoBreakSpace,
  diagnoseTab,
  diagnoseUnknownAlias,
  diagnoseUnclosedDelimiter,
  diagnoseMissingColon,
  diagnoseStrayBracket,
  diagnoseReservedCharacter,
  diagnoseColonInValue,
  diagnoseListIndentation,
  diagnoseKeyIndentation,
];

/** Finds the first matching line, up to the one that failed. */
function findLine(
  { lines, line }: SyntaxContext,
  expression: RegExp,
): { readonly line: number; readonly match: RegExpExecArray } | undefined {
  for (let index = 0; index < Math.min(line, lines.length); index++) {
    const match = expression.exec(lines[index] ?? "");
    if (match !== null) return { line: index + 1, match };
  }
  return undefined;
}

function diagnoseMergeConflict(context: SyntaxContext): SyntaxProblem | undefined {
  const found = findLine(context, /^(?:<{7}|={7}|>{7})(?: |$)/);
  return found && problemAt(found.line, 1, "a merge conflict was left in the file");
}

/**
 * Explains the error for a YAML directive. kubectl splits files at `---`, which leaves a directive alone in its
 * document.
 */
function diagnoseDirective(context: SyntaxContext): SyntaxProblem | undefined {
  const found = context.message.includes("directives end mark") ? findLine(context, /^%/) : undefined;
  return found && problemAt(found.line, 1, "kubectl takes no directives such as %YAML: remove this line");
}

function diagnoseCodeFence(context: SyntaxContext): SyntaxProblem | undefined {
  const found = findLine(context, /^\s*(?:```|~~~)/);
  return found && problemAt(found.line, 1, "this line is a Markdown code fence: remove it");
}

function diagnoseTemplate(context: SyntaxContext): SyntaxProblem | undefined {
  const found = findLine(context, /(?:^|[\s:[,-])\{\{/);
  return found && problemAt(found.line, 1, "this is a template, not YAML: render it first (as `helm template` does)");
}

function diagnoseSeparator(context: SyntaxContext): SyntaxProblem | undefined {
  const glued = findLine(context, /^---(?=[A-Za-z"'{[])/);
  if (glued !== undefined) return problemAt(glued.line, 1, "`---` must be on a line of its own");
  const indented = findLine(context, /^( +)---\s*$/);
  return indented && problemAt(indented.line, 1, "`---` must begin in the first column");
}

export const slashCommentMessage = "this is not a comment: comments in YAML begin with #, and JSON has none";

function diagnoseSlashComment(context: SyntaxContext): SyntaxProblem | undefined {
  const found = findLine(context, /^\s*(?=\/[/*])/);
  return found && problemAt(found.line, found.match[0].length + 1, slashCommentMessage);
}

function diagnoseNoBreakSpace({ lines, line }: SyntaxContext): SyntaxProblem | undefined {
  for (const index of [line, line - 1]) {
    const column = (lines[index - 1] ?? "").indexOf("\u00A0") + 1;
    if (column > 0) return problemAt(index, column, "this is a no-break space, U+00A0: YAML takes only plain spaces");
  }
  return undefined;
}

function diagnoseTab({ message, line, column, here: failedLine }: SyntaxContext): SyntaxProblem | undefined {
  return message.includes("tab characters") || /^ *\t/.test(failedLine)
    ? problemAt(
        line,
        Math.max(1, failedLine.indexOf("\t") + 1) || column,
        "a tab indents this line: YAML takes only spaces",
      )
    : undefined;
}

function diagnoseUnknownAlias({ message, line, here: failedLine }: SyntaxContext): SyntaxProblem | undefined {
  const name = /^unidentified alias "(.*)"$/.exec(message)?.[1];
  if (name === undefined) return undefined;
  const column = Math.max(1, failedLine.indexOf(`*${name}`) + 1);
  return problemAt(
    line,
    column,
    name.startsWith(".")
      ? "a value that begins with * must be in quotes"
      : "this alias has no anchor before it; text that begins with * must be in quotes",
  );
}

/** Reports a quote or bracket that is still open where the parser gave up. */
function diagnoseUnclosedDelimiter({ text, offset, message, line, column }: SyntaxContext): SyntaxProblem | undefined {
  const lines = new LineCounter();
  const open = innermostOpenDelimiter(tokensOf(text, lines), offset);
  if (open === undefined) return undefined;
  const { line: openLine, col } = lines.linePos(open.offset);
  const isQuote = open.sign === '"' || open.sign === "'";
  // If the quote or bracket opens on the line where the parser gave up, the mistake is more likely inside it: an
  // unknown escape or a missing comma.
  if (openLine === line && !message.includes("unexpected end") && (isQuote || !isBracket(text[offset]))) {
    if (isQuote || !message.includes("missed comma")) return undefined;
    return problemAt(line, column, "a comma is missing here, or a quote or bracket before it is not closed");
  }
  if (
    message.includes("missed comma") &&
    /[\w"']/.test(text[offset] ?? "") &&
    !isQuote &&
    openLine < line &&
    !beginsKey(text, offset)
  )
    return problemAt(line, column, "a comma is missing before this");
  return problemAt(openLine, col, `the ${open.sign} that opens here is not closed`);
}

const isBracket = (char: string | undefined): boolean => char === "]" || char === "}";

/** Whether the line begins with a key and a colon, and so was meant to be outside of the open bracket. */
const beginsKey = (text: string, offset: number): boolean =>
  /^\s*(?:- )?[\w./-]+:(?:\s|$)/.test(text.slice(text.lastIndexOf("\n", offset - 1) + 1));

type OpenDelimiter = { readonly sign: string; readonly offset: number };

function tokensOf(text: string, lines: LineCounter): readonly CST.Token[] {
  return [...new Parser(lines.addNewLine).parse(text)];
}

/** The innermost quote or bracket that opens before `offset` and is not closed before it. */
function innermostOpenDelimiter(tokens: readonly CST.Token[], offset: number): OpenDelimiter | undefined {
  let found: OpenDelimiter | undefined;
  const visit = (token: CST.Token | null | undefined): void => {
    if (token === null || token === undefined || token.offset > offset) return;
    if (token.type === "flow-collection") {
      const close = token.end.find(({ type }) => type === "flow-map-end" || type === "flow-seq-end");
      if ((close?.offset ?? Number.POSITIVE_INFINITY) >= offset && token.start.offset < offset)
        found = { sign: token.start.source, offset: token.start.offset };
      visitItems(token.items);
    } else if (token.type === "double-quoted-scalar" || token.type === "single-quoted-scalar") {
      const isOpen = token.source.length === 1 || !token.source.endsWith(token.source.charAt(0));
      if (token.offset < offset && (isOpen || token.offset + token.source.length > offset - 1))
        found = { sign: token.source.charAt(0), offset: token.offset };
    } else if ("items" in token) visitItems(token.items);
    else if (token.type === "document") visit(token.value);
  };
  const visitItems = (items: readonly CST.CollectionItem[]): void => {
    for (const { key, value } of items) {
      visit(key);
      visit(value);
    }
  };
  for (const token of tokens) visit(token);
  return found;
}

/**
 * Explains the error for text that spans lines where a key is expected: its first line lacks the colon, or the space
 * after it.
 */
function diagnoseMissingColon(context: SyntaxContext): SyntaxProblem | undefined {
  const { text, lines, line } = context;
  const counter = new LineCounter();
  const { errors } = parseDocument(text, {
    lineCounter: counter,
    prettyErrors: false,
    logLevel: "silent",
    uniqueKeys: false,
  });
  const position = errors.find(({ code }) => code === "MULTILINE_IMPLICIT_KEY")?.pos[0];
  if (position === undefined) return undefined;
  const first = counter.linePos(position).line;
  for (const index of [first, line, line - 1]) {
    const words = /^\s*(?:- +)*(.*?)\s*$/.exec(lines[index - 1] ?? "")?.[1] ?? "";
    const column = (lines[index - 1] ?? "").indexOf(words) + 1;
    if (/^[A-Za-z][\w./-]*:[^\s/]/.test(words)) return problemAt(index, column, "a space is missing after the colon");
    if (/^[A-Za-z][\w./-]*(?:$|\s+[^\s:]+$)/.test(words))
      return problemAt(index, column, "a colon is missing in this line");
  }
  return undefined;
}

function diagnoseStrayBracket({ text, offset, line, column }: SyntaxContext): SyntaxProblem | undefined {
  return isBracket(text[offset])
    ? problemAt(line, column, `this ${text[offset]} has no matching opening bracket`)
    : undefined;
}

function diagnoseReservedCharacter({ line, here: failedLine, column }: SyntaxContext): SyntaxProblem | undefined {
  const char = failedLine.charAt(column - 1);
  return ["@", "`", "%"].includes(char)
    ? problemAt(line, column, `a value that begins with ${char} must be in quotes`)
    : undefined;
}

function diagnoseColonInValue({ line, here: failedLine, message }: SyntaxContext): SyntaxProblem | undefined {
  const [whole, start] = /^(\s*(?:- +)*[\w./-]+:\s+)[^"'[{|>&*!#\s][^#]*?:(?:\s|$)/.exec(failedLine) ?? [];
  return whole !== undefined && start !== undefined && message.startsWith("bad indentation")
    ? problemAt(line, start.length + 1, "a value with a colon and a space in it must be in quotes")
    : undefined;
}

const indentOf = (line: string): number => /^ */.exec(line)?.[0].length ?? 0;

function diagnoseListIndentation({ line, here: failedLine, lines, message }: SyntaxContext): SyntaxProblem | undefined {
  if (!message.startsWith("bad indentation") || !/^\s*- /.test(failedLine)) return undefined;
  const indent = indentOf(failedLine);
  const others = lines.slice(0, line - 1).filter((each) => /^\s*- /.test(each) && indentOf(each) !== indent);
  const other = others.at(-1);
  return problemAt(
    line,
    indent + 1,
    other === undefined
      ? "this list item does not belong to a list"
      : `this list item begins in column ${indent + 1}, but the one before it in column ${indentOf(other) + 1}`,
  );
}

function diagnoseKeyIndentation({ line, here: failedLine, lines, message }: SyntaxContext): SyntaxProblem | undefined {
  if (!/^(?:bad indentation|end of the stream|deficient)/.test(message)) return undefined;
  const before = lines.slice(0, line - 1).findLast((each) => /^\s*[^\s#]/.test(each));
  if (before === undefined) return undefined;
  const indent = indentOf(failedLine);
  const previousIndent = before.search(/[^\s-]/);
  if (indent === previousIndent) return undefined;
  return problemAt(
    line,
    indent + 1,
    `this line begins in column ${indent + 1}, which matches no line above: the previous one begins in column ${previousIndent + 1}`,
  );
}

/** Replaces messages that only describe the parser's state. */
function toPlainMessage(message: string): string {
  for (const [expression, words] of translations) {
    const match = expression.exec(message);
    if (match !== null) return words.replace("$1", match[1] ?? "");
  }
  return message;
}

const translations: readonly (readonly [RegExp, string])[] = [
  [/^nesting exceeded maxDepth \((\d+)\)/, "nested more than $1 levels deep"],
  [
    /^undeclared tag handle|\btag (?:name|suffix|handle)\b/,
    "this is not a valid tag; text that begins with ! must be in quotes",
  ],
  [/^null byte/, "a control character, which YAML does not allow"],
  [/^unknown escape sequence/, "a backslash in double quotes must be doubled; or use single quotes"],
  [/^expected valid JSON character|non-printable characters/, "a control character, which YAML does not allow"],
  [/^end of the stream or a document separator/, "this line does not continue anything above it"],
  [/^missed comma between flow collection entries/, "a comma is missing before this"],
  [/^expected the node content, but found ','/, "a value is missing before the comma"],
  [/^unexpected end of the stream/, "the text ends in the middle of a value"],
  [/^deficient indentation/, "this line must be indented deeper than the key to which it belongs"],
  [/^bad indentation of a (?:mapping entry|sequence entry)/, "the indentation of this line matches no line above"],
  [/multiline key may not be an implicit key/, "a colon is missing in this line or the one before it"],
  [/^a whitespace character is expected after the key-value separator/, "a space is missing after the colon"],
  [
    /^name of an (anchor|alias) node must contain/,
    "& and * must be followed by a name; text that begins with them must be in quotes",
  ],
];
