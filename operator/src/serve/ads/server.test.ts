import { status } from "@grpc/grpc-js";
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect as connectSocket, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { appendAdaptation } from "../../core/envoy-facts/index.ts";
import { systemClock } from "../../core/lib/index.ts";
import { firstRequestTimeoutMs, maxReadingCalls } from "./admission-queue.ts";
import type { SecretsClient } from "./own-secrets.ts";
import type { XdsAck } from "./resource.ts";
import { typeTraits } from "./resource-types.ts";
import {
  type AdsServer,
  type AdsServerOptions,
  type ConnectionEvent,
  createAdsServer,
  type EnvoyListing,
} from "./server.ts";
import { makeResource } from "./testing/content.ts";
import { FakeEnvoy } from "./testing/fake-envoy.ts";
import { createManualClock } from "./testing/manual-clock.ts";
import { createRecorder } from "../../core/lib/testing/index.ts";
import { drop, set, versionOfContent } from "./testing/scripted.ts";
import { until } from "../../../../test/support/wait.ts";
import { connectEnvoy, decodeWireResponse, encodeRequest, Wire, type WireNode } from "./testing/wire.ts";

const node = { id: "envoy-1", cluster: "team-a/gw" };

const clusterRequest = {
  typeUrl: typeTraits.cluster.typeUrl,
  subscribe: [],
  unsubscribe: [],
  initialVersions: new Map<string, string>(),
  nonce: "",
  error: undefined,
};

const firstRequest = encodeRequest(clusterRequest, node);

