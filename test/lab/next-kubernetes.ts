// The coming release of Kubernetes, which nobody packages yet. Only a lab that asks for it compiles it.
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rename, writeFile } from "node:fs/promises";
import path from "node:path";
import { goEnvironment } from "../../codegen/src/go/go.ts";
import { withLock } from "../../codegen/src/run/lock.ts";
import { buildPrograms, defaultCacheFolder } from "./build.ts";
import { kubernetesFlags, kubernetesServers, type LabPrograms } from "./programs.ts";
import { mustRun } from "./run-command.ts";

export const nextKubernetes = "1.38";
const version = { gitVersion: "v1.38.0-rc.0", gitMajor: "1", gitMinor: "38" };

/** Returns the folder of a Go module that requires the servers. */
export async function prepareModule(report: (line: string) => void): Promise<string> {
  const { gitVersion } = version;
  const folder = path.join(defaultCacheFolder(), "kubernetes-module", gitVersion);
  await mkdir(path.dirname(folder), { recursive: true });
  const waiting = (pid: number) => report(`waiting for process ${pid}, which downloads Kubernetes`);
  await withLock(`${folder}.lock`, waiting, async () => {
    if (existsSync(folder)) return;
    report(`downloading the sources of Kubernetes ${gitVersion}, once`);
    const unfinished = await mkdtemp(`${folder}.`);
    const go = (...args: readonly string[]) =>
      mustRun(["go", "-C", unfinished, ...args], { env: { ...process.env, ...goEnvironment } });
    const file = await go("list", "-m", "-f={{.GoMod}}", `k8s.io/kubernetes@${gitVersion}`);
    const upstream = await readFile(file.trim(), "utf8");
    const lines = [
      "module gatewright.dev/lab/next-kubernetes",
      ...(upstream.match(/^go(debug)? .*/gm) ?? []),
      `require k8s.io/kubernetes ${gitVersion}`,
      // Kubernetes takes its libraries from its own folders. They are published with the major version 0.
      ...(upstream.match(/\S+(?= => \.\/staging)/g) ?? []).map(
        (name) => `replace ${name} => ${name} ${gitVersion.replace("v1", "v0")}`,
      ),
    ];
    await writeFile(path.join(unfinished, "go.mod"), `${lines.join("\n")}\n`);
    await go("list", "-mod=mod", "-deps", ...kubernetesServers.map((server) => server.package));
    await rename(unfinished, folder);
  });
  return folder;
}

export async function buildNextKubernetes(report: (line: string) => void): Promise<Partial<LabPrograms>> {
  const recipe = { module: await prepareModule(report), flags: kubernetesFlags(version), environment: goEnvironment };
  return await buildPrograms(
    kubernetesServers.map((server) => ({ ...server, ...recipe })),
    { report },
  );
}
