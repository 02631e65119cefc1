// Runs servers and clients without the user's environment, so that they find no credentials, proxies or settings.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmod, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { freePort } from "../support/free-port.ts";
import { eventually } from "../support/http-client.ts";
import { authorization, type Machine, type Way } from "./application.ts";
import { certificate } from "./gateways.ts";

export const timeoutMs = 300_000;

const inFolder = (cwd: string, more: NodeJS.ProcessEnv = {}) => ({
  cwd,
  env: { PATH: process.env["PATH"], HOME: cwd, TMPDIR: cwd, LANG: "C.UTF-8", ...more },
});

export async function openMachine(closing: AsyncDisposableStack): Promise<Machine> {
  const folder = await mkdtemp(path.join(tmpdir(), "gatewright-app-"));
  closing.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 3 }));
  // Apache does not serve as root.
  await chmod(folder, 0o711);
  const port = await freePort();
  const serve: Machine["serve"] = async ([program = "", ...args], environment) => {
    const child = spawn(program, args, inFolder(folder, environment));
    const exited = once(child, "exit");
    closing.defer(async () => {
      child.kill();
      await exited;
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk) => (output = (output + chunk).slice(-4000)));
    const answer = eventually({ port, host: "localhost" }, "/", () => true, { withinMs: timeoutMs / 2 }).catch(
      () => undefined,
    );
    if (!(await Promise.race([answer, exited.then(() => undefined)])))
      throw new Error(`${program} does not answer: ${output}`);
  };
  return { folder, port, serve };
}

let runs = 0;

export async function openWay(machine: Machine, origin: string): Promise<Way> {
  const id = `run-${++runs}`;
  const folder = path.join(machine.folder, id);
  const authority = path.join(folder, "ca.pem");
  await mkdir(folder);
  await writeFile(authority, certificate);
  const trust = ["SSL_CERT_FILE", "GIT_SSL_CAINFO", "NODE_EXTRA_CA_CERTS", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"].map(
    (name) => [name, authority],
  );
  const run: Way["run"] = async ([program = "", ...args], more) => {
    const options = inFolder(folder, {
      ...Object.fromEntries(trust),
      ORIGIN: origin,
      ID: id,
      LOGIN: authorization,
      ...more,
    });
    return (await promisify(execFile)(program, args, { ...options, timeout: timeoutMs / 2 })).stdout;
  };
  return { origin, id, authority, run };
}