/** Forwards connections to a port, and can stop reading from them. */
async function openRelay(port: number) {
  const sockets = new Set<Socket>();
  const relay = createServer((socket) => {
    const up = connectSocket(port, "127.0.0.1");
    for (const each of [socket, up]) sockets.add(each.on("error", () => undefined));
    socket.pipe(up).pipe(socket);
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  return {
    address: `127.0.0.1:${(relay.address() as AddressInfo).port}`,
    pause: () => {
      for (const socket of sockets) socket.unpipe().pause();
    },
    close: () => {
      for (const socket of sockets) socket.destroy();
      relay.close();
    },
  };
}

describe("the ADS server", () => {
  let folder: string;
  let address: string;
  let server: AdsServer & EnvoyListing;
  let answers: XdsAck[];
  let connections: ConnectionEvent[];
  const clock = createManualClock();
  const recorder = createRecorder();
  const wires: Wire[] = [];

  async function start(options: Partial<AdsServerOptions> = {}): Promise<void> {
    server = createAdsServer({ logger: recorder.logger, clock, ...options });
    answers = [];
    connections = [];
    server.onVerdict((answer) => answers.push(answer));
    server.onConnection((event) => connections.push(event));
    await server.listen(address);
  }

  function connect(envoy: FakeEnvoy, from: WireNode = node): Wire {
    const wire = connectEnvoy(address, envoy, from);
    wires.push(wire);
    return wire;
  }

  function open(onData: (bytes: Buffer) => void = () => undefined): Wire {
    const wire = new Wire(address, onData);
    wires.push(wire);
    return wire;
  }

  const world = [
    set("cluster", "a", { name: "a" }),
    set("endpoint", "a", { name: "a" }),
    set("listener", "l", { name: "l", route: "t" }),
    set("route", "t", { name: "t", clusters: ["a"] }),
  ];

  const complete = (envoy: FakeEnvoy): boolean => envoy.config.route.has("t");

  beforeEach(async () => {
    folder = temporaryFolder("ads");
    address = `unix:${join(folder, "ads.sock")}`;
    recorder.clear();
  });

  afterEach(async () => {
    for (const wire of wires.splice(0)) wire.close();
    await server.close(1_000);
    assert.deepEqual(server.held().streams, 0);
    assert.equal(clock.waiting(), 0, "all timers are stopped");
  });

  it("admits one new client in each turn of the event loop, so that connected ones are served in between", async () => {
    const clients = 20;
    const admittedAt: number[] = [];
    let turn = 0;
    await start({
      authorize: () => {
        admittedAt.push(turn);
        return { kind: "proxy", key: node.cluster };
      },
    });
    for (let count = 0; count < clients; count++) open().call.write(firstRequest);
    for (; admittedAt.length < clients; turn++) await new Promise((next) => setImmediate(next));
    assert.equal(new Set(admittedAt).size, clients);
  });

  it("admits a crowd that has waited behind silent clients", async () => {
    await start();
    for (let count = 0; count < maxReadingCalls; count++) open();
    await until(() => clock.waiting() === maxReadingCalls);
    for (let count = 0; count < 2 * maxReadingCalls; count++)
      open().call.write(encodeRequest(clusterRequest, { ...node, id: `envoy-${count}` }));
    await new Promise((next) => setTimeout(next, 200));
    assert.equal(server.held().streams, 0);
    clock.advance(firstRequestTimeoutMs);
    await until(() => server.held().streams === 2 * maxReadingCalls);
  });

  it("serves a client", async () => {
    await start();
    server.publish(node.cluster, world);
    const envoy = new FakeEnvoy();
    connect(envoy);
    await until(() => complete(envoy));
    server.publish(node.cluster, [set("route", "t", { name: "t", clusters: ["a"], edition: 2 })]);
    await until(() => envoy.config.route.get("t")?.content.edition === 2);
    assert.deepEqual(connections, [{ kind: "connected", proxy: node.cluster, nodeId: node.id, streams: 1 }]);
    await until(() => answers.length === 5);
    assert.deepEqual(
      answers.map(({ kind, proxy, type, resources }) => [kind, proxy, type, resources.map(({ name }) => name).join()]),
      [
        ["accepted", node.cluster, "cluster", "a"],
        ["accepted", node.cluster, "endpoint", "a"],
        ["accepted", node.cluster, "listener", "l"],
        ["accepted", node.cluster, "route", "t"],
        ["accepted", node.cluster, "route", "t"],
      ],
    );
  });

  it("tells a client of the state-of-the-world protocol to use the delta protocol", async () => {
    await start();
    const method = "/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources";
    const wire = new Wire(address, () => assert.fail("it got a response"), undefined, method);
    wires.push(wire);
    wire.call.write(firstRequest);
    const { code, details } = await wire.ended;
    assert.equal(code, status.UNIMPLEMENTED);
    assert.match(details, /only delta xDS; set api_type to DELTA_GRPC/);
  });

  it("accepts a client before anything is published for it", async () => {
    await start();
    const envoy = new FakeEnvoy();
    connect(envoy);
    await until(() => connections.length === 1);
    assert.equal(server.held().proxies, 1);
    server.publish(node.cluster, world);
    await until(() => complete(envoy));
  });

  it("serves each proxy its own resources", async () => {
    await start();
    server.publish("one", [set("cluster", "a")]);
    server.publish("two", [set("cluster", "b")]);
    const [one, two] = [new FakeEnvoy(), new FakeEnvoy()];
    connect(one, { id: "1", cluster: "one" });
    connect(two, { id: "2", cluster: "two" });
    await until(() => one.config.cluster.size > 0 && two.config.cluster.size > 0);
    assert.deepEqual([[...one.config.cluster.keys()], [...two.config.cluster.keys()]], [["a"], ["b"]]);
  });

  it("serves other streams of a proxy while one does not answer", async () => {
    await start();
    server.publish(node.cluster, world);
    let heard = 0;
    const stuck = open(() => heard++);
    stuck.call.write(firstRequest);
    const envoys = [new FakeEnvoy(), new FakeEnvoy()];
    for (const envoy of envoys) connect(envoy);
    await until(() => heard === 1 && envoys.every(complete));
    for (let edition = 0; edition < 50; edition++)
      server.publish(node.cluster, [set("cluster", "b", { name: "b", edition })]);
    server.publish(node.cluster, [
      set("route", "t", { name: "t", clusters: ["a", "b"] }),
      set("endpoint", "b", { name: "b" }),
    ]);
    await until(() => envoys.every((envoy) => envoy.config.route.get("t")?.content.clusters?.length === 2));
    assert.equal(heard, 1, "it gets no further response before it answers");
  });

  for (const [what, expected] of [
    ["reads nothing", "cut"],
    ["never answers", "kept"],
    ["rejects all", "kept"],
  ] as const)
    it(`serves other clients beside one that ${what}, and limits what it keeps for it`, async () => {
      await start({ clock: systemClock, limits: { maxBytesUnderWay: 1024, slowMs: 50, stuckMs: 3_000 } });
      const port = await server.listen("127.0.0.1:0");
      // More than socket buffers hold, so that the server notices a client that does not read.
      const big = "x".repeat(12 * 1024 * 1024);
      server.publish(node.cluster, [set("cluster", "big", { name: "big", domain: big }), ...world]);
      const relay = await openRelay(port);
      let sends = 0;
      const bad = new Wire(relay.address, (bytes) => {
        sends++;
        if (what !== "rejects all") return;
        const { nonce } = decodeWireResponse(bytes);
        bad.call.write(encodeRequest({ ...clusterRequest, nonce, error: "it rejects all" }, undefined));
      });
      wires.push(bad);
      bad.call.write(firstRequest);
      await until(() => server.counters.types.cluster.responses > 0);
      if (what === "reads nothing") relay.pause();
      else await until(() => sends > 0);
      const others = [new FakeEnvoy(), new FakeEnvoy()];
      for (const other of others) connect(other);
      await until(() => others.every(complete));
      for (let edition = 0; edition < 20; edition++)
        server.publish(node.cluster, [set("endpoint", "a", { name: "a", edition })]);
      await until(() => others.every((other) => other.config.endpoint.get("a")?.content.edition === 19));
      const responses = server.counters.types.cluster.responses;
      if (expected === "cut") {
        await until(() => server.counters.streams.stuck === 1 && server.held().streams === 2);
        assert.ok(recorder.lines("warn").includes("disconnecting Envoy: it has stopped reading"));
      } else {
        assert.equal(server.held().streams, 3);
        assert.ok(server.counters.types.cluster.responses <= responses + 1);
        assert.ok(sends <= 3 * 2, `${sends} responses of two clusters to one that ${what}`);
      }
      relay.close();
    });

  it("sends nothing to a client that reconnects and is up to date", async () => {
    await start();
    server.publish(node.cluster, world);
    const envoy = new FakeEnvoy();
    const wire = connect(envoy);
    await until(() => complete(envoy));
    wire.close();
    await until(() => server.held().streams === 0);
    const { cluster, route, listener } = server.counters.types;
    const before = [cluster.responses, route.responses];
    const acks = listener.acks;
    connect(envoy);
    await until(() => listener.acks > acks);
    server.publish(node.cluster, [set("endpoint", "a", { name: "a", edition: 2 })]);
    await until(() => envoy.config.endpoint.get("a")?.content.edition === 2);
    assert.deepEqual([cluster.responses, route.responses], before);
  });

  it("sends a variant of a listener to its node alone, also after a reconnect", async () => {
    await start();
    server.publish(node.cluster, world);
    const [own, other] = [new FakeEnvoy(), new FakeEnvoy()];
    const adapt = (edition: number) =>
      server.adapt(node.id, "test", [
        { type: "listener", apply: () => makeResource("listener", "l", { name: "l", route: "t", edition }) },
      ]);
    const hasEdition = (edition?: number) => until(() => own.config.listener.get("l")?.content.edition === edition);
    const wire = connect(own);
    connect(other, { ...node, id: "envoy-2" });
    await until(() => complete(own) && complete(other));
    wire.close();
    await until(() => server.held().streams === 1);
    const { responses } = server.counters.types.listener;
    adapt(1);
    connect(own);
    await hasEdition(1);
    adapt(2);
    await hasEdition(2);
    adapt(2);
    server.adapt(node.id, "test", []);
    await hasEdition(undefined);
    assert.equal(server.counters.types.listener.responses, responses + 3);
  });

  /** Subscribes to one resource, accepts every response, and collects the bodies. */
  function watch(type: "listener" | "extension" | "secret", name: string, id: string): readonly string[] {
    const bodies: string[] = [];
    const request = { ...clusterRequest, typeUrl: typeTraits[type].typeUrl };
    const wire = open((bytes) => {
      const { resources, removed, nonce } = decodeWireResponse(bytes);
      bodies.push(...resources.map(({ body }) => Buffer.from(body).toString()), ...removed.map(() => "removed"));
      wire.call.write(encodeRequest({ ...request, nonce }, undefined));
    });
    wire.call.write(encodeRequest({ ...request, subscribe: [name] }, { ...node, id }));
    return bodies;
  }

  it("amends a resource for one node, and keeps the amendment when the resource changes", async () => {
    await start();
    server.publish(node.cluster, [set("listener", "l")]);
    const [own, other] = [watch("listener", "l", "one"), watch("listener", "l", "two")];
    await until(() => own.length === 1 && other.length === 1);
    const amendment = { type: "listener", name: "l", version: "1", body: Buffer.from("+") } as const;
    server.adapt("two", "test", [appendAdaptation("another/proxy", amendment)]);
    server.adapt("one", "test", [appendAdaptation(node.cluster, amendment)]);
    await until(() => own.length === 2);
    server.publish(node.cluster, [set("listener", "l", { edition: 2 })]);
    await until(() => own.length === 3 && other.length === 2);
    server.adapt("one", "test", []);
    await until(() => own.length === 4);
    assert.deepEqual(own, ["{}", "{}+", '{"edition":2}+', '{"edition":2}']);
    assert.deepEqual(other, ["{}", '{"edition":2}']);
  });

  it("amends a resource that returns, although the node still has its shared form", async () => {
    await start();
    const amendment = { type: "extension", name: "e", version: "1", body: Buffer.from("+") } as const;
    server.publish(node.cluster, [set("extension", "e")]);
    const own = watch("extension", "e", "one");
    await until(() => own.length === 1 && server.clients().every(({ isCurrent }) => isCurrent));
    server.publish(node.cluster, [drop("extension", "e")]);
    await until(() => server.clients().every(({ isCurrent }) => isCurrent));
    server.adapt("one", "test", [appendAdaptation(node.cluster, amendment)]);
    server.publish(node.cluster, [set("extension", "e")]);
    await until(() => own.length === 2);
    assert.deepEqual(own, ["{}", "{}+"]);
  });

  it("sends a client its own secrets by the name that it has proven, renews and withdraws them", async () => {
    const keys = new Map([["one", makeResource("secret", "key", { edition: 1 })]]);
    const clients: SecretsClient[] = [];
    await start({
      authorize: ({ nodeCluster }) => ({ kind: "proxy", key: nodeCluster, node: clients.length === 0 ? "one" : "two" }),
      openSecrets: (client) => {
        clients.push(client);
        return { get: () => keys.get(client.node ?? "") ?? "gone", close: () => undefined };
      },
    });
    server.publish(node.cluster, world);
    const own = watch("secret", "key", "one");
    await until(() => own.length === 1);
    const other = watch("secret", "key", "one");
    await until(() => other.length === 1);
    keys.set("one", makeResource("secret", "key", { edition: 2 }));
    clients[0]?.onChange("key");
    await until(() => own.length === 2);
    keys.clear();
    clients[0]?.onChange("key");
    await until(() => own.length === 3);
    assert.deepEqual([own, other], [['{"edition":1}', '{"edition":2}', "removed"], ["removed"]]);
  });

  it("reports a version once, however many clients accept it", async () => {
    await start();
    server.publish(node.cluster, world);
    const envoys = Array.from({ length: 5 }, () => new FakeEnvoy());
    for (const envoy of envoys) connect(envoy);
    await until(() => envoys.every(complete));
    server.publish(node.cluster, [set("route", "t", { name: "t", clusters: ["a"], edition: 2 })]);
    await until(() => server.counters.types.route.acks === 10);
    const told = answers.flatMap(({ type, resources }) =>
      resources.map(({ name, version }) => `${type} ${name} ${version}`),
    );
    assert.equal(told.length, 5);
    assert.equal(new Set(told).size, 5);
  });

  it("reports rejected content once, with Envoy's error but without the resource, and does not resend it", async () => {
    await start();
    server.publish(node.cluster, [
      ...world,
      set("listener", "bad", { bad: true }),
      set("listener", "m", { route: "t" }),
    ]);
    const envoy = new FakeEnvoy();
    const wire = connect(envoy);
    const rejected = () => answers.filter(({ kind }) => kind === "refused");
    await until(() => rejected().length === 1 && complete(envoy) && envoy.config.listener.has("m"));
    const version = versionOfContent("listener", "bad", { bad: true });
    assert.deepEqual(rejected(), [
      {
        kind: "refused",
        proxy: node.cluster,
        type: "listener",
        resources: [{ name: "bad", version }],
        message: "rejected listener: it is bad",
      },
    ]);
    assert.deepEqual(recorder.lines("warn"), ["Envoy rejected a resource; it is not sent again until it changes"]);
    assert.ok(envoy.responses.listener <= 3, `${envoy.responses.listener} responses for one bad listener among three`);
    const sends = () => envoy.sends.get('listener bad {"bad":true}');
    const sent = (sends() ?? 0) + 1;

    wire.close();
    envoy.restart();
    connect(envoy);
    await until(() => complete(envoy) && envoy.config.listener.has("m") && sends() === sent);
    assert.equal(rejected().length, 1, "a new client tries a listener once, and its rejection is no news");

    server.publish(node.cluster, [set("listener", "bad", { route: "t" })]);
    await until(() => envoy.config.listener.has("bad"));
    server.publish(node.cluster, [set("listener", "bad", { bad: true })]);
    await until(() => rejected().length === 2);
    assert.equal(sends(), sent, "content that was rejected before is not sent to be rejected again");
    server.retry(node.cluster, "listener", "bad");
    await until(() => rejected().length === 3);
    assert.equal(sends(), sent + 1);
    assert.equal(server.counters.types.listener.refused, 2);
  });

  it("counts what it sends", async () => {
    await start();
    server.publish(node.cluster, [...world, set("cluster", "b"), set("listener", "m")]);
    const envoy = new FakeEnvoy();
    connect(envoy);
    await until(() => complete(envoy));
    server.publish(node.cluster, [drop("listener", "m"), set("listener", "n")]);
    await until(() => envoy.config.listener.has("n"));
    await until(() => server.counters.types.listener.acks === 2);
    const { bytes, ...listener } = server.counters.types.listener;
    assert.deepEqual(listener, { responses: 2, resources: 3, removals: 1, acks: 2, nacks: 0, refused: 0 });
    assert.ok(bytes > 100);
    assert.deepEqual(server.counters.streams, { open: 1, total: 1, refused: 0, stuck: 0 });
  });

  it("turns its clients and new ones away, until it takes them again", async () => {
    await start();
    server.publish(node.cluster, world);
    const [envoy, later] = [new FakeEnvoy(), new FakeEnvoy()];
    const wire = connect(envoy);
    await until(() => complete(envoy));
    server.turnAway("stale");
    for (const { ended } of [wire, connect(later)])
      assert.partialDeepStrictEqual(await ended, { code: status.UNAVAILABLE, details: "stale" });
    assert.equal(complete(later), false);
    server.turnAway(undefined);
    const welcome = new FakeEnvoy();
    connect(welcome);
    await until(() => complete(welcome));
  });

  it("disconnects the clients of a removed proxy", async () => {
    await start();
    server.publish(node.cluster, world);
    const envoy = new FakeEnvoy();
    const wire = connect(envoy);
    await until(() => complete(envoy));
    server.remove(node.cluster);
    const { code, details } = await wire.ended;
    assert.deepEqual([code, details], [status.UNAVAILABLE, "this proxy is no longer served"]);
    await until(() => connections.at(-1)?.kind === "disconnected");
    assert.deepEqual(server.held(), { proxies: 0, streams: 0, slow: 0 });
    assert.equal(server.counters.streams.open, 0);
  });

  it("forgets clients that disconnect, in every way that they can", async () => {
    await start();
    for (const leave of [
      (wire: Wire) => wire.call.end(),
      (wire: Wire) => wire.call.cancel(),
      (wire: Wire) => wire.close(),
    ]) {
      const wire = open();
      wire.call.write(firstRequest);
      await until(() => server.held().streams === 1);
      leave(wire);
      await until(() => server.held().streams === 0);
      assert.deepEqual(server.held(), { proxies: 0, streams: 0, slow: 0 });
    }
    await until(() => connections.length === 6);
  });

  for (const [what, bytes, message] of [
    ["that is no protobuf message", Buffer.from([0xff, 0xff, 0xff]), /cannot be decoded/],
    [
      "without a type",
      encodeRequest(
        { typeUrl: "", subscribe: [], unsubscribe: [], initialVersions: new Map(), nonce: "", error: undefined },
        node,
      ),
      /no resource type/,
    ],
    [
      "without a node",
      encodeRequest(
        {
          typeUrl: typeTraits.cluster.typeUrl,
          subscribe: [],
          unsubscribe: [],
          initialVersions: new Map(),
          nonce: "",
          error: undefined,
        },
        undefined,
      ),
      /has no node/,
    ],
  ] as const)
    it(`ends a stream with a request ${what}`, async () => {
      await start();
      const wire = open();
      wire.call.write(bytes);
      const { code, details } = await wire.ended;
      assert.equal(code, status.INVALID_ARGUMENT);
      assert.match(details, message);
      assert.deepEqual(server.held(), { proxies: 0, streams: 0, slow: 0 });
    });

  it("accepts only authorized clients, under their proxy's key", async () => {
    const asked: string[] = [];
    await start({
      authorize: ({ nodeId, nodeCluster, peer }) => {
        asked.push(`${nodeId} ${nodeCluster}`);
        assert.equal(peer.certificate, undefined);
        return nodeId === "envoy-1" ? { kind: "proxy", key: "other" } : { kind: "refused", message: "not you" };
      },
    });
    server.publish("other", world);
    const envoy = new FakeEnvoy();
    connect(envoy);
    await until(() => complete(envoy));
    const wire = connect(new FakeEnvoy(), { id: "envoy-2", cluster: node.cluster });
    const { code, details } = await wire.ended;
    assert.deepEqual([code, details], [status.PERMISSION_DENIED, "not you"]);
    assert.deepEqual(asked, ["envoy-1 team-a/gw", "envoy-2 team-a/gw"]);
    assert.equal(server.counters.streams.refused, 1);
  });

  it("accepts requests above gRPC's usual limit, as Envoy lists all its resources on reconnect", async () => {
    await start();
    server.publish(node.cluster, []);
    const has = new Map(
      Array.from({ length: 100_000 }, (_, index) => [`team-a/some-listener-${index}`, "0123456789a"]),
    );
    const request = encodeRequest(
      {
        typeUrl: typeTraits.listener.typeUrl,
        subscribe: [],
        unsubscribe: [],
        initialVersions: has,
        nonce: "",
        error: undefined,
      },
      node,
    );
    assert.ok(request.length > 4 * 1024 * 1024);
    let replies = 0;
    open(() => replies++).call.write(request);
    await until(() => replies === 1);
    assert.equal(server.counters.types.listener.removals, 100_000);
  });

  it("says for how long a client has left a response unanswered, and whether it has had all resources", async () => {
    const time = { nowMs: 0 };
    await start({ clock: { ...clock, now: () => time.nowMs } });
    server.publish(node.cluster, world);
    connect(new FakeEnvoy());
    await until(() => server.clients()[0]?.isCurrent === true);
    open().call.write(encodeRequest(clusterRequest, { ...node, id: "mute" }));
    await until(() => server.counters.types.cluster.responses === 2);
    time.nowMs = 12_000;
    assert.deepEqual(server.attendees(), [
      { proxy: node.cluster, nodeId: node.id, waitingMs: 0, isSynced: true },
      { proxy: node.cluster, nodeId: "mute", waitingMs: 12_000, isSynced: false },
    ]);
  });

  it("notices an unanswered ping before it closes the connection", async () => {
    await start({ keepaliveMs: 1_500 });
    server.publish(node.cluster, world);
    const relay = await openRelay(await server.listen("127.0.0.1:0"));
    try {
      wires.push(connectEnvoy(relay.address, new FakeEnvoy(), node));
      await until(() => server.clients()[0]?.isCurrent === true);
      relay.pause();
      await until(() => (server.attendees()[0]?.waitingMs ?? 0) > 0);
      await until(() => server.attendees().length === 0);
    } finally {
      relay.close();
    }
  });

  it("sends nothing to an Envoy that is too old, tells it why, and lists it while it keeps trying", async () => {
    await start({ nodeClusterOf: (key) => key });
    server.publish(node.cluster, world);
    const of = (majorNumber: number, minorNumber: number) => ({
      ...node,
      version: { majorNumber, minorNumber, patch: 3 },
    });
    const { details } = await connect(new FakeEnvoy(), of(1, 39)).ended;
    assert.equal(details, "this Envoy has version 1.39.3, but Gatewright needs Envoy 1.40 or newer");
    assert.equal(server.counters.types.cluster.responses, 0);
    assert.partialDeepStrictEqual(server.attendees(), [
      { proxy: node.cluster, nodeId: node.id, refusal: { version: "1.39.3" } },
    ]);
    clock.advance(15_000);
    assert.deepEqual(server.attendees(), []);
    for (const supported of [of(1, 40), of(1, 100), of(2, 0)]) {
      const envoy = new FakeEnvoy();
      connect(envoy, supported);
      await until(() => complete(envoy));
    }
  });

  it("logs what it does not send, and why", async () => {
    await start();
    server.publish(node.cluster, world);
    const envoy = new FakeEnvoy();
    connect(envoy);
    await until(() => complete(envoy));
    server.publish(node.cluster, [set("secret", "s")]);
    server.publish(node.cluster, [set("cluster", "a", { name: "a" })]);
    assert.deepEqual(recorder.lines("debug").slice(-2), [
      "sending nothing: Envoy has not subscribed to this type",
      "sending nothing: the publication has no changes",
    ]);
  });

  it("ends all streams and rejects new ones when it closes", async () => {
    await start();
    server.publish(node.cluster, world);
    const envoy = new FakeEnvoy();
    const wire = connect(envoy);
    await until(() => complete(envoy));
    await server.close(5_000);
    assert.equal((await wire.ended).code, status.UNAVAILABLE);
    const late = connect(new FakeEnvoy());
    assert.equal((await late.ended).code, status.UNAVAILABLE);
  });

  it("survives a listener that throws, and one that publishes", async () => {
    await start();
    server.onVerdict(() => {
      throw new Error("a bug");
    });
    let published = false;
    server.onVerdict(({ type }) => {
      if (type !== "route" || published) return;
      published = true;
      server.publish(node.cluster, [set("route", "t", { name: "t", edition: 2 })]);
    });
    server.publish(node.cluster, world);
    const envoy = new FakeEnvoy();
    connect(envoy);
    await until(() => envoy.config.route.get("t")?.content.edition === 2);
    assert.ok(recorder.lines("error").includes("an xDS listener callback failed"));
  });

  it("replaces the socket of a dead process, but not of a living one", async () => {
    const path = join(folder, "ads.sock");
    const program = `require("node:net").createServer().listen(${JSON.stringify(path)}, () => console.log("ready"))`;
    const other = spawn(process.execPath, ["--eval", program], { stdio: ["ignore", "pipe", "ignore"] });
    await once(other.stdout, "data");
    await assert.rejects(start(), /EADDRINUSE|address/i);
    await server.close(0);
    other.kill("SIGKILL");
    await once(other, "exit");
    await start();
    server.publish(node.cluster, world);
    const envoy = new FakeEnvoy();
    connect(envoy);
    await until(() => complete(envoy));
  });

  it("listens on TCP", async () => {
    await start();
    const port = await server.listen("127.0.0.1:0");
    assert.ok(port > 0);
    server.publish(node.cluster, world);
    const envoy = new FakeEnvoy();
    wires.push(connectEnvoy(`127.0.0.1:${port}`, envoy, node));
    await until(() => complete(envoy));
  });
});
