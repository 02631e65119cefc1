import * as gw from "@gatewright/constructs";
import { type App, Chart, Size } from "cdk8s";
import * as kplus from "cdk8s-plus-33";
import { all } from "./all.ts";

/** A Gateway whose routes lead through the middleware to a backend. `image` is that of the Dockerfile. */
export function createShop(app: App, image: string) {
  const chart = new Chart(app, "shop", { namespace: "default" });
  const listeners = { http: gw.Listener.http({ port: 8080 }) };
  const gateway = new gw.Gateway(chart, "gateway", { metadata: { name: "web" }, listeners });
  const echo = {
    image: "registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0",
    portNumber: 3000,
    securityContext: { user: 65532 },
    resources: { cpu: { request: kplus.Cpu.millis(100) }, memory: { request: Size.mebibytes(128) } },
  };
  const backend = new kplus.Deployment(chart, "app", { replicas: 1, containers: [echo] }).exposeViaService();

  const deploy = (name: keyof typeof all, ...secrets: string[]) =>
    new gw.MiddlewareFilter(chart, name, {
      middleware: all[name],
      image,
      allowFrom: [gateway],
      container: { args: [name], envFrom: secrets.map((secret) => ({ secretRef: { name: secret } })) },
    });
  const signature = deploy("signature", "webhook");
  const [browser, token, redact] = [deploy("browser"), deploy("token", "provider"), deploy("redact")];

  const route = new gw.HttpRoute(chart, "route", { parents: [gateway] });
  route.addRule({ matches: [gw.Match.exact("/hook")], filters: [signature], backends: [backend] });
  route.addRule({ matches: [gw.Match.prefix("/api")], filters: [browser, token, redact], backends: [backend] });

  return { chart, backend, filters: [signature, browser, token, redact] };
}
