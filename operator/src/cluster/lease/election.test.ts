import assert from "node:assert/strict";
import fc from "fast-check";
import {
  type ApiRequest,
  type ApiResponse,
  ApiUnreachableError,
  type ListWatchOptions,
  type RawObject,
} from "../kubernetes/index.ts";
import {
  createFakeApiServer,
  createManualTime,
  type FakeApiServer,
  failure,
  type ManualTime,
} from "../kubernetes/testing/index.ts";
import type { Logger } from "../../core/lib/index.ts";
import { createLeaderElection, type LeaderElection } from "./election.ts";
import { createOtherOperators } from "./other-operators.ts";

const path = "/apis/coordination.k8s.io/v1/namespaces/gatewright-system/leases/gatewright";

type Replica = {
  readonly election: LeaderElection;
  readonly changes: boolean[];
  readonly log: string[];
  /** Its connection to the API server. */
  network: "up" | "down" | "silent";
  /** How long a response takes. */
  latencyMs: number;
  /** Its event loop is blocked: timers and responses wait. */
  readonly hang: (hangs: boolean) => void;
};

type Installation = { readonly namespace?: string; readonly controllerName?: string };

/** Reports Leases like a watch, without selectors. */
function watchLeases(api: FakeApiServer) {
  return ({ onEvents }: ListWatchOptions) => {
    const tell = (at: string, found: unknown) => {
      const [, namespace, name] = /namespaces\/([^/]+)\/leases\/(.+)$/.exec(at) ?? [];
      const key = `${namespace}/${name}`;
      onEvents([found === undefined ? { kind: "gone", key } : { kind: "present", key, object: found as RawObject }]);
    };
    for (const at of api.paths()) tell(at, api.get(at));
    api.onChange(tell);
    return { state: () => ({ isListed: true, objects: 0, lists: 1, watches: 1 }), close: () => undefined };
  };
}

function createReplica(
  api: FakeApiServer,
  time: ManualTime,
  identity: string,
  skewMs = 0,
  { namespace = "gatewright-system", controllerName = "example.com/gateway" }: Installation = {},
): Replica {
  const changes: boolean[] = [];
  const log: string[] = [];
  const write = (fields: object, message: string) => {
    log.push([message, ...("err" in fields ? [String(fields.err)] : [])].join(": "));
  };
  const logger: Logger = { debug: write, info: write, warn: write, error: write, child: () => logger };
  let waiting: (() => void)[] | undefined;
  const whenAwake = (action: () => void) => {
    if (waiting === undefined) action();
    else waiting.push(action);
  };
  const awake = () => new Promise<void>((resolve) => whenAwake(resolve));
  async function request(sent: ApiRequest): Promise<ApiResponse> {
    if (replica.network === "down") throw new ApiUnreachableError("connect ECONNREFUSED");
    const answer = await api.request(sent);
    if (replica.latencyMs > 0) await new Promise<void>((resolve) => time.after(replica.latencyMs, resolve));
    await awake();
    if (replica.network === "up") return answer;
    // The request was processed, but its response is lost.
    await new Promise<void>((resolve) => time.after(sent.timeoutMs ?? 0, () => whenAwake(resolve)));
    throw new ApiUnreachableError("no answer within 5 s");
  }
  const election = createLeaderElection({
    api: { ...api, request },
    namespace,
    name: "gatewright",
    controllerName,
    others: createOtherOperators({
      api,
      namespace,
      controllerName,
      logger,
      clock: time,
      monotonicMs: time.now,
      watch: watchLeases(api),
    }),
    identity,
    logger,
    clock: { after: (delayMs, action) => time.after(delayMs, () => whenAwake(action)) },
    now: () => new Date(Date.UTC(2026, 0, 1) + time.now() + skewMs),
    monotonicMs: time.now,
    random: () => 0.5,
  });
  election.onChange((leads) => changes.push(leads));
  const replica: Replica = {
    election,
    changes,
    log,
    network: "up",
    latencyMs: 0,
    hang: (hangs) => {
      const actions = waiting ?? [];
      waiting = hangs ? actions : undefined;
      if (!hangs) for (const action of actions) action();
    },
  };
  return replica;
}

