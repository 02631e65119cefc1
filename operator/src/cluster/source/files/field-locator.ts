import { readFileSync, statSync } from "node:fs";
import { decode } from "@gatewright/crd-types/text";
import { fieldOf, listOf, textOf } from "../../../core/lib/index.ts";
import type { FilePosition } from "./file-content.ts";
import { maxFileBytes } from "./limits.ts";
import { createLocator } from "./locate.ts";
import { parseDocument } from "./parse.ts";
import { type DocumentText, splitDocuments } from "./split.ts";

/**
 * Finds `file:line` of a field such as `spec.rules[2]`. The text of files is not kept in memory after loading, so the
 * locator reads a file again when it first needs it. `streams` has the bytes of inputs that cannot be read twice.
 */
export function createFieldLocator(
  positionOf: (kind: string, key: string) => FilePosition | undefined,
  streams: ReadonlyMap<string, Uint8Array> = new Map(),
): (kind: string, key: string, field?: string) => string | undefined {
  const files = new Map<string, readonly DocumentText[]>();
  const lists = new Map<DocumentText, readonly string[]>();
  return (kind, key, field = "") => {
    const position = positionOf(kind, key);
    if (position === undefined) return undefined;
    const { file, line } = position;
    const documents = files.get(file) ?? documentsOf(file, streams.get(file));
    files.set(file, documents);
    const document = documents.findLast(({ linesBefore }) => linesBefore < line);
    if (document === undefined) return `${file}:${line}`;
    const items = lists.get(document) ?? itemsOf(document);
    lists.set(document, items);
    const item = items.indexOf(`${kind} ${key.includes("/") ? key : `default/${key}`}`);
    const path = (field.match(/[^.[\]]+/g) ?? []).map((step) => (/^\d+$/.test(step) ? Number(step) : step));
    return `${file}:${document.linesBefore + createLocator(document.text)(item === -1 ? path : ["items", item, ...path]).line}`;
  };
}

function documentsOf(file: string, bytes: Uint8Array | undefined): readonly DocumentText[] {
  try {
    const found = bytes === undefined ? statSync(file) : undefined;
    if (found !== undefined && (!found.isFile() || found.size > maxFileBytes)) return [];
    const text = decode(bytes ?? readFileSync(file));
    return typeof text === "string" ? splitDocuments(text) : [];
  } catch {
    // The file is gone, so the line of the object must do instead of that of the field.
    return [];
  }
}

/** The names of the items, if the document is a List that `splitDocuments` has left whole. Otherwise empty. */
function itemsOf(document: DocumentText): readonly string[] {
  const parsed = document.text.includes("items") ? parseDocument(document) : undefined;
  return listOf(parsed?.kind === "value" && fieldOf(parsed.value, "items")).map((item) => {
    const [namespace, name] = ["namespace", "name"].map((field) => textOf(fieldOf(fieldOf(item, "metadata"), field)));
    return `${textOf(fieldOf(item, "kind"))} ${namespace || "default"}/${name}`;
  });
}
