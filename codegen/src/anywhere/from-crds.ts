import { decode } from "@gatewright/crd-types/text";
import { CodegenError } from "../step.ts";
import { type Definition, type Fields, isFields, listOf, readDefinition, sorted } from "./definition.ts";
import type { InputFile } from "./input-files.ts";
import { lineOfFirstContent, parseDocument, splitDocuments } from "./manifest-text.ts";

/** Reads the CRDs in files and ignores other documents. Throws a `CodegenError` with all problems by file and line. */
export function readCrds(files: readonly InputFile[]): readonly Definition[] {
  const found: Found[] = [];
  const faults: string[] = [];
  for (const { name, bytes } of files) readFileText(name, bytes, found, faults);
  const byName = new Map<string, Found>();
  for (const one of found) {
    const name = `${one.definition.plural}.${one.definition.group}`;
    const other = byName.get(name);
    if (other !== undefined) faults.push(`${one.place}: ${name} is already defined at ${other.place}`);
    byName.set(name, one);
  }
  if (faults.length > 0) throw new CodegenError(faults.join("\n"));
  return sorted(found.map(({ definition }) => definition));
}

type Found = { readonly definition: Definition; readonly place: string };

function readFileText(file: string, bytes: Uint8Array, found: Found[], faults: string[]): void {
  const text = decode(bytes);
  if (typeof text !== "string") {
    // An undecodable file matters only if it contains a CRD, possibly in UTF-16.
    if (Buffer.from(bytes.filter((byte) => byte !== 0)).includes("CustomResourceDefinition"))
      faults.push(`${file}:${text.line ?? 1}: ${text.message}`);
    return;
  }
  // A file that cannot contain a CRD is not parsed, so its syntax errors are not reported.
  if (!text.includes("CustomResourceDefinition")) return;
  for (const document of splitDocuments(text)) {
    const parsed = parseDocument(document);
    if (parsed.kind === "problem") {
      faults.push(`${file}:${document.linesBefore + parsed.line}:${parsed.column}: ${parsed.message}`);
      continue;
    }
    const place = `${file}:${document.linesBefore + lineOfFirstContent(document.text)}`;
    for (const definition of definitionsIn(parsed.value)) {
      const read = readDefinition(definition);
      if (typeof read === "string") faults.push(`${place}: ${nameOf(definition)}: ${read}`);
      else found.push({ definition: read, place });
    }
  }
}

function definitionsIn(value: unknown): readonly Fields[] {
  if (!isFields(value)) return [];
  if (value["kind"] === "List" || value["kind"] === "CustomResourceDefinitionList")
    return listOf(value["items"]).flatMap(definitionsIn);
  return value["kind"] === "CustomResourceDefinition" ? [value] : [];
}

const nameOf = ({ metadata }: Fields): string => {
  const name = isFields(metadata) ? metadata["name"] : undefined;
  return typeof name === "string" ? name : "a CustomResourceDefinition without a name";
};
