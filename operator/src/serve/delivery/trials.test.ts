import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { create } from "@bufbuild/protobuf";
import { NodeSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { buildModule, type NativeModule } from "../../../../test/support/native-module.ts";
import { refusingPlugin } from "../../../../test/support/refusing-plugin.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { Sensitive, silentLogger, systemClock } from "../../core/lib/index.ts";
import { filledSettings, toFilledFields, type WantedModule } from "../../modules/index.ts";
import { servingModuleOf } from "../relay/index.ts";
import { createDelivery, type Delivery } from "./delivery.ts";
import type { EnvoyPod } from "./canaries.ts";
import { readTrialRecord } from "./trial-record.ts";
import type { TryModule } from "./candidate.ts";

describe("the trials of modules", function () {
  this.timeout(30_000);
  const minuteMs = 60_000;
  let module: NativeModule;
  const folder = temporaryFolder("trials");
  let nowMs: number;
  let tried: string[];
  let opened: Delivery[];
  let onOverrides: (() => unknown) | undefined;

  before(async () => {
    module = await buildModule();
    await writeFile(join(folder, "module.so"), module.bytes);
  });
  beforeEach(() => ([nowMs, tried, opened, onOverrides] = [1, [], [], undefined]));
  afterEach(() => Promise.all(opened.map((each) => each.close())));

  const tryModule: TryModule = async (candidate) => {
    if (!("config" in candidate)) return undefined;
    const { config, overrides } = candidate;
    if (overrides) {
      const configs = overrides.map((each) => each.config);
      tried.push(configs.join("+"));
      onOverrides?.();
      return configs.includes("bad") ? { reason: "Crashed", message: "SIGSEGV" } : undefined;
    }
    tried.push(config);
    if (candidate.wanted.envoy?.image === "bad") return { reason: "Crashed", message: "SIGSEGV" };
    if (config === "no pod") throw new Error("forbidden");
    return /^bad$|"bad"/.test(config) ? { reason: "Crashed", message: "SIGSEGV" } : undefined;
  };

  function open(pods: readonly EnvoyPod[] = []): Delivery {
    const podsOf = (proxy: string) => (proxy === "b/gw" ? pods : []);
    const cluster = { defaultImage: "envoy", isLeader: () => true, podsOf };
    const cacheFolder = join(folder, `cache-${opened.length}`);
    const delivery = createDelivery({ logger: silentLogger, cacheFolder, tryModule, nowMs: () => nowMs, cluster });
    opened.push(delivery);
    return delivery;
  }

  const wanted = (config: string, proxy = "a/gw"): WantedModule => ({
    request: {
      kind: "native",
      use: "http",
      url: `file://${folder}/module.so`,
      sha256: module.sha256,
      requester: "X a/b",
    },
    policy: { delivery: "Mirror", enforceEnvoyVersion: true, maxBytes: 2 ** 20, envoyVersion: "1.40" },
    settings: JSON.stringify({ config }),
    proxies: [proxy],
  });

  /** Each configuration is one extension's, in the order of their names. */
  async function use(delivery: Delivery, ...configs: readonly string[]): Promise<void> {
    nowMs += minuteMs;
    delivery.want(new Map(configs.map((config, at) => [String(at), wanted(config)])));
    await delivery.settled();
  }

  /** The reason of the failure, and the configuration that serves. */
  function stateOf(delivery: Delivery, key = "0"): string {
    const state = delivery.state(key);
    const { config = "none" } = JSON.parse(servingModuleOf(state)?.settings ?? "{}");
    return `${state?.kind === "failed" ? state.reason : state?.kind} ${config}`;
  }

  async function crash(delivery: Delivery, atMs = (nowMs += minuteMs), proxy = "a/gw"): Promise<void> {
    delivery.trials.crashed({ proxy, atMs, message: "SIGSEGV" });
    await delivery.settled();
  }

  it("keep the last good configuration during a trial and after its failure, and do not try that one again", async () => {
    const delivery = open();
    await use(delivery, "one");
    delivery.want(new Map([["0", wanted("bad")]]));
    assert.equal(stateOf(delivery), "pending one");
    await use(delivery, "bad");
    assert.equal(stateOf(delivery), "Crashed one");
    await use(delivery, "one");
    assert.deepEqual([stateOf(delivery), tried], ["ready one", ["one", "bad"]]);
  });

  it("keep the previous value of a Secret if the new one fails, and after a restart give neither", async () => {
    async function give(delivery: Delivery, version: string, text: string) {
      const values = { version, byVersion: { [version]: { key: new Sensitive(text) } }, hasSecrets: true };
      const settings = JSON.stringify({ config: "{}", filled: toFilledFields(values) });
      delivery.want(new Map([["0", { ...wanted(""), settings, values }]]));
      await delivery.settled();
      const state = delivery.state("0");
      const served = servingModuleOf(state);
      return served && JSON.parse(filledSettings({ ...served, ...(state?.values && { values: state.values }) })).config;
    }
    const [delivery, restarted] = [open(), open()];
    assert.equal(await give(delivery, "1", "good"), '{"key":"good"}');
    assert.equal(await give(delivery, "2", "bad"), '{"key":"good"}');
    assert.doesNotMatch(JSON.stringify([...delivery.trials.records()]), /good|"bad/);
    restarted.trials.restore(delivery.trials.records());
    assert.equal(await give(restarted, "2", "bad"), undefined);
    assert.equal(await give(restarted, "3", "better"), '{"key":"better"}');
  });

  it("serve a module whose trial cannot run, and say why", async () => {
    const delivery = open();
    await use(delivery, "no pod");
    assert.partialDeepStrictEqual(delivery.state("0"), { kind: "ready", untried: "forbidden" });
  });

  it("blame one crash on one revision: the latest, of that Gateway, within ten minutes", async () => {
    const delivery = open();
    await use(delivery, "one", "other");
    await use(delivery, "two", "other");
    await crash(delivery, nowMs + 1, "b/gw");
    await crash(delivery, nowMs + 10 * minuteMs);
    assert.equal(stateOf(delivery), "ready two");
    await crash(delivery);
    await crash(delivery, nowMs);
    await crash(delivery, nowMs + 1_000);
    assert.deepEqual([stateOf(delivery), stateOf(delivery, "1")], ["CrashedInTraffic one", "ready other"]);
  });

  it("withdraw a wasm plugin after a hang, but after no other crash", async () => {
    const delivery = open();
    await writeFile(join(folder, "plugin.wasm"), refusingPlugin("x-hang", "good", "hangs"));
    const request = { kind: "wasm", use: "http", url: `file://${folder}/plugin.wasm`, requester: "X a/b" } as const;
    for (const config of ["one", "two"]) {
      delivery.want(new Map([["0", { ...wanted(config), request }]]));
      await delivery.settled();
    }
    await crash(delivery);
    assert.equal(stateOf(delivery), "ready two");
    delivery.trials.crashed({ proxy: "a/gw", atMs: (nowMs += minuteMs), message: "SIGABRT", mayBeHang: true });
    await delivery.settled();
    assert.equal(stateOf(delivery), "CrashedInTraffic one");
  });

  describe("after the crash of a pod", () => {
    const usual = { envoy: "b/pod", startedMs: 0, runtime: { image: "envoy", env: {} } };
    const connect = (delivery: Delivery, metadata = {}) =>
      delivery.serving.openRelay({
        proxy: "b/gw",
        node: { id: "b/pod", cluster: "b/gw", userAgentVersionType: version, clientFeatures: [], metadata },
        send: () => undefined,
        reconnect: () => undefined,
      });
    const version = create(NodeSchema, {
      userAgentVersionType: { case: "userAgentBuildVersion", value: { version: { majorNumber: 1, minorNumber: 40 } } },
    }).userAgentVersionType;
    const report = (delivery: Delivery, pod = {}) =>
      delivery.trials.crashed({ proxy: "b/gw", atMs: (nowMs += minuteMs), message: "", pod: { ...usual, ...pod } });

    async function outcome(earlier: (delivery: Delivery) => unknown, pod = {}, proxies = ["a/gw", "b/gw"]) {
      const delivery = open();
      earlier(delivery);
      nowMs += minuteMs;
      delivery.want(new Map([["0", { ...wanted("one"), proxies }]]));
      await delivery.settled();
      report(delivery, pod);
      return stateOf(delivery);
    }

    it("withdraw the module if its Envoy was stable, has received it, and runs as its class says", async () =>
      assert.equal(await outcome(connect), "CrashedInTraffic none"));

    it("keep it if that Envoy has never connected, or only before the module came", async () => {
      assert.equal(await outcome(() => undefined), "ready one");
      assert.equal(await outcome((delivery) => connect(delivery)?.close()), "ready one");
    });

    it("keep it if that Envoy has crashed before", async () =>
      assert.equal(await outcome((delivery) => [connect(delivery), report(delivery)]), "ready one"));

    it("keep it if the pod has another image, environment or command, unless no other Gateway has the module", async () => {
      for (const runtime of [{ image: "theirs", env: {} }, { image: "envoy", env: { LD_PRELOAD: "x" } }, undefined]) {
        assert.equal(await outcome(connect, { runtime }), "ready one");
        assert.equal(await outcome(connect, { runtime }, ["b/gw"]), "CrashedInTraffic none");
      }
    });

    it("say so if they keep it because a webhook has changed the pod, until the next revision", async () => {
      assert.equal(await outcome(connect, { runtime: undefined }), "ready one");
      const [delivery = assert.fail()] = opened;
      assert.partialDeepStrictEqual(delivery.state("0"), { ignoredCrashAt: "b/gw" });
      await use(delivery, "two");
      assert.equal(servingModuleOf(delivery.state("0"))?.ignoredCrashAt, undefined);
    });

    it("go back to what the others run if a changed pod has the revision first", async () => {
      const pod = { isReady: true, runtime: undefined, answers: async () => undefined };
      const delivery = open(["b/pod", "b/second"].map((envoy) => ({ ...pod, envoy })));
      connect(delivery);
      for (const config of ["one", "two"]) {
        delivery.want(new Map([["0", { ...wanted(config), proxies: ["a/gw", "b/gw"], firstEnvoyMs: 60 * minuteMs }]]));
        await delivery.settled();
      }
      assert.deepEqual(servingModuleOf(delivery.state("0"))?.first?.envoys, ["b/pod"]);
      for (const expected of ["CrashedInTraffic one", "CrashedInTraffic one"]) {
        report(delivery, { runtime: undefined });
        assert.equal(stateOf(delivery), expected);
      }
    });

    it("do not believe a Gateway's Envoy that reports a crash", async () => {
      const delivery = open();
      delivery.want(new Map([["0", wanted("one", "b/gw")]]));
      await delivery.settled();
      connect(delivery, { lastCrash: { atMs: (nowMs += minuteMs) } });
      assert.equal(stateOf(delivery), "ready one");
    });
  });

  it("go back to the revision that has outlasted its probation if its successors all crash", async () => {
    const delivery = open();
    await use(delivery, "proven");
    nowMs += 10 * minuteMs;
    for (const config of ["one", "two", "three"]) await use(delivery, config);
    for (const config of ["two", "proven", "proven"]) {
      await crash(delivery);
      assert.equal(stateOf(delivery), `CrashedInTraffic ${config}`);
    }
  });

  it("hold in another replica and after a restart", async () => {
    const [first, second, next] = [open(), open(), open()];
    for (const config of ["one", "two"]) for (const each of [first, second]) await use(each, config);
    await crash(first);
    second.trials.adopt("first", first.trials.withdrawals());
    const records = [...second.trials.records()];
    next.trials.restore(
      new Map(records.map(([key, each]) => [key, readTrialRecord(JSON.parse(JSON.stringify(each)))])),
    );
    tried = [];
    await use(next, "two");
    assert.deepEqual([stateOf(second), stateOf(next), tried], ["CrashedInTraffic one", "CrashedInTraffic one", []]);
    assert.deepEqual(next.metrics.at(-1)?.read(), [
      { labels: { extension: "a/b", reason: "CrashedInTraffic" }, value: 1 },
    ]);
  });

  it("try overrides together, find the bad one, and keep the verdicts over a restart", async () => {
    const [first, next] = [open(), open()];
    const overrides = ["a", "b", "bad", "c"].map((config) => ({ config }));
    await use(first, "one");
    for (const delivery of [first, next]) {
      if (delivery === next) next.trials.restore(new Map([["0", readTrialRecord(first.trials.records().get("0"))]]));
      delivery.want(new Map([["0", { ...wanted("one"), overrides }]]));
      if (delivery === first) assert.deepEqual(first.state("0")?.withheld, overrides);
      await delivery.settled();
      assert.deepEqual(delivery.state("0")?.withheld, [
        { config: "bad", failure: { reason: "Crashed", message: "SIGSEGV" } },
      ]);
    }
    assert.deepEqual(tried, ["one", "a+b+bad+c", "a+b", "bad+c", "bad", "c"]);
  });

  it("try an override that arrives during the trial of a build before that build serves", async () => {
    const delivery = open();
    const states: string[] = [];
    const add = (...configs: string[]) =>
      delivery.want(new Map([["0", { ...wanted("one"), overrides: configs.map((config) => ({ config })) }]]));
    onOverrides = () => {
      states.push(stateOf(delivery));
      add("a", "b");
    };
    add("a");
    await delivery.settled();
    assert.deepEqual(
      [tried, states],
      [
        ["one", "a", "b"],
        ["pending none", "pending none"],
      ],
    );
  });

  it("try what serves in a new image or environment of the class, which Gateways get only if it passes", async () => {
    const delivery = open();
    await use(delivery, "one");
    nowMs += 20 * minuteMs;
    const isHeld = (image: string, env = {}) => delivery.trials.heldBack().some((each) => each.isHeld({ image, env }));
    const change = (envoy: object) => delivery.want(new Map([["0", { ...wanted("one"), envoy }]]));
    change({ image: "bad" });
    await delivery.settled();
    assert.deepEqual([stateOf(delivery), isHeld("bad"), isHeld("theirs")], ["Crashed one", true, false]);
    change({ env: { A: "b" } });
    assert.deepEqual([stateOf(delivery), isHeld("envoy", { A: "b" })], ["ready one", true]);
    await delivery.settled();
    assert.deepEqual([delivery.trials.heldBack(), tried], [[], ["one", "one", "one"]]);
    await crash(delivery);
    assert.equal(stateOf(delivery), "CrashedInTraffic none");
  });

  it("are repeated with growing pauses if they time out, while the last good configuration serves", async () => {
    const [pauses, states]: [number[], string[]] = [[], []];
    let isBusy = (_repeats: number) => false;
    const { after: later } = systemClock;
    const delivery = createDelivery({
      logger: silentLogger,
      cacheFolder: join(folder, "cache-busy"),
      clock: {
        after: (delayMs, action) =>
          delayMs % 60_000 === 0 ? later(delayMs, action) : (pauses.push(delayMs), later(0, action)),
      },
      tryModule: async ({ repeats = 0 }) => {
        if (repeats > 0) states.push(stateOf(delivery));
        return isBusy(repeats) ? { reason: "TimedOut", message: "slow" } : undefined;
      },
    });
    opened.push(delivery);
    const ended = async () => {
      while (delivery.trials.records().get("0")?.isTrying) await setImmediate();
      return stateOf(delivery);
    };
    await use(delivery, "one");
    isBusy = (repeats) => repeats < 2;
    await use(delivery, "two");
    await ended();
    await delivery.settled();
    assert.deepEqual(
      [stateOf(delivery), states, pauses.splice(0)],
      ["ready two", ["TimedOut one", "TimedOut one"], [5_000, 20_000]],
    );
    isBusy = () => true;
    await use(delivery, "three");
    assert.deepEqual([await ended(), pauses], ["TimedOut two", [5_000, 20_000, 80_000, 320_000]]);
    assert.equal(delivery.trials.withdrawals().length, 1);
  });

  it("give no code of a deleted extension to a new one of its name, with or without a restart", async () => {
    const [first, next] = [open(), open()];
    const run = async (delivery: Delivery, config: string, uid: string) => {
      delivery.want(new Map([["0", { ...wanted(config), uid }]]));
      await delivery.settled();
      return stateOf(delivery);
    };
    await run(first, "one", "a");
    assert.equal(await run(first, "bad", "a"), "Crashed one");
    next.trials.restore(new Map([["0", readTrialRecord(first.trials.records().get("0"))]]));
    assert.deepEqual([await run(first, "bad", "b"), await run(next, "bad", "b")], ["Crashed none", "Crashed none"]);
  });

  it("leave alone what an earlier release has served", async () => {
    const [earlier, next] = [open(), open()];
    await use(earlier, "one");
    next.restore(earlier.records());
    tried = [];
    await use(next, "one");
    await crash(next, (nowMs += 10 * minuteMs));
    assert.deepEqual([stateOf(next), tried], ["ready one", []]);
  });
});
