// Most limits keep only their latest clients, and leave the others to their backstop. None may get weaker for that.
import assert from "node:assert/strict";
import { backstopBuckets } from "../../../operator/src/filters/index.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { atPath, rules, typedFilter } from "../support/filters.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type MeasuredGateway, startMeasuredGateway } from "../support/measured-gateway.ts";

const limit = (name: string, more = {}, spec = {}) =>
  typedFilter(name, { localRateLimit: { requests: 2, per: "1h", keys: { headers: ["x-key"] }, ...more }, ...spec });
const rule = (path: string, ...filters: readonly string[]) => ({
  ...atPath(path),
  filters: filters.map((name) => filterRef(name)),
  backendRefs: [{ name: "app", port: 80 }],
});
const authorization = `Basic ${btoa("admin:secret")}`;

describe("a limit by client, after many other clients", function () {
  this.timeout(120_000);
  const started = new AsyncDisposableStack();
  let gateway: MeasuredGateway;
  let port: number;

  const ask = async (url: string, key: string) => {
    const { host, pathname } = new URL(`http://${url}`);
    return (await send({ port, host }, pathname, { headers: { "x-key": key, authorization } })).status;
  };

  /** Uses up one client's limit at `first`, and returns what it gets at `then` once a small table has forgotten it. */
  async function afterOthers(first: string, then = first): Promise<number> {
    assert.deepEqual([await ask(first, "one"), await ask(first, "one")], [200, 200]);
    for (let other = 0; other <= backstopBuckets.smallTable; other++) assert.equal(await ask(first, `${other}`), 200);
    return ask(then, "one");
  }

  /** The sizes of the route table's instances of this HTTPFilter. */
  async function sizesOf(name: string): Promise<readonly number[]> {
    const sizes = new Set<number>();
    JSON.parse(await gateway.admin("/config_dump?resource=dynamic_route_configs"), (key, value) => {
      const size = key.includes(`team-a/${name} for`) && /"max_dynamic_descriptors":(\d+)/.exec(JSON.stringify(value));
      if (size) sizes.add(Number(size[1]));
      return value;
    });
    return [...sizes];
  }

  before(async () => {
    const backend = await startEchoBackend("app");
    started.defer(backend.close);
    port = await freePort();
    const door = {
      name: "door",
      port,
      protocol: "HTTP",
      hostname: "door.test",
      filters: { requests: [filterRef("door")] },
    };
    const objects = joinDocuments(
      gatewayClass,
      `${httpGateway(port)}\n  - ${JSON.stringify(door)}`,
      service("app", [backend]),
      service("owned", [backend]),
      ...["plain", "slots", "door", "login", "first"].map((name) => limit(name)),
      limit("audit", { mode: "AUDIT" }),
      limit("daily", { per: "24h" }),
      limit("odd", { per: "47m" }),
      limit("total", { requests: 1_000, keys: undefined, status: 503 }),
      limit("sides", {}, { targetRefs: [{ name: "owned" }] }),
      typedFilter("size", { bodyLimit: { maxSize: "1Mi" } }),
      typedFilter("basic", { basicAuth: { usersFrom: { name: "users" } } }),
      manifestText(
        "Secret",
        { name: "users", namespace: "team-a" },
        { stringData: { ".htpasswd": "admin:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } },
      ),
      httpRoute(
        "shop",
        "shop.test",
        rules(
          ...["plain", "audit", "daily", "odd"].map((name) => rule(`/${name}`, name)),
          rule("/slots", "size", "slots"),
          rule("/login", "login", "basic"),
          rule("/first", "first", "total"),
          { ...rule("/alone"), backendRefs: [{ name: "owned", port: 80 }] },
          { ...rule("/followed", "total"), backendRefs: [{ name: "owned", port: 80 }] },
        ),
      ),
      httpRoute("door", "door.test", rules(rule("/"))),
    );
    gateway = await startMeasuredGateway(started, objects);
    for (const host of ["shop.test", "door.test"])
      await eventually({ port, host }, "/plain", ({ status }) => status === 200);
  });
  after(() => started.disposeAsync());

  const overLimit = () => gateway.statistic("^http_filter.http_local_rate_limit.rate_limited$");

  for (const [title, name, url, size, then] of [
    ["on a rule", "plain", "shop.test/plain", 100],
    ["in a slot", "slots", "shop.test/slots", 100],
    ["on a listener", "door", "door.test/", 100],
    ["before a login", "login", "shop.test/login", 100],
    ["with a fill time that no backstop has", "odd", "shop.test/odd", 10_000],
    ["with a fill time in which a neighbour's clients can fill the pool", "daily", "shop.test/daily", 10_000],
    ["before another limit", "first", "shop.test/first", 10_000],
    ["before another limit on only one of its rules", "sides", "shop.test/alone", 10_000, "shop.test/followed"],
  ] as const)
    it(`still refuses the first client ${title}, with a table of ${size}`, async () => {
      const before = await overLimit();
      assert.equal(await afterOthers(url, then), 429);
      assert.equal((await overLimit()) - before, 1);
      assert.deepEqual(await sizesOf(name), [size]);
    });

  it("still counts the first client in mode AUDIT", async () => {
    const before = await overLimit();
    assert.equal(await afterOthers("shop.test/audit"), 200);
    assert.equal((await overLimit()) - before, 1);
    assert.deepEqual(await sizesOf("audit"), [100]);
  });
});
