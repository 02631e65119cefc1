// Parses a manifest file into objects and problems.
import { hash } from "node:crypto";
import type { StoredKind } from "../../../core/store/index.ts";
import { decode } from "@gatewright/crd-types/text";
import { hintFor } from "./hints.ts";
import { looksLikeGuard } from "./invalid-guard.ts";
import { maxFileBytes, objectCountProblem } from "./limits.ts";
import { createLocator, lineOfFirstContent } from "./locate.ts";
import { parseDocument, type LineMessage } from "./parse.ts";
import type { SourceProblem } from "./problem.ts";
import { type ReadObject, readObjects } from "./read-object.ts";
import { type DocumentText, splitDocuments } from "./split.ts";

/** At most this many problems of a file are reported in detail; the rest is counted. */
export const maxDetailedProblems = 100;

/** The content of a file. `byHash` lets the next read of the file reuse the documents whose text is unchanged. */
export type FileContent = {
  readonly documents: readonly ParsedFileDocument[];
  readonly byHash: ReadonlyMap<string, ParsedFileDocument>;
  /** The file has a syntax error, so objects may be missing from it. */
  readonly isBroken: boolean;
  /** Problems of the file as a whole. */
  readonly problems: readonly SourceProblem[];
};

type ParsedFileDocument = {
  readonly linesBefore: number;
  readonly hash: string;
  readonly content: DocumentContent;
};

/** What was read from one document. Lines are counted from 1 within the document. */
type DocumentContent = {
  /** One with `isInvalid` is an invalid guard, which is kept so that its targets fail closed. */
  readonly objects: readonly (ReadObject & { readonly line: number; readonly isInvalid?: true })[];
  readonly problems: readonly (Omit<SourceProblem, "file" | "line"> & { readonly line: number })[];
  readonly isBroken: boolean;
  /** Whether its problems lack an exact position, because enough other problems were reported before them. */
  readonly isBrief: boolean;
};

const brokenEmptyContent: FileContent = { documents: [], byHash: new Map(), isBroken: true, problems: [] };

/** A file that could not be read. */
export const unreadableContent = (file: string, message: string): FileContent => ({
  ...brokenEmptyContent,
  problems: [{ severity: "error", file, message }],
});

export const tooLargeContent = (file: string): FileContent =>
  unreadableContent(file, `the file is larger than ${maxFileBytes / 1024 / 1024} MiB`);

/** Changes a parsed document before it is validated. */
export type Fill = (document: unknown) => unknown;

export function readFileContent(file: string, bytes: Uint8Array, previous?: FileContent, fill?: Fill): FileContent {
  if (bytes.length > maxFileBytes) return tooLargeContent(file);
  const text = decode(bytes);
  if (typeof text !== "string") return { ...brokenEmptyContent, problems: [{ severity: "error", file, ...text }] };
  const parts = splitDocuments(text);
  const tooMany = objectCountProblem(parts.length);
  if (tooMany !== undefined) return unreadableContent(file, tooMany);
  const documents = readDocuments(parts, previous, fill);
  return {
    documents,
    byHash: new Map(documents.map((document) => [document.hash, document])),
    isBroken: documents.some(({ content }) => content.isBroken),
    problems: [],
  };
}

function readDocuments(
  parts: readonly DocumentText[],
  previous: FileContent | undefined,
  fill: Fill = (document) => document,
): readonly ParsedFileDocument[] {
  let problemCount = 0;
  return parts.map((part) => {
    const { text, linesBefore, refusal = "" } = part;
    const digest = hash("sha1", refusal + text, "base64");
    const isBrief = problemCount >= maxDetailedProblems;
    const cachedContent = previous?.byHash.get(digest)?.content;
    const content =
      cachedContent !== undefined && (isBrief || !cachedContent.isBrief)
        ? cachedContent
        : flagUnreadableGuard(readDocument(part, isBrief, fill), part);
    problemCount += content.problems.length;
    return { linesBefore, hash: digest, content };
  });
}

function flagUnreadableGuard(content: DocumentContent, { text }: DocumentText): DocumentContent {
  const { objects, problems } = content;
  const error = objects.length === 0 && problems.find(({ severity }) => severity === "error");
  if (!error || !looksLikeGuard(text)) return content;
  return { ...content, problems: problems.map((each) => (each === error ? { ...each, hidesGuard: true } : each)) };
}

function readDocument(part: DocumentText, isBrief: boolean, fill: Fill): DocumentContent {
  const { text } = part;
  const parsed = parseDocument(part);
  if (parsed.kind === "problem")
    return { objects: [], problems: [toLineProblem("error", text, parsed)], isBroken: true, isBrief };
  const { objects, invalidGuards = [], problems } = readObjects(fill(parsed.value));
  const firstLine = lineOfFirstContent(text);
  const locate = isBrief ? () => ({ line: firstLine, column: 1, lineText: "" }) : createLocator(text);
  return {
    objects: [...objects, ...invalidGuards.map((guard) => ({ ...guard, isInvalid: true as const }))].map((object) => ({
      ...object,
      line: firstLine,
    })),
    problems: [
      ...parsed.warnings.map((warning) => toLineProblem("warning", text, warning)),
      ...problems.map((each) => {
        const { path, rule: _, message, ...problem } = each;
        const position = locate(path);
        return { ...problem, line: position.line, message: message + hintFor(message, position) };
      }),
    ],
    isBroken: false,
    isBrief,
  };
}

function toLineProblem(
  severity: "error" | "warning",
  text: string,
  { message, line, column }: LineMessage,
): DocumentContent["problems"][number] {
  const object = guessObject(text);
  return { severity, message, line, column, ...(object !== undefined && { object }) };
}

/** Guesses which object an invalid document describes, for messages. */
export function guessObject(text: string): string | undefined {
  const kind = /^kind: *(\w+)/m.exec(text)?.[1];
  if (kind === undefined || kind.endsWith("List")) return undefined;
  const metadata = /^metadata:(.*(?:\n[ \t].*)*)/m.exec(text)?.[1] ?? "";
  const valueOf = (field: string) =>
    new RegExp(`(?:^|[\\s{,])${field}: *["']?([a-z0-9][a-z0-9.-]*)`).exec(metadata)?.[1];
  const name = [valueOf("namespace"), valueOf("name")].filter((part) => part !== undefined).join("/");
  return name === "" ? kind : `${kind} ${name}`;
}

export type FilePosition = { readonly file: string; readonly line: number };

export const formatObjectName = (kind: StoredKind, key: string): string => `${kind} ${key}`;
