// Paused, slow and idle clients ask examples/production for ten times its memory, while another client asks for a page.
// Envoy has no cgroup here. We tell its monitor the sum of its resident memory and of its sockets' buffers, which
// arrives later than a cgroup's figure would.
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { canWatchCgroup } from "../../../operator/src/gatewayapi/gateway/cgroup.ts";
import { installAioquic, sendHttp2 } from "../../support/http3-client.ts";
import { ignoringErrors, pauseOverHttp1, pauseOverHttp2 } from "../../support/paused-clients.ts";
import { memory } from "../process-usage.ts";
import { limitsOfTeams, sendNewKeys } from "./new-keys.ts";
import { startNginx } from "./nginx.ts";
import { authorization, mebibyte, startProduction } from "./production.ts";

type Production = Awaited<ReturnType<typeof startProduction>>;
type Crowd = (gateway: Production, limitMiB: number, started: AsyncDisposableStack) => Promise<void>;

const download = { host: "localhost", path: "/16", authorization };

/** Opens connections in batches, each when the last one has finished its handshakes or was refused. */
async function inBatches(count: number, open: () => NodeJS.EventEmitter): Promise<void> {
  const settled = () => new Promise((resolve) => open().once("secureConnect", resolve).once("close", resolve));
  for (let done = 0; done < count; done += 10)
    await Promise.all(Array.from({ length: Math.min(10, count - done) }, settled));
}

/** Each crowd has so many streams or keys that they alone would exceed the limit. */
const crowds: Readonly<Record<string, Crowd>> = {
  "http2-paused": ({ open }, limitMiB) =>
    inBatches(Math.ceil((10 * limitMiB) / 300), () => {
      const socket = open("h2");
      pauseOverHttp2(socket, download, 100);
      return socket;
    }),
  "http2-slow": ({ open }, limitMiB, started) =>
    inBatches(Math.ceil((10 * limitMiB) / 300), () => {
      const socket = open("h2");
      const session = pauseOverHttp2(socket, download, 0);
      const streams = Array.from({ length: 100 }, () =>
        ignoringErrors(session.request({ ":path": download.path, authorization })),
      );
      started.use(setInterval(() => streams.map((stream) => stream.read(8_192)), 1_000));
      return socket;
    }),
  "http2-idle": ({ open }, limitMiB) =>
    inBatches(30 * limitMiB, () => {
      const socket = open("h2");
      pauseOverHttp2(socket, { ...download, path: "/" }, 1);
      return socket;
    }),
  // Linux keeps the unsent 128 KiB of an ended download for minutes. Those of this crowd alone would fill a container, so
  // it runs as for an Envoy that cannot watch its cgroup.
  "http1-heap-only": ({ open }, limitMiB) => inBatches(7 * limitMiB, () => pauseOverHttp1(open("http/1.1"), download)),
  "http1-paused": ({ open }, limitMiB) => inBatches(3 * limitMiB, () => pauseOverHttp1(open("http/1.1"), download)),
  "http3-paused": async ({ port }, limitMiB, started) => {
    const args = [port, download.path, authorization, Math.ceil(limitMiB / 12), 100].map(String);
    const child = spawn("python3", [join(import.meta.dirname, "paused-http3.py"), ...args], {
      env: { ...process.env, PYTHONPATH: await installAioquic() },
      stdio: ["pipe", "pipe", "inherit"],
    });
    started.defer(() => void child.kill());
    await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
  },
  "new-keys": ({ plainPort }, limitMiB) => sendNewKeys(plainPort, 1_200 * limitMiB),
};

