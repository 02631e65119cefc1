// Measures the time and memory of `gatewright check` or `diff` for many routes, in a separate process.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { makeBed } from "./routes.ts";

type CheckResult = {
  readonly routes: number;
  /** Wall time of the whole process, its start included. */
  readonly ms: number;
  /** CPU time of the whole process. */
  readonly cpuMs: number;
  readonly peakMiB: number;
};

const main = fileURLToPath(new URL("../../operator/src/main.ts", import.meta.url));
/** Preloaded into the process; prints its resource usage on exit. */
const reporter = `data:text/javascript,${encodeURIComponent(
  'process.on("exit", () => { const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage(); process.stderr.write("\\n" + JSON.stringify({ cpuMs: (userCPUTime + systemCPUTime) / 1000, peakMiB: maxRSS / 1024 })); });',
)}`;

async function benchCheck(count: number, command: readonly string[] = ["check"]): Promise<CheckResult> {
  const folder = await mkdtemp(join(tmpdir(), "gw-bench-check-"));
  try {
    const isDiff = command[0] === "diff";
    const manifests = join(folder, "manifests");
    const earlier = join(folder, "earlier");
    const bed = await makeBed(manifests, join(folder, "scratch"), count, "one-file", { listen: 80, backend: 8080 });
    if (isDiff) await cp(manifests, earlier, { recursive: true }).then(() => bed.edit(0, "1"));
    const args = [...command, ...(isDiff ? [earlier] : []), manifests];
    const started = performance.now();
    const child = spawn(process.execPath, ["--conditions=source", "--import", reporter, main, ...args], {
      stdio: ["ignore", "inherit", "pipe"],
    });
    let said = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => (said += text));
    const [code] = (await once(child, "close")) as [number | null];
    if (code !== 0) throw new Error(said);
    const ms = performance.now() - started;
    const usage = JSON.parse(said.slice(said.lastIndexOf("\n"))) as Pick<CheckResult, "cpuMs" | "peakMiB">;
    return { routes: count, ms: Math.round(ms), cpuMs: Math.round(usage.cpuMs), peakMiB: Math.round(usage.peakMiB) };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** `npm run bench -- check [1,1000,10000]` */
export async function benchChecks(counts: string = "1,1000,10000"): Promise<number> {
  const results: CheckResult[] = [];
  for (const count of counts.split(",").map(Number)) results.push(await benchCheck(count));
  console.table(results);
  const [first, last] = [results.at(0), results.at(-1)];
  if (first === undefined || last === undefined || first === last) return 0;
  const perSecond = (last.routes - first.routes) / ((last.cpuMs - first.cpuMs) / 1000);
  console.log(`${Math.round(perSecond)} routes for each second of CPU, the start left aside`);
  return 0;
}

/** `npm run bench -- diff [10000]`: one edit among so many routes may take 2.5 times the CPU of `check`. */
export async function benchDiff(count: string = "10000"): Promise<number> {
  const check = await benchCheck(Number(count));
  const diff = await benchCheck(Number(count), ["diff", "--fail-on", "none"]);
  console.table({ check, diff });
  const ratio = diff.cpuMs / check.cpuMs;
  console.log(`diff takes ${ratio.toFixed(2)} times the CPU of check`);
  return ratio <= 2.5 ? 0 : 1;
}
