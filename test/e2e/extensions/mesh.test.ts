import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { needNetworks, type PodResponse } from "../../../operator/src/mesh/node/testing/index.ts";
import { envoyFilter, extension, extensionClass, greeting } from "../../support/extension-manifests.ts";
import { buildModule } from "../../support/native-module.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { eventually, type MeshNode } from "../support/mesh-node.ts";
import { clusterIPs, openShop, url } from "../support/mesh-shop.ts";

const has = (header: string, value: string | undefined) => (answer: PodResponse) =>
  answer.kind === "response" && answer.headers[header] === value;

describe("TrafficExtensions on a mesh node", function () {
  this.timeout(60_000);
  let node: MeshNode;
  const folder = temporaryFolder("extensions");
  const send = (to = url) => node.network.pod("blog-client").send(to);

  before(async () => {
    needNetworks();
    node = await openShop();
    node.apply(
      extensionClass({
        mesh: { enabled: true },
        modules: { enabled: true },
        trafficExtensions: { luaNamespaces: ["shop"] },
      }),
    );
    node.apply(extension("script", { targetRefs: [{ kind: "Service", name: "cart" }], ...greeting("cart") }, "shop"));
    await node.startAgent();
  });
  after(() => node?.close());

  it("apply to a targeted Service that has no route, and to no other", async () => {
    await eventually(send, has("x-greeting", "cart"));
    assert.ok(has("x-greeting", undefined)(await send(`http://${clusterIPs.tax}/`)));
  });

  it("let the excepted requests skip them", async () => {
    const spec = {
      targetRefs: [{ kind: "Service", name: "cart" }],
      phase: "AUTHN",
      except: [{ path: { value: "/open" } }],
    };
    const guard = (name: string) => extension("guard", { ...spec, ...greeting(name) }, "shop");
    node.apply(guard("guard "));
    await eventually(send, has("x-greeting", "guard cart"));
    await eventually(() => send(new URL("/open", url).href), has("x-greeting", "cart"));
    node.apply(guard(""));
    await eventually(send, has("x-greeting", "cart"));
  });

  it("load a dynamic module of the root namespace, which an EnvoyFilter overrides", async () => {
    const { bytes, sha256 } = await buildModule();
    await writeFile(join(folder, "hello.so"), bytes);
    node.apply(
      extension("module", { dynamicModule: { url: `file://${folder}/hello.so`, sha256, filterName: "hello" } }),
    );
    await eventually(send, has("x-greeting", "carthello"));
    node.apply(envoyFilter("default", { inbound: true }, "SIDECAR_INBOUND"));
    await eventually(send, has("x-greeting-config", '{"inbound":true}'));
  });
});
