// `npm run bench -- modules [proxies [MiB]]`: what a changed module costs, with a real Envoy and with a simulated fleet.
import { randomBytes } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "../../operator/src/serve/ads/testing/until.ts";
import { httpGateway } from "../e2e/support/manifests.ts";
import { freePort } from "../support/free-port.ts";
import { eventually } from "../support/http-client.ts";
import { classWithModules, moduleExtension, pullSecret } from "../support/module-manifests.ts";
import { serverName, startModuleProxy } from "../support/module-proxy.ts";
import { buildModule, sha256Of } from "../support/native-module.ts";
import { pushImage } from "../support/push-image.ts";
import { type Registry, startRegistry } from "../support/registry.ts";
import { type Child, startChild } from "./cluster/fleet-child.ts";
import { FleetProxy } from "./cluster/fleet-proxy.ts";
import type { OperatorCalls } from "./modules-operator.ts";
import { cpuMs, memory } from "./process-usage.ts";
import { round, spread } from "./statistics.ts";

const cluster = "team-a/gw";
const changes = 7;

type Bed = OperatorCalls["start"][1] & {
  readonly operator: Child<OperatorCalls>;
  readonly registry: Registry;
  readonly folder: string;
  readonly port: number;
  readonly moduleMiB: number;
};

export async function benchModules([proxies = 1000, moduleMiB = 1]: readonly number[]): Promise<number> {
  for (const delivery of ["Mirror", "Agent"])
    console.log(
      `one Envoy, ${delivery}`,
      await inBed(delivery, moduleMiB, (bed) => measureEnvoy(bed, delivery === "Agent")),
    );
  console.log(`${proxies} proxies, Mirror`, await inBed("Mirror", moduleMiB, (bed) => measureFleet(bed, proxies)));
  return 0;
}

async function inBed(delivery: string, moduleMiB: number, measure: (bed: Bed) => Promise<object>): Promise<object> {
  const [registry, folder, port] = await Promise.all([
    startRegistry(),
    mkdtemp(join(tmpdir(), "gatewright-bench-")),
    freePort(),
  ]);
  const operator = startChild<OperatorCalls>(join(import.meta.dirname, "modules-operator.ts"));
  try {
    const access = await operator.call("start", { folder, cluster });
    const fetch = { allowedCIDRs: ["127.0.0.1"], caCertificates: registry.authority };
    await operator.call("apply", [
      ...classWithModules({ delivery, fetch }),
      pullSecret(registry.dockerConfig),
      httpGateway(port),
    ]);
    return await measure({ ...access, operator, registry, folder, port, moduleMiB });
  } finally {
    await Promise.all([operator.stop(), registry.remove()]);
    await rm(folder, { recursive: true });
  }
}

async function measureChanges(
  { operator, registry, moduleMiB }: Bed,
  serves: (tag: string, sha256: string) => Promise<unknown>,
) {
  const before = await memory(operator.pid);
  const times: number[] = [];
  const cpus: number[] = [];
  for (let change = 0; change < changes; change++) {
    const tag = `v${change}`;
    const bytes = Buffer.concat([
      (await buildModule("http", { GREETING: tag })).bytes,
      randomBytes(moduleMiB * 2 ** 20),
    ]);
    const sha256 = sha256Of(bytes);
    await pushImage(registry, "hello", tag, { layers: [{ files: { "libhello.so": bytes } }] });
    const [cpu, began] = [await cpuMs(operator.pid), performance.now()];
    await operator.call("apply", [moduleExtension({ url: `${registry.host}/hello:${tag}`, sha256 })]);
    await serves(tag, sha256);
    times.push(performance.now() - began);
    cpus.push((await cpuMs(operator.pid)) - cpu);
  }
  const { peakMiB } = await memory(operator.pid);
  return {
    changeMs: round(spread(times).p50),
    operatorCpuMs: round(spread(cpus).p50),
    operatorBeforeMiB: round(before.residentMiB),
    operatorPeakMiB: round(peakMiB),
  };
}

async function measureEnvoy(bed: Bed, hasAgent: boolean): Promise<object> {
  const proxy = await startModuleProxy({ ...bed, folder: join(bed.folder, "pod"), cluster, hasAgent, workers: 2 });
  const greets = (tag: string | undefined) =>
    eventually({ port: bed.port, host: "any.example" }, "/", ({ headers }) => headers["x-greeting"] === tag, {
      withinMs: 60_000,
    });
  try {
    await greets(undefined);
    return {
      ...(await measureChanges(bed, greets)),
      ...(proxy.agentPid !== undefined && { agent: await memory(proxy.agentPid) }),
    };
  } finally {
    await proxy.stop();
  }
}

async function measureFleet(bed: Bed, count: number): Promise<object> {
  const { "ca.crt": authority = "", "tls.crt": certificate = "", "tls.key": privateKey = "" } = bed.identity;
  const loaded = new Map<string, number>();
  const fleet = Array.from({ length: count }, (_, index) =>
    downloadingProxy(`proxy-${index}`, (sha256) => loaded.set(sha256, (loaded.get(sha256) ?? 0) + 1)),
  );
  try {
    for (const proxy of fleet)
      proxy.connect({
        host: "127.0.0.1",
        port: bed.adsPort,
        serverName,
        cluster,
        proof: { authority, certificate, privateKey },
      });
    await until(() => fleet.every((proxy) => proxy.held("route").size > 0), 120_000);
    const figures = await measureChanges(bed, (_, sha256) => until(() => loaded.get(sha256) === count, 120_000));
    const pulls = bed.registry.requests().filter((path) => path.includes("/manifests/")).length;
    return { ...figures, manifestRequestsPerChange: pulls / changes };
  } finally {
    for (const proxy of fleet) proxy.close();
  }
}

/** Like Envoy, it rejects a filter until it has downloaded the module. */
function downloadingProxy(id: string, onLoaded: (sha256: string) => void): FleetProxy {
  const files = new Map<string, "downloading" | "cached" | "loaded">();
  const proxy: FleetProxy = new FleetProxy({
    id,
    refuses: (type, { resources }) => {
      const [path, sha256] =
        /\/modules\/\w{16}\/(\w{64})/.exec(Buffer.concat(resources.map(({ body }) => body)).toString("latin1")) ?? [];
      if (path === undefined || sha256 === undefined) return undefined;
      if (!files.has(sha256)) {
        files.set(sha256, "downloading");
        proxy.download(path, () => files.set(sha256, "cached"));
      }
      if (files.get(sha256) === "downloading") return `not cached; background fetch in progress. SHA256: ${sha256}`;
      if (type === "listener") return "no filter download-complete";
      if (files.get(sha256) === "cached") onLoaded(sha256);
      files.set(sha256, "loaded");
      return undefined;
    },
  });
  return proxy;
}
