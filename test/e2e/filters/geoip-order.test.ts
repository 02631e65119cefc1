// The order of `geoIP` among other filters, and the country header that those filters get, with a real Envoy.
import assert from "node:assert/strict";
import { countryDatabase } from "../../../operator/src/modules/databases/testing/index.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { atPath, rules, typedFilter } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import {
  clientsOf,
  codes,
  french,
  german,
  networks,
  patience,
  rule,
  type Servers,
  startServers,
  stop,
} from "../support/countries.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

describe("a Gateway's country and the login servers of other teams", function () {
  this.timeout(300_000);
  let servers: Servers;
  let product: Standalone;
  let [port, setPort] = [0, 0];

  const inTeamB = (kind: string, name: string, spec: object) =>
    JSON.stringify({
      apiVersion: kind === "HTTPFilter" ? "config.aether.io/v1" : "gateway.networking.k8s.io/v1",
      kind,
      metadata: { name, namespace: "team-b" },
      spec,
    });
  const backendRef = { name: "app", port: 80 };
  const ofBackend = (...names: readonly string[]) => ({
    backendRefs: [{ ...backendRef, filters: names.map(filterRef) }],
  });
  const externalAuth = {
    type: "ExternalAuth",
    externalAuth: { protocol: "HTTP", backendRef, http: { path: "/germans-only", allowedHeaders: ["x-country"] } },
  };
  const tenantRules = [
    rule("/lookup", "swap", "login"),
    rule("/slots", "swap", "login", "small"),
    rule("/logins", "erase", "login"),
    { ...rule("/external"), filters: [filterRef("swap"), externalAuth] },
    { ...rule("/between"), filters: [externalAuth, ...["erase", "login"].map(filterRef)] },
    { ...rule("/rule-and-backend", "swap"), ...ofBackend("login") },
    { ...rule("/backend"), ...ofBackend("swap", "login") },
  ];

  before(async () => {
    [servers, port, setPort] = await Promise.all([startServers(), freePort(), freePort()]);
    await Promise.all([servers.publish("country", countryDatabase(codes)), servers.publish("asn", networks)]);
    const gateway = { name: "gw", namespace: "team-a" };
    const set = { kind: "ListenerSet", name: "set" };
    const objects = joinDocuments(
      servers.classWith({ countryDatabase: servers.at("country"), asnDatabase: servers.at("asn") }),
      `${httpGateway(port)}\n  allowedListeners: {namespaces: {from: All}}`,
      typedFilter("place", { targetRefs: [{ kind: "Gateway", name: "gw" }], geoIP: { countryHeader: "x-country" } }),
      service("app", [servers.backend], "team-b"),
      inTeamB("HTTPFilter", "swap", { geoIP: { asnHeader: "x-country" } }),
      inTeamB("HTTPFilter", "small", { bodyLimit: { maxSize: "1Ki" } }),
      inTeamB("HTTPFilter", "erase", { forwardAuth: { backendRef, path: "/", responseHeaders: ["x-country"] } }),
      inTeamB("HTTPFilter", "login", { forwardAuth: { backendRef, path: "/germans-only" } }),
      inTeamB("HTTPRoute", "app", { parentRefs: [gateway], rules: tenantRules }),
      inTeamB("ListenerSet", "set", {
        parentRef: gateway,
        listeners: [{ name: "web", port: setPort, protocol: "HTTP" }],
      }),
      inTeamB("HTTPFilter", "set-swap", { targetRefs: [set], geoIP: { asnHeader: "x-country" } }),
      inTeamB("HTTPFilter", "set-login", { targetRefs: [set], forwardAuth: { backendRef, path: "/germans-only" } }),
      inTeamB("HTTPRoute", "of-set", { parentRefs: [set], rules: [rule("/")] }),
    );
    product = await startStandalone({ files: { "all.yaml": objects } });
    await clientsOf(() => port).until("/external", german, "x-country=DE");
  });
  after(async () => {
    await product?.close();
    stop(servers?.backend, servers?.source);
  });

  async function expectTrueCountry(at: number, path: string): Promise<void> {
    const { ask } = clientsOf(() => at);
    const forged = { headers: { "x-country": "DE" } };
    assert.deepEqual([await ask(path, german), await ask(path, french, forged)], ["x-country=DE", 403]);
  }

  for (const path of tenantRules.flatMap(({ matches }) => matches.map((match) => match.path.value)))
    it(`keeps a route's filters from changing what the server gets: ${path}`, () => expectTrueCountry(port, path));

  it("keeps a ListenerSet's filters from changing what the server gets", () => expectTrueCountry(setPort, "/"));
});

