import { readFile } from "node:fs/promises";
import path from "node:path";
import { CodegenError } from "../step.ts";
import { help, parseArguments } from "./arguments.ts";
import { CannotRunError } from "./cannot-run.ts";
import { type CodegenOutcome, generate } from "./run.ts";

/** Each function prints one line, to standard output or standard error. Pass the line without a final newline. */
export type CommandOutput = { readonly out: (line: string) => void; readonly err: (line: string) => void };

/** Runs `gatewright-codegen` and returns its exit code. Progress, warnings and errors go to `err`. */
export async function runCodegen(words: readonly string[], { out, err }: CommandOutput): Promise<0 | 1 | 2> {
  const parsed = parseArguments(words);
  switch (parsed.kind) {
    case "help":
      out(help.trimEnd());
      return 0;
    case "version":
      out(String(JSON.parse(await readFile(path.join(import.meta.dirname, "../../package.json"), "utf8")).version));
      return 0;
    case "wrong":
      err(`gatewright-codegen: ${parsed.message}\n\n${help}`);
      return 2;
    case "run":
      break;
  }
  const { run } = parsed;
  const start = performance.now();
  const report = (line: string) => {
    if (!run.quiet) err(`[${((performance.now() - start) / 1000).toFixed(1).padStart(5)}s] ${line}`);
  };
  const warn = (line: string) => err(`warning: ${line}`);
  try {
    return printOutcome(await generate(run, { report, warn }), run.out, { report, err });
  } catch (error) {
    if (!(error instanceof CodegenError) && !(error instanceof CannotRunError)) throw error;
    err(error.message);
    return error instanceof CannotRunError ? 2 : 1;
  }
}

type Printers = { readonly report: (line: string) => void; readonly err: (line: string) => void };

function printOutcome(outcome: CodegenOutcome, out: string, { report, err }: Printers): 0 | 1 {
  switch (outcome.kind) {
    case "up to date":
      report(`${out}: up to date`);
      return 0;
    case "written":
      report(
        `${out}: ${outcome.kinds} ${outcome.kinds === 1 ? "kind" : "kinds"}, ${outcome.files} files, ${outcome.changed} changed`,
      );
      return 0;
    case "checked":
      for (const line of outcome.differences) err(line);
      if (outcome.differences.length === 0) report(`${out}: up to date`);
      return outcome.differences.length === 0 ? 0 : 1;
  }
}
