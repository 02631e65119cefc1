import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Path } from "@gatewright/crd-types/schema";
import { createLocator, parseText, splitDocuments } from "../../cluster/source/index.ts";
import { InputError } from "./input-error.ts";

export type YamlFile = {
  readonly value: unknown;
  /** Throws an `InputError` with the line of each problem, if there is one. */
  readonly reject: (problems: readonly { readonly path: Path; readonly message: string }[]) => void;
};

/** Reads the file `givenPath`, or else `defaultName` beside the module, if that exists. */
export async function findYamlFile(
  givenPath: string | undefined,
  module: string,
  defaultName: string,
): Promise<YamlFile | undefined> {
  const file = givenPath ?? join(dirname(module), defaultName);
  if (givenPath === undefined && !existsSync(file)) return undefined;
  const [document, second] = splitDocuments(await readFile(file, "utf8"));
  if (second !== undefined)
    throw new InputError(`${file}:${second.linesBefore + 1}: the file may have only one document`);
  const text = document === undefined ? "" : "\n".repeat(document.linesBefore) + document.text;
  const parsed = parseText(text);
  if (parsed.kind === "problem") throw new InputError(`${file}:${parsed.line}: ${parsed.message}`);
  return {
    value: parsed.value,
    reject: (problems) => {
      const locate = createLocator(text);
      const lines = problems.map(({ path, message }) => `${file}:${locate(path).line}: ${message}`);
      if (lines.length > 0) throw new InputError(lines.join("\n"));
    },
  };
}
