import * as gw from "@gatewright/constructs";
import { type App, Chart, Size } from "cdk8s";
import * as kplus from "cdk8s-plus-33";

/** A Gateway whose route `/hook` leads through the processor to the backend. `image` is the processor's. */
export function createWebhooks(app: App, image: string) {
  const chart = new Chart(app, "webhooks", { namespace: "default" });
  const resources = { cpu: { request: kplus.Cpu.millis(100) }, memory: { request: Size.mebibytes(128) } };
  const deploy = (name: string, replicas: number, container: kplus.ContainerProps) =>
    new kplus.Deployment(chart, name, { replicas, containers: [{ resources, ...container }] }).exposeViaService({
      name,
    });

  const secret = kplus.Secret.fromSecretName(chart, "secret", "webhook");
  const envVariables = { WEBHOOK_SECRET: kplus.EnvValue.fromSecretValue({ secret, key: "secret" }) };
  const processor = deploy("processor", 2, { image, portNumber: 9002, envVariables });
  const echo = "registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0";
  const backend = deploy("app", 1, { image: echo, portNumber: 3000, securityContext: { user: 65532 } });

  const signature = new gw.HttpFilter(chart, "signature", {
    filter: gw.FilterConfig.externalProcessor({
      backendRef: processor,
      request: { body: "FullDuplex" },
      response: { headers: "Skip" },
    }),
  });
  // Envoy sets no time limit for a `FullDuplex` processor.
  const idle = new gw.HttpFilter(chart, "idle", { filter: gw.FilterConfig.idleTimeout("10s") });
  const listeners = { http: gw.Listener.http({ port: 8080 }) };
  const gateway = new gw.Gateway(chart, "gateway", { metadata: { name: "web" }, listeners });
  const route = new gw.HttpRoute(chart, "route", { parents: [gateway] });
  route.addRule({
    matches: [gw.Match.exact("/hook", { method: "POST" })],
    filters: [signature, idle],
    backends: [backend],
  });

  return { chart, processor, backend };
}
