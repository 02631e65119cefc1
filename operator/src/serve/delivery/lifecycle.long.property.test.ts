// Two replicas run the real delivery, from the life cycle to each Envoy's probes, against simulated sources, trials, Envoys and an API server
// that may be slow or down.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { anyPack } from "@bufbuild/protobuf/wkt";
import { NodeSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import {
  DeltaDiscoveryRequestSchema,
  DeltaDiscoveryResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import fc from "fast-check";
import { fuzzSettings } from "../../../../test/support/fuzz.ts";
import { type Clock, silentLogger } from "../../core/lib/index.ts";
import { hostArchitecture, type ModuleState, type RunningModuleStore, type WantedModule } from "../../modules/index.ts";
import { frameMessage, type Relay, unframeMessage } from "../ads/index.ts";
import { createManualClock } from "../ads/testing/index.ts";
import { filterOfBuild, parseReference, servingModuleOf, typeUrls } from "../relay/index.ts";
import { createDeliveryForStore, type Delivery } from "./delivery.ts";
import { readTrialRecord, type TrialRecord } from "./trial-record.ts";

/** The trial accepts the last two, and then one Envoy rejects them: the first, or another. */
const faults = ["good", "unloadable", "crashes", "errs", "hangs", "not-on-a", "not-on-c"] as const;
const names = ["a", "b", "c"];
const runtime = { image: "envoy", env: {} };
const proxy = "a/gw";

const edits = { fault: fc.constantFrom(...faults), isBuild: fc.boolean() };
const action = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("edit" as const), ...edits }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("wait" as const), seconds: fc.integer({ min: 1, max: 70 }) }) },
  fc.record({ kind: fc.constant("slow" as const), seconds: fc.integer({ min: 0, max: 8 }) }),
  fc.record({ kind: fc.constant("restart" as const), replica: fc.integer({ min: 0, max: 1 }) }),
  fc.record({ kind: fc.constant("elect" as const), replica: fc.integer({ min: 0, max: 1 }) }),
);

/** A configuration is the name of its fault and a number. */
const wantedOf = (config: string, build: string, firstEnvoyMs = 45_000): WantedModule => ({
  request: { kind: "native", use: "http", url: "", sha256: hash("sha256", build), requester: "X a/b" },
  policy: { delivery: "Mirror", enforceEnvoyVersion: true, maxBytes: 1, envoyVersion: "1.40" },
  settings: JSON.stringify({ config: `<<${config}>>` }),
  proxies: [proxy],
  isGuard: true,
  edition: config,
  firstEnvoyMs,
});

const configIn = (text: string | Buffer | undefined): string => /<<([\w -]+)>>/.exec(String(text))?.[1] ?? "none";

/** Each file takes a second to come, for each assignment anew. */
function createStore(clock: Clock): RunningModuleStore {
  let wanted: ReadonlyMap<string, WantedModule> = new Map();
  const files = new Map<string, boolean>();
  let onChange = (_keys: readonly string[]): void => undefined;
  const store: Partial<RunningModuleStore> = {
    want: (modules) => {
      wanted = modules;
      for (const key of modules.keys()) {
        if (files.has(key)) continue;
        files.set(key, false);
        clock.after(1_000, () => {
          files.set(key, true);
          onChange([]);
        });
      }
    },
    state: (key): ModuleState | undefined => {
      const { request: { sha256 = "" } = {}, settings = "" } = wanted.get(key) ?? {};
      if (!files.get(key)) return wanted.has(key) ? { kind: "pending" } : undefined;
      return { kind: "ready", sha256, settings, acceptsRouteConfig: false, source: { kind: "file", path: "file" } };
    },
    fileOf: () => "file",
    onChange: (listener) => ((onChange = listener), () => undefined),
    close: async () => undefined,
  };
  return store as RunningModuleStore;
}

/** The filter that translation publishes. */
function publishedBy(replica: Delivery): Buffer | undefined {
  const { source, settings = "" } = servingModuleOf(replica.state("x")) ?? {};
  const reference = source?.kind === "http" ? parseReference(source.url) : undefined;
  if (reference === undefined) return undefined;
  const filter = { name: "x", typedConfig: filterOfBuild({ ...reference, use: "http", settings }) };
  const resources = [{ resource: anyPack(TypedExtensionConfigSchema, create(TypedExtensionConfigSchema, filter)) }];
  const response = create(DeltaDiscoveryResponseSchema, { typeUrl: typeUrls.extension, resources });
  return frameMessage(toBinary(DeltaDiscoveryResponseSchema, response));
}

