// An app for the release b5248e79, with the constructs and factories that it added. Do not edit it.
import * as gw from "@gatewright/constructs";
import { App, Chart, Duration } from "cdk8s";
import * as kplus from "cdk8s-plus-28";

export const app = new App();
const edge = new Chart(app, "edge", { namespace: "edge" });
const shop = new Chart(app, "shop", { namespace: "shop" });
const catalog = new Chart(app, "catalog", { namespace: "catalog" });
const front = new kplus.Service(shop, "front", { ports: [{ port: 80 }] });
const canary = new kplus.Service(shop, "canary", { ports: [{ port: 80 }] });
const search = new kplus.Service(catalog, "search", { ports: [{ port: 80 }] });

const gateway = new gw.Gateway(edge, "gateway");
const http = gateway.addListener("http", gw.Listener.http({ admit: [shop] }));
const certificates = [gw.Secret.fromName("shop")];
const https = gateway.addListener("https", gw.Listener.https({ certificates, admit: [shop] }));
gw.grant({ from: shop, to: search });

const hostnames = ["shop.example.com"];
new gw.HttpsRedirect(shop, "redirect", { parents: [http], hostnames });
const login = new gw.HttpFilter(shop, "login", {
  filter: gw.FilterConfig.basicAuth({ usersFrom: gw.Secret.fromName("users") }),
  except: [{ path: { value: "/admin/help" }, methods: ["GET"] }],
});
const site = new gw.HttpRoute(shop, "site", { parents: [https], hostnames });
site.addRule({
  name: "front",
  backends: [
    { name: front, weight: 9 },
    { name: canary, weight: 1 },
  ],
});
site.addRule({ name: "admin", matches: [gw.Match.prefix("/admin")], filters: [login], backends: [front] });
site.addRule({ matches: [gw.Match.prefix("/search")], backends: [search], timeouts: { request: Duration.seconds(5) } });
new gw.HttpFilter(shop, "idle", { targets: [site], filter: { idleTimeout: "5s" } });
new gw.HttpFilter(shop, "plain", {
  targetSelectors: [{ kind: "HTTPRoute", matchLabels: { tier: "public" } }],
  filter: gw.FilterConfig.headerMutation({ request: { remove: ["x-a"] } }),
});
new gw.ServicePolicy(shop, "policy", { targets: [front], failover: [canary] });
new gw.LocalEndpoint(shop, "local", { service: front, port: 3001 });
