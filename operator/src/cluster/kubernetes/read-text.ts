import { readFile } from "node:fs/promises";
import { decode } from "@gatewright/crd-types/text";

/** Reads a file in UTF-8, or in UTF-16 as PowerShell writes it. */
export const readTextFile = async (file: string): Promise<string> => decodeTextFile(await readFile(file));

/** Decodes a file. It tolerates other encodings than UTF-8, since the comments around a PEM block may have any. */
export function decodeTextFile(bytes: Buffer): string {
  const text = decode(bytes);
  return typeof text === "string" ? text : bytes.toString();
}
