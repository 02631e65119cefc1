// A strict app for the release 1ee5108a, with the constructs and fields that it added. Do not edit it.
import * as gw from "@gatewright/constructs";
import { App, Chart } from "cdk8s";
import * as kplus from "cdk8s-plus-28";

export const app = new App();
app.node.setContext("gatewright.dev/check", { strict: true, defaults: "0.8" });
const platform = new Chart(app, "platform", { namespace: "gatewright-system" });
const shop = new Chart(app, "shop", { namespace: "shop" });
const containers = [{ image: "front", portNumber: 8080 }];
const front = new kplus.Deployment(shop, "front", { containers, isolate: true });

const hostOwners = [{ hostname: "www.example.com", namespaces: ["shop"] }];
const settings = new gw.MeshConfig(platform, "settings", { spec: { hostOwners } });
const className = new gw.GatewayClass(platform, "named", { settings, defaults: "0.8" });
const gateway = new gw.Gateway(shop, "web", { className, listeners: { http: gw.Listener.http() } });
front.connections.allowFrom(gateway);

new gw.HttpRoute(shop, "site", {
  parents: [gateway],
  hostnames: ["www.example.com"],
  rules: [{ backends: [front.exposeViaService()] }],
});
