// The benchmark runs in temporary network and mount namespaces, so the products can use their default ports in isolation.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, readdir, readlink, rm, symlink } from "node:fs/promises";
import path from "node:path";
import { mustRun } from "../../lab/run-command.ts";

const marker = "GATEWRIGHT_BENCH_NETWORK";

/** The address of all benchmark programs. EndpointSlices forbid loopback, so it is from the benchmarking range. Its whole /24 is local. */
export const hostAddress = "198.18.0.1";

/** Runs this program again in new namespaces and returns its exit code. Returns undefined if it is already inside. */
export async function enterOwnNetwork(env: NodeJS.ProcessEnv = {}): Promise<number | undefined> {
  if (process.env[marker] === "1") {
    await mustRun(["ip", "link", "set", "lo", "up"]);
    await mustRun(["ip", "address", "add", `${hostAddress}/24`, "dev", "lo"]);
    // For the files that a kubelet would mount.
    await mustRun(["mount", "-t", "tmpfs", "tmpfs", "/var/run"]);
    return undefined;
  }
  const asRoot = process.getuid?.() === 0 ? [] : ["--map-root-user"];
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const child = spawn("unshare", ["--net", "--mount", ...asRoot, "--", ...command], {
    stdio: "inherit",
    env: { ...process.env, ...env, [marker]: "1" },
  });
  // The terminal signals the whole process group. The child cleans up, and this process waits for it.
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => child.kill(signal));
  const [code] = await once(child, "exit");
  return typeof code === "number" ? code : 1;
}

/** Makes `link`, a name in /etc, lead to `target`. Only this namespace sees it: its /etc becomes a folder of links to the host's files. */
export async function linkInEtc(link: string, target: string): Promise<void> {
  if (process.env[marker] !== "1") throw new Error("the benchmark does not run in namespaces of its own");
  const [ofHost, own] = ["/var/run/etc-of-host", "/var/run/etc"];
  if (!existsSync(own)) {
    await Promise.all([mkdir(ofHost), mkdir(own)]);
    await mustRun(["mount", "--rbind", "/etc", ofHost]);
    for (const entry of await readdir(ofHost, { withFileTypes: true })) {
      const original = path.join(ofHost, entry.name);
      await symlink(entry.isSymbolicLink() ? await readlink(original) : original, path.join(own, entry.name));
    }
    await mustRun(["mount", "--bind", own, "/etc"]);
  }
  const entry = path.join(own, path.basename(link));
  await rm(entry, { force: true });
  await symlink(target, entry);
}
