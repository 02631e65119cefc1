// `@gatewright/middleware` behind an Envoy with two workers, beside the processor that 0.7.0 had as an example.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { Agent, type IncomingMessage, request, type ServerResponse } from "node:http";
import path from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { processorFieldsFor } from "@gatewright/crd-types/internal";
import { rules, typedFilter } from "../e2e/support/filters.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../e2e/support/manifests.ts";
import { processorOf, ruleWith } from "../e2e/support/middleware-gateway.ts";
import type { Replica } from "../e2e/support/middleware-replica.ts";
import { startStandalone } from "../e2e/support/standalone.ts";
import { startReplica } from "../e2e/support/start-replica.ts";
import { freePort } from "../support/free-port.ts";
import { eventually, send } from "../support/http-client.ts";
import { startHttpServer } from "../support/http-server.ts";
import { childNamed, cpuMs, memory } from "./process-usage.ts";

const root = path.resolve(import.meta.dirname, "../..");
const release = { version: "0.7.0", commit: "31439cea" };
const mebibyte = Buffer.alloc(2 ** 20);
const largeBody = () => Readable.from(Array.from({ length: 100 }, () => mebibyte));

/** Returns a script that serves the same handler as `middleware-replica.ts` with the released example. */
async function writeReleasedProcessor(): Promise<string> {
  const folder = path.join(root, ".cache/bench/processor");
  await mkdir(folder, { recursive: true });
  const source = execFileSync("git", ["show", `${release.commit}:examples/processor/processor.ts`], { cwd: root });
  const main = `
    import { setTimeout as sleep } from "node:timers/promises";
    import { freePort } from "${root}/test/support/free-port.ts";
    import { serve } from "./processor.ts";
    const [{ lookupMs }, port] = [JSON.parse(process.argv[2]), await freePort()];
    const server = await serve("127.0.0.1:" + port, async () => {
      if (lookupMs) await sleep(lookupMs);
      return { kind: "pass", setHeaders: { "x-tenant": "shop" } };
    });
    // As a pod with a preStop hook would.
    process.once("SIGTERM", () => setTimeout(() => server.tryShutdown(() => process.exit()), 5_000));
    console.log(port);`;
  await writeFile(path.join(folder, "processor.ts"), source);
  await writeFile(path.join(folder, "main.ts"), main);
  return path.join(folder, "main.ts");
}

type Side = { readonly replica: Replica; readonly isReleased?: true };

async function startRig({ replica, isReleased }: Side, count = 1) {
  const script = isReleased && (await writeReleasedProcessor());
  const replicas = await Promise.all(Array.from({ length: count }, () => startReplica(replica, script)));
  const streams: ServerResponse[] = [];
  const app = await startHttpServer((incoming, response) => {
    if (incoming.url === "/events") streams.push(response.writeHead(200, { "content-type": "text/event-stream" }));
    else if (incoming.url === "/download") largeBody().pipe(response);
    else if (incoming.url === "/upload") void countSlowly(incoming).then((bytes) => response.end(String(bytes)));
    else response.end(incoming.headers["x-tenant"]);
  });
  app.server.keepAliveTimeout = 600_000;
  const ticks = setInterval(() => streams.forEach((stream) => stream.write("data: tick\n\n")), 100);
  const fields = isReleased
    ? { request: { body: "FullDuplex" }, response: { headers: "Skip" } }
    : processorFieldsFor(replica);
  const port = await freePort();
  const all = joinDocuments(
    gatewayClass,
    httpGateway(port),
    service("app", [app]),
    typedFilter("tenant", processorOf("tenant", fields)),
    httpRoute("app", undefined, rules(ruleWith("tenant"))),
  );
  const files = { "all.yaml": all, "tenant.yaml": service("tenant", replicas) };
  const gateway = await startStandalone({ files, workers: 2, args: ["--drain-seconds=0"] });
  const target = { port, host: "app" };
  await eventually(target, "/", ({ status }) => status === 200);
  return {
    replicas,
    gateway,
    open: (url: string, method = "GET") => request({ host: "127.0.0.1", port, method, path: url, agent: false }),
    endStreams: () => streams.splice(0).forEach((stream) => stream.end("data: end\n\n")),
    /** Returns the number of requests that failed. */
    async load(requests: number, clients: number, onRequest?: (sent: number) => unknown) {
      const agent = new Agent({ keepAlive: true });
      let [sent, failed] = [0, 0];
      const client = async () => {
        while (sent < requests) {
          sent++;
          onRequest?.(sent);
          const answer = await send(target, "/", { agent, timeoutMs: 60_000 }).catch(() => undefined);
          if (answer?.body !== "shop") failed++;
        }
      };
      await Promise.all(Array.from({ length: clients }, client)).finally(() => agent.destroy());
      return failed;
    },
    async [Symbol.asyncDispose]() {
      clearInterval(ticks);
      await Promise.all([gateway.close(), ...replicas.map(({ close }) => close())]);
      app.close();
    },
  };
}