/** Returns the peaks of the kernel's buffers, and of their sum with Envoy's resident memory. */
async function watchMemory({ pid, socketMiB, tellCgroup }: Production, goesOn: () => boolean) {
  let [sockets, sumPeak, socketPeak] = [0, 0, 0];
  async function repeat(pauseMs: () => number, look: () => Promise<void>): Promise<void> {
    for (; goesOn(); await sleep(pauseMs())) await look();
  }
  async function lookAtSockets(): Promise<void> {
    const { clients, backend } = await socketMiB();
    sockets = clients + backend;
    socketPeak = Math.max(socketPeak, sockets);
  }
  async function lookAtHeap(): Promise<void> {
    const sum = sockets + (await memory(pid)).residentMiB;
    await tellCgroup(sum);
    sumPeak = Math.max(sumPeak, sum);
  }
  // Listing the sockets starts a process, which stalls the crowd. So that is rare while they hold nothing. The heap can
  // grow by over 100 MiB during one listing, so it does not wait for them.
  await Promise.all([repeat(() => (sockets < 1 ? 250 : 20), lookAtSockets), repeat(() => 5, lookAtHeap)]);
  return { sumPeakMiB: Math.round(sumPeak), socketPeakMiB: Math.round(socketPeak) };
}

async function measure(name: string, crowd: Crowd, limitMiB: number, staySeconds: number) {
  await using started = new AsyncDisposableStack();
  const files = { "16": randomBytes(16 * mebibyte), "index.html": "small" };
  const server = "backlog=4096; root .; sendfile on; sendfile_max_chunk 64k; send_timeout 1h; default_type video/mp4;";
  const backend = await startNginx(started, server, files);
  const watchesCgroup =
    name !== "http1-heap-only" && canWatchCgroup({ resources: { limits: { memory: `${limitMiB}Mi` } } }, undefined);
  const gateway = await startProduction(started, backend, {
    limitMiB,
    watchesCgroup,
    clients: { http3: { enabled: true } },
    more: name === "new-keys" ? limitsOfTeams : [],
  });
  const start = performance.now();
  const result = { crowd: name, served: 0, lost: 0, lastLossSeconds: 0, slowestMs: 0 };
  let endMs = Infinity;
  const gathered = crowd(gateway, limitMiB, started)
    .then(
      () => true,
      (error) => console.error(`${name}: ${error}`),
    )
    .finally(() => (endMs = performance.now() + 1000 * staySeconds));
  const peaks = watchMemory(gateway, () => performance.now() < endMs);
  while (performance.now() < endMs) {
    const askedMs = performance.now();
    const page = sendHttp2({ port: gateway.port, host: "localhost", headers: { authorization }, timeoutMs: 60_000 });
    const isServed = await page.then(
      ({ status }) => (status === 200 ? true : console.error(`${name}: ${status}`)),
      (error) => console.error(`${name}: ${error}`),
    );
    result.slowestMs = Math.max(result.slowestMs, Math.round(performance.now() - askedMs));
    result[isServed ? "served" : "lost"]++;
    if (!isServed) result.lastLossSeconds = Math.ceil((performance.now() - start) / 1000);
    await sleep(100);
  }
  return {
    ...result,
    seconds: Math.round((performance.now() - start) / 1000),
    gathered: (await gathered) === true,
    watchesCgroup,
    limitMiB,
    ...(await peaks),
    residentPeakMiB: Math.round((await memory(gateway.pid)).peakMiB),
    reset: await gateway.statistic("reset_high_memory_stream.count$"),
    timedOut: await gateway.statistic("^http.*downstream_(rq|cx)_idle_timeout$"),
  };
}

export async function benchPressure([pattern = "", limit = "512", stay = "20"]: readonly string[]): Promise<boolean> {
  const results = [];
  for (const [name, crowd] of Object.entries(crowds))
    if (new RegExp(pattern).test(name)) {
      results.push(await measure(name, crowd, Number(limit), Number(stay)));
      console.log(JSON.stringify(results.at(-1)));
    }
  console.table(results);
  return results.every(
    ({ watchesCgroup, gathered, lost, residentPeakMiB, sumPeakMiB, limitMiB }) =>
      gathered && lost === 0 && Math.max(residentPeakMiB, watchesCgroup ? sumPeakMiB : 0) < limitMiB,
  );
}