describe("countries beside a TrafficExtension that makes logins run early", function () {
  this.timeout(300_000);
  const key = "0123456789abcdef";
  let servers: Servers;
  let product: Standalone;
  let port: number;
  const { ask } = clientsOf(() => port);

  before(async () => {
    [servers, port] = await Promise.all([startServers(), freePort()]);
    await servers.publish("country", countryDatabase(codes));
    const settings = {
      place: { geoIP: { countryHeader: "x-country" } },
      germans: { rbac: { policies: [{ name: "p", permissions: [{ header: { name: "x-country", value: "DE" } }] }] } },
      key: { apiKeyAuth: { keysFrom: { name: "keys" }, header: "x-key", forwardClientHeader: "x-client" } },
    };
    const targetRefs = [{ kind: "Service", name: "guarded" }];
    const script = `function envoy_on_request(handle)
      if not handle:headers():get("x-client") then handle:respond({ [":status"] = "418" }, "") end
    end`;
    const objects = joinDocuments(
      servers.classWith({ countryDatabase: servers.at("country") }),
      manifestText(
        "TrafficExtension",
        { name: "needs-login", namespace: "gatewright-system" },
        { spec: { phase: "AUTHZ", lua: { inlineCode: script } } },
      ),
      manifestText("Secret", { name: "keys", namespace: "team-a" }, { stringData: { shop: key } }),
      httpGateway(port),
      ...["app", "guarded"].map((name) => service(name, [servers.backend])),
      ...Object.entries(settings).flatMap(([name, spec]) => [
        typedFilter(name, spec),
        typedFilter(`${name}-of-service`, { ...spec, targetRefs }),
      ]),
      httpRoute("refused", "a.example", rules(rule("/refused", "place", "germans", "key"))),
      httpRoute(
        "app",
        "a.example",
        rules(rule("/rule", "key", "place", "germans"), rule("/lookup-first", "place", "key", "germans"), {
          ...atPath("/service"),
          backendRefs: [{ name: "guarded", port: 80 }],
        }),
      ),
    );
    product = await startStandalone({ files: { "all.yaml": objects } });
    const headers = { "x-key": key, "x-forwarded-for": german, "x-country": "DE" };
    await eventually({ port, host: "a.example" }, "/rule", ({ body }) => body === "x-country=DE", {
      ...patience,
      headers,
    });
  });
  after(async () => {
    await product?.close();
    stop(servers?.backend, servers?.source);
  });

  for (const path of ["/rule", "/lookup-first", "/service"])
    it(`keeps a filter that reads the country behind the lookup: ${path}`, async () => {
      const headers = { "x-key": key };
      assert.equal(await ask(path, french, { headers: { ...headers, "x-country": "DE" } }), 403);
      assert.equal(await ask(path, german, { headers }), "x-country=DE");
    });

  it("refuses a list whose login would overtake such a filter", async () => {
    const advice = "move HTTPFilter key before HTTPFilter germans";
    await product.statusWhen("HTTPRoute", "team-a", "refused", (file) => JSON.stringify(file).includes(advice));
    assert.equal(await ask("/refused", french, { headers: { "x-key": key, "x-country": "DE" } }), 418);
  });
});
