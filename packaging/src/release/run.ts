import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";

/** A failure that whoever releases can act on. It is printed without a stack. */
export class ReleaseError extends Error {}

export const report = (line: string): void => void process.stderr.write(`${line}\n`);

/** Runs a program, and returns its standard output. Throws with all output if the program fails. */
export async function run([program = "", ...args]: readonly string[], cwd = process.cwd()): Promise<string> {
  const child = spawn(program, args, { cwd, stdio: ["ignore", "pipe", "pipe"] });
  const [[code], output, errors] = await Promise.all([
    once(child, "close"),
    text(child.stdout),
    text(child.stderr),
  ]).catch((cause: unknown) => {
    throw new ReleaseError(`${program} cannot be started; packaging/README.md lists the programs`, { cause });
  });
  if (code !== 0) throw new ReleaseError(`${[program, ...args].join(" ")} failed:\n${output}${errors}`.trim());
  return output;
}
