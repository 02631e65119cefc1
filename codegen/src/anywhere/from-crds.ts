import { decode } from "@gatewright/crd-types/text";
import { CodegenError } from "../step.ts";
import { type Crd, type Fields, isFields, listOf, readCrd, sortCrds } from "./crd.ts";
import type { InputFile } from "./input-files.ts";
import { lineOfFirstContent, parseDocument, splitDocuments } from "./manifest-text.ts";

/** Reads the CRDs in files and ignores other documents. Throws a `CodegenError` with all problems by file and line. */
export function readCrds(files: readonly InputFile[]): readonly Crd[] {
  const found: LocatedCrd[] = [];
  const errors: string[] = [];
  for (const { name, bytes } of files) collectCrdsFromFile(name, bytes, found, errors);
  const byName = new Map<string, LocatedCrd>();
  for (const one of found) {
    const name = `${one.definition.plural}.${one.definition.group}`;
    const other = byName.get(name);
    if (other !== undefined) errors.push(`${one.location}: ${name} is already defined at ${other.location}`);
    byName.set(name, one);
  }
  if (errors.length > 0) throw new CodegenError(errors.join("\n"));
  return sortCrds(found.map(({ definition }) => definition));
}

type LocatedCrd = { readonly definition: Crd; readonly location: string };

function collectCrdsFromFile(file: string, bytes: Uint8Array, found: LocatedCrd[], errors: string[]): void {
  const text = decode(bytes);
  if (typeof text !== "string") {
    errors.push(`${file}:${text.line}: ${text.message}`);
    return;
  }
  // A file that cannot contain a CRD is not parsed, so its syntax errors are not reported.
  if (!text.includes("CustomResourceDefinition")) return;
  for (const document of splitDocuments(text)) {
    const parsed = parseDocument(document);
    if (parsed.kind === "problem") {
      errors.push(`${file}:${document.linesBefore + parsed.line}:${parsed.column}: ${parsed.message}`);
      continue;
    }
    const location = `${file}:${document.linesBefore + lineOfFirstContent(document.text)}`;
    for (const definition of definitionsIn(parsed.value)) {
      const read = readCrd(definition);
      if (typeof read === "string") errors.push(`${location}: ${nameOf(definition)}: ${read}`);
      else found.push({ definition: read, location });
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
