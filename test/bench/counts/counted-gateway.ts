// A standalone Gateway whose Envoy runs under Valgrind, before a backend that answers every request.
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { releasedSources } from "../../cluster/support/released-version.ts";
import { startStandalone } from "../../e2e/support/standalone.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { freePort } from "../../support/free-port.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { needProgram } from "../../support/needs.ts";
import { bareResources } from "../traffic/bare-envoy.ts";
import { type CountedRequest, countInstructions, slowTimers, stopCounting, underValgrind } from "./instructions.ts";

/** For what an Envoy under Valgrind does on a busy machine. */
export const patience = { withinMs: 600_000, timeoutMs: 300_000 };

/** Runs the sources of `commit`, or else these, until `started` is disposed. */
export async function startCountedGateway(
  started: AsyncDisposableStack,
  filesFor: (port: number, backendPort: number) => Readonly<Record<string, string>>,
  commit?: string,
) {
  // Standalone would restart a failing Envoy until the test times out.
  needProgram("valgrind");
  const folder = await mkdtemp(join(tmpdir(), "gatewright-counted-"));
  started.defer(() => rm(folder, { recursive: true }));
  const backend = await startHttpServer(({ url, headers }, response) =>
    response.end(url === "/headers" ? JSON.stringify(headers) : "ok"),
  );
  backend.server.keepAliveTimeout = 0;
  started.defer(backend.close);
  const [port, barePort] = [await freePort(), await freePort()];
  const added = JSON.stringify({ ...slowTimers, static_resources: bareResources(barePort, backend.port) });
  const [envoy, wrapper] = [await envoyBinary(), join(folder, "envoy")];
  const script = `#!/usr/bin/env bash
    [ "$1" = --version ] && exec '${envoy}' --version
    [ "$1 $2" = "--mode validate" ] && exec '${envoy}' "$@"
    # Envoy takes only one --config-yaml.
    [ "\${*: -2:1}" = --config-yaml ] && set -- "\${@:1:$#-2}"
    ${underValgrind(folder)} '${envoy}' "$@" --config-yaml '${added}'`;
  await writeFile(wrapper, script, { mode: 0o755 });
  const gateway = await startStandalone({
    files: filesFor(port, backend.port),
    args: ["--envoy", wrapper, "--drain-seconds=0"],
    env: { GATEWRIGHT_CACHE: folder },
    ...(commit !== undefined && { sources: await releasedSources(commit) }),
  });
  started.defer(gateway.close);

  const count = (host: string, more: Partial<CountedRequest> = {}) =>
    countInstructions(folder, { port, host, ...more });
  /** Counts at a listener of the same Envoy that has Envoy's default settings and one route. */
  const countBare = () => count("bare.test", { port: barePort });
  return {
    folder,
    port,
    backendPort: backend.port,
    gateway,
    count,
    countBare,
    stopCounting: () => stopCounting(folder),
  };
}
