// On the fast path, a listener's first limit is an entry of its filter chain.
import assert from "node:assert/strict";
import { Agent } from "node:http";
import { eventually, send, startLoad } from "../../support/http-client.ts";
import {
  backendRefs,
  gatewayWith,
  newPorts,
  ofGateway,
  type Ports,
  route,
  splitTables,
  startFastGateway,
} from "../support/fast-gateway.ts";
import { typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";

const burst = 3;
const limitOf = (requests: number) => ({ requests, per: "1h", perClient: { ipv6PrefixLength: 64 } });
const limit = (name: string, requests = burst, more: object = {}) =>
  typedFilter(name, { targetRefs: ofGateway, localRateLimit: limitOf(requests), ...more });
const denying = typedFilter("deny", {
  targetRefs: ofGateway,
  rbac: { action: "DENY", policies: [{ name: "range", principals: [{ cidr: "192.0.2.0/24" }] }] },
});

describe("a limit in the filter chain", function () {
  this.timeout(300_000);
  const started = new AsyncDisposableStack();
  let rig: Awaited<ReturnType<typeof startFastGateway>>;
  let ports: Ports;
  let edits = 0;
  let probes = 0;
  before(async () => {
    rig = await startFastGateway(started);
  });
  beforeEach(async () => {
    ports = await newPorts();
  });
  after(() => started.disposeAsync());

  const target = () => ({ port: ports.http, host: "a.app.test" });

  /** Waits until the route has the edit. Each probe comes from a new address, and so has a full bucket. */
  async function edit(documents: readonly string[], { settings = {}, filters = [] as readonly object[] } = {}) {
    const value = String(++edits);
    const stamp = { type: "ResponseHeaderModifier", responseHeaderModifier: { set: [{ name: "x-edit", value }] } };
    const own = route("a", "a.app.test", [{ filters: [...filters, stamp], backendRefs }]);
    await rig.apply(gatewayWith(ports, settings), own, ...documents);
    const prober = {
      ...target(),
      get from() {
        return `127.1.${++probes >> 8}.${probes & 255}`;
      },
    };
    await eventually(prober, "/", ({ status, headers }) => status === 200 && headers["x-edit"] === value);
  }

  /** How many of ten requests pass. */
  async function passing(agent?: Agent): Promise<number> {
    const statuses: number[] = [];
    while (statuses.length < 10) statuses.push((await send(target(), "/", agent && { agent })).status);
    assert.deepEqual(new Set(statuses).difference(new Set([200, 429])), new Set());
    return statuses.filter((status) => status === 200).length;
  }

  const untilChainHas = (text: RegExp) =>
    eventually(rig.admin, "/config_dump?resource=ecds_filters", ({ body }) => {
      const entries: readonly { ecds_filter: { name: string } }[] = JSON.parse(body).configs;
      const own = entries.find(({ ecds_filter: { name } }) => name === `gatewright.chain-limit/${ports.http}`);
      return text.test(JSON.stringify(own));
    });

  it("keeps its count through edits of routes, of later filters and of other limits", async () => {
    await edit([limit("first")]);
    await untilChainHas(/"max_tokens":3,/);
    assert.equal(await passing(), burst);
    const ofListener = { targetRefs: [{ ...ofGateway[0], sectionName: "http" }] };
    const ofSet = { targetRefs: [{ kind: "ListenerSet", name: "set" }] };
    for (const others of [
      [route("b", "b.app.test", [{ backendRefs }])],
      [limit("second", 100)],
      [limit("second", 200), limit("a-listener", 100, ofListener), limit("a-set", 100, ofSet)],
      [typedFilter("gzip", { targetRefs: ofGateway, compression: { algorithm: "Gzip" } })],
      [denying],
      [],
    ]) {
      await edit([limit("first"), ...others]);
      assert.equal(await passing(), 0, others.join());
    }
  });

  it("counts in the usual metric, and changes without closing a connection", async () => {
    const refusals = async () =>
      Number(
        /^http_filter\.http_local_rate_limit\.rate_limited: (\d+)$/m.exec((await send(rig.admin, "/stats")).body)?.[1],
      );
    await edit([limit("first")]);
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    started.defer(() => agent.destroy());
    const earlier = await refusals();
    assert.equal(await passing(agent), burst);
    assert.equal((await refusals()) - earlier, 10 - burst);
    const [socket] = Object.values(agent.freeSockets).flat();
    await edit([limit("first", 5)]);
    assert.equal(await passing(agent), 5);
    await edit([]);
    await untilChainHas(/"backstop"/);
    assert.equal(await passing(agent), 10);
    assert.equal(Object.values(agent.freeSockets).flat()[0], socket);
  });

  const others = Array.from({ length: 100 }, (_, index) => route(`r${index}`, `r${index}.app.test`, [{ backendRefs }]));
  const ofRule = typedFilter("first", { localRateLimit: limitOf(burst) });
  for (const [form, settings, inHosts, chainThen] of [
    ["whole", { proxy: { splitRouteTables: { enabled: false } } }, limit("ahead", 1_000_000), /"max_tokens":1000000,/],
    // The chain keeps the limit, but hosts with a filter before it cannot use it.
    ["split", {}, denying, /"max_tokens":3,/],
  ] as const)
    it(`lets no request pass uncounted while it moves into the hosts of a ${form} table, to a rule, and back`, async () => {
      const inChain = async () => {
        await edit([...others, limit("first")], { settings });
        await untilChainHas(/"max_tokens":3,/);
      };
      const moves = [
        async () => {
          await edit([...others, limit("first"), inHosts], { settings });
          await untilChainHas(chainThen);
        },
        inChain,
        async () => {
          await edit([...others, ofRule], { settings, filters: [filterRef("first")] });
          await untilChainHas(/"backstop"/);
        },
        inChain,
      ];
      await inChain();
      for (const [index, move] of moves.entries()) {
        await passing();
        const load = startLoad(target(), "/", { pauseMs: 0 });
        await move();
        const { 200: passed = 0, 429: _, ...failed } = Object.fromEntries(await load.stop());
        assert.deepEqual(failed, {});
        // A limit that moves starts anew, in each form that it takes.
        assert.ok(passed + (await passing()) <= 2 * burst, `move ${index} has let ${passed} requests pass`);
      }
    });

  for (const [change, from, to] of [
    ["became whole", splitTables, {}],
    ["was split", {}, splitTables],
  ] as const)
    it(`still limits a connection that was open when its table ${change}`, async () => {
      await edit([limit("first")], { settings: from });
      const agent = new Agent({ keepAlive: true, maxSockets: 1 });
      started.defer(() => agent.destroy());
      assert.equal(await passing(agent), burst);
      await edit([limit("first")], { settings: to });
      assert.ok((await passing(agent)) <= burst);
    });
});
