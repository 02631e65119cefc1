// Paused, slow and idle clients ask examples/production for ten times its memory, while another client asks for a page.
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { installAioquic, sendHttp2 } from "../../support/http3-client.ts";
import { ignoringErrors, pauseOverHttp1, pauseOverHttp2 } from "../../support/paused-clients.ts";
import { memory } from "../process-usage.ts";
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

/** Each crowd has so many streams that their buffers alone would exceed the limit. */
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
  "http1-paused": ({ open }, limitMiB) => inBatches(7 * limitMiB, () => pauseOverHttp1(open("http/1.1"), download)),
  "http3-paused": async ({ port }, limitMiB, started) => {
    const args = [port, download.path, authorization, Math.ceil(limitMiB / 12), 100].map(String);
    const child = spawn("python3", [join(import.meta.dirname, "paused-http3.py"), ...args], {
      env: { ...process.env, PYTHONPATH: await installAioquic() },
      stdio: ["pipe", "pipe", "inherit"],
    });
    started.defer(() => void child.kill());
    await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
  },
};

async function measure(name: string, crowd: Crowd, limitMiB: number, staySeconds: number) {
  await using started = new AsyncDisposableStack();
  const files = { "16": randomBytes(16 * mebibyte), "index.html": "small" };
  const server = "backlog=4096; root .; sendfile on; sendfile_max_chunk 64k; send_timeout 1h; default_type video/mp4;";
  const backend = await startNginx(started, server, files);
  const gateway = await startProduction(started, backend, { limitMiB, clients: { http3: { enabled: true } } });
  const start = performance.now();
  const result = { crowd: name, served: 0, lost: 0, lastLossSeconds: 0, slowestMs: 0, socketPeakMiB: 0 };
  let endMs = Infinity;
  const gathered = crowd(gateway, limitMiB, started).finally(() => (endMs = performance.now() + 1000 * staySeconds));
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
    if ((result.served + result.lost) % 10 === 1) {
      const { clients, backend: toBackend } = gateway.socketMiB();
      result.socketPeakMiB = Math.max(result.socketPeakMiB, Math.round(clients + toBackend));
    }
    await sleep(100);
  }
  await gathered;
  return {
    ...result,
    residentPeakMiB: Math.round((await memory(gateway.pid)).peakMiB),
    reset: await gateway.statistic("reset_high_memory_stream.count$"),
    timedOut: await gateway.statistic("^http.*downstream_(rq|cx)_idle_timeout$"),
  };
}

export async function benchPressure([pattern = "", limit = "512", stay = "20"]: readonly string[]): Promise<boolean> {
  const results = [];
  for (const [name, crowd] of Object.entries(crowds))
    if (new RegExp(pattern).test(name)) results.push(await measure(name, crowd, Number(limit), Number(stay)));
  console.table(results);
  return results.every(
    ({ crowd, lost, lastLossSeconds, residentPeakMiB }) =>
      residentPeakMiB < Number(limit) && (crowd.startsWith("http2") ? lost === 0 : lastLossSeconds <= 60),
  );
}