describe("leader election", () => {
  let api: FakeApiServer;
  let time: ManualTime;
  let replicas: Replica[];
  beforeEach(() => {
    api = createFakeApiServer();
    time = createManualTime();
    replicas = [];
  });
  afterEach(async () => {
    for (const replica of replicas) {
      replica.network = "up";
      replica.hang(false);
    }
    const stopped = Promise.all(replicas.map(({ election }) => election.stop()));
    await time.advance(30_000);
    await stopped;
  });

  function join(identity: string, skewMs = 0, installation: Installation = {}): Replica {
    const replica = createReplica(api, time, identity, skewMs, installation);
    replicas.push(replica);
    replica.election.start();
    return replica;
  }
  const spec = () => api.get(path)?.["spec"] as Record<string, unknown> | undefined;
  const leaders = () => replicas.filter(({ election }) => election.isLeader());

  it("gives the Lease to another replica while it stands aside, and leads again afterwards", async () => {
    const a = join("a");
    await time.settle();
    const b = join("b");
    a.election.standAside(true);
    await time.advance(8_000);
    assert.deepEqual(leaders(), [b]);
    await b.election.stop();
    await time.advance(30_000);
    assert.deepEqual(leaders(), []);
    a.election.standAside(false);
    await time.advance(8_000);
    assert.deepEqual(leaders(), [a]);
  });

  it("creates the Lease and renews it every two seconds", async () => {
    const a = join("a");
    await time.settle();
    assert.deepEqual(spec(), {
      holderIdentity: "a",
      leaseDurationSeconds: 15,
      acquireTime: "2026-01-01T00:00:00.000000Z",
      renewTime: "2026-01-01T00:00:00.000000Z",
      leaseTransitions: 0,
    });
    const before = api.requests.length;
    await time.advance(60_000);
    assert.deepEqual(new Set(api.requests.slice(before).map(({ method }) => method)), new Set(["PUT"]));
    assert.equal(api.requests.length - before, 30);
    assert.deepEqual(
      [spec()?.["acquireTime"], spec()?.["renewTime"]],
      ["2026-01-01T00:00:00.000000Z", "2026-01-01T00:01:00.000000Z"],
    );
    assert.deepEqual(a.changes, [true]);
  });

  it("hands over at once when the leader stops, and counts the transition", async () => {
    const a = join("a");
    await time.settle();
    const b = join("b", -3_600_000);
    await time.advance(30_000);
    assert.deepEqual([a.election.isLeader(), b.election.isLeader()], [true, false]);
    await a.election.stop();
    assert.deepEqual([a.election.isLeader(), a.changes, spec()?.["holderIdentity"]], [false, [true, false], ""]);
    await time.advance(5_000);
    assert.ok(b.election.isLeader());
    assert.deepEqual([spec()?.["holderIdentity"], spec()?.["leaseTransitions"]], ["b", 1]);
    assert.deepEqual(b.election.stats(), { leads: true, holder: "b", leaseTransitions: 1, acquired: 1, failures: 0 });
    assert.ok(b.log.includes("a leads"));
  });

  for (const latencyMs of [3_000, 4_900])
    it(`takes over and keeps leading while each response takes ${latencyMs} ms`, async () => {
      const a = join("a");
      await time.settle();
      const b = join("b");
      b.latencyMs = latencyMs;
      await a.election.stop();
      await time.advance(120_000);
      assert.deepEqual(b.changes, [true]);
    });

  for (const hours of [-12, 12])
    it(`waits 15 s for a leader that is gone, even if its clock is ${hours} hours off`, async () => {
      const a = join("a");
      await time.settle();
      const b = join("b", hours * 3_600_000);
      await time.advance(20_000);
      a.network = "down";
      let lost = 0;
      while (!b.election.isLeader()) {
        await time.advance(500);
        lost += 500;
        assert.ok(leaders().length <= 1);
        assert.ok(lost < 25_000);
      }
      assert.ok(lost >= 13_000, `${lost}`);
    });

  it("stops leading at the deadline even if nothing runs and no response arrives", async () => {
    const a = join("a");
    await time.advance(3_000);
    a.hang(true);
    time.freeze(9_000);
    // The last renewal was sent at 2 s.
    assert.equal(a.election.isLeader(), false);
    a.hang(false);
    await time.advance(0);
    assert.ok(a.election.isLeader());
  });

  it("reports that it no longer leads when the API server is down, and leads again afterwards", async () => {
    const a = join("a");
    await time.settle();
    a.network = "down";
    await time.advance(9_900);
    assert.ok(a.election.isLeader());
    await time.advance(200);
    assert.deepEqual(a.changes, [true, false]);
    a.network = "up";
    await time.advance(5_000);
    assert.deepEqual([a.changes, spec()?.["leaseTransitions"]], [[true, false, true], 0]);
    const told = a.log.filter((line) => line.includes("cannot be acquired"));
    assert.deepEqual(told, ["the Lease cannot be acquired or renewed; retrying: connect ECONNREFUSED"]);
    assert.ok(a.election.stats().failures >= 3);
  });

  it("keeps leading if a renewal succeeded but its response was lost", async () => {
    const a = join("a");
    await time.advance(2_500);
    a.network = "silent";
    await time.advance(2_000);
    a.network = "up";
    await time.advance(60_000);
    assert.deepEqual(a.changes, [true]);
  });

  it("keeps what others write into the Lease, and leads until the deadline if constant conflicts prevent renewals", async () => {
    const a = join("a");
    await time.settle();
    let always = false;
    let written = 0;
    api.intercept(({ method }) => {
      const lease = api.get(path);
      if (method === "PUT" && lease !== undefined && (always || written < 3))
        api.put(path, { ...lease, metadata: { ...lease.metadata, labels: { at: `${++written}` } } });
      return undefined;
    });
    await time.advance(30_000);
    assert.deepEqual(a.changes, [true]);
    assert.partialDeepStrictEqual(api.get(path)?.metadata["labels"], { at: "3" });
    always = true;
    await time.advance(9_000);
    assert.ok(a.election.isLeader());
    await time.advance(2_000);
    assert.equal(a.election.isLeader(), false);
  });

  it("creates the Lease again after it was deleted", async () => {
    const a = join("a");
    await time.settle();
    api.delete(path);
    await time.advance(4_000);
    assert.deepEqual([a.changes, spec()?.["holderIdentity"]], [[true], "a"]);
  });

  it("releases the Lease after a renewal whose response came too late", async () => {
    const a = join("a");
    await time.advance(1_500);
    a.network = "silent";
    await time.advance(1_000);
    const stopped = a.election.stop();
    a.network = "up";
    await time.advance(10_000);
    await stopped;
    assert.equal(spec()?.["holderIdentity"], "");
    assert.deepEqual(a.changes, [true, false]);
  });

  it("logs once which permission is missing", async () => {
    api.intercept(() => failure(403, "Forbidden", "leases is forbidden"));
    const a = join("a");
    await time.advance(60_000);
    assert.deepEqual(a.log, [
      "the Lease cannot be acquired or renewed; retrying: get: 403 Forbidden: leases is forbidden; a Role in the namespace gatewright-system must allow get, create and update on leases in coordination.k8s.io",
    ]);
  });

  it("reports a missing namespace", async () => {
    api.intercept(({ method }) => (method === "POST" ? failure(404, "NotFound", "namespaces not found") : undefined));
    const a = join("a");
    await time.advance(10_000);
    assert.deepEqual(a.log, [
      "the Lease cannot be acquired or renewed; retrying: the namespace gatewright-system of the lease does not exist",
    ]);
  });

  describe("with another installation", () => {
    it("uses a separate Lease for each controller in a namespace", async () => {
      const [a, b] = [join("a"), join("b", 0, { controllerName: "example.com/other" })];
      await time.advance(5_000);
      const replacement = join("b2", 0, { controllerName: "example.com/other" });
      await time.advance(30_000);
      assert.deepEqual([a.changes, b.changes, replacement.changes], [[true], [true], []]);
      assert.equal(api.paths().length, 2);
      assert.ok(api.get(path));
    });

    it("takes over the Lease of release 0.1, whatever the controller name", async () => {
      api.put(path, { metadata: { name: "gatewright", namespace: "gatewright-system" }, spec: { holderIdentity: "" } });
      const a = join("a", 0, { controllerName: "example.com/other" });
      await time.advance(5_000);
      assert.deepEqual([a.changes, spec()?.["holderIdentity"], api.paths()], [[true], "a", [path]]);
    });

    it("leaves the lead to an operator with the same controller name in another namespace, logs it, and takes over later", async () => {
      const a = join("a", 0, { namespace: "one" });
      await time.advance(5_000);
      const b = join("b", 0, { namespace: "two" });
      await time.advance(60_000);
      assert.deepEqual([a.changes, b.changes], [[true], []]);
      assert.equal(b.log.length, 1);
      assert.match(b.log[0] ?? "", /^an operator in namespace one has the same controller name, example.com\/gateway/);
      await a.election.stop();
      await time.advance(5_000);
      assert.deepEqual(b.changes, [true], "it takes over at once");
    });

    it("takes over from a blocked operator after 15 s; that one stops leading when it continues", async () => {
      const a = join("a", 0, { namespace: "one" });
      await time.advance(5_000);
      const b = join("b", 0, { namespace: "two" });
      a.network = "down";
      await time.advance(25_000);
      assert.deepEqual([a.election.isLeader(), b.election.isLeader()], [false, true]);
      a.network = "up";
      await time.advance(25_000);
      assert.deepEqual([a.election.isLeader(), b.election.isLeader()], [false, true]);
    });

    it("soon has a single leader if both start at the same time", async () => {
      const both = [join("a", 0, { namespace: "one" }), join("b", 0, { namespace: "two" })];
      for (const replica of both) replica.latencyMs = 300;
      await time.advance(30_000);
      assert.equal(leaders().length, 1);
      const [leader] = leaders();
      await time.advance(60_000);
      assert.deepEqual(leaders(), [leader]);
    });
  });

  it("never has two leaders under random failures, and has one without failures", async function () {
    this.timeout(60_000);
    const step = fc.record({
      replica: fc.nat({ max: 2 }),
      what: fc.constantFrom("up", "down", "silent", "hang", "wake"),
      forMs: fc.integer({ min: 500, max: 20_000 }),
    });
    await fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 10, maxLength: 20 }), async (steps) => {
        api = createFakeApiServer();
        time = createManualTime();
        replicas = [];
        for (const [i, identity] of ["a", "b", "c"].entries()) join(identity, (i - 1) * 86_400_000).latencyMs = 700;
        for (const { replica: i, what, forMs } of steps) {
          const replica = replicas[i];
          if (what === "hang") replica?.hang(true);
          else if (what === "wake") replica?.hang(false);
          else if (replica !== undefined) replica.network = what;
          for (let passed = 0; passed < forMs; passed += 250) {
            await time.advance(250);
            assert.ok(leaders().length <= 1, "two lead");
          }
        }
        for (const replica of replicas) {
          replica.network = "up";
          replica.hang(false);
        }
        await time.advance(25_000);
        assert.equal(leaders().length, 1);
        assert.equal(
          spec()?.["holderIdentity"],
          leaders()[0] && ["a", "b", "c"][replicas.indexOf(leaders()[0] as Replica)],
        );
      }),
      { numRuns: 60 },
    );
  });
});
