// An empty cluster and a registry, for `npm run deploy`.
import assert from "node:assert/strict";
import { symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { defaultOutput } from "../../../image/src/arguments.ts";
import { ownArchitecture } from "../../../image/src/platform.ts";
import { projectRoot } from "../../../image/src/project.ts";
import { unpackImage } from "../../../image/src/unpack.ts";
import { imageName } from "../../conformance/installation.ts";
import { addresses } from "../../lab/index.ts";
import { ownLab } from "../../lab/testing/own-lab.ts";
import { poll } from "../../support/wait.ts";
import { type Registry, startRegistry } from "../../support/registry.ts";
import { systemNamespace } from "./manifests.ts";

/** Call it in a `describe`. The registry is at `host` in the lab's network. */
export function useDeployLab(name: string, host: string) {
  const { lab, folder, startLab, removeLab } = ownLab(name);
  let registry: Registry;
  let stopServing: (() => Promise<void>) | undefined;

  /** Runs a command as a user does who has kubectl, and has logged in to the registry. */
  const run = (...command: readonly string[]) =>
    lab.run([
      "env",
      `PATH=${folder}:${process.env["PATH"]}`,
      `DOCKER_CONFIG=${folder}`,
      `GATEWRIGHT_DEFAULT_BASE=${host}/none`,
      ...command,
    ]);
  const deploy = (...args: readonly string[]) =>
    run("npm", `--prefix=${projectRoot}`, "run", "--silent", "deploy", "--", `--registry=${host}/team`, ...args);

  /** The first `deploy`. The lab's node pulls nothing, so it gets the files of the image once the operator names it. */
  async function install(...args: readonly string[]) {
    let ended: string | undefined;
    const running = deploy(...args).then((result) => ((ended = result.stderr), result));
    const imageOfPods = ["get", "deployment/gatewright", `--namespace=${systemNamespace}`, "-o=jsonpath={..image}"];
    const image = await poll(
      "the operator is applied",
      () => Promise.resolve(ended ?? lab.kubectl(imageOfPods)),
      600_000,
    );
    assert.equal(ended, undefined);
    await lab.addImage({ match: imageName, ...(await unpackImage(defaultOutput, ownArchitecture, `${folder}/image`)) });
    return { image, ...(await running) };
  }

  before(async () => {
    await startLab();
    const kubectl = (await lab.kubectlCommand([])).find((part) => part.endsWith("/kubectl"));
    await symlink(kubectl ?? assert.fail(), path.join(folder, "kubectl"));
    registry = await startRegistry([addresses.node]);
    stopServing = await registry.serveAt(host, lab.inside);
    await writeFile(path.join(folder, "config.json"), registry.dockerConfig.replace(registry.host, host));
  });
  after(async () => {
    await stopServing?.();
    await registry?.remove();
    await removeLab();
  });

  return { lab, folder, run, deploy, install, registry: () => registry };
}
