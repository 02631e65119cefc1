// A limit counts once, however many routes Envoy has for its rule, Service or listener.
import assert from "node:assert/strict";
import { Agent } from "node:http";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { atPath, guard, httpFilter, rules, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const limit = (name: string, requests: number, more = {}) =>
  typedFilter(name, { localRateLimit: { requests, per: "24h" }, ...more });
const to = (name: string, more = {}) => ({ backendRefs: [{ name, port: 80, ...more }] });
const five = { filters: [filterRef("five")] };

describe("a limit of requests", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let port: number;
  let otherPort: number;
  let backend: EchoBackend;

  /** How many of 12 requests to each of these URLs pass. The others must be answered 429. */
  async function passing(...urls: string[]): Promise<number> {
    const statuses = [];
    for (let round = 0; round < 12; round++)
      for (const { host, pathname } of urls.map((url) => new URL(`http://${url}`)))
        statuses.push((await send({ port, host }, pathname, { headers: { "x-ok": "1" } })).status);
    assert.deepEqual(
      statuses.filter((status) => status !== 200 && status !== 429),
      [],
    );
    return statuses.filter((status) => status === 200).length;
  }

  before(async () => {
    backend = await startEchoBackend("one");
    port = await freePort();
    otherPort = await freePort();
    const shop = rules(
      {
        matches: [{ path: { value: "/a" } }, { path: { value: "/b" }, method: "GET" }],
        filters: [{ type: "CORS", cors: { allowOrigins: ["*"] } }, filterRef("five"), filterRef("guard")],
        ...to("one"),
      },
      { ...atPath("/second"), ...five, ...to("one") },
      { ...atPath("/reference"), ...to("one", five) },
      { ...atPath("/service"), ...to("limited") },
      { ...atPath("/free"), ...to("one") },
    );
    gateway = await startStandalone({
      workers: 2,
      files: {
        "five.yaml": limit("five", 5),
        "all.yaml": joinDocuments(
          gatewayClass,
          `${httpGateway(port)}
  - {name: other, port: ${otherPort}, protocol: HTTP, hostname: other.test}
  - ${JSON.stringify({ name: "door", port, protocol: "HTTP", hostname: "*.door.test", filters: { requests: [filterRef("seven")] } })}`,
          service("one", [backend]),
          service("limited", [backend]),
          limit("seven", 7),
          limit("three", 3, { targetRefs: [{ name: "limited" }] }),
          httpFilter("guard", guard("x-ok")),
          httpRoute("shop", undefined, `  hostnames: [shop.test, "*.shop.test"]\n${shop}`),
          httpRoute("eu", "eu.shop.test", rules({ ...atPath("/eu"), ...to("limited") })),
          httpRoute(
            "door",
            undefined,
            `  hostnames: [a.door.test, b.door.test]\n${rules(to("one"), { ...atPath("/both"), ...five, ...to("one") })}`,
          ),
        ),
      },
    });
    await eventually({ port, host: "shop.test" }, "/free", ({ status }) => status === 200);
  });

  after(async () => {
    await gateway?.close();
    await backend.close();
  });

  it("counts once for all matches, hosts and copies of its rule, and later filters still run", async () => {
    assert.equal((await send({ port, host: "shop.test" }, "/a")).status, 403);
    assert.equal(await passing("shop.test/a", "shop.test/b", "us.shop.test/a", "eu.shop.test/b"), 4);
  });

  it("counts separately for each rule and backendRef that names it, and not for others", async () => {
    assert.equal(await passing("shop.test/second", "eu.shop.test/second"), 5);
    assert.equal(await passing("shop.test/reference", "eu.shop.test/reference"), 5);
    assert.equal(await passing("shop.test/free"), 12);
  });

  it("counts once for all routes to its Service", async () => {
    assert.equal(await passing("shop.test/service", "us.shop.test/service", "eu.shop.test/eu"), 3);
  });

  it("counts once for all hosts of its listener", async () => {
    assert.equal(await passing("a.door.test/", "b.door.test/both"), 7);
  });

  it("is not refilled by a new route on another port", async () => {
    await passing("shop.test/second");
    const route = httpRoute("other", "other.test", rules({ ...five, ...to("one") }));
    await gateway.write("other.yaml", route.replace("name: gw", "$&, sectionName: other"));
    await eventually({ port: otherPort, host: "other.test" }, "/", ({ status }) => status === 200);
    assert.equal(await passing("shop.test/second"), 0);
  });

  it("follows an edit", async () => {
    await passing("shop.test/second");
    await gateway.write("five.yaml", limit("five", 1000));
    // One connection, since Envoy's workers switch one after the other.
    const [target, agent] = [{ port, host: "shop.test" }, new Agent({ keepAlive: true, maxSockets: 1 })];
    await eventually(target, "/second", ({ status }) => status === 200, { agent });
    for (let count = 0; count < 12; count++) assert.equal((await send(target, "/second", { agent })).status, 200);
    agent.destroy();
  });
});
