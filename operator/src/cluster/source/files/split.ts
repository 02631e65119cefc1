import { parseJson } from "../../../core/lib/index.ts";
import { limitAliases, readYaml } from "../../../core/text/index.ts";
import { endOfValue, skipMatch, type TextRange } from "./json-extents.ts";
import { limitAliasesOfObject, objectSizeProblem } from "./limits.ts";
import { splitJsonList, splitYamlList } from "./split-list.ts";

/** The text of a document, or of an item if the document is a List. */
export type DocumentText = {
  readonly text: string;
  /** How many lines of the file precede the text. */
  readonly linesBefore: number;
  /** The text is JSON, whose escapes differ from YAML's. */
  readonly isJson: boolean;
  /** Why the text is not read: kubectl ignores it, or it exceeds a limit of its file. */
  readonly refusal?: string;
};

/**
 * Splits a file into documents as kubectl does, so that unchanged ones need not be read again.
 * A file may contain several JSON objects, or YAML separated by `---` lines, which separate even within block scalars.
 * Documents without content are omitted. https://pkg.go.dev/k8s.io/apimachinery/pkg/util/yaml#YAMLOrJSONDecoder
 */
export function splitDocuments(file: string): readonly DocumentText[] {
  // Concatenated files have byte order marks at the start of lines. One before `---` keeps kubectl from splitting there.
  const text = file.includes("\uFEFF") ? file.replaceAll(/^\uFEFF(?!---)/gm, "") : file;
  const documents: DocumentText[] = [];
  const countLines = createLineCounter(text);
  const add: AddDocument = (start, end, kind) => {
    const part = text.slice(start, end);
    if (offsetOfFirstContent(part) === -1) return;
    const isJson = kind !== undefined && "value" in kind;
    const refusal = kind !== undefined && "refusal" in kind ? kind : {};
    const list = isJson ? splitJsonList(part, kind.value) : splitYamlList(part);
    documents.push({ text: list?.frame ?? part, linesBefore: countLines(start), isJson, ...refusal });
    for (const item of list?.items ?? [])
      documents.push({ text: itemText(part, item), linesBefore: countLines(start + item.start), isJson });
  };
  splitYaml(text, splitJson(text, add), add);
  return refuseLongAliases(documents);
}

const mayHaveAliases = ({ text, isJson, refusal }: DocumentText): boolean =>
  !isJson && refusal === undefined && text.includes("*") && text.includes("&") && !objectSizeProblem(text);

/** Refuses the documents with aliases if these are too long together, which the limit for one document cannot see. */
function refuseLongAliases(documents: readonly DocumentText[]): readonly DocumentText[] {
  const countInFile = limitAliases();
  let refusal: string | undefined;
  const withAliases = new Set<DocumentText>();
  for (const document of documents.filter(mayHaveAliases)) {
    const countInObject = limitAliasesOfObject(document.text);
    const countAlias = (length: number) => {
      withAliases.add(document);
      return countInObject(length) ?? (refusal ??= countInFile(length));
    };
    readYaml(document.text, { countAlias });
  }
  const found = refusal;
  return found === undefined
    ? documents
    : documents.map((each) => (withAliases.has(each) ? { ...each, refusal: found } : each));
}

/**
 * Adds the text from `start` to `end`; `kind` says that it is JSON with this value, or why kubectl does not read it.
 */
type AddDocument = (
  start: number,
  end: number,
  kind?: { readonly value: unknown } | { readonly refusal: string },
) => void;

/**
 * The text of a List's item as a document of its own. It is indented as in the file, with a space for its dash, so that
 * columns stay correct. The indentation is limited, because an item may start far into a long line of JSON.
 */
function itemText(text: string, { start, end }: TextRange): string {
  const before = text.slice(Math.max(0, start - 1_000), start);
  const indent = " ".repeat(before.length - before.lastIndexOf("\n") - 1);
  return text.startsWith("-", start) ? `${indent} ${text.slice(start + 1, end)}` : indent + text.slice(start, end);
}

/** Adds the JSON objects at the start of the text. Returns where YAML begins. */
function splitJson(text: string, add: AddDocument): number {
  let start = 0;
  for (let count = 0; ; count++) {
    const begin = skipMatch(text, start, /\s*/y);
    if (begin === text.length) return begin;
    const end = text.startsWith("{", begin) ? endOfValue(text, begin) : begin;
    const value = parseJson(text.slice(begin, end));
    if (value === undefined) {
      // After a single object the rest may still be YAML.
      if (count < 2) return count === 0 ? 0 : skipMatch(text, start, /[^\S\n]*\n/y);
      add(begin, text.length, { refusal: "only JSON may follow several JSON objects" });
      return text.length;
    }
    add(begin, end, { value });
    start = end;
  }
}

function splitYaml(text: string, from: number, add: AddDocument): void {
  const separator = /^---[ \t\r]*(?:#.*)?(?:\n|$)/gm;
  let start = from;
  separator.lastIndex = from;
  for (let match = separator.exec(text); match !== null; match = separator.exec(text)) {
    add(start, match.index);
    start = separator.lastIndex;
  }
  add(start, text.length);
}

/** Counts line breaks before an offset. Offsets must not decrease between calls. */
function createLineCounter(text: string): (offset: number) => number {
  // The next break is remembered, since searching a long line again for each of its documents takes quadratic time.
  let [lines, next] = [0, text.indexOf("\n")];
  return (offset) => {
    for (; next !== -1 && next < offset; next = text.indexOf("\n", next + 1)) lines++;
    return lines;
  };
}

/** The offset of the first line that is neither blank nor a comment; -1 if there is none. */
export const offsetOfFirstContent = (text: string): number => text.search(/^(?![ \t]*(?:#|\r?$))/m);
