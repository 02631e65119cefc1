// Measures the figures of docs/reference/proxies.md#memory.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { RequestListener } from "node:http";
import { poll } from "../../support/wait.ts";
import { classWith, httpGateway, httpRoute, joinDocuments, service } from "../../e2e/support/manifests.ts";
import { startMeasuredGateway } from "../../e2e/support/measured-gateway.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { pauseOverHttp1, pauseOverHttp2, serveMebibytes } from "../../support/paused-clients.ts";
import { memory } from "../process-usage.ts";
import { httpFilter, usingFilter } from "./objects.ts";
import { authorization, startProduction } from "./production.ts";

const backend: RequestListener = (request, response) => {
  if (request.url === "/silent") response.flushHeaders();
  else if (request.url?.startsWith("/stored"))
    response.setHeader("cache-control", "public, max-age=3600").end(randomBytes(500_000));
  else serveMebibytes(request, response);
};

const asking = (path: string) => ({ host: "localhost", path, authorization });

/** The KiB that each client with TLS takes of the heap, and in the kernel. */
async function ofClients() {
  await using started = new AsyncDisposableStack();
  const server = await startHttpServer(backend);
  started.defer(server.close);
  const { open, admin, statistic, socketMiB } = await startProduction(started, server);
  async function usage() {
    const { clients, backend: toBackend } = await socketMiB();
    return { heap: Number(JSON.parse(await admin("/memory")).allocated) / 1024, kernel: 1024 * (clients + toBackend) };
  }
  async function each(count: number, add: () => unknown) {
    const [before, answered] = [await usage(), await statistic("^http.tls.*downstream_rq_2xx$")];
    for (let index = 0; index < count; index++) add();
    let last = "";
    await poll("the transfers stand still", async () => {
      const [previous, responses] = [last, await statistic("^http.tls.*downstream_rq_2xx$")];
      last = `${await statistic("^cluster.team-a.*upstream_cx_rx_bytes_total$")}`;
      return (responses >= answered + count && last === previous) || undefined;
    });
    const after = await usage();
    return {
      heap: Math.round((after.heap - before.heap) / count),
      kernel: Math.round((after.kernel - before.kernel) / count),
    };
  }
  const session = pauseOverHttp2(open("h2"), asking("/"), 1);
  await once(session, "remoteSettings");
  return {
    "idle HTTP/1.1 connection": await each(100, () => pauseOverHttp1(open("http/1.1"), asking("/"))),
    "idle HTTP/2 connection": await each(100, () => pauseOverHttp2(open("h2"), asking("/"), 1)),
    "silent HTTP/1.1 stream": await each(200, () => pauseOverHttp1(open("http/1.1"), asking("/silent"))),
    "paused HTTP/1.1 download": await each(50, () => pauseOverHttp1(open("http/1.1"), asking("/16"))),
    "paused HTTP/2 download": await each(20, () => pauseOverHttp2(open("h2"), asking("/16"), 1)),
  };
}

/** The resident MiB of an Envoy with one route, after it gets 50 scripts, and after its only worker has filled the cache. */
async function ofWorkers(workers: number) {
  await using started = new AsyncDisposableStack();
  const server = await startHttpServer(backend);
  started.defer(server.close);
  const port = await freePort();
  const plain = httpRoute("app", "app.test", "  rules: [{backendRefs: [{name: app, port: 80}]}]");
  const objects = joinDocuments(
    classWith({ trafficExtensions: { luaNamespaces: ["team-a"] } }),
    httpGateway(port),
    service("app", [server]),
    plain,
  );
  const { pid, apply } = await startMeasuredGateway(started, objects, { workers });
  async function residentWith(name: string): Promise<number> {
    await eventually({ port, host: `${name}.test` }, "/", ({ status }) => status === 200, { withinMs: 60_000 });
    return (await memory(pid)).residentMiB;
  }
  const start = await residentWith("app");
  const names = Array.from({ length: 50 }, (_, index) => `script${index}`);
  const scripts = names.map((name) =>
    httpFilter(name, { lua: { inlineCode: "function envoy_on_request(handle) end" } }),
  );
  await apply(joinDocuments(...scripts, ...names.map((name) => usingFilter(name))));
  const withScripts = await residentWith("script49");
  if (workers > 1) return { start, withScripts };
  await apply(joinDocuments(httpFilter("cache", { cache: {} }), usingFilter("cache")));
  await residentWith("cache");
  for (let index = 0; index < 250; index++) await send({ port, host: "cache.test" }, `/stored${index}`);
  return { start, withScripts, withCache: await residentWith("cache") };
}

export async function benchSizes([only]: readonly string[]): Promise<boolean> {
  if (only !== "workers") console.table(await ofClients());
  if (only !== "clients") console.table({ "1 worker": await ofWorkers(1), "17 workers": await ofWorkers(17) });
  return true;
}
