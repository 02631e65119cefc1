import { emitCrd } from "../api/emit-crds.ts";
import { emitModule } from "../api/emit-module.ts";
import type { ApiModule } from "../api/model.ts";
import { isImportOrReexport, printSource, type SourceStatement } from "../api/source.ts";
import { emitCrdConstructs } from "./constructs.ts";
import { compareText, type Crd, crdFileName } from "./crd.ts";
import { emitCrdKinds, emitCrdSchemas, emitIndex, emitValidators } from "./emit.ts";
import type { ImportExtension } from "./import-extension.ts";

/** The input for all emitters. */
export type GeneratedContent = { readonly definitions: readonly Crd[]; readonly modules: readonly ApiModule[] };

export type RenderOptions = { readonly extension: ImportExtension; readonly constructs: boolean };

const ownHeader = "// Written by gatewright-codegen. Do not edit.";

/** All files by their path in the output folder. */
export function renderOutputFiles(
  { definitions, modules }: GeneratedContent,
  options: RenderOptions,
): ReadonlyMap<string, string> {
  const used = modules.filter(({ types, constants }) => types.length + constants.length > 0);
  const sources = new Map<string, readonly SourceStatement[]>();
  for (const module of used) sources.set(`types/${module.name}.ts`, emitModule(module));
  sources.set("kinds.ts", emitCrdKinds(definitions));
  sources.set("schemas.ts", emitCrdSchemas(definitions));
  sources.set("validators.ts", emitValidators());
  if (options.constructs)
    for (const [file, statements] of emitCrdConstructs(definitions)) sources.set(`constructs/${file}`, statements);
  sources.set("index.ts", emitIndex(used));
  const files: [string, string][] = [...sources].map(([file, statements]) => [
    file,
    printSource(
      statements.map((statement) => withExtension(statement, options.extension)),
      ownHeader,
    ),
  ]);
  for (const definition of definitions)
    files.push([`crds/${crdFileName(definition)}`, emitCrd({ folder: "", file: "", definition: definition.whole })]);
  return new Map(files.toSorted(([left], [right]) => compareText(left, right)));
}

const withExtension = (statement: SourceStatement, extension: ImportExtension): SourceStatement =>
  isImportOrReexport(statement) && statement.moduleSpecifier?.startsWith(".")
    ? {
        ...statement,
        moduleSpecifier: statement.moduleSpecifier.replace(/\.ts$/, extension === "none" ? "" : `.${extension}`),
      }
    : statement;