function createEnvoy(name: string) {
  const envoy = { name, runs: "none", all: 0, errors: 0, hungUntilMs: 0, disconnect, follow };
  const version = { case: "userAgentBuildVersion", value: { version: { majorNumber: 1, minorNumber: 40 } } } as const;
  const node = {
    ...create(NodeSchema, { id: name, cluster: proxy, userAgentVersionType: version }),
    metadata: { architecture: hostArchitecture },
  };
  let relay: Relay | undefined;
  let got: Buffer | undefined;
  const request = (fields: object) =>
    relay?.observe(Buffer.from(toBinary(DeltaDiscoveryRequestSchema, create(DeltaDiscoveryRequestSchema, fields))));

  function disconnect(): void {
    const old = relay;
    [relay, got] = [undefined, undefined];
    old?.close();
  }

  function probe(framed: Buffer): void {
    const { nonce } = fromBinary(DeltaDiscoveryResponseSchema, unframeMessage(framed));
    const isRejected = configIn(framed).startsWith(`not-on-${name}`);
    queueMicrotask(() => request({ responseNonce: nonce, ...(isRejected && { errorDetail: { message: "no" } }) }));
  }

  async function follow(replica: Delivery, published: Buffer | undefined): Promise<void> {
    if (relay === undefined) {
      relay = replica.serving.openRelay({ proxy, node, send: probe, reconnect: disconnect });
      if (envoy.runs !== "none") request({ initialResourceVersions: { x: "1" } });
    }
    if (published === undefined || got?.equals(published)) return;
    got = published;
    const [own, relayed] = [relay, await relay?.pass(published)];
    if (own !== relay) return;
    if (relayed?.kind === "forward") envoy.runs = configIn(relayed.framed);
    else got = undefined;
  }

  return envoy;
}

function createWorld() {
  const timers = createManualClock();
  const world = { nowMs: 1_000_000, leader: 0, lagMs: 0, isDown: false, tried: [] as string[] };
  const clock = { after: timers.after, now: () => world.nowMs };
  let wanted = wantedOf("good 0", "0");
  let saved: ReadonlyMap<string, TrialRecord> = new Map();
  let savedMs = 0;
  const envoys = names.map(createEnvoy);
  const podsOf = () =>
    envoys.map(({ name, all, errors, hungUntilMs }) => {
      const isReady = hungUntilMs <= world.nowMs;
      return { envoy: name, runtime, isReady, answers: async () => (isReady ? { all, errors } : undefined) };
    });

  function startReplica(index: number): Delivery {
    const replica = createDeliveryForStore(createStore(clock), {
      logger: silentLogger,
      cacheFolder: "",
      nowMs: clock.now,
      clock,
      cluster: { defaultImage: "envoy", isLeader: () => world.leader === index, podsOf },
      tryModule: ({ wanted: { settings } }) => {
        world.tried.push(configIn(settings));
        const failure = settings?.includes("unloadable") ? ({ reason: "Crashed", message: "" } as const) : undefined;
        return new Promise((resolve) => clock.after(2_000 + world.lagMs, () => resolve(failure)));
      },
    });
    replica.trials.restore(saved);
    replica.want(new Map([["x", wanted]]));
    return replica;
  }
  const replicas = [startReplica(0), startReplica(1)];
  const runs = () => envoys.map((envoy) => envoy.runs);

  /** What the API server gets arrives late, but in order. */
  function share(): void {
    const records = JSON.stringify([...(replicas[world.leader]?.trials.records() ?? [])]);
    const told = replicas.map(({ trials, reports }) => [trials.withdrawals(), reports()] as const);
    savedMs = Math.max(savedMs, world.nowMs + world.lagMs);
    clock.after(savedMs - world.nowMs, () => {
      const entries: readonly [string, unknown][] = JSON.parse(records);
      const next = new Map(entries.map(([key, record]) => [key, readTrialRecord(record)]));
      if (!world.isDown && JSON.stringify([...next]) !== JSON.stringify([...saved])) saved = next;
      for (const [at, { trials, adopt }] of replicas.entries()) {
        const [withdrawals = [], reports = []] = told[1 - at] ?? [];
        trials.restore(saved);
        trials.adopt("other", withdrawals);
        adopt("other", reports);
      }
    });
  }

  function sendRequests(): void {
    for (const envoy of envoys.filter(({ hungUntilMs }) => hungUntilMs <= world.nowMs)) {
      envoy.all += 20;
      if (envoy.runs.startsWith("errs")) envoy.errors += 20;
      if (envoy.runs.startsWith("hangs")) envoy.hungUntilMs = world.nowMs + 30_000;
      const crash = { proxy, atMs: world.nowMs, message: "", pod: { envoy: envoy.name, startedMs: 0, runtime } };
      if (envoy.runs.startsWith("crashes")) for (const { trials } of replicas) trials.crashed(crash);
    }
  }

  async function wait(seconds: number, check: () => void = () => undefined): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      // What is published lags behind the decisions of this second.
      const published = replicas.map(publishedBy);
      world.nowMs += 1_000;
      timers.advance(1_000);
      await new Promise(setImmediate);
      for (const [at, replica] of replicas.entries())
        for (const envoy of envoys.filter((_, index) => index % 2 === at)) void envoy.follow(replica, published[at]);
      await new Promise(setImmediate);
      check();
      sendRequests();
      share();
    }
  }

  function edit(...how: Parameters<typeof wantedOf>): void {
    wanted = wantedOf(...how);
    for (const replica of replicas) replica.want(new Map([["x", wanted]]));
  }

  function restart(index: number): void {
    void replicas[index]?.close();
    for (const envoy of envoys.filter((_, at) => at % 2 === index)) envoy.disconnect();
    replicas[index] = startReplica(index);
  }

  return { world, replicas, runs, wait, edit, restart };
}

