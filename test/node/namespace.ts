// The namespaces of the control plane and QEMU. Their network has no route out, and all their processes end with the first one.
import { spawn } from "node:child_process";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { killInLab } from "../lab/component-process.ts";
import { childrenOf, identify, isAlive, type ProcessIdentity } from "../lab/process-identity.ts";
import { poll } from "../support/wait.ts";
import { type Family, folders, runFile } from "./places.ts";

export type Namespace = { readonly init: ProcessIdentity; readonly family: Family };

const stateFile = runFile("namespace.json");

export async function findNamespace(): Promise<Namespace | undefined> {
  const found: Namespace | undefined = await readFile(stateFile, "utf8").then(JSON.parse, () => undefined);
  return found !== undefined && (await isAlive(found.init)) ? found : undefined;
}

export async function openNamespace(family: Family): Promise<Namespace> {
  await rm(folders.run, { recursive: true, force: true });
  await mkdir(folders.run, { recursive: true, mode: 0o700 });
  const flags = ["--net", "--pid", "--mount", "--fork", "--mount-proc"];
  // As the first process, the shell reaps the components that end.
  const parent = spawn("unshare", [...flags, "sh", "-c", "sleep infinity & wait"], { detached: true, stdio: "ignore" });
  parent.unref();
  const init = await poll("the namespaces", async () => {
    const [child] = await childrenOf(parent.pid ?? -1);
    return child === undefined ? undefined : await identify(child);
  });
  await writeFile(stateFile, JSON.stringify({ init, family }));
  return { init, family };
}

/** The logs stay until the next start. */
export async function closeNamespace(): Promise<void> {
  const found = await findNamespace();
  if (found !== undefined) await killInLab(found.init);
}
