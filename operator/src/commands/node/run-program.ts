import { spawn } from "node:child_process";

export type ProgramResult = { readonly code: number; readonly out: string; readonly err: string };

/** Runs a program of the system, as `nft`. Throws if it cannot be started. */
export type RunProgram = (program: string, args: readonly string[], input?: string) => Promise<ProgramResult>;

const timeoutMs = 10_000;

export const runProgram: RunProgram = (program, args, input = "") =>
  new Promise((resolve, reject) => {
    const child = spawn(program, [...args], { stdio: ["pipe", "pipe", "pipe"], timeout: timeoutMs });
    const chunks = { out: "", err: "" };
    child.stdout.setEncoding("utf8").on("data", (text: string) => (chunks.out += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (chunks.err += text));
    // A program that ends before it has read everything says why in its exit code.
    child.stdin.on("error", () => undefined);
    child.once("error", reject);
    child.once("close", (code) => resolve({ code: code ?? -1, ...chunks }));
    child.stdin.end(input);
  });
