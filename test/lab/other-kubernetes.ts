// Older releases of Kubernetes. They come from conda-forge, since compiling each would take a quarter of an hour.
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import path from "node:path";
import { withLock } from "../../codegen/src/run/lock.ts";
import { defaultCacheFolder } from "./build.ts";
import { LabError, messageOf } from "./lab-error.ts";
import { kubernetesServers, type LabPrograms } from "./programs.ts";
import { mustRun } from "./run-command.ts";

/** The version of conda-forge's package `kubernetes-server` for each release. */
const olderKubernetes = { "1.30": "1.30.3", "1.31": "1.31.4", "1.32": "1.32.3" } as const;

export type OtherKubernetes = keyof typeof olderKubernetes;

export const otherKubernetes = Object.keys(olderKubernetes);

export const isOtherKubernetes = (text: string): text is OtherKubernetes => otherKubernetes.includes(text);

/** The servers of a release, which are downloaded unless they have been before. */
export async function fetchKubernetes(
  release: OtherKubernetes,
  report: (line: string) => void,
): Promise<Partial<LabPrograms>> {
  const version = olderKubernetes[release];
  const folder = path.join(defaultCacheFolder(), "kubernetes-server", version);
  await mkdir(path.dirname(folder), { recursive: true });
  const waiting = (pid: number) => report(`waiting for process ${pid}, which downloads Kubernetes`);
  await withLock(`${folder}.lock`, waiting, async () => {
    if (existsSync(folder)) return;
    report(`downloading Kubernetes ${version} from conda-forge into ${folder}, once`);
    const unfinished = `${folder}.new`;
    await rm(unfinished, { recursive: true, force: true });
    const options = ["--yes", "--quiet", "--override-channels", "--channel=conda-forge", `--prefix=${unfinished}`];
    await mustRun(["micromamba", "create", ...options, `kubernetes-server=${version}`]).catch((error: unknown) => {
      throw new LabError(`micromamba cannot download Kubernetes ${version}: ${messageOf(error)}`);
    });
    await rename(unfinished, folder);
  });
  return Object.fromEntries(kubernetesServers.map(({ name }) => [name, path.join(folder, "bin", name)]));
}
