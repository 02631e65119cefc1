import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { CodegenError } from "../step.ts";

/** The Go toolchain that the modules need. An older `go` downloads it. */
export const goToolchain = "go1.27.5";

/**
 * The environment for Go. cgo is off, so that results do not depend on a C compiler. Workspaces are off, because a
 * user's go.work could change the versions of modules.
 */
export const goEnvironment = { GOTOOLCHAIN: goToolchain, CGO_ENABLED: "0", GOWORK: "off" };

/**
 * Turns inlining off. A fresh machine must compile even the standard library, and this saves a third of that time, half
 * a minute; each run then takes a second longer. All builds use these flags, so that they share Go's cache.
 */
export const goBuildFlags: readonly string[] = ["-gcflags=all=-l"];

export type CommandResult = { readonly exitCode: number; readonly stdout: string; readonly stderr: string };

/**
 * Runs a command with the pinned Go toolchain and reports each line of its standard error. Rejects only if the command
 * cannot be started.
 */
export const runWithGo = (
  command: string,
  args: readonly string[],
  options: { readonly cwd: string; readonly input?: string; readonly report?: (line: string) => void },
): Promise<CommandResult> =>
  new Promise((resolve, reject) => {
    const child = spawn(command, args, { cwd: options.cwd, env: { ...process.env, ...goEnvironment } });
    const stdout: string[] = [];
    const stderr: string[] = [];
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => stdout.push(chunk));
    createInterface({ input: child.stderr }).on("line", (line) => {
      stderr.push(line);
      options.report?.(line);
    });
    child.on("error", (error: NodeJS.ErrnoException) => {
      reject(error.code === "ENOENT" ? new CodegenError(notFoundMessage(command)) : error);
    });
    child.on("close", (exitCode) => {
      resolve({ exitCode: exitCode ?? 1, stdout: stdout.join(""), stderr: stderr.join("\n") });
    });
    // A command that exits before it has read its input closes the pipe. The exit code says why.
    child.stdin.on("error", () => {});
    child.stdin.end(options.input ?? "");
  });

const notFoundMessage = (command: string) =>
  command === "go"
    ? `Go was not found. The API types are read from Go sources: install Go 1.27 or newer (https://go.dev/dl/); it fetches ${goToolchain} by itself.`
    : `${command} was not found.`;

/** Compiles a command of a Go module to the file `binary`. Fast if it is up to date. */
export const buildGoCommand = async (
  moduleFolder: string,
  command: string,
  binary: string,
  report: (line: string) => void,
): Promise<void> => {
  let downloads = 0;
  const result = await runWithGo("go", ["build", ...goBuildFlags, "-o", binary, `./cmd/${command}`], {
    cwd: moduleFolder,
    report: (line) => {
      if (line.startsWith("go: downloading") && downloads++ === 0) report("downloading Go modules …");
    },
  });
  if (result.exitCode !== 0) throw new CodegenError(`${command} cannot be built:\n${result.stderr}`);
};
