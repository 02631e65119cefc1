// A strict app for the release 2114fae8, with the fields that it added. Do not edit it.
import * as gw from "@gatewright/constructs";
import { CsrfPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/csrf/v3/csrf_pb";
import { App, Chart } from "cdk8s";
import * as kplus from "cdk8s-plus-28";

export const app = new App();
app.node.setContext("gatewright.dev/check", { strict: true, accept: [] });
const platform = new Chart(app, "platform", { namespace: "gatewright-system" });
const shop = new Chart(app, "shop", { namespace: "shop" });
const front = new kplus.Service(shop, "front", { ports: [{ port: 80 }] });

const settings = new gw.MeshConfig(platform, "settings", {
  spec: {
    gatewayOverrides: "Merge",
    trafficExtensions: { atGateways: true, luaLimits: { instructions: 20_000_000 } },
    paths: { case: "Insensitive", escapedSlashes: "Reject" },
    clients: { maxConnections: 10_000, stripHostPort: true },
  },
});
const gatewayClass = new gw.GatewayClass(platform, "class", { settings });
const gateway = new gw.Gateway(shop, "gateway", { className: gatewayClass });
const parents = [gateway.addListener("https", gw.Listener.https({ certificates: [gw.Secret.fromName("shop")] }))];

new gw.ServicePolicy(shop, "front-policy", { targets: [front], maxConnectionAge: "10m" });
const sameOrigin = new gw.HttpFilter(shop, "same-origin", {
  filter: gw.FilterConfig.of(CsrfPolicySchema, { filterEnabled: { defaultValue: { numerator: 100 } } }),
});
const password = new gw.HttpFilter(shop, "password", {
  filter: gw.FilterConfig.basicAuth({ usersFrom: gw.Secret.fromName("users"), forwardPassword: false }),
});
const site = new gw.HttpRoute(shop, "site", { parents, hostnames: ["www.example.com"] });
site.addRule({ filters: [sameOrigin], backends: [front] });
site.addRule({ matches: [gw.Match.prefix("/admin")], filters: [password], backends: [front] });
