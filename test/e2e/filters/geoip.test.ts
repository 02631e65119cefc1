// Countries and networks, with a real Envoy: in standalone mode, and behind an agent as in a pod.
import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { Agent } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { countryDatabase } from "../../../operator/src/modules/databases/testing/index.ts";
import { getFromMirror } from "../../../operator/src/serve/delivery/index.ts";
import { ask as explain, tablesOf } from "../../explain/support/tables.ts";
import { freePort } from "../../support/free-port.ts";
import { send } from "../../support/http-client.ts";
import { type ModuleProxy, serverName, startModuleProxy } from "../../support/module-proxy.ts";
import { rules, typedFilter } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type ModuleOperator, startModuleOperator } from "../support/module-operator.ts";
import {
  clientsOf,
  codes,
  french,
  german,
  germanV6,
  networks,
  patience,
  rule,
  seen,
  type Servers,
  startServers,
  stop,
  unknown,
} from "../support/countries.ts";
import { type Standalone, startStandalone, type StatusFile } from "../support/standalone.ts";

const policy = (action: string, principal: object, more = {}) => ({
  rbac: { action, policies: [{ name: "p", principals: [principal] }], ...more },
});

const filters = {
  headers: { geoIP: { countryHeader: "X-Country", asnHeader: "x-asn" } },
  allow: policy("ALLOW", { countries: ["AT", "DE"] }),
  deny: policy("DENY", { countries: ["FR"] }),
  both: policy("ALLOW", { countries: ["DE"], asns: [64_496, 4_200_000_000] }),
  audit: policy("ALLOW", { countries: ["AT"] }, { mode: "AUDIT" }),
};

const routes = [
  httpRoute("app", "a.example", rules(rule("/"), ...Object.keys(filters).map((name) => rule(`/${name}`, name)))),
  // With a limit for bodies, the filters of a rule are in slots instead of a list.
  httpRoute("slots", "a.example", rules(rule("/slots", "headers", "deny", "small"))),
  httpRoute("order", "a.example", rules(rule("/order", "headers", "by-header"))),
  httpRoute(
    "login",
    "a.example",
    rules(rule("/login", "headers", "login"), rule("/login-slots", "headers", "login", "small")),
  ),
  typedFilter("login", {
    forwardAuth: { backendRef: { name: "app", port: 80 }, path: "/germans-only" },
  }),
  typedFilter("by-header", {
    rbac: { policies: [{ name: "p", permissions: [{ header: { name: "x-country", value: "DE" } }] }] },
  }),
  typedFilter("small", { bodyLimit: { maxSize: "1Ki" } }),
  ...Object.entries(filters).map(([name, spec]) => typedFilter(name, spec)),
];

const conditionOf = ({ status }: StatusFile, type: string) =>
  (status.conditions ?? []).flatMap((each) => (each.type === type ? `${each.reason}: ${each.message}` : [])).join();