async function startWorld() {
  const started = createWorld();
  await started.wait(8);
  // The first revision has outlasted its probation.
  started.world.nowMs += 600_000;
  return started;
}

describe("the life cycle of a module in two replicas", function () {
  this.timeout(600_000);

  it("never serves what fails its trial, never drops the guard, keeps faults to one Envoy, and ends in agreement", () =>
    fc.assert(
      fc.asyncProperty(fc.array(action, { maxLength: 12, size: "max" }), async (actions) => {
        const { world, replicas, runs, wait, edit, restart } = await startWorld();
        let [config, build] = ["good 0", "0"];
        // A starting replica assigns no earlier build, so an Envoy that rejects the latest one may get the fail
        // strategy.
        const restarted = actions.findLastIndex(({ kind }) => kind === "restart");
        const mayDeny = (name = "") =>
          actions.some((each, at) => at < restarted && each.kind === "edit" && each.fault === `not-on-${name}`);
        const check = (): void => {
          const now = runs();
          for (const [at, each] of now.entries()) {
            if (each === "none" && mayDeny(names[at])) continue;
            assert.doesNotMatch(each, new RegExp(`^(none|unloadable|not-on-${names[at]})`), now.join());
            assert.ok(/^(good|not-on)/.test(each) || now.indexOf(each) === now.lastIndexOf(each), now.join());
          }
          for (const { trials } of replicas) assert.ok((trials.records().get("x")?.served.length ?? 0) <= 9);
        };
        for (const [at, each] of actions.entries()) {
          if (each.kind === "edit") [config, build] = [`${each.fault} ${at + 1}`, each.isBuild ? `${at + 1}` : build];
          if (each.kind === "edit") edit(config, build);
          if (each.kind === "wait") await wait(each.seconds, check);
          if (each.kind === "slow") world.lagMs = each.seconds * 1_000;
          if (each.kind === "restart") restart(each.replica);
          if (each.kind === "elect") world.leader = each.replica;
        }
        await wait(130, check);
        // Envoy b loads everything.
        const [, served = ""] = runs();
        assert.match(served, /^(good|not-on)/);
        for (const [at, each] of runs().entries())
          if (!served.startsWith(`not-on-${names[at]}`)) assert.equal(each, served);
        if (config.startsWith("good")) assert.equal(served, config);
        for (const replica of replicas) assert.equal(replica.state("x")?.kind, served === config ? "ready" : "failed");
      }),
      fuzzSettings(25),
    ));

  it("has one trial for all replicas", async () => {
    const { world, runs } = await startWorld();
    assert.deepEqual([runs(), world.tried], [["good 0", "good 0", "good 0"], ["good 0"]]);
  });

  it("goes on in each replica if the leader cannot save its records", async () => {
    const { world, runs, wait, edit } = await startWorld();
    world.isDown = true;
    edit("good 1", "1");
    await wait(120);
    assert.deepEqual(runs(), ["good 1", "good 1", "good 1"]);
  });

  it("gives an urgent fix to all, but not the build that it replaces", async () => {
    const { runs, wait, edit } = await startWorld();
    edit("good 1", "1");
    await wait(10);
    assert.deepEqual(runs(), ["good 1", "good 0", "good 0"]);
    edit("unloadable 2", "2", 0);
    await wait(60, () => assert.deepEqual(runs().slice(1), ["good 0", "good 0"]));
    edit("good 3", "3", 0);
    await wait(10);
    assert.deepEqual(runs(), ["good 3", "good 3", "good 3"]);
  });

  it("withdraws what the first Envoy has not loaded by the end of the wait", async () => {
    const { replicas, runs, wait, edit } = await startWorld();
    edit("not-on-a 1", "1");
    await wait(60, () => assert.deepEqual(runs(), ["good 0", "good 0", "good 0"]));
    assert.partialDeepStrictEqual(replicas[1]?.state("x"), { kind: "failed", reason: "Rejected" });
  });

  it("never lets an Envoy that cannot load a build fall back to a withdrawn one", async () => {
    const { replicas, runs, wait, edit } = await startWorld();
    for (const config of ["crashes 1", "not-on-c 2"]) {
      edit(config, config, 0);
      await wait(12);
    }
    assert.deepEqual(runs(), ["not-on-c 2", "not-on-c 2", "good 0"]);
    const { failure } = replicas[0]?.state("x")?.proxies?.[0] ?? {};
    assert.partialDeepStrictEqual(failure, { reason: "Rejected", keepsPrevious: true });
  });
});