/** Reads nothing for two seconds, so that all buffers on the way fill up. */
async function countSlowly(body: IncomingMessage): Promise<number> {
  await sleep(2_000);
  let bytes = 0;
  for await (const chunk of body) bytes += (chunk as Buffer).length;
  return bytes;
}

async function measureLoad(side: Side) {
  await using rig = await startRig(side, 2);
  const [stopping, ...others] = rig.replicas;
  const responses = await Promise.all(Array.from({ length: 20 }, () => once(rig.open("/events").end(), "response")));
  const streams = responses.map(([response]) => text(response as IncomingMessage).catch(String));
  // As in a cluster, Envoy learns of the end only after the server.
  const stop = async () => {
    stopping?.terminate();
    await sleep(500);
    await rig.gateway.write("tenant.yaml", service("tenant", others));
  };
  const started = performance.now();
  const failedRequests = await rig.load(20_000, 200, (sent) => sent === 1_000 && stop());
  const seconds = Math.round((performance.now() - started) / 100) / 10;
  // The streams outlast the server's delay, however quick the load was.
  await sleep(Math.max(0, 8 - seconds) * 1000);
  rig.endStreams();
  const cutStreams = (await Promise.all(streams)).filter((events) => !events.endsWith("data: end\n\n")).length;
  const [exitCode] = (await stopping?.exited) ?? [];
  return { failedRequests, cutStreams, exitCode, seconds, isMet: failedRequests + cutStreams === 0 && exitCode === 0 };
}

async function measureMemory(direction: "upload" | "download") {
  await using rig = await startRig({ replica: { requestBody: true, responseBody: true } });
  await rig.load(200, 10);
  const pids = [rig.replicas[0]?.pid ?? 0, await childNamed(rig.gateway.process.pid ?? 0, "envoy")];
  const before = await Promise.all(pids.map(memory));
  const sent = rig.open(`/${direction}`, "POST");
  const [[response]] = await Promise.all([
    once(sent, "response") as Promise<[IncomingMessage]>,
    direction === "upload" ? pipeline(largeBody(), sent) : sent.end(),
  ]);
  const bytes = direction === "upload" ? Number(await text(response)) : await countSlowly(response);
  const after = await Promise.all(pids.map(memory));
  const [nodeMiB = 0, envoyMiB = 0] = after.map(({ peakMiB }, at) =>
    Math.round(peakMiB - (before[at]?.residentMiB ?? 0)),
  );
  return { bodyMiB: bytes / 2 ** 20, nodeMiB, envoyMiB, isMet: bytes === 100 * 2 ** 20 && nodeMiB + envoyMiB <= 100 };
}

/** The two take turns, so that the machine's other work affects both alike. */
async function measureCpu() {
  await using ours = await startRig({ replica: {} });
  await using released = await startRig({ replica: {}, isReleased: true });
  const [rounds, requests] = [5, 4_000];
  const totals = [0, 0];
  let failed = 0;
  for (let round = -2; round < rounds; round++)
    for (const [at, rig] of [ours, released].entries()) {
      const pid = rig.replicas[0]?.pid ?? 0;
      const before = await cpuMs(pid);
      failed += await rig.load(requests, 50);
      if (round >= 0) totals[at] = (totals[at] ?? 0) + (await cpuMs(pid)) - before;
    }
  const [middlewareUs = 0, releasedUs = 0] = totals.map((ms) => Math.round((ms * 1000) / (rounds * requests)));
  const ratio = Number((middlewareUs / releasedUs).toFixed(2));
  return { middlewareUs, releasedUs, ratio, isMet: failed === 0 && ratio <= 1.5 };
}

/** Returns 1 if a figure misses its limit. */
export async function benchMiddleware(only?: string): Promise<number> {
  const lookupMs = 50;
  const parts: Record<string, Record<string, () => Promise<{ readonly isMet: boolean }>>> = {
    load: {
      "only headers": () => measureLoad({ replica: { lookupMs } }),
      "both bodies": () => measureLoad({ replica: { lookupMs, requestBody: true, responseBody: true } }),
      [`the processor of ${release.version}`]: () => measureLoad({ replica: { lookupMs }, isReleased: true }),
    },
    memory: { upload: () => measureMemory("upload"), download: () => measureMemory("download") },
    cpu: { "a request without a body": measureCpu },
  };
  if (only !== undefined && !(only in parts)) throw new Error(`name one of ${Object.keys(parts).join(", ")}`);
  let isMet = true;
  for (const [part, cases] of Object.entries(parts).filter(([name]) => name === (only ?? name))) {
    const results: Record<string, object> = {};
    for (const [name, measure] of Object.entries(cases)) {
      const result = await measure();
      results[`${part}: ${name}`] = result;
      isMet &&= result.isMet;
    }
    console.table(results);
  }
  return isMet ? 0 : 1;
}
