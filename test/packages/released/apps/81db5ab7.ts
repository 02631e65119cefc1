// A strict app for the release 81db5ab7, with the options that it added. Later releases warn about it. Do not edit it.
import * as gw from "@gatewright/constructs";
import { App, Chart } from "cdk8s";
import * as kplus from "cdk8s-plus-28";

export const app = new App();
app.node.setContext("gatewright.dev/check", { strict: true, values: { DOMAIN: "example.com" } });
const edge = new Chart(app, "edge", { namespace: "edge" });
const shop = gw.setCluster(new Chart(app, "shop", { namespace: "shop" }), "production", { otherClasses: ["traefik"] });
const front = new kplus.Service(shop, "front", { ports: [{ port: 80 }] });
const canary = new kplus.Service(shop, "canary", { ports: [{ port: 80 }] });

const settings = new gw.MeshConfig(edge, "settings", { spec: { requireGuards: true } });
const gateway = new gw.Gateway(edge, "gateway", { infrastructure: { parametersRef: settings } });
const certificates = [gw.Secret.fromName("shop")];
const parents = [gateway.addListener("https", gw.Listener.https({ certificates, admit: ["shop"] }))];

const site = new gw.HttpRoute(shop, "site", { parents, hostnames: ["www.${DOMAIN}"], isPublic: true });
site.addRule({
  backends: [
    { service: front, weight: 9 },
    { service: canary, weight: 1 },
  ],
});
site.addRule({ matches: [gw.Match.prefix("/old")], filters: [gw.Filter.redirect({ path: "/new" })] });

const hostnames = ["api.${DOMAIN}"];
const api = new gw.HttpRoute(shop, "api", { parents, hostnames, rules: [{ backends: [front] }] });
const hooks = new gw.HttpRoute(shop, "hooks", { parents, hostnames });
hooks.addRule({ matches: [gw.Match.prefix("/hooks")], backends: [front] });
new gw.HttpFilter(shop, "tokens", {
  targets: [api, hooks],
  filter: gw.FilterConfig.jwt({ providers: [{ name: "id", issuer: "https://id.example.com" }] }),
  except: [gw.Match.exact("/healthz"), { routes: [{ name: hooks.name }] }],
});
