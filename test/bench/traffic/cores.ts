// Envoy's worker thread has the last core. Other processes are kept away from it unless a measurement puts them there.
import { readdir, readFile } from "node:fs/promises";
import { cpus } from "node:os";
import { mustRun } from "../../lab/run-command.ts";

const last = cpus().length - 1;
export const cores = { worker: `${last}`, others: `0-${Math.max(0, last - 1)}`, all: `0-${last}` } as const;

/** Moves all threads of these processes. */
export async function pinProcesses(pids: readonly number[], list: string): Promise<void> {
  for (const pid of pids) await mustRun(["taskset", "--all-tasks", "--cpu-list", "--pid", list, String(pid)]);
}

export async function pinEnvoy(pid: number): Promise<void> {
  await pinProcesses([pid], cores.others);
  await mustRun(["taskset", "--cpu-list", "--pid", cores.worker, await workerOf(pid)]);
}

export async function workerCpuUs(pid: number): Promise<number> {
  const [nanoseconds] = (await readFile(`/proc/${pid}/task/${await workerOf(pid)}/schedstat`, "utf8")).split(" ");
  return Number(nanoseconds) / 1000;
}

async function workerOf(pid: number): Promise<string> {
  for (const thread of await readdir(`/proc/${pid}/task`))
    if ((await readFile(`/proc/${pid}/task/${thread}/comm`, "utf8")).startsWith("wrk:")) return thread;
  throw new Error(`Envoy (process ${pid}) has no worker thread`);
}
