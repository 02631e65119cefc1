// Reads the YAML files that options name.
import { decode, parseDocument, splitDocuments } from "../../cluster/source/index.ts";
import { isFields } from "../../core/lib/index.ts";
import { readPaths, type PlaceholderValues } from "../../inspect/check/index.ts";
import type { Io } from "./io.ts";

/** The message is for the user. */
export class OptionFileError extends Error {
  override readonly name = "OptionFileError";
}

/** The documents of a file, without the empty ones. */
export async function readDocuments(path: string, io: Io): Promise<readonly unknown[]> {
  const read = await readPaths([path], io.readStdin);
  if (read.kind === "unreadable") throw new OptionFileError(read.message);
  const [input] = read.inputs;
  if (input !== undefined && "message" in input) throw new OptionFileError(`${input.name}: ${input.message}`);
  if (input === undefined || input.isFound || !("bytes" in input)) throw new OptionFileError(`${path} is not a file`);
  const text = decode(input.bytes);
  if (typeof text !== "string") throw new OptionFileError(`${path}:${text.line}: ${text.message}`);
  return splitDocuments(text).flatMap((document) => {
    const parsed = parseDocument(document);
    if (parsed.kind !== "value")
      throw new OptionFileError(`${path}:${document.linesBefore + parsed.line}: ${parsed.message}`);
    // Such a line is read as one text, and the message about the file's form would not say why.
    if (typeof parsed.value === "string" && /[:-]\u00A0/.test(parsed.value))
      throw new OptionFileError(`${path}: it has a no-break space, U+00A0, instead of a space`);
    return parsed.value === null || parsed.value === undefined ? [] : [parsed.value];
  });
}

export async function readPlaceholderValues(path: string | undefined, io: Io): Promise<PlaceholderValues["values"]> {
  if (path === undefined) return undefined;
  const entries = (await readDocuments(path, io)).flatMap((document) => {
    if (isFields(document)) return Object.entries(document);
    throw new OptionFileError(`${path}: it must be a YAML map, with lines such as "DOMAIN: example.com"`);
  });
  return Object.fromEntries(
    entries.map(([name, value]) => {
      if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") return [name, value];
      throw new OptionFileError(`${path}: ${name} must be a string, a number or a boolean`);
    }),
  );
}

export async function readAcceptedInputs(path: string | undefined, io: Io): Promise<readonly string[]> {
  return (path === undefined ? [] : await readDocuments(path, io)).flatMap((document) => {
    if (Array.isArray(document) && document.every((entry) => typeof entry === "string")) return document;
    throw new OptionFileError(
      `${path}: it must be a YAML list of names, with lines such as "- HelmRelease shop/backup"`,
    );
  });
}
