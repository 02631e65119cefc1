// Finds the line and column of a field in a YAML document, for error messages.
import type { Path } from "@gatewright/crd-types/schema";
import { offsetOfFirstContent } from "./split.ts";
import { readYaml, type YamlPosition } from "../../../core/text/index.ts";

/** The position of a field in a document, or of its nearest parent that exists. */
export type LocatedField = {
  /** Counted from 1, within the document. */
  readonly line: number;
  readonly column: number;
  /** The text of the line, truncated. */
  readonly lineText: string;
  /** The source text of a scalar. */
  readonly source?: string;
};

/** The length at which `lineText` is truncated, since a document may be a single long line. */
const maxLineText = 10_000;

/** Only the last document is cached: callers ask about one at a time, and its positions take much memory. */
let cachedDocument:
  | { readonly text: string; readonly root: YamlPosition | undefined; readonly lines: LineTable }
  | undefined;

/** Finds the positions of fields by their paths. Parses the document on first use. */
export const createLocator =
  (text: string) =>
  (path: Path): LocatedField => {
    if (cachedDocument?.text !== text)
      cachedDocument = { text, root: readPositions(text), lines: createLineTable(text) };
    const { root, lines } = cachedDocument;
    if (root === undefined) return { line: lineOfFirstContent(text), column: 1, lineText: "" };
    const { offset, source } = findPosition(root, path);
    const start = text.lastIndexOf("\n", offset - 1) + 1;
    const end = text.indexOf("\n", offset);
    const lineText = text.slice(start, Math.min(end === -1 ? text.length : end, start + maxLineText));
    return { ...lines(offset), lineText, ...(source !== undefined && { source }) };
  };

function readPositions(text: string): YamlPosition | undefined {
  // Only valid documents get here. `isJson` also accepts JSON's escapes, which is harmless for YAML.
  const read = readYaml(text, { isJson: true, isTraced: true });
  return read.kind === "value" ? read.spot : undefined;
}

function findPosition(root: YamlPosition, path: Path): Pick<YamlPosition, "offset" | "source"> {
  let position = root;
  for (const segment of path) {
    const inner = typeof segment === "number" ? position.items?.[segment] : fieldAt(position, segment);
    if (inner === undefined) return { offset: position.offset };
    position = inner;
  }
  return position;
}

/** The position of a field, also if it is spelled in snake_case, as it may be in Istio's kinds and Envoy's messages. */
const fieldAt = ({ fields }: YamlPosition, name: string): YamlPosition | undefined =>
  fields?.get(name) ?? fields?.get(name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`));

/** The first line, from 1, that is neither blank nor a comment. */
export function lineOfFirstContent(text: string): number {
  const at = offsetOfFirstContent(text);
  let line = 1;
  for (let next = text.indexOf("\n"); next !== -1 && next < at; next = text.indexOf("\n", next + 1)) line++;
  return line;
}

export type LineTable = (offset: number) => { readonly line: number; readonly column: number };

/** Maps offsets to lines by binary search, since a document may have a million lines. */
export function createLineTable(text: string): LineTable {
  const starts = [0];
  for (let next = text.indexOf("\n"); next !== -1; next = text.indexOf("\n", next + 1)) starts.push(next + 1);
  return (offset) => {
    let [low, high] = [0, starts.length];
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if ((starts[middle] ?? 0) <= offset) low = middle;
      else high = middle;
    }
    return { line: low + 1, column: offset - (starts[low] ?? 0) + 1 };
  };
}
