// `npm run bench -- mesh`: what the mesh costs on one node, and how it behaves under churn, with a hung Envoy and with 500 Services.
import path from "node:path";
import { canMakeNetworks } from "../../operator/src/mesh/node/testing/index.ts";
import { eventually, type MeshNode } from "../e2e/support/mesh-node.ts";
import { clusterIPs, hasMark, openShop, route, service, startLoad, url } from "../e2e/support/mesh-shop.ts";
import { mustRun } from "../lab/index.ts";
import type { LoadResult } from "./mesh-load.ts";
import { cpuMs, memory } from "./process-usage.ts";
import { round, spread } from "./statistics.ts";

const seconds = 10;
const services = 500;

/** Returns the exit code: 1 if a request failed. */
export async function benchMesh(): Promise<number> {
  if (!canMakeNetworks()) {
    console.error("this benchmark needs root, iproute2, nftables and conntrack");
    return 2;
  }
  const node = await openShop();
  try {
    const { pid = 0 } = await node.startAgent(`--node-address=${node.network.addresses[0]}`, "--concurrency=2");
    const rows = [];
    for (let run = 0; run < 3; run++) {
      await capture(node, true);
      rows.push(await measure(node, pid, "mesh"));
      await capture(node, false);
      rows.push(await measure(node, pid, "no mesh"));
    }
    await addServices(node);
    await timed("one more Service is captured", () => capture(node, true));
    rows.push(await measure(node, pid, `mesh, ${services} Services`));
    console.table(rows);
    for (let index = 0; index < services; index++) node.remove(`HTTPRoute shop/s${index}`);
    await hang(node);
    return (await toggle(node)) > 0 || rows.some(({ failed }) => failed > 0) ? 1 : 0;
  } finally {
    await node.close();
  }
}

const clientOf = (node: MeshNode) => node.network.pod("shop-client");

async function capture(node: MeshNode, isOn: boolean): Promise<void> {
  if (isOn) node.apply(route("shop", "cart", "on"));
  else node.remove("HTTPRoute shop/cart");
  await eventually(() => clientOf(node).send(url), hasMark(isOn ? "on" : undefined), 60_000);
  if (!isOn) await node.untilRules((rules) => !rules.includes(clusterIPs.cart));
}

async function measure(node: MeshNode, agent: number, name: string) {
  const [envoy = 0] = node.envoys();
  const before = { envoy: await cpuMs(envoy), agent: await cpuMs(agent) };
  const load = [process.execPath, path.join(import.meta.dirname, "mesh-load.ts"), url, "1000", String(seconds)];
  const result: LoadResult = JSON.parse(await mustRun(["ip", "netns", "exec", clientOf(node).namespace, ...load]));
  return {
    name,
    ...result,
    envoyCores: round(((await cpuMs(envoy)) - before.envoy) / 1000 / seconds, 3),
    agentCores: round(((await cpuMs(agent)) - before.agent) / 1000 / seconds, 3),
    envoyMiB: round((await memory(envoy)).residentMiB, 0),
    agentMiB: round((await memory(agent)).residentMiB, 0),
  };
}

async function timed(what: string, work: () => Promise<unknown>): Promise<void> {
  const startedMs = performance.now();
  await work();
  console.log(`${what} after ${round((performance.now() - startedMs) / 1000)} s`);
}

async function addServices(node: MeshNode): Promise<void> {
  const addresses = Array.from({ length: services }, (_, index) => `10.97.${index >> 7}.${(index % 128) + 1}`);
  const manifests = addresses.flatMap((address, index) => [
    service("tax", node.network.pod("tax").address).replaceAll(clusterIPs.tax, address).replaceAll("tax", `s${index}`),
    route("shop", "cart", address).replaceAll("cart", `s${index}`),
  ]);
  node.apply(manifests.join("---"));
  await timed(`${services} Services are captured`, () =>
    node.untilRules((rules) => rules.match(/10\.97\./g)?.length === services),
  );
  for (const address of addresses) await eventually(() => clientOf(node).send(`http://${address}/`), hasMark(address));
}

async function hang(node: MeshNode): Promise<void> {
  const [envoy] = node.envoys();
  if (envoy === undefined) throw new Error("Envoy is not running");
  process.kill(envoy, "SIGSTOP");
  const released = () => node.untilRules((rules) => !rules.includes(clusterIPs.cart));
  await timed("a hung Envoy loses its captures", released).finally(() => process.kill(envoy, "SIGKILL"));
  await capture(node, true);
}

/** Switches the capture off and on under load, over new and kept connections. Returns the number of failed requests. */
async function toggle(node: MeshNode): Promise<number> {
  let sent = 0;
  const load = startLoad(() => clientOf(node).send({ url, keepAlive: sent++ % 2 === 0 }));
  const onMs = [];
  for (let turn = 0; turn < 100; turn++) {
    await capture(node, false);
    const startedMs = performance.now();
    await capture(node, true);
    onMs.push(performance.now() - startedMs);
  }
  const { answered, failures } = await load.stop();
  console.log(
    `capture off and on 100 times (on after ${round(spread(onMs).p50, 0)} ms): ${answered} answered, ${failures.length} failed`,
    ...new Set(failures),
  );
  return failures.length;
}
