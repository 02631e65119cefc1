import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { NodeSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { silentLogger } from "../../core/lib/index.ts";
import type { ModuleState, RunningModuleStore, WantedModule } from "../../modules/index.ts";
import type { GrpcPeer } from "../ads/index.ts";
import { servingModuleOf } from "../relay/index.ts";
import type { TryModule } from "./candidate.ts";
import { createDeliveryForStore, type Delivery } from "./delivery.ts";
import { readTrialRecord } from "./trial-record.ts";

const proxy = "a/gw";
const fileOf = (build: string, architecture = "") => hash("sha256", `${build} ${architecture}`);

/** The URL is the name of the build. */
const wantedOf = (build: string, more: Partial<WantedModule> = {}): ReadonlyMap<string, WantedModule> => {
  const request = { kind: "native", use: "http", url: build, sha256: fileOf(build), requester: "X a/b" } as const;
  const policy = {
    delivery: "Mirror",
    enforceEnvoyVersion: true,
    maxBytes: 1,
    envoyVersion: "1.40",
    architecture: "amd64",
  } as const;
  return new Map([["x", { request, policy, settings: "{}", proxies: [proxy], ...more }]]);
};

/** Has each build at once, except `no-PROCESSOR` for that processor. With `isDown`, it has none. */
function createStore(isDown: boolean): RunningModuleStore {
  let wanted: ReadonlyMap<string, WantedModule> = new Map();
  const state = (key: string): ModuleState | undefined => {
    const { request, policy, settings = "" } = wanted.get(key) ?? {};
    if (request === undefined) return undefined;
    if (isDown) return { kind: "failed", reason: "FetchFailed", message: "down" };
    if (request.url === `no-${policy?.architecture}`)
      return { kind: "failed", reason: "IncompatiblePlatform", message: "" };
    const sha256 = fileOf(request.url, policy?.architecture);
    return { kind: "ready", sha256, settings, acceptsRouteConfig: true, source: { kind: "file", path: "" } };
  };
  const store: Partial<RunningModuleStore> = {
    want: (modules) => void (wanted = modules),
    state,
    fileOf: (sha256) => (isDown ? undefined : sha256),
    trusts: () => true,
    onChange: () => () => undefined,
    close: async () => undefined,
  };
  return store as RunningModuleStore;
}

describe("modules for Envoys on two processors", () => {
  let tried: string[];
  let opened: Delivery[];
  beforeEach(() => ([tried, opened] = [[], []]));
  afterEach(() => Promise.all(opened.map((each) => each.close())));

  const tryModule: TryModule = async ({ architecture, sha256, overrides }) => {
    const build = ["one", "two", "bad", "no-node", "no-amd64", "no-arm64"].find(
      (each) => fileOf(each, architecture) === sha256,
    );
    tried.push([build, architecture, ...(overrides?.map(({ config }) => config) ?? [])].join(" "));
    if (architecture !== "arm64") return undefined;
    if (build === "no-node") throw new Error("no node takes its pod");
    return build === "bad" || overrides ? { reason: "Crashed", message: "SIGSEGV" } : undefined;
  };

  function open(isDown = false): Delivery {
    const clock = { after: () => () => undefined };
    const delivery = createDeliveryForStore(createStore(isDown), {
      logger: silentLogger,
      cacheFolder: "",
      clock,
      tryModule,
    });
    opened.push(delivery);
    return delivery;
  }

  function connect(delivery: Delivery, architecture: string) {
    const version = { case: "userAgentBuildVersion", value: { version: { majorNumber: 1, minorNumber: 40 } } } as const;
    const node = create(NodeSchema, {
      id: architecture,
      cluster: proxy,
      userAgentVersionType: version,
      metadata: { architecture },
    });
    const reconnect = () => void (envoy.reconnects += 1);
    const relay = delivery.serving.openRelay({ proxy, node, send: () => undefined, reconnect });
    const envoy = { reconnects: 0, gets: async () => (await relay.pass(Buffer.alloc(5))).kind };
    return envoy;
  }

  async function use(delivery: Delivery, ...wanted: Parameters<typeof wantedOf>): Promise<void> {
    delivery.want(wantedOf(...wanted));
    await delivery.settled();
  }

  function openWithBoth(): Delivery {
    const delivery = open();
    for (const architecture of ["arm64", "amd64"]) connect(delivery, architecture);
    return delivery;
  }

  /** Whether the mirror gives the Gateway this build of what serves. */
  async function offers(delivery: Delivery, build: string, architecture: string): Promise<boolean> {
    const { source } = servingModuleOf(delivery.state("x")) ?? {};
    const folder = source?.kind === "http" ? new URL(".", source.url).pathname : "";
    return (await delivery.serving.findFile(folder + fileOf(build, architecture), {} as GrpcPeer)) !== undefined;
  }

  const failures = (delivery: Delivery) =>
    delivery
      .state("x")
      ?.proxies?.map(({ architecture = "usual", failure }) => `${architecture} ${failure?.reason ?? "ok"}`);

  it("try each build before any serves, and name the usual one in the shared resources", async () => {
    const delivery = openWithBoth();
    await use(delivery, "one");
    assert.deepEqual(tried, ["one amd64", "one arm64"]);
    assert.partialDeepStrictEqual(delivery.state("x"), { kind: "ready", sha256: fileOf("one", "amd64") });
    assert.ok((await offers(delivery, "one", "amd64")) && (await offers(delivery, "one", "arm64")));
  });

  it("keep the last good revision everywhere if one build fails its trial", async () => {
    const delivery = openWithBoth();
    await use(delivery, "one");
    await use(delivery, "bad");
    const previous = { sha256: fileOf("one", "amd64") };
    assert.partialDeepStrictEqual(delivery.state("x"), { reason: "Crashed", message: "on arm64, SIGSEGV", previous });
    assert.ok(await offers(delivery, "one", "arm64"));
  });

  it("withhold an override that fails on one processor", async () => {
    const delivery = openWithBoth();
    await use(delivery, "one", { overrides: [{ config: "route" }] });
    assert.partialDeepStrictEqual(delivery.state("x")?.withheld, [{ failure: { message: "on arm64, SIGSEGV" } }]);
  });

  it("say which build could not be tried", async () => {
    const delivery = openWithBoth();
    await use(delivery, "no-node");
    assert.partialDeepStrictEqual(delivery.state("x"), { kind: "ready", untried: "on arm64, no node takes its pod" });
  });

  for (const [lacking, other, expected] of [
    ["arm64", "amd64", ["usual ok", "arm64 IncompatiblePlatform"]],
    ["amd64", "arm64", ["usual IncompatiblePlatform", "arm64 ok"]],
  ] as const)
    it(`serve ${other} if there is no build for ${lacking}`, async () => {
      const delivery = openWithBoth();
      await use(delivery, `no-${lacking}`);
      assert.deepEqual([tried, failures(delivery)], [[`no-${lacking} ${other}`], expected]);
      assert.ok(await offers(delivery, `no-${lacking}`, other));
    });

  it("keep the first Envoy of another processor waiting until its build has passed a trial", async () => {
    const delivery = open();
    connect(delivery, "amd64");
    await use(delivery, "one");
    const envoy = connect(delivery, "arm64");
    assert.partialDeepStrictEqual(delivery.state("x"), { kind: "pending", isOnTrial: true });
    assert.deepEqual(await Promise.all([envoy.gets(), offers(delivery, "one", "arm64")]), ["drop", false]);
    await delivery.settled();
    assert.deepEqual(tried, ["one amd64", "one arm64"]);
    assert.ok(envoy.reconnects > 0 && (await offers(delivery, "one", "arm64")));
  });

  it("fail only that processor if its build fails then, and try it again after an edit", async () => {
    const delivery = open();
    connect(delivery, "amd64");
    await use(delivery, "bad");
    connect(delivery, "arm64");
    await delivery.settled();
    await use(delivery, "bad");
    assert.deepEqual([delivery.state("x")?.kind, failures(delivery)], ["ready", ["usual ok", "arm64 Crashed"]]);
    assert.equal(await offers(delivery, "bad", "arm64"), false);
    await use(delivery, "bad", { edition: "2" });
    assert.deepEqual(tried, ["bad amd64", "bad arm64", "bad arm64"]);
  });

  describe("after a restart", () => {
    async function restart(next: Delivery, isKept: (field: string) => boolean): Promise<Delivery> {
      const earlier = openWithBoth();
      await use(earlier, "one");
      const text = JSON.stringify(earlier.trials.records().get("x"), (name, value) =>
        isKept(name) ? value : undefined,
      );
      next.trials.restore(new Map([["x", readTrialRecord(JSON.parse(text))]]));
      next.restore(earlier.records());
      tried = [];
      for (const architecture of ["arm64", "amd64"]) connect(next, architecture);
      await use(next, "one");
      return next;
    }

    it("repeat no trial", async () => {
      assert.ok(await offers(await restart(open(), () => true), "one", "arm64"));
      assert.deepEqual(tried, []);
    });

    it("try only the other processor if an earlier release wrote the record", async () => {
      await restart(open(), (field) => field !== "processors");
      assert.deepEqual(tried, ["one arm64"]);
    });

    it("know the file of each processor without the registry", async () => {
      const delivery = await restart(open(true), () => true);
      assert.deepEqual(
        [...delivery.records()].map(([id, { sha256 }]) => [id.slice(16), sha256]),
        [
          ["", fileOf("one", "amd64")],
          [".arm64", fileOf("one", "arm64")],
        ],
      );
    });
  });
});
