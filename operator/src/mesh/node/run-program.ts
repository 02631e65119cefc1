import { spawn } from "node:child_process";

export type ProgramResult = { readonly code: number; readonly out: string; readonly err: string };

/** Runs a program of the system, such as `nft`. Throws if it cannot be started. */
export type RunProgram = (program: string, args: readonly string[], input?: string) => Promise<ProgramResult>;

/** Runs a program. One that takes longer than `timeoutMs` is killed, and `err` says so. */
export const runProgram = (program: string, args: readonly string[], input = "", timeoutMs = 60_000) =>
  new Promise<ProgramResult>((resolve, reject) => {
    const child = spawn(program, [...args], { stdio: ["pipe", "pipe", "pipe"], timeout: timeoutMs });
    const chunks = { out: "", err: "" };
    child.stdout.setEncoding("utf8").on("data", (text: string) => (chunks.out += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (chunks.err += text));
    // The write fails if the program ends before it has read everything. Its exit code then says why.
    child.stdin.on("error", () => undefined);
    child.once("error", reject);
    child.once("close", (code) => {
      const err = child.killed && code === null ? `${program} timed out after ${timeoutMs / 1000} s` : chunks.err;
      resolve({ code: code ?? -1, out: chunks.out, err });
    });
    child.stdin.end(input);
  });
