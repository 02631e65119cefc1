import { spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import type { Replica } from "./middleware-replica.ts";

/** Starts `middleware-replica.ts`, or another script that prints its port. */
export async function startReplica(replica: Replica, script = path.join(import.meta.dirname, "middleware-replica.ts")) {
  const child = spawn(process.execPath, ["--conditions=source", script, JSON.stringify(replica)], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(child, "exit") as Promise<[code: number | null]>;
  const [printed] = await Promise.race([once(child.stdout, "data"), exited]);
  if (!Buffer.isBuffer(printed)) throw new Error(`${script} has ended`);
  const close = async () => {
    child.kill("SIGKILL");
    await exited;
  };
  return { port: Number(String(printed)), pid: child.pid ?? 0, terminate: () => child.kill("SIGTERM"), exited, close };
}
