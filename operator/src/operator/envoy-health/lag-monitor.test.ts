import assert from "node:assert/strict";
import { createManualTime } from "../../cluster/kubernetes/testing/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { EnvoyFaults, ProxyState } from "../../gatewayapi/index.ts";
import type { ConnectedEnvoy } from "../../serve/ads/index.ts";
import { createEnvoyHealth } from "./envoy-health.ts";
import { envoyId, formatAckReport, groupByAckState, parseAckReport } from "./report.ts";

const gateway = "shop/web";
const attendee = (name: string, more: Partial<ConnectedEnvoy> = {}): ConnectedEnvoy => ({
  proxy: gateway,
  nodeId: `shop/${name}`,
  waitingMs: 0,
  isSynced: true,
  ...more,
});

/** A Gateway with the pods `a` and `b`, and replicas that exchange their reports in memory. */
function createWorld() {
  const time = createManualTime();
  const reports = new Map<string, string>();
  const pass = (seconds: number) => time.advance(seconds * 1000);
  const world = { serving: [] as string[], stored: {} as EnvoyFaults, start, pass };

  function start(name: string, attendees: readonly ConnectedEnvoy[], starting: readonly string[] = []) {
    const told: (ProxyState | undefined)[] = [];
    const health = createEnvoyHealth({
      replica: name,
      exchange: async (own) => {
        if (replica.isCutOff) throw new Error("the API server does not answer");
        return new Map(reports.set(name, own));
      },
      attendees: () => replica.attendees,
      isViewCurrent: () => replica.isCurrent,
      replicas: () => world.serving,
      nodes: () => [],
      report: (_, state) => told.push(state),
      storedFaults: () => world.stored,
      clock: time,
      now: () => new Date(time.now()),
      logger: silentLogger,
    });
    const replica = { attendees, isCutOff: false, isCurrent: true, told, health, behind: () => told.at(-1)?.behind };
    const obstacle = { reason: "NotReady", message: "", since: new Date(0).toISOString(), usualMs: 1e9 } as const;
    const pods = ["a", "b"].map((pod) => ({
      key: `shop/${pod}`,
      obstacle: starting.includes(pod) ? obstacle : undefined,
    }));
    health.setState(gateway, { kind: "ready" });
    health.setEnvoys(gateway, { pods, obstacles: [] });
    health.start();
    return replica;
  }

  return world;
}

async function twoReplicas() {
  const world = createWorld();
  const [one, two] = [world.start("one", [attendee("a")]), world.start("two", [attendee("b")])];
  await world.pass(61);
  return { world, one, two };
}

