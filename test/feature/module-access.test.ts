// Who gets modules and pull secrets from the operator's xDS port.
import assert from "node:assert/strict";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { createManualClock } from "../../operator/src/serve/ads/testing/manual-clock.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { until } from "../support/wait.ts";
import { connectToOperator } from "../../operator/src/serve/agent/operator-client.ts";
import {
  assignmentsMethod,
  createDelivery,
  encodeAgentReport,
  getFromMirror,
  mirrorCachePath,
  type OperatorAccess,
} from "../../operator/src/serve/delivery/index.ts";
import { isReplicaCertificate } from "../../operator/src/cluster/identity/index.ts";
import { Sensitive, silentLogger } from "../../operator/src/core/lib/index.ts";
import type { WantedModule } from "../../operator/src/modules/index.ts";
import { createPeerCache } from "../../operator/src/operator/module-delivery.ts";
import { type ModuleOperator, startModuleOperator } from "../e2e/support/module-operator.ts";
import { serverName } from "../support/module-proxy.ts";
import { buildModule } from "../support/native-module.ts";
import { needProgram } from "../support/needs.ts";
import { pushImage } from "../support/push-image.ts";
import { startRegistry } from "../support/registry.ts";

describe("Access to the operator's modules", function () {
  this.timeout(30_000);
  const [own, other] = ["team-a/gw", "team-b/gw"];
  const folder = temporaryFolder("access");
  let operator: ModuleOperator;
  let wanted: WantedModule;

  before(async () => {
    needProgram("cc");
    needProgram("docker-registry");
    const [registry, { bytes, sha256 }] = await Promise.all([startRegistry(), buildModule()]);
    await pushImage(registry, "hello", "1", { layers: [{ files: { "libhello.so": bytes } }] });
    operator = await startModuleOperator(folder, { isReplica: isReplicaCertificate });
    const fetch = { allowedCIDRs: ["127.0.0.1"], caCertificates: registry.authority };
    wanted = {
      request: {
        kind: "native",
        use: "http",
        url: `${registry.host}/hello:1`,
        sha256,
        pullSecret: new Sensitive(registry.dockerConfig),
        requester: "test",
      },
      policy: { delivery: "Mirror", enforceEnvoyVersion: true, maxBytes: 2 ** 20, envoyVersion: "1.40", fetch },
      proxies: [own],
    };
    operator.modules.adopt("another replica", [{ proxy: own, envoyVersion: "1.40" }]);
    operator.modules.want(new Map([["test", wanted]]));
    await operator.modules.settled();
    await registry.remove();
  });
  after(async () => {
    if (operator === undefined) return;
    await operator.close();
  });

  async function accessOf(configuration: string): Promise<OperatorAccess> {
    const files = await operator.identityOf(configuration);
    const pem = (name: string) => Buffer.from(files[name] ?? "");
    return {
      address: `127.0.0.1:${operator.port}`,
      servername: serverName,
      ca: pem("ca.crt"),
      cert: pem("tls.crt"),
      key: pem("tls.key"),
    };
  }

  async function statusOf(access: OperatorAccess, path: string): Promise<number> {
    const { status, body } = await getFromMirror(access, path, new AbortController().signal);
    body.resume();
    return status;
  }

  /** The first list of orders, or why there is none. */
  async function assignmentsFor(certificate: string, nodeCluster: string): Promise<string> {
    const answer = Promise.withResolvers<string>();
    const client = connectToOperator(await accessOf(certificate), answer.resolve);
    client
      .open(assignmentsMethod, (message) => answer.resolve(message.toString()))
      .write(encodeAgentReport({ nodeId: "pod", nodeCluster, envoyVersion: "1.40", failures: [] }));
    return answer.promise.finally(client.close);
  }

  it("serves a file only to proxies that use it", async () => {
    const state = operator.modules.state("test");
    assert.ok(state?.kind === "ready" && state.source.kind === "http");
    const { pathname } = new URL(state.source.url);
    const access = await accessOf(own);
    assert.equal(await statusOf(access, pathname), 200);
    assert.equal(await statusOf(await accessOf(other), pathname), 404);
    for (const path of [
      pathname.replace(state.sha256, "0".repeat(64)),
      mirrorCachePath(state.sha256, "file"),
      "/modules/../a",
      "/",
    ])
      assert.equal(await statusOf(access, path), 404, path);
    const { cert: _, key: __, ...anonymous } = access;
    await assert.rejects(statusOf(anonymous as OperatorAccess, pathname), /cannot be reached/);
  });

  it("leaves no socket open after the operator has refused the client", async () => {
    const { cert: _, key: __, ...anonymous } = await accessOf(own);
    const open = () => process.getActiveResourcesInfo().filter((type) => type === "TCPSocketWrap").length;
    const before = open();
    for (let count = 0; count < 5; count++) await assert.rejects(statusOf(anonymous as OperatorAccess, "/"));
    await until(() => open() <= before);
  });

  it("sends the pull secret only with delivery Agent, to agents that use the module", async () => {
    assert.match(await assignmentsFor(own, own), /gatewright-ads\/modules/);
    assert.doesNotMatch(await assignmentsFor(own, own), /open-sesame/);
    operator.modules.want(new Map([["test", { ...wanted, policy: { ...wanted.policy, delivery: "Agent" } }]]));
    assert.match(await assignmentsFor(own, own), /open-sesame/);
    assert.equal(await assignmentsFor(other, other), "[]");
    assert.match(await assignmentsFor(other, own), /PERMISSION_DENIED/);
    assert.match(await assignmentsFor("nodes", "nodes"), /PERMISSION_DENIED.*nodes have no agent/);
  });

  it("lets a new replica copy the module from another, however slowly, although the registry is gone", async () => {
    const access = await accessOf(other);
    const peer = createPeerCache(access, operator.identity);
    const cacheFolder = join(folder, "replica");
    const clock = createManualClock();
    const replica = createDelivery({
      logger: silentLogger,
      cacheFolder,
      clock,
      peer: () => async (key, part, signal) => {
        const response = await peer(key, part, signal);
        clock.advance(60_000);
        // After another round trip the whole body has arrived before anybody reads it.
        await statusOf(access, "/");
        return response;
      },
    });
    replica.want(new Map([["test", wanted]]));
    await replica.settled();
    assert.deepEqual(replica.state("test"), { ...operator.modules.state("test"), proxies: [] });
    await replica.close();
    assert.ok((await readdir(cacheFolder)).includes(`${wanted.request.sha256}.so`));
  });
});
