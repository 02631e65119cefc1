import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { extensionClass, root } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { manifestText } from "../../support/manifest.ts";
import { httpGateway, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const inRoot = { namespace: root };
const secret = (token: string) => manifestText("Secret", "vendor", { stringData: { token } }, inRoot);

describe("a collector with a backendCredential", function () {
  this.timeout(120_000);
  const calls = new Set<string>();
  const collector = createServer().on("stream", (stream: ServerHttp2Stream, headers) => {
    calls.add(`${/Trace|Logs/.exec(headers[":path"] ?? "")?.[0]} ${headers.authorization}`);
    stream.on("error", () => undefined).resume();
    stream.respond({ "content-type": "application/grpc", "grpc-status": "0" }, { endStream: true });
  });
  let gateway: Standalone | undefined;

  after(async () => {
    await gateway?.close();
    collector.close();
  });

  it("gets the Secret's current token with spans and logs", async () => {
    await once(collector.listen(0, "127.0.0.1"), "listening");
    const target = { port: await freePort(), host: "shop.test" };
    const provider = { backendRef: { name: "otel", port: 80 } };
    const tracing = { mode: "Enabled", provider, samplingRate: { numerator: 100 } };
    const header = { name: "Authorization", prefix: "Bearer ", valueFrom: { name: "vendor", key: "token" } };
    const spec = { targetRefs: [{ name: "otel" }], backendCredential: { header } };
    const objects = joinDocuments(
      extensionClass({ telemetry: { tracing, accessLog: { collector: provider } } }),
      httpGateway(target.port),
      service("otel", [collector.address() as AddressInfo], root),
      manifestText("HTTPFilter", "vendor", { spec }, inRoot),
    );
    gateway = await startStandalone({ files: { "all.yaml": objects, "secret.yaml": secret("first") } });
    const arrives = (token: string) =>
      eventually(target, "/", () => calls.has(`Trace Bearer ${token}`) && calls.has(`Logs Bearer ${token}`));
    await arrives("first");
    await gateway.write("secret.yaml", secret("second"));
    await arrives("second");
    const { status } = await gateway.statusWhen("HTTPFilter", root, "vendor", () => true);
    assert.deepEqual(
      status.conditions?.map((each) => [each.status, each.message]),
      [["True", ""]],
    );
  });
});
