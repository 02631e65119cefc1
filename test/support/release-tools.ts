// The programs of a release, and an npm registry on loopback. They are installed once, in the user's cache.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { poll } from "./wait.ts";
import { freePort } from "./free-port.ts";
import { fromCondaForge, installOnce } from "./install-once.ts";
import { findInPath, skipWithout } from "./needs.ts";

export const releaseTools = ["actionlint=1.7.12", "cosign=3.0.4", "kubernetes-helm=4.2.0"];
const verdaccio = "verdaccio@6.10.4";

/** Returns a PATH with actionlint, cosign and Helm, or undefined on a machine that has neither them nor micromamba. */
export async function pathWithReleaseTools(): Promise<string | undefined> {
  if (!findInPath("micromamba"))
    return ["actionlint", "cosign", "helm"].every(findInPath) ? process.env["PATH"] : undefined;
  return `${await fromCondaForge(releaseTools)}${path.delimiter}${process.env["PATH"]}`;
}

export const needReleaseTools = async (): Promise<string> =>
  (await pathWithReleaseTools()) ?? skipWithout("micromamba, or actionlint, cosign and helm");

export type NpmRegistry = { readonly url: string; readonly npmrc: string; readonly stop: () => Promise<unknown> };

/** It has no upstream, and keeps its data in `folder`. `npmrc` is a file that lets npm publish there. */
export async function startNpmRegistry(folder: string): Promise<NpmRegistry> {
  const home = await installOnce(verdaccio, (prefix) => [
    "npm",
    "install",
    "--ignore-scripts",
    `--prefix=${prefix}`,
    verdaccio,
  ]);
  const host = `127.0.0.1:${await freePort()}`;
  const url = `http://${host}/`;
  const [config, npmrc] = [path.join(folder, "verdaccio.yaml"), path.join(folder, "npmrc")];
  const settings = {
    storage: path.join(folder, "npm-storage"),
    listen: host,
    web: { enable: false },
    max_body_size: "100mb",
    packages: { "@gatewright/*": { access: "$all", publish: "$all" } },
  };
  await writeFile(config, JSON.stringify(settings));
  await writeFile(npmrc, `registry=${url}\n//${host}/:_authToken=anybody\nupdate-notifier=false\n`);
  const program = path.join(home, "node_modules/verdaccio/bin/verdaccio");
  const server = spawn(process.execPath, ["--no-warnings", program, "--config", config], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  const ended = once(server, "close");
  const stop = () => (server.kill(), ended);
  try {
    await poll("the npm registry", async () => (await fetch(`${url}-/ping`)).ok || undefined, 120_000);
  } catch (error) {
    await stop();
    throw error;
  }
  return { url, npmrc, stop };
}
