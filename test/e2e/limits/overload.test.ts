// What clients can make a real Envoy hold, and whom it ends when memory or connections run short.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer as createHttp1Server } from "node:http";
import { createServer } from "node:http2";
import { type AddressInfo, connect, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { poll } from "../../support/wait.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { skipWithout } from "../../support/needs.ts";
import { ignoringErrors, pauseOverHttp1, pauseOverHttp2, serveMebibytes } from "../../support/paused-clients.ts";
import type { DataPlaneOptions } from "../support/control-plane.ts";
import { classWith, gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { startCgroupStandIn, startMeasuredGateway } from "../support/measured-gateway.ts";

const mebibyte = 2 ** 20;
const download = { host: "app.test", path: "/16" };

async function start(started: AsyncDisposableStack, options: DataPlaneOptions = {}, given?: string) {
  const backend = await startHttpServer(serveMebibytes);
  started.defer(backend.close);
  const target = { port: await freePort(), host: download.host };
  const route = httpRoute("app", target.host, "  rules: [{backendRefs: [{name: app, port: 80}]}]");
  const objects = given ?? joinDocuments(classWith(), service("app", [backend]));
  const gateway = await startMeasuredGateway(started, joinDocuments(objects, httpGateway(target.port), route), options);
  const serves = () => eventually(target, "/", ({ body }) => body === "small");
  await serves();
  const open = () => started.adopt(ignoringErrors(connect(target.port, "127.0.0.1")), (each) => void each.destroy());
  const reaches = (pattern: string, least: number) =>
    poll(`${least} of ${pattern}`, async () => (await gateway.statistic(pattern)) >= least || undefined);
  return { ...gateway, target, serves, open, reaches };
}

/** The most bytes that a connection from this port has in the kernel's send queue. */
async function longestSendQueue(port: number): Promise<number> {
  const sockets = (await readFile("/proc/net/tcp", "utf8")).matchAll(/^ *\d+: \w+:(\w+) \S+ 01 (\w+):/gm);
  const own = [...sockets].filter(([, local = ""]) => Number.parseInt(local, 16) === port);
  return Math.max(0, ...own.map(([, , queued = ""]) => Number.parseInt(queued, 16)));
}

describe("clients that read nothing", function () {
  this.timeout(180_000);

  it("lose their HTTP/2 streams when memory runs short, and others are served", async () => {
    await using started = new AsyncDisposableStack();
    const { open, reaches, serves } = await start(started, { limits: { maxHeapBytes: 80 * mebibyte } });
    pauseOverHttp2(open(), download, 50);
    await reaches("reset_high_memory_stream.count$", 1);
    await serves();
  });

  it("lose their HTTP/1.1 connections under pressure, long before the idle timeout", async () => {
    await using started = new AsyncDisposableStack();
    // Lowers the share of the heap at which Envoy ends idle streams.
    const always = '$1{"scaling_threshold":0,"saturation_threshold":0.00001}';
    const { open, reaches } = await start(started, {
      alter: (bootstrap) =>
        JSON.parse(JSON.stringify(bootstrap).replace(/(end_idle_streams.*?"scaled":)\{.*?\}/, always)),
    });
    pauseOverHttp1(open(), download);
    await reaches("^http.*downstream_rq_idle_timeout$", 1);
  });

  it("lose their downloads when the cgroup runs short, while new connections wait and open ones get no 503", async () => {
    await using started = new AsyncDisposableStack();
    const { alter, use } = await startCgroupStandIn(started);
    const { open, reaches, statistic } = await start(started, { alter, limits: { watchesCgroup: true } });
    const get = (socket: Socket) => {
      socket.write(`GET / HTTP/1.1\r\nhost: ${download.host}\r\n\r\n`);
      return once(socket, "data").then(String);
    };
    pauseOverHttp1(open(), download);
    await reaches("^cluster.team-a.*upstream_flow_control_paused_reading_total$", 1);
    const kept = open();
    await get(kept);
    await use(1);
    await reaches("stop_accepting_connections.active$", 1);
    assert.match(await get(kept), /^HTTP\/1.1 200/);
    await reaches("^http.*downstream_rq_idle_timeout$", 1);
    const forwarded = () => statistic("^cluster.team-a.*upstream_rq_total$");
    const [before, waiting] = [await forwarded(), open()];
    await once(waiting, "connect");
    const response = get(waiting);
    assert.equal(await forwarded(), before);
    await use(0.5);
    assert.match(await response, /^HTTP\/1.1 200/);
    assert.equal(await forwarded(), before + 1);
  });

  it("end no idle WebSocket by taking all connections", async () => {
    await using started = new AsyncDisposableStack();
    const upgrade = "connection: upgrade\r\nupgrade: websocket\r\n\r\n";
    const backend = createHttp1Server(serveMebibytes).listen(0, "127.0.0.1");
    backend.on("upgrade", (_, socket) => ignoringErrors(socket).pipe(socket).write(`HTTP/1.1 101 OK\r\n${upgrade}`));
    await once(backend, "listening");
    started.defer(() => void backend.close());
    const objects = joinDocuments(classWith(), service("app", [backend.address() as AddressInfo]));
    const { open, reaches, target } = await start(started, { limits: { maxConnections: 20 } }, objects);
    const socket = open();
    const received = socket.setEncoding("utf8").iterator();
    socket.write(`GET / HTTP/1.1\r\nhost: ${target.host}\r\n${upgrade}`);
    assert.match((await received.next()).value, /^HTTP\/1.1 101/);
    for (let count = 0; count < 25; count++) open();
    await reaches("^http.*downstream_cx_idle_timeout$", 1);
    socket.write("still here");
    assert.equal((await received.next()).value, "still here");
  });

  it("lose their idle connections when those run short, and others are served", async () => {
    await using started = new AsyncDisposableStack();
    const { open, reaches, serves } = await start(started, { limits: { maxConnections: 20 } });
    for (let count = 0; count < 25; count++) open();
    await reaches("^http.*downstream_cx_idle_timeout$", 1);
    await serves();
  });

  it("lose nothing without pressure, and hold little in the kernel", async () => {
    if (process.platform !== "linux") skipWithout("Linux");
    await using started = new AsyncDisposableStack();
    const { open, reaches, statistic, target } = await start(started);
    const socket = open();
    socket.write(`GET /16 HTTP/1.0\r\nhost: ${target.host}\r\n\r\n`);
    await reaches("^cluster.team-a.*upstream_flow_control_paused_reading_total$", 1);
    const queued = await poll("a full send queue", async () => (await longestSendQueue(target.port)) || undefined);
    assert.ok(queued < mebibyte / 2, `${queued} bytes`);
    assert.equal(await statistic("^overload.*scale_percent$"), 0);
    const response = await buffer(socket);
    assert.equal(response.length - response.indexOf("\r\n\r\n") - 4, 16 * mebibyte);
  });

  it("hold up no other client of an HTTP/2 backend", async () => {
    await using started = new AsyncDisposableStack();
    const backend = createServer({ maxSessionMemory: 1_000 }, serveMebibytes).listen(0, "127.0.0.1");
    await once(backend, "listening");
    backend.on("session", ignoringErrors);
    started.defer(() => void backend.close());
    const overHttp2 = service("app", [backend.address() as AddressInfo]).replace(
      "port: 80}",
      "port: 80, appProtocol: kubernetes.io/h2c}",
    );
    const { open, reaches, target } = await start(started, {}, joinDocuments(gatewayClass, overHttp2));
    for (const streams of [100, 50]) pauseOverHttp2(open(), download, streams);
    // Each stream fills its buffer of 512 KiB, and at least half of its window of the same size.
    await reaches("^cluster.team-a.*upstream_cx_rx_bytes_total$", 150 * 0.75 * mebibyte);
    assert.equal((await send(target, "/", { timeoutMs: 60_000 })).body, "small");
  });
});
