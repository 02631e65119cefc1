// InferencePools and standbys behind the routes of a mesh node.
import assert from "node:assert/strict";
import { needNetworks, type TestPod } from "../../../operator/src/mesh/node/testing/index.ts";
import { poll } from "../../support/wait.ts";
import { asYaml, guard, inferencePool, pickerService, pod, toPool, toService } from "../../support/backend-objects.ts";
import { manifest } from "../../support/manifest.ts";
import { servicePolicy } from "../support/backend-gateway.ts";
import { eventually, type MeshNode } from "../support/mesh-node.ts";
import { bodyOf, clusterIPs, openShop, service, tcpRoute, url } from "../support/mesh-shop.ts";

const pickerProgram = `
const { startEndpointPicker } = await import(${JSON.stringify(import.meta.resolve("../../support/endpoint-picker.ts"))});
console.error("port " + (await startEndpointPicker("mesh")).port);`;

describe("the backends of a mesh node", function () {
  this.timeout(120_000);
  let node: MeshNode;
  const started = new DisposableStack();
  const addressOf = (name: string) => node.network.pod(name).address;
  const apply = (...objects: readonly object[]) => node.apply(asYaml(objects).replaceAll('"team-a"', '"shop"'));
  const ask = (order: Parameters<TestPod["send"]>[0]) => node.network.pod("blog-client").send(order);

  before(async () => {
    needNetworks();
    node = await openShop();
    await node.startAgent();
  });

  after(async () => {
    started.dispose();
    await node?.close();
  });

  it("include a pool, whose picker chooses the member after the Service's guard", async () => {
    const picker = node.network.start(process.execPath, [
      "--conditions=source",
      "--input-type=module",
      "-e",
      pickerProgram,
    ]);
    started.defer(() => void picker.kill());
    let log = "";
    picker.stderr?.on("data", (chunk: Buffer) => (log += chunk.toString()));
    const port = await poll("the picker listens", async () => /^port (\d+)\n/m.exec(log)?.[1], 90_000);
    const rules = [{ backendRefs: [toPool("model")] }];
    apply(
      ...pickerService("picker", Number(port), "kubernetes.io/h2c"),
      inferencePool("model", [8080]),
      ...["cart", "tax"].map((name) => pod(name, { app: "model" }, addressOf(name))),
      guard("admin", [toService("cart"), toPool("model")]),
      manifest("HTTPRoute", "model", {
        spec: { parentRefs: [{ ...toService("cart"), port: 80 }], rules },
      }),
    );
    await eventually(
      () => ask(url),
      (answer) => answer.kind === "response" && "x-picker" in answer.headers,
      90_000,
    );
    for (const name of ["tax", "tax", "cart", "cart"]) {
      const answer = await ask({ url, headers: { "x-pick": `${addressOf(name)}:8080` }, timeoutMs: 60_000 });
      assert.equal(bodyOf(answer)["pod"], name);
    }
    const refused = await ask({ url: `${url}admin`, timeoutMs: 60_000 });
    assert.equal(refused.kind === "response" && refused.status, 403);
    const status = JSON.stringify(node.reconciler.statuses.get("InferencePool shop/model")?.status);
    assert.match(status, /"parentRef":\{[^}]*"name":"model".*"type":"Accepted","status":"True"/);
  });

  it("include the standby of a TCPRoute", async () => {
    const slice = {
      addressType: "IPv4",
      ports: [{ port: 8080 }],
      endpoints: [{ addresses: [addressOf("shop-client")] }],
    };
    apply(
      manifest("Service", "spare", { spec: { ports: [{ port: 80 }] } }),
      manifest("EndpointSlice", "spare", slice, {
        labels: { "kubernetes.io/service-name": "spare" },
      }),
      servicePolicy("tax", { failover: [{ name: "spare", port: 80 }] }),
    );
    const reaches = (name: string) =>
      eventually(
        () => ask(`http://${clusterIPs.cart}:9090/`),
        (answer) => answer.kind === "response" && bodyOf(answer)["pod"] === name,
        90_000,
      );
    node.apply(tcpRoute);
    await reaches("tax");
    node.apply(service("tax", addressOf("tax")).replace("ready: true", "ready: false"));
    await reaches("shop-client");
  });
});