describe("countries and networks", function () {
  this.timeout(300_000);
  let servers: Servers;
  let product: Standalone;
  let port: number;
  let objects: string;
  const { target, ask, until } = clientsOf(() => port);
  const each = (path: string, ...clients: readonly string[]) => Promise.all(clients.map((client) => ask(path, client)));
  const whenStatus = (kind: string, namespace: string, name: string, type: string, pattern: RegExp) =>
    product.statusWhen(kind, namespace, name, (status) => pattern.test(conditionOf(status, type)));

  before(async () => {
    [servers, port] = await Promise.all([startServers(), freePort()]);
    await Promise.all([servers.publish("country", countryDatabase(codes)), servers.publish("asn", networks)]);
    const files = {
      "class.yaml": servers.classWith({ countryDatabase: servers.at("country"), asnDatabase: servers.at("asn") }),
      "app.yaml": joinDocuments(httpGateway(port), service("app", [servers.backend]), ...routes),
    };
    objects = joinDocuments(...Object.values(files));
    product = await startStandalone({ files });
    await until("/both", german, "");
  });
  after(async () => {
    await product?.close();
    stop(servers?.backend, servers?.source);
  });

  it("tells the backend the country and the network of IPv4 and IPv6 clients", async () => {
    assert.deepEqual(await each("/headers", german, germanV6, `::ffff:${french}`, unknown), [
      "x-asn=64496 x-country=DE",
      "x-asn=4200000000 x-country=DE",
      "x-country=FR",
      "",
    ]);
    assert.equal(await ask("/", german), "");
    await whenStatus("HTTPFilter", "team-a", "headers", "DatabasesFresh", /^Fetched: .*country \w{12}, asn \w{12}$/);
  });

  it("allows and denies by country and network, and leaves no header", async () => {
    const clients = [german, "192.0.2.200", germanV6, french, unknown];
    assert.deepEqual(await each("/allow", ...clients), ["", "", "", 403, 403]);
    assert.deepEqual(await each("/deny", ...clients), ["", "", "", 403, ""]);
    assert.deepEqual(await each("/both", ...clients), ["", 403, "", 403, 403]);
    assert.deepEqual(await each("/audit", french), [""]);
    assert.deepEqual(await each("/slots", german, french), ["x-asn=64496 x-country=DE", 403]);
    for (const path of ["/deny", "/slots"]) assert.equal(await ask(path, french, { method: "POST", body: "a" }), 403);
    assert.equal(await ask("/allow", german, { method: "POST", body: "a".repeat(200_000) }), "");
  });

  it("removes the headers that a client sends, also if the database does not know it", async () => {
    const headers = { "x-country": ["AT", "DE"], x_country: "AT", "x-asn": "1" };
    assert.equal(await ask("/headers", unknown, { headers }), "");
    assert.equal(await ask("/headers", french, { headers }), "x-country=FR");
    assert.equal(await ask("/order", french, { headers: { "x-country": "DE" } }), 403);
    assert.equal(await ask("/order", german), "x-asn=64496 x-country=DE");
    assert.equal(await ask("/allow", unknown, { headers: { "x-gatewright-country": "DE" } }), 403);
    assert.equal(await ask("/deny", french, { headers: { "x-gatewright-country": "DE" } }), 403);
  });

  it("tells a rule's login server the country that it has found, and never the one that the client claims", async () => {
    const headers = { "x-country": "DE" };
    for (const path of ["/login", "/login-slots"]) {
      for (const client of [french, unknown]) assert.equal(await ask(path, client, { headers }), 403, path);
      assert.equal(await ask(path, german), "x-asn=64496 x-country=DE", path);
    }
  });

  it("believes X-Forwarded-For only as far as trusted proxies have written it", async () => {
    assert.equal(await ask("/allow", `${german}, ${french}`), 403);
    const direct = await send({ ...target(), from: "127.0.0.2" }, "/headers", {
      ...patience,
      headers: { "x-forwarded-for": german },
    });
    assert.equal(seen(direct), "x-country=FR");
  });

  it("is known to explain", async () => {
    const tables = await tablesOf(objects);
    const linesFor = (path: string) =>
      explain(tables, `http://a.example:${port}${path}`)
        .steps.map(({ text }) => text)
        .join("\n");
    assert.match(linesFor("/headers"), /HTTPFilter team-a\/headers, geoip: looks up the country and autonomous system/);
    const placesFor = (path: string) =>
      explain(tables, `http://a.example:${port}${path}`).backends[0]?.opaqueHeaders?.filter((name) =>
        /country|asn/.test(name),
      );
    assert.deepEqual([placesFor("/headers")?.toSorted(), placesFor("/allow")], [["x-asn", "x-country"], []]);
    assert.match(linesFor("/allow"), /500, if the proxy has no database[^]*403, if its policies deny/);
  });

  // Earlier Envoys start a thread and an inotify instance for each name, so the author of a route could exhaust them.
  it("opens a database once for all names of headers, and serves through their edits", async () => {
    const [, pid] = /envoyPid=(\d+)/.exec(product.output()) ?? assert.fail();
    const names = Array.from({ length: 12 }, (_, index) => `country-${index}`);
    const named = names.map((name) => typedFilter(name, { geoIP: { countryHeader: name } }));
    const route = httpRoute("named", "a.example", rules(...names.map((name) => rule(`/${name}`, name))));
    await product.write("named.yaml", joinDocuments(route, ...named));
    await until("/country-11", french, "country-11=FR");
    const mappings = (await readFile(`/proc/${pid}/maps`, "utf8")).match(/country\.mmdb/g) ?? [];
    assert.equal(mappings.length, 1);
    await product.remove("named.yaml");
    while ((await ask("/country-11", french)) !== "") assert.deepEqual(await each("/allow", german, french), ["", 403]);
  });

  it("takes a new database without a failed request, and keeps it if the next is broken", async () => {
    const agent = new Agent({ keepAlive: true });
    await servers.publish("country", countryDatabase({ ...codes, "203.0.113.0/24": "AT" }, 32));
    for (let answer = await ask("/allow", unknown); answer !== ""; answer = await ask("/allow", unknown, { agent })) {
      assert.equal(answer, 403);
      assert.deepEqual([await ask("/allow", german, { agent }), await ask("/deny", french, { agent })], ["", 403]);
    }
    agent.destroy();
    const broken = [
      [
        countryDatabase(codes).subarray(0, 500),
        /^FetchFailed: .*last known good copy stays in use: it is not a valid MaxMind/,
      ],
      [
        networks,
        /^FetchFailed: spec.geoIP.countryDatabase of GatewayClass gatewright .* it is not a database of the kind country/,
      ],
    ] as const;
    for (const [database, message] of broken) {
      await servers.publish("country", database);
      await whenStatus("MeshConfig", "gatewright-system", "mesh", "DatabasesFresh", message);
      assert.deepEqual(await each("/allow", unknown, french), ["", 403]);
    }
    assert.doesNotMatch(product.output(), /licence|suffix=/);
  });

  it("closes the rules whose database the class does not name, and says what to set", async () => {
    await product.write("class.yaml", servers.classWith({ countryDatabase: servers.at("country") }));
    await until("/both", german, 500);
    assert.deepEqual([await ask("/headers", german), await ask("/deny", german)], [500, ""]);
    await whenStatus("HTTPFilter", "team-a", "both", "Accepted", /^NotAllowed: .*set .*spec.geoIP.asnDatabase/);
    await product.statusWhen("HTTPRoute", "team-a", "app", (status) =>
      JSON.stringify(status).includes("has no asn database; set spec.geoIP.asnDatabase in its MeshConfig"),
    );
  });
});

