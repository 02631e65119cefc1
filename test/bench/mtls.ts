// `npm run bench -- mtls [--instructions]`: what mTLS adds to a request in the mesh. One Envoy is both caller and receiver, so it has the whole cost.
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { canMakeNetworks } from "../../operator/src/mesh/node/testing/index.ts";
import { account, createRoot, type MtlsNode, openMtlsNode, policy } from "../e2e/support/mesh-mtls.ts";
import { eventually } from "../e2e/support/mesh-node.ts";
import { clusterIPs, hasMark, route } from "../e2e/support/mesh-shop.ts";
import { mustRun } from "../lab/index.ts";
import { envoyBinary } from "../support/envoy.ts";
import type { LoadResult } from "./mesh-load.ts";
import { cpuMs } from "./process-usage.ts";
import { instructions } from "./request-cost.ts";
import { round, spread } from "./statistics.ts";

const targets = { mesh: `http://${clusterIPs.tax}/`, "mesh with mTLS": `http://${clusterIPs.cart}/` };
const [runs, seconds, perSecond] = [5, 5, 1_000];

/** Returns the exit code. Throws if a request fails. */
export async function benchMtls(args: readonly string[]): Promise<number> {
  if (!canMakeNetworks()) {
    console.error("this benchmark needs root, iproute2, nftables and conntrack");
    return 2;
  }
  const isCounted = args.includes("--instructions");
  await using started = new AsyncDisposableStack();
  const folder = await mkdtemp(path.join(tmpdir(), "gatewright-counted-"));
  started.defer(() => rm(folder, { recursive: true }));
  const options = [
    "--node-address=10.0.0.1",
    ...(isCounted ? [`--envoy=${await counted(folder)}`] : ["--concurrency=2"]),
  ];
  const node = await openMtlsNode(await createRoot(), false, ...options);
  started.defer(node.close);
  const routes = [route("shop", "cart", "on"), route("shop", "cart", "on").replaceAll("cart", "tax")];
  node.apply([...routes, policy("cart", `{ callers: [${account("web")}] }`)].join("---"));
  await node.untilProgrammed("cart");
  for (const url of Object.values(targets))
    await eventually(() => node.network.pod("web").send(url), hasMark("on"), 60_000);
  console.table(await (isCounted ? count(node) : time(node)));
  return 0;
}

async function load(node: MtlsNode, url: string, rate: number): Promise<LoadResult> {
  const command = [
    process.execPath,
    path.join(import.meta.dirname, "mesh-load.ts"),
    url,
    String(rate),
    String(seconds),
  ];
  const result: LoadResult = JSON.parse(
    await mustRun(["ip", "netns", "exec", node.network.pod("web").namespace, ...command]),
  );
  if (result.failed > 0) throw new Error(`${result.failed} requests to ${url} have failed`);
  return result;
}

/** The targets take turns, so that noise of the machine affects them alike. Returns the medians. */
async function time(node: MtlsNode) {
  const [envoy = 0] = node.envoys();
  const turns = [];
  for (let run = 0; run < runs; run++)
    for (const [name, url] of Object.entries(targets)) {
      const beforeMs = await cpuMs(envoy);
      const result = await load(node, url, perSecond);
      turns.push({ name, ...result, cpuUs: (((await cpuMs(envoy)) - beforeMs) * 1000) / (perSecond * seconds) });
    }
  return [...Map.groupBy(turns, ({ name }) => name)].map(([name, own]) => {
    const median = (figure: "p50Ms" | "p99Ms" | "cpuUs") => round(spread(own.map((each) => each[figure])).p50, 2);
    return { name, p50Ms: median("p50Ms"), p99Ms: median("p99Ms"), envoyCpuUs: median("cpuUs") };
  });
}

/** A program that runs Envoy under Valgrind. */
async function counted(folder: string): Promise<string> {
  const [envoy, wrapper] = [await envoyBinary(), path.join(folder, "envoy")];
  const script = `#!/bin/sh
    [ "$1" = --version ] && exec '${envoy}' --version
    # Valgrind makes its pipes there, and vgdb must find them.
    export TMPDIR='${tmpdir()}'
    exec ${instructions.wrapper(folder).join(" ")} --cache-sim=no '${envoy}' "$@"`;
  await writeFile(wrapper, script, { mode: 0o755 });
  return wrapper;
}

async function count(node: MtlsNode) {
  const [envoy = 0] = node.envoys("callgrind");
  const control = (...command: readonly string[]) => mustRun(["vgdb", `--pid=${envoy}`, ...command]);
  const rate = 50;
  const rows = [];
  await control("instrumentation", "on");
  for (const [name, url] of Object.entries(targets)) {
    await load(node, url, rate);
    await control("zero");
    await load(node, url, rate);
    // The first thread is the main one, which the node polls. Of the others, the worker is the busiest.
    const [, ...threads] = (await control("status", "internal")).matchAll(/^events-\d+: (\d+)/gm);
    rows.push({ name, instructions: round(Math.max(...threads.map(([, sum]) => Number(sum))) / (rate * seconds), 0) });
  }
  return rows;
}
