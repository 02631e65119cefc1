import { spawn } from "node:child_process";
import { ImageError } from "./image-error.ts";

/** Runs a command and returns its output. Rejects if it fails. */
export const mustRun = (command: readonly string[], cwd: string, input = ""): Promise<string> =>
  new Promise((resolve, reject) => {
    const [program = "", ...args] = command;
    const child = spawn(program, args, { cwd, stdio: "pipe" });
    // Ignore a failed write to a command that has ended without reading: its exit code says what went wrong.
    child.stdin.on("error", () => undefined).end(input);
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    child.on("error", ({ code, message }: NodeJS.ErrnoException) =>
      reject(new ImageError(`cannot run ${program}: ${code === "ENOENT" ? "install it, or add it to PATH" : message}`)),
    );
    child.on("close", (code) => {
      if (code === 0) resolve(stdout);
      // Report both streams: npm prints errors to standard error, the compiler to standard output.
      else reject(new ImageError(`${command.join(" ")} failed:\n${`${stdout}${stderr}`.trim()}`));
    });
  });
