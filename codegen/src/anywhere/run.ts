import { stat } from "node:fs/promises";
import { CodegenError } from "../step.ts";
import type { CodegenArguments, CrdSource, GoSource } from "./arguments.ts";
import { CannotRunError } from "./cannot-run.ts";
import { uncheckedRules } from "./cel-rules.ts";
import { type Crd, moduleNameOf } from "./crd.ts";
import { readCrds } from "./from-crds.ts";
import { findGoModule, type GoModule, readGoTypes } from "./from-go.ts";
import { type InputFile, readInputFiles } from "./input-files.ts";
import { hashInputs } from "./hash-inputs.ts";
import type { GeneratedContent } from "./output.ts";
import { modulesForCrds } from "./schema-types.ts";
import { diffOutputFolder, isUpToDate, writeOutput } from "./write.ts";

export type CodegenOutcome =
  | { readonly kind: "up to date" }
  | { readonly kind: "written"; readonly changed: number; readonly kinds: number; readonly files: number }
  | { readonly kind: "checked"; readonly differences: readonly string[] };

export type CodegenReporter = {
  readonly report: (line: string) => void;
  readonly warn: (line: string) => void;
};

/** Generates the output. Throws `CodegenError` for invalid input and `CannotRunError` if the input cannot be read. */
export async function generate(args: CodegenArguments, { report, warn }: CodegenReporter): Promise<CodegenOutcome> {
  const { source, out } = args;
  const outputStats = await stat(out).catch(() => undefined);
  if (outputStats !== undefined && !outputStats.isDirectory()) throw new CannotRunError(`${out} is not a folder`);
  const module = source.kind === "go" ? await findGoModule(source, report) : undefined;
  const inputFiles = source.kind === "crds" ? await readInputFiles(source.paths, out) : [];
  const inputsHash = await hashInputs(args, module, inputFiles);
  if (!args.force && (await isUpToDate(out, inputsHash)))
    return args.check ? { kind: "checked", differences: [] } : { kind: "up to date" };
  const content =
    module === undefined || source.kind !== "go"
      ? fromCrds(source, inputFiles)
      : await fromGo(module, source, { report, warn });
  warnOfUncheckedCelRules(content.definitions, warn);
  // Imported only here, so that an up-to-date run does not load ts-morph, which takes most of a second.
  const { renderOutputFiles } = await import("./output.ts");
  const files = renderOutputFiles(content, args);
  if (args.check) return { kind: "checked", differences: await diffOutputFolder(out, files) };
  const changed = await writeOutput(out, files, inputsHash);
  return { kind: "written", changed, kinds: content.definitions.length, files: files.size };
}

function fromCrds(source: CrdSource | GoSource, files: readonly InputFile[]): GeneratedContent {
  if (source.kind !== "crds") throw new TypeError("CRDs are read from files");
  const definitions = readCrds(files);
  if (definitions.length === 0) throw new CodegenError(`${source.paths.join(", ")}: no CustomResourceDefinition found`);
  return { definitions, modules: modulesForCrds(definitions) };
}

async function fromGo(
  module: GoModule,
  source: GoSource,
  { report, warn }: CodegenReporter,
): Promise<GeneratedContent> {
  const { definitions, model, warnings } = await readGoTypes(module, source, report);
  for (const warning of warnings) warn(warning);
  return { definitions, modules: model.modules };
}

function warnOfUncheckedCelRules(definitions: readonly Crd[], warn: (line: string) => void): void {
  for (const definition of definitions)
    for (const version of definition.versions)
      for (const { path: at, rule, reason } of uncheckedRules(version.schema))
        warn(
          `${moduleNameOf(definition, version)} ${definition.kind} ${at.join(".")}: this rule is not checked: ${reason}: ${rule}`,
        );
}
