// A strict app for the release 31439cea, with the constructs and fields that it added. Do not edit it.
import * as gw from "@gatewright/constructs";
import { App, Chart } from "cdk8s";
import * as kplus from "cdk8s-plus-28";

export const app = new App();
app.node.setContext("gatewright.dev/check", { strict: true, defaults: "0.7" });
const platform = new Chart(app, "platform", { namespace: "gatewright-system" });
const shop = new Chart(app, "shop", { namespace: "shop" });
const containers = [{ image: "front", portNumber: 8080 }];
const front = new kplus.Deployment(shop, "front", { containers, isolate: true }).exposeViaService();

const settings = new gw.MeshConfig(platform, "settings", {
  spec: { trafficExtensions: { luaNamespaces: ["shop"], luaLimits: { exemptNamespaces: ["shop"] } } },
});
const named = new gw.GatewayClass(platform, "named", { settings, defaults: "0.7" });
const unnamed = new gw.GatewayClass(platform, "unnamed", { settings });
const listeners = { http: gw.Listener.http() };
const parents = [named, unnamed].map((className) => new gw.Gateway(shop, className.node.id, { className, listeners }));

const site = new gw.HttpRoute(shop, "site", { parents, rules: [{ name: "all", backends: [front] }] });
site.addHostname("www.example.com");
site.addFilter("all", new gw.HttpFilter(shop, "compression", { filter: gw.FilterConfig.compression() }));
const inlineCode = 'function envoy_on_request(handle) handle:respond({[":status"] = "401"}, "") end';
new gw.TrafficExtension(shop, "login", { targets: [front], phase: "AUTHN", lua: { inlineCode } });
