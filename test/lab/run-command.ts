import { spawn } from "node:child_process";
import { LabError } from "./lab-error.ts";

export type CommandResult = { readonly code: number; readonly stdout: string; readonly stderr: string };

export type CommandOptions = {
  readonly input?: string;
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly signal?: AbortSignal;
};

/** Runs a command until it exits, with any code. Rejects only if it cannot start. */
export const runCommand = (
  command: readonly string[],
  { input = "", cwd, env, signal }: CommandOptions = {},
): Promise<CommandResult> =>
  new Promise((resolve, reject) => {
    const [program = "", ...args] = command;
    const child = spawn(program, args, { cwd, ...(env && { env }), ...(signal && { signal }) });
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    child.on("error", reject);
    child.on("close", (code) => resolve({ code: code ?? 1, stdout, stderr }));
    // A command that exits before reading its input closes the pipe.
    child.stdin.on("error", () => undefined);
    child.stdin.end(input);
  });

/** Runs a command that must succeed, and returns its output. */
export async function mustRun(command: readonly string[], options: CommandOptions = {}): Promise<string> {
  return outputOf(command, await runCommand(command, options));
}

/** Throws if the command has failed. */
export function outputOf(command: readonly string[], { code, stdout, stderr }: CommandResult): string {
  if (code !== 0) throw new LabError(`${command.join(" ")}: ${stderr.trim() || `exit code ${code}`}`);
  return stdout;
}
