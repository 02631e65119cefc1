import * as gw from "@gatewright/constructs";
import { ApiObject, App, Chart } from "cdk8s";

const app = new App();
const platform = new Chart(app, "platform", { namespace: "default" });
const shop = new Chart(app, "shop", { namespace: "example-shop" });
const pay = new Chart(app, "pay", { namespace: "example-pay" });
const hostname = "shop.example.com";

// The platform team owns the namespaces, the Gateway and the list of owners.
const labels = { gateway: "web" };
const cluster = new Chart(app, "cluster");
for (const name of ["example-shop", "example-pay"]) new gw.Namespace(cluster, name, { metadata: { name, labels } });
const settings = new gw.MeshConfig(platform, "settings", {
  metadata: { name: "web" },
  hostOwners: [
    { hostname, namespaces: ["example-shop"] },
    { hostname, namespaces: ["example-pay"], pathPrefixes: ["/pay"] },
    { hostname: "*", namespaces: [] },
  ],
});
const teams = { namespaces: { from: "Selector", selector: { matchLabels: labels } } } as const;
const gateway = new gw.Gateway(platform, "gateway", {
  metadata: { name: "web" },
  infrastructure: { parametersRef: settings },
  allowedListeners: teams,
  listeners: { http: gw.Listener.http({ port: 8080, allowedRoutes: teams }) },
});

// It also gives each team its rights.
function bind(chart: Chart, name: string, role: string, groups: readonly string[]): void {
  new ApiObject(chart, `binding-${name}`, {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: chart === cluster ? "ClusterRoleBinding" : "RoleBinding",
    metadata: { name },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role },
    subjects: groups.map((group) => ({ kind: "Group", name: `team-${group}` })),
  });
}
for (const team of [shop, pay]) {
  bind(team, "admin", "admin", [team.node.id]);
  bind(team, "routes", "gatewright-routes-edit", [team.node.id]);
}
bind(cluster, "example-teams", "gatewright-routes-view", ["shop", "pay"]);

// The shop adds a listener, whose certificate comes from cert-manager.
const https = gw.Listener.https({
  port: 8443,
  hostname,
  certificates: [gw.Secret.fromName("shop-tls")],
  allowedRoutes: { namespaces: { from: "All" } },
});
const listeners = new gw.ListenerSet(shop, "listeners", {
  metadata: { name: "shop", annotations: { "cert-manager.io/cluster-issuer": "letsencrypt" } },
  gateway,
  listeners: { https },
});
const common = { parents: [gateway, listeners], hostnames: [hostname] };
const site = new gw.HttpRoute(shop, "route", { metadata: { name: "shop" }, ...common });
site.addRule({ backends: [gw.Backend.fromServiceName("app", { port: 80 })] });

// A match outside of /pay would fail the synthesis.
const guest = new gw.HttpRoute(pay, "route", { metadata: { name: "pay" }, ...common });
guest.addRule({ matches: [gw.Match.prefix("/pay")], backends: [gw.Backend.fromServiceName("app-v2", { port: 80 })] });

console.log(app.synthYaml());
