// Runs Node, and returns what its process has used. Envoy and esbuild are other processes, and do not count.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { text } from "node:stream/consumers";

export type Usage = { readonly cpuSeconds: number; readonly peakMiB: number };

type RunOptions = {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly exitCode: number;
  /** For a server: it is stopped when this has resolved. `hasEnded` says if it has given up before. */
  readonly until?: ((hasEnded: () => boolean) => Promise<unknown>) | undefined;
};

const usageFile = "usage.json";

/** A server that never answers must not hold up the other interfaces. */
const mostRunMs = 300_000;

/** Threads load it too, but their usage is a part of the process's. */
const reporter = `data:text/javascript,${encodeURIComponent(`
  if (process.getBuiltinModule("node:worker_threads").isMainThread)
    process.on("exit", () => {
      const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
      const usage = { cpuSeconds: (userCPUTime + systemCPUTime) / 1e6, peakMiB: maxRSS / 1024 };
      process.getBuiltinModule("node:fs").writeFileSync("${usageFile}", JSON.stringify(usage));
    });`)}`;

export async function usageOf(args: readonly string[], { cwd, env, exitCode, until }: RunOptions): Promise<Usage> {
  const child = spawn(process.execPath, ["--import", reporter, ...args], {
    cwd,
    env,
    stdio: ["ignore", "ignore", "pipe"],
    timeout: mostRunMs,
    killSignal: "SIGKILL",
  });
  const ended = Promise.all([text(child.stderr), once(child, "close")]);
  await until?.(() => child.exitCode !== null || child.signalCode !== null).finally(() => child.kill("SIGINT"));
  const [errors] = await ended;
  if (child.exitCode !== exitCode)
    throw new Error(`${args.join(" ")} has ended with ${child.exitCode ?? child.signalCode}:\n${errors.slice(-2000)}`);
  return JSON.parse(await readFile(path.join(cwd, usageFile), "utf8"));
}
