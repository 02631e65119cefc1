// Whatever its author edits, a plugin without a signature stops when the class begins to require one.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { sleep } from "../../../operator/src/core/lib/index.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type Target } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { manifest } from "../../support/manifest.ts";
import { classWithModules, pullSecret } from "../../support/module-manifests.ts";
import { startModuleProxy } from "../../support/module-proxy.ts";
import { sha256Of } from "../../support/native-module.ts";
import { refusingPlugin } from "../../support/refusing-plugin.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { httpGateway, httpRoute, service } from "../support/manifests.ts";
import { type ModuleOperator, startModuleOperator } from "../support/module-operator.ts";

const withinMs = 60_000;
const namespace = "team-a";
const bytes = refusingPlugin("x-refuse");
const asked = { headers: { "x-refuse": "yes", connection: "close" } };
const key = generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({ type: "spki", format: "pem" });

describe("A tenant's plugin without a signature", function () {
  this.timeout(240_000);
  const closing = new AsyncDisposableStack();
  let operator: ModuleOperator;
  let target: Target;
  let origin: string;
  let isHanging: boolean;

  function configure(modules: object): Promise<void> {
    const [mesh, gatewayClass = {}] = classWithModules({ fetch: { allowedCIDRs: ["127.0.0.1"] }, ...modules });
    const trafficExtensions = { wasmNamespaces: [namespace] };
    return operator.apply({ ...mesh, spec: { ...mesh?.spec, trafficExtensions } }, gatewayClass);
  }

  const plugin = (wasm: object) =>
    manifest(
      "TrafficExtension",
      { name: "own", namespace },
      { spec: { wasm: { url: `${origin}/plugin.wasm`, sha256: sha256Of(bytes), imagePullSecret: "pull", ...wasm } } },
    );
  const secret = (edit: number) => ({
    ...pullSecret(`{"auths": {"${edit}.example": {}}}`),
    metadata: { name: "pull", namespace },
  });

  before(async () => {
    const folder = temporaryFolder("tenants");
    closing.defer(() => rm(folder, { recursive: true }));
    const server = await startHttpServer(({ url = "" }, response) => {
      if (url === "/") response.end();
      else if (!isHanging && !url.startsWith("/hangs"))
        response.writeHead(url.endsWith(".wasm") ? 200 : 404).end(bytes);
    });
    closing.defer(server.close);
    origin = `http://127.0.0.1:${server.port}`;
    operator = await startModuleOperator(folder);
    closing.defer(operator.close);
    target = { port: await freePort(), host: "any.example" };
    await configure({});
    await operator.apply(
      httpGateway(target.port),
      httpRoute("all", target.host, "  rules: [{backendRefs: [{name: echo, port: 80}]}]"),
      service("echo", [server]),
    );
    const cluster = `${namespace}/gw`;
    const identity = await operator.identityOf(cluster);
    const pod = { folder: join(folder, "pod"), cluster, adsPort: operator.port, identity, hasAgent: false };
    closing.defer((await startModuleProxy(pod)).stop);
  });
  after(() => closing.disposeAsync());

  for (const [how, hangs, editOf] of [
    ["names builds that never arrive", false, (edit: number) => plugin({ url: `${origin}/hangs/${edit}` })],
    ["changes its pull secret, and its server hangs", true, secret],
    ["has changed its type", false, (edit: number) => plugin({ url: `${origin}/hangs/${edit}`, type: "NETWORK" })],
  ] as const)
    it(`stops under a new policy, although its author ${how}`, async () => {
      isHanging = false;
      await configure({});
      await operator.apply(secret(0), plugin({}));
      await eventually(target, "/", ({ status }) => status === 401, { ...asked, withinMs });
      isHanging = hangs;
      await operator.apply(editOf(1));
      await configure({ signatures: { publicKeys: [key] } });
      const endMs = performance.now() + withinMs;
      for (let edit = 2; (await send(target, "/", asked).catch(() => undefined))?.status === 401; edit++) {
        assert.ok(performance.now() < endMs, "the plugin still runs");
        await operator.apply(editOf(edit));
        await sleep(250, undefined);
      }
    });
});
