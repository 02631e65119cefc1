import assert from "node:assert/strict";
import { ApiObject, JsonPatch } from "cdk8s";
import { Findings } from "./assertions.ts";
import * as gw from "./index.ts";
import { chartIn, login, named, serve, strictApp } from "./testing/apps.ts";

function createShop() {
  const app = strictApp({ otherClasses: ["eg"] });
  const chart = chartIn(app, "shop");
  const listeners = { http: gw.Listener.http() };
  const old = new gw.Gateway(chart, "old", { ...named("old"), className: "eg", listeners });
  const web = new gw.Gateway(chart, "web", { ...named("web"), listeners });
  const front = serve(chart, "front");
  const metadata = { name: "site", labels: { app: "site" } };
  const site = new gw.HttpRoute(chart, "site", { metadata, parents: [old, web], rules: [{ backends: [front] }] });
  const ours = (options: Partial<gw.HttpFilterOptions>, id = "ours") =>
    new gw.HttpFilter(chart, id, { ...named(id), filter: login, ...options });
  const theirs = (spec: object, kind = "SecurityPolicy") =>
    new ApiObject(chart, "theirs", { apiVersion: "gateway.envoyproxy.io/v1alpha1", kind, spec });
  const findings = () => Findings.of(app).map(({ path, rule }) => `${path} ${rule}`);
  return { app, old, web, front, site, ours, theirs, findings };
}

const at = ({ apiGroup, kind, name }: ApiObject) => ({ targetRefs: [{ group: apiGroup, kind, name }] });
const selecting = (app: string) => ({
  targetSelectors: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", matchLabels: { app } }],
});
const basicAuth = { users: { name: "users" } };

describe("a route that two controllers serve", () => {
  for (const target of ["site", "web", "front"] as const)
    it(`gets a warning if only our login at ${target} guards it`, () => {
      const shop = createShop();
      shop.ours({ targets: [shop[target]] });
      assert.deepEqual(shop.findings(), ["shop/site shared-route"]);
      assert.match(Findings.of(shop.app)[0]?.message ?? "", /at Gateway shop\/old, without HTTPFilter shop\/ours/);
    });

  it("gets a warning for a rule that names our filter, which the other controller cannot serve", () => {
    const { app, site, front, ours } = createShop();
    site.addRule({ matches: [gw.Match.prefix("/admin")], filters: [ours({})], backends: [front] });
    const [only, ...others] = Findings.of(app);
    assert.deepEqual([only?.field, only?.rule, others], ["spec.rules[1].filters[0]", "shared-route", []]);
  });

  it("gets none without a guard", () => {
    const { site, ours, findings } = createShop();
    ours({ targets: [site], filter: gw.FilterConfig.compression() });
    assert.deepEqual(findings(), []);
  });

  for (const target of ["site", "old", "a selector"] as const)
    it(`needs our login beside the other controller's at ${target}, and then has no finding`, () => {
      const shop = createShop();
      shop.theirs({ ...(target === "a selector" ? selecting("site") : at(shop[target])), basicAuth });
      assert.deepEqual(shop.findings(), ["shop/theirs lost-guard"]);
      shop.ours({ targets: [shop.site] });
      assert.deepEqual(shop.findings(), []);
    });

  const allowOrigins = ["https://shop.io"];
  const settings: Record<string, (shop: ReturnType<typeof createShop>) => () => unknown> = {
    "the CORS filter": ({ site, theirs }) => {
      theirs({ ...at(site), cors: { allowOrigins } });
      return () =>
        site.addJsonPatch(JsonPatch.add("/spec/rules/0/filters", [{ type: "CORS", cors: { allowOrigins } }]));
    },
    "an HTTPFilter": ({ site, theirs, ours }) => {
      theirs({ ...at(site), compression: [{ type: "Gzip" }] }, "BackendTrafficPolicy");
      return () => ours({ targets: [site], filter: gw.FilterConfig.compression() });
    },
    "a ServicePolicy": ({ site, front, theirs }) => {
      theirs({ ...at(site), circuitBreaker: { maxConnections: 10 } }, "BackendTrafficPolicy");
      const spec = { ...at(front), circuitBreaker: { maxConnections: 10 } };
      return () =>
        new ApiObject(site.chart, "ours", { apiVersion: "config.aether.io/v1", kind: "ServicePolicy", spec });
    },
  };
  for (const [substitute, addTheirs] of Object.entries(settings))
    it(`gets a warning for the other controller's setting only until ${substitute} takes its place`, () => {
      const shop = createShop();
      const addOurs = addTheirs(shop);
      assert.deepEqual(shop.findings(), ["shop/theirs no-effect"]);
      addOurs();
      assert.deepEqual(shop.findings(), []);
    });

  it("keeps the warning if the other controller's policy is no guard, or is for another route", () => {
    const [cors, limit, elsewhere] = [createShop(), createShop(), createShop()];
    limit.theirs({ ...at(limit.site), rateLimit: { local: {} } }, "BackendTrafficPolicy");
    limit.ours({ targets: [limit.site], filter: gw.FilterConfig.localRateLimit({ requests: 1, per: "1s" }) }, "limit");
    cors.theirs({ ...at(cors.site), cors: { allowOrigins: ["https://shop.io"] } });
    elsewhere.theirs({ ...selecting("blog"), basicAuth });
    for (const { site, ours, findings } of [cors, limit, elsewhere]) {
      ours({ targets: [site] });
      assert.ok(findings().includes("shop/site shared-route"));
    }
  });
});
