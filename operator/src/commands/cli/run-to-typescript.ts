import { printable } from "../../core/lib/index.ts";
import { collectInputs, formatFindings } from "../../inspect/check/index.ts";
import { convertToTypescript } from "../../migrate/to-typescript/index.ts";
import { type ExitCode, exitCodes, type Io } from "./io.ts";
import { productVersion } from "./version.ts";

export async function runToTypescript(paths: readonly string[], io: Io): Promise<ExitCode> {
  const printError = (message: string): ExitCode => {
    io.err(`error: ${printable(message)}\n`);
    return exitCodes.failed;
  };
  const read = await collectInputs(paths, io.readStdin);
  if (read.kind === "unreadable") return printError(read.message);
  const { text, result, notes } = convertToTypescript(read.inputs, Date.now());
  const hasErrors = result.findings.some(({ severity }) => severity === "error");
  io.err(formatFindings("text", result, { isStrict: false, isColoured: false, version: productVersion() }));
  if (text === undefined) {
    const locations = paths.map((path) => (path === "-" ? "standard input" : path)).join(", ");
    return printError(hasErrors ? "nothing was converted" : `no objects in ${locations}`);
  }
  for (const note of notes) io.err(`note: ${printable(note)}\n`);
  io.out(text);
  return hasErrors ? exitCodes.problems : exitCodes.ok;
}
