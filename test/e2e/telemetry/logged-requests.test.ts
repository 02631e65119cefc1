// Which requests the access log has, and what it says of their clients, on a real Envoy.
import assert from "node:assert/strict";
import { freePort } from "../../support/free-port.ts";
import { asYaml, routeTo } from "../../support/backend-objects.ts";
import { eventually, send } from "../../support/http-client.ts";
import { manifest } from "../../support/manifest.ts";
import { https, startMoodyBackend, tlsSecret, trust } from "../support/endings.ts";
import { allowingClass } from "../support/filters.ts";
import { joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const namespace = "team-a";
const app = { name: "app", port: 80 };
const accessLog = {
  format:
    "logged %REQ(:AUTHORITY)%%PATH% %RESPONSE_FLAGS% %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT(24)% %TLS_JA3_FINGERPRINT% %TLS_JA4_FINGERPRINT%",
  only: { errors: true, percent: 25, routes: [{ namespace, name: "shop" }] },
  exceptRoutes: [{ namespace, name: "health", sectionName: "probe" }],
};

describe("an access log by route and by sample", function () {
  this.timeout(120_000);
  let product: Standalone;
  let backend: Awaited<ReturnType<typeof startMoodyBackend>>;
  let [port, tlsPort, tcpPort] = [0, 0, 0];
  const at = (name: string) => ({ port, host: `${name}.example.com` });

  before(async () => {
    [backend, port, tlsPort, tcpPort] = await Promise.all([startMoodyBackend(), freePort(), freePort(), freePort()]);
    const listeners = [
      { name: "web", port, protocol: "HTTP" },
      { name: "tls", port: tlsPort, ...https },
      { name: "tcp", port: tcpPort, protocol: "TCP" },
    ];
    const objects = asYaml([
      manifest("Gateway", "gw", {
        spec: { gatewayClassName: "gatewright", listeners },
      }),
      tlsSecret,
      routeTo("shop", app),
      routeTo("shop-2", app),
      routeTo("health", app, { name: "probe" }),
      routeTo("raw", { ...app, name: "empty" }, {}, "TCPRoute"),
    ]);
    const all = joinDocuments(
      allowingClass([], { telemetry: { accessLog } }),
      service("app", [backend]),
      service("empty", []),
      objects,
    );
    product = await startStandalone({ files: { "all.yaml": all } });
    await eventually(at("shop"), "/ready", ({ status }) => status === 200, { withinMs: 60_000 });
  });

  after(async () => {
    backend?.close();
    await product?.close();
  });

  const linesOf = (host: string, path: string) =>
    product.output().split(`logged ${host}.example.com${path} `).length - 1;

  /** Sends requests that all have one ID, and then one that is sure to be logged. */
  async function sendMany(count: number, host: string, path: string): Promise<void> {
    const headers = { "x-request-id": "00000000-0000-4000-8000-000000000000" };
    for (let sent = 0; sent < count; sent++) await send(at(host), path, { headers });
    await send(at("shop"), `/after-${host}`);
    await product.outputWhen(() => linesOf("shop", `/after-${host}`) > 0);
  }

  it("has all requests of a selected route", async () => {
    await sendMany(20, "shop", "/");
    await product.outputWhen(() => linesOf("shop", "/") === 20);
  });

  it("has a sample of the others", async () => {
    await sendMany(300, "shop-2", "/");
    const logged = linesOf("shop-2", "/");
    assert.ok(logged > 30 && logged < 125, `${logged} of 300`);
  });

  it("has no request of an excepted rule, not even a failed one", async () => {
    await sendMany(5, "health", "/500");
    assert.equal(linesOf("health", "/500"), 0);
  });

  it("still has the failures of requests and connections without an HTTP route", async () => {
    await send(at("nowhere"), "/");
    await assert.rejects(send({ ...at("raw"), port: tcpPort }, "/"));
    await product.outputWhen((text) => linesOf("nowhere", "/") === 1 && text.includes("logged -- UH"));
  });

  it("masks the client's address, and has its TLS fingerprints", async () => {
    await send({ ...at("shop"), port: tlsPort, tls: trust }, "/tls");
    await product.outputWhen(() => linesOf("shop", "/tls") > 0);
    assert.match(product.output(), /\/tls - 127\.0\.0\.0\/24 [\da-f]{32} t13d\w+/);
  });
});
