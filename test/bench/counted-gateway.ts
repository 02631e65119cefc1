// A standalone Gateway whose Envoy runs under Valgrind, before a backend that answers every request.
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { releasedSources } from "../cluster/support/released-version.ts";
import { startStandalone } from "../e2e/support/standalone.ts";
import { envoyBinary } from "../support/envoy.ts";
import { freePort } from "../support/free-port.ts";
import { instructions } from "./request-cost.ts";
import { cores } from "./traffic/cores.ts";
import { buildGenerator, type Job } from "./traffic/generator.ts";

/** Runs the sources of `commit`, or else these, until `started` is disposed. */
export async function startCountedGateway(
  started: AsyncDisposableStack,
  filesFor: (port: number, backendPort: number) => Readonly<Record<string, string>>,
  commit?: string,
) {
  const folder = await mkdtemp(join(tmpdir(), "gatewright-counted-"));
  started.defer(() => rm(folder, { recursive: true }));
  const generator = await buildGenerator(console.error);
  const [port, backendPort] = [await freePort(), await freePort()];
  started.defer((await generator.serve("127.0.0.1", backendPort, cores.others)).stop);
  const [envoy, wrapper] = [await envoyBinary(), join(folder, "envoy")];
  const script = `#!/bin/sh
    [ "$1" = --version ] && exec '${envoy}' --version
    echo $$ > '${folder}/pid'
    # Valgrind makes its pipes there, and vgdb must find them.
    export TMPDIR='${tmpdir()}'
    exec ${instructions.wrapper(folder).join(" ")} '${envoy}' "$@"`;
  await writeFile(wrapper, script, { mode: 0o755 });
  const gateway = await startStandalone({
    files: filesFor(port, backendPort),
    args: ["--envoy", wrapper, "--concurrency=1", "--drain-seconds=0"],
    env: { GATEWRIGHT_CACHE: folder },
    ...(commit !== undefined && { sources: await releasedSources(commit) }),
  });
  started.defer(gateway.close);

  /** Prints the instructions of a request. */
  async function count(title: string, host: string, more: Pick<Job, "headers" | "path"> = {}): Promise<void> {
    const pid = Number(await readFile(join(folder, "pid"), "utf8"));
    const job = { protocol: "http1", hosts: [host], cores: cores.others, ...more } as const;
    const [cost] = await instructions.costs(generator, [{ port, pid }], job);
    console.log(`${title}: ${Math.round(cost?.["instructions"] ?? Number.NaN)} instructions`);
  }
  return { port, gateway, count };
}