describe("countries in a pod", function () {
  this.timeout(300_000);
  const cluster = "team-a/gw";
  let servers: Servers;
  let folder: string;
  let operator: ModuleOperator;
  let proxy: ModuleProxy | undefined;
  let port: number;
  const { ask, until } = clientsOf(() => port);

  async function startProxy(name: string, hasAgent: boolean): Promise<void> {
    await proxy?.stop();
    const identity = await operator.identityOf(cluster);
    proxy = await startModuleProxy({ folder: join(folder, name), cluster, adsPort: operator.port, identity, hasAgent });
  }

  before(async () => {
    [servers, port, folder] = await Promise.all([startServers(), freePort(), mkdtemp(join(tmpdir(), "gatewright-"))]);
    operator = await startModuleOperator(folder, { allowsLoopback: true });
    await servers.publish("asn", networks);
    const geoIP = { countryDatabase: servers.at("country"), asnDatabase: servers.at("asn") };
    await operator.apply(servers.classWith(geoIP), httpGateway(port), service("app", [servers.backend]), ...routes);
  });
  after(async () => {
    await proxy?.stop();
    await operator?.close();
    stop(servers?.backend, servers?.source);
    await rm(folder, { recursive: true, force: true });
  });

  const forged = { headers: { "x-gatewright-country": "DE" } };

  it("fails closed in an Envoy without an agent, and serves the other rules", async () => {
    await startProxy("old", false);
    await until("/", german, "");
    const answers = ["/allow", "/deny", "/slots", "/audit"].map((path) => ask(path, german, forged));
    assert.deepEqual(await Promise.all(answers), [500, 500, 500, ""]);
    assert.equal(await ask("/headers", german, { headers: { "x-country": "DE" } }), "");
  });

  it("fails closed until the agent has the database, and then follows its updates", async () => {
    await startProxy("new", true);
    await until("/headers", german, "x-asn=64496");
    assert.deepEqual([await ask("/deny", german, forged), await ask("/both", german, forged)], [500, 500]);
    await servers.publish("country", countryDatabase(codes));
    await until("/both", german, "");
    assert.equal(await ask("/deny", french), 403);
    await servers.publish("country", countryDatabase({ ...codes, "203.0.113.0/24": "FR" }));
    await until("/deny", unknown, 403);
  });

  it("gives a database only to the Gateways of its class", async () => {
    async function statusFor(own: string, named: string): Promise<number> {
      const { "ca.crt": ca = "", "tls.crt": cert = "", "tls.key": key = "" } = await operator.identityOf(own);
      const tls = { ca: Buffer.from(ca), cert: Buffer.from(cert), key: Buffer.from(key), servername: serverName };
      const path = `/databases/${named}/asn/offer`;
      const response = await getFromMirror(
        { address: `127.0.0.1:${operator.port}`, ...tls },
        path,
        new AbortController().signal,
      );
      response.body.resume();
      return response.status;
    }
    assert.equal(await statusFor(cluster, cluster), 200);
    assert.deepEqual([await statusFor("team-b/gw", cluster), await statusFor("team-b/gw", "team-b/gw")], [404, 404]);
  });
});
