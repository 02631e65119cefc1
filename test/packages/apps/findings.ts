// Its checks need each kind of file that the engine reads: a Lua script, Envoy's descriptors, and a CRD.
import * as gw from "@gatewright/constructs";
import { Exposure, Findings, Routing } from "@gatewright/constructs/assertions";
import { CsrfPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/csrf/v3/csrf_pb";
import { App, Chart } from "cdk8s";

const print = (line: string) => process.stdout.write(`${line}\n`);

const app = new App();
app.node.setContext("gatewright.dev/check", { channel: "standard" });
const chart = new Chart(app, "shop", { namespace: "shop" });
const web = new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http() } });
const backends = [gw.Backend.fromServiceName("front", { port: 80 })];
new gw.HttpRoute(chart, "site", { parents: [web], rules: [{ backends }] });
const login = gw.FilterConfig.basicAuth({ usersFrom: gw.Secret.fromName("users") });
new gw.HttpFilter(chart, "login", { targets: [web], filter: login });
print(`${Routing.of(app).request("http://shop.io/").status} ${Exposure.of(app).lines[0]?.access}`);

new gw.HttpFilter(chart, "csrf", { targets: [web], filter: gw.FilterConfig.of(CsrfPolicySchema, {}) });
new gw.HttpRoute(chart, "sticky", { parents: [web], rules: [{ backends, sessionPersistence: {} }] });
for (const { path, rule, message } of Findings.of(app)) print(`${path} ${rule} ${message}`);