describe("the roll call of Envoys", () => {
  const well = [{ kind: "ready" }];

  it("tells the loop nothing while all is well, even if Envoys move and are busy", async () => {
    const { world, one, two } = await twoReplicas();
    two.attendees = [];
    await world.pass(12);
    one.attendees = [attendee("a", { waitingMs: 9_000 }), attendee("b")];
    await world.pass(120);
    assert.deepEqual([one.told, two.told], [well, well]);
  });

  type Replica = Awaited<ReturnType<typeof twoReplicas>>["two"];
  const faults: readonly (readonly [string, Partial<Replica>, RegExp])[] = [
    ["Disconnected", { attendees: [] }, /is connected to no replica/],
    ["NotAcknowledged", { attendees: [attendee("b", { waitingMs: 10_000 })] }, /does not acknowledge/],
    ["NotAcknowledged", { attendees: [attendee("b", { isSynced: false })] }, /has got no whole configuration/],
    ["ReplicaStale", { isCurrent: false }, /the replica two, which has an outdated view/],
    ["ReplicaStale", { isCutOff: true }, /the replica two, which has stopped reporting/],
    [
      "EnvoyTooOld",
      { attendees: [attendee("b", { refusal: { kind: "too old", version: "1.39.3" } })] },
      /version 1\.39\.3, .* needs Envoy 1\.40 /,
    ],
    [
      "OtherGeneration",
      { attendees: [attendee("b", { refusal: { kind: "other generation" } })] },
      /keeps its last configuration until its pod is replaced/,
    ],
    // An Envoy cannot answer for one of another Gateway.
    ["Disconnected", { attendees: [attendee("b", { proxy: "other/web" })] }, /is connected to no replica/],
  ];
  for (const [reason, fault, words] of faults)
    it(`names an Envoy of another replica once, as ${reason}, after ${JSON.stringify(fault)}`, async () => {
      const { world, one, two } = await twoReplicas();
      Object.assign(two, fault);
      await world.pass(45);
      assert.equal(one.behind()?.reason, reason);
      assert.match(
        one.behind()?.message ?? "",
        /^Envoy shop\/b has been behind since 1970-01-01T00:0[01]:\d\dZ, [^;]+$/,
      );
      assert.match(one.behind()?.message ?? "", words);
      assert.partialDeepStrictEqual(one.health.metrics[0]?.read(), [{ labels: { gateway, envoy: "shop/b", reason } }]);
      await world.pass(120);
      assert.equal(one.told.length, 2);
      Object.assign(two, { attendees: [attendee("b")], isCurrent: true, isCutOff: false });
      await world.pass(10);
      assert.deepEqual([one.told.at(-1), one.health.metrics[0]?.read()], [well[0], []]);
    });

  it("names an Envoy that is not ready only if it is too old", async () => {
    const world = createWorld();
    const one = world.start("one", [attendee("b", { refusal: { kind: "too old", version: "1.39.0" } })], ["a", "b"]);
    await world.pass(45);
    assert.match(one.behind()?.message ?? "", /^Envoy shop\/b [^;]+1\.39\.0[^;]+$/);
  });

  it("blames no Envoy for an outage of the API server", async () => {
    const { world, one, two } = await twoReplicas();
    for (const each of [one, two]) Object.assign(each, { isCutOff: true, isCurrent: false });
    await world.pass(300);
    one.isCutOff = false;
    await world.pass(5);
    two.isCutOff = false;
    await world.pass(5);
    for (const each of [one, two]) each.isCurrent = true;
    await world.pass(60);
    assert.deepEqual([one.told, two.told], [well, well]);
  });

  it("takes nobody for disconnected while a replica without a report serves", async () => {
    const world = createWorld();
    world.serving = ["one", "earlier"];
    const one = world.start("one", [attendee("a")]);
    await world.pass(120);
    assert.deepEqual(one.told, well);
    world.serving = ["one"];
    await world.pass(30);
    assert.equal(one.behind()?.reason, "Disconnected");
  });

  it("does not blame a replica that has ended", async () => {
    const { world, one, two } = await twoReplicas();
    two.health.close();
    world.serving = ["one"];
    await world.pass(45);
    assert.equal(one.behind()?.reason, "Disconnected");
  });

  it("keeps the time of a stored fault if no earlier replica is left, but not for another Envoy or a later fault", async () => {
    const { world, one, two } = await twoReplicas();
    two.attendees = [];
    await world.pass(100);
    const behind = one.behind() ?? assert.fail();
    for (const each of [one, two]) each.health.close();
    Object.assign(world, { stored: { behind }, serving: ["three"] });
    const three = world.start("three", []);
    await world.pass(100);
    const [ofOther = "", ofStored] = three.behind()?.message.split("; ") ?? [];
    assert.equal(ofStored, behind.message);
    assert.match(ofOther, /^Envoy shop\/a has been behind since 1970-01-01T00:02:41Z/);
    three.attendees = [attendee("a"), attendee("b")];
    await world.pass(10);
    three.attendees = [attendee("a")];
    await world.pass(45);
    assert.match(three.behind()?.message ?? "", /^Envoy shop\/b has been behind since 1970-01-01T00:04:3\dZ/);
  });

  it("gives every replica the same words, also one that starts later", async () => {
    const { world, one, two } = await twoReplicas();
    two.attendees = [];
    await world.pass(100);
    const behind = one.behind();
    assert.ok(behind);
    world.stored = { behind };
    const three = world.start("three", []);
    await world.pass(100);
    assert.deepEqual([two.behind(), three.told], [behind, [{ kind: "ready", behind }]]);
  });

  it("keeps a stored fault through a restart of the only replica, until it knows better", async () => {
    for (const isConnected of [true, false]) {
      const world = createWorld();
      world.stored = { behind: { reason: "Disconnected", message: "as stored" } };
      const one = world.start("one", []);
      await world.pass(7);
      one.attendees = isConnected ? [attendee("a"), attendee("b")] : [attendee("a")];
      await world.pass(60);
      const reasons = one.told.map((state) => state?.behind?.reason);
      assert.deepEqual(reasons, ["Disconnected", isConnected ? undefined : "Disconnected"]);
    }
  });

  it("forgets a deleted Gateway", async () => {
    const { world, one, two } = await twoReplicas();
    two.attendees = [];
    await world.pass(45);
    one.health.setState(gateway, undefined);
    await world.pass(5);
    assert.deepEqual([one.told.at(-1), one.health.behind().size], [undefined, 0]);
  });
});

describe("a replica's report", () => {
  it("fits into an annotation if 10,000 Envoys are behind", () => {
    const all = Array.from({ length: 10_000 }, (_, index) => attendee(`pod-${index}`, { waitingMs: 600_000 }));
    const behind = new Map(all.map((each) => [envoyId(each), 1_800_000_000]));
    const text = formatAckReport({ beat: "1", isStale: false, ...groupByAckState(all), behind, suspected: behind });
    assert.ok(text.length < 250 * 1024);
    assert.equal(parseAckReport(text)?.waiting.size, 10_000);
  });

  it("is read without what makes no sense", () => {
    for (const text of ["", "null", "[]", '{"beat":1}']) assert.equal(parseAckReport(text), undefined);
    const odd = parseAckReport('{"beat":"","current":[1],"waiting":{"a":-1},"tooOld":{"a":"<b>"},"behind":{"a":1e99}}');
    assert.deepEqual([odd?.current.size, odd?.waiting.size, odd?.tooOld.size, odd?.behind.size], [0, 0, 0, 0]);
  });
});
