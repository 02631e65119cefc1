// Operator and proxy prove to each other who they are, tried on a real Envoy whose certificates are mounted as a kubelet does it.
import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, rename, symlink, writeFile } from "node:fs/promises";
import { request } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";
import {
  type AdsServer,
  createAdsServer,
  createLogService,
  type LogService,
} from "../../operator/src/serve/ads/index.ts";
import {
  authorizeProxy,
  createIdentity,
  type OperatorIdentity,
  type SecretData,
} from "../../operator/src/cluster/identity/index.ts";
import { createFakeApiServer, createRecorder } from "../../operator/src/cluster/kubernetes/testing/index.ts";
import { isPeerViewCurrent, peerViewHandlers } from "../../operator/src/operator/peer-view.ts";
import { Sensitive, silentLogger } from "../../operator/src/core/lib/index.ts";
import { receiveRequests } from "../../operator/src/inspect/dashboard/kubernetes/server.ts";
import { requestNodeCertificate } from "../../operator/src/mesh/node-identity/request-certificate.ts";
import { readOperatorAccess } from "../../operator/src/serve/agent/operator-access.ts";
import { connectToOperator } from "../../operator/src/serve/agent/operator-client.ts";
import { getFromMirror } from "../../operator/src/serve/delivery/index.ts";
import { createReconciler, type Reconciler } from "../../operator/src/serve/reconcile/index.ts";
import { adsIdentityFiles, buildBootstrap, checkExtension } from "../../operator/src/xds/index.ts";
import { changesOf } from "../e2e/support/control-plane.ts";
import { envoyBinary } from "../support/envoy.ts";
import { foreignAuthorities, opensslAuthority, secretDataOf } from "../support/foreign-authorities.ts";
import { freePort } from "../support/free-port.ts";
import { send } from "../support/http-client.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { testProgram } from "../support/test-programs.ts";
import { placed } from "../support/translation.ts";
import { until } from "../support/wait.ts";

const proxy = "infra/gw";
const serverName = "gatewright.gatewright-system.svc";
const gateway = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec: {controllerName: gatewright.dev/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: infra}
spec:
  gatewayClassName: gatewright
  listeners: [{name: web, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: gw}]
  rules:
  - matches: [{path: {value: /moved}}]
    filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]
  - matches: [{path: {value: /closed}}]
    filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: closed}}]
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: closed, namespace: infra}
spec: {rbac: {action: DENY, policies: [{name: everybody}]}}
`;

type Operator = {
  readonly identity: OperatorIdentity;
  readonly ads: AdsServer;
  readonly logs: LogService;
  readonly reconciler: Reconciler;
  readonly port: number;
  readonly close: () => Promise<void>;
};

async function startOperator(port = 0, listenerPort = 0, authority?: SecretData): Promise<Operator> {
  const api = createFakeApiServer();
  if (authority)
    api.put("/api/v1/namespaces/gatewright-system/secrets/gatewright-ca", { metadata: {}, data: authority });
  const identity = await createIdentity({
    api,
    logger: silentLogger,
    namespace: "gatewright-system",
    secretName: "gatewright-ca",
    serverNames: [serverName],
  });
  const logs = createLogService();
  const ads = createAdsServer({
    logger: silentLogger,
    authorize: authorizeProxy,
    methods: { ...logs.methods, ...peerViewHandlers(() => true) },
    findFile: async () => undefined,
  });
  const reconciler: Reconciler = createReconciler({
    logger: silentLogger,
    settings: {
      controllerName: "gatewright.dev/gateway-controller",
      rootNamespace: "gatewright-system",
      observation: { logsToOperator: true },
    },
    checkExtension,
    publisher: ads,
  });
  reconciler.place(proxy, { ...placed("127.0.0.1"), bind: () => ({ address: "127.0.0.1", port: listenerPort }) });
  reconciler.apply(changesOf(gateway));
  reconciler.synced();
  await reconciler.settled();
  return {
    identity,
    ads,
    logs,
    reconciler,
    port: await ads.listen(`127.0.0.1:${port}`, identity.credentials),
    close: async () => {
      await reconciler.close();
      await ads.close(0);
    },
  };
}

/** Like a kubelet, swaps all files atomically. */
async function mount(folder: string, data: SecretData): Promise<void> {
  const version = `..version-${Date.now()}-${Math.random()}`;
  await mkdir(join(folder, version), { recursive: true });
  for (const [name, value] of Object.entries(data)) {
    await writeFile(join(folder, version, name), Buffer.from(value, "base64"));
    await symlink(join("..data", name), join(folder, name)).catch(() => undefined);
  }
  await symlink(version, join(folder, "..new"));
  await rename(join(folder, "..new"), join(folder, "..data"));
}

describe("operator and proxy", function () {
  this.timeout(60_000);
  let folder: string;
  let envoy: ChildProcess | undefined;
  let operator: Operator | undefined;
  let probePort: number;

  beforeEach(async () => {
    folder = temporaryFolder("identity");
    probePort = await freePort();
  });
  afterEach(async () => {
    await stopEnvoy();
    await operator?.close();
    operator = undefined;
  });

  async function stopEnvoy(): Promise<void> {
    if (envoy?.exitCode === null && envoy.kill("SIGKILL")) await once(envoy, "exit");
    envoy = undefined;
  }

  async function startEnvoy(proof: SecretData, adsPort: number): Promise<void> {
    const secretFolder = join(folder, "secret");
    await mount(secretFolder, proof);
    const identity = { secretFolder, configFolder: folder, serverName };
    const files = {
      "bootstrap.json": buildBootstrap({
        nodeCluster: proxy,
        ads: { address: "127.0.0.1", port: adsPort },
        identity,
        admin: { path: join(folder, "admin.sock") },
        probePort,
      }),
      ...adsIdentityFiles(identity),
    };
    for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), JSON.stringify(content));
    const flags = ["--use-dynamic-base-id", "--concurrency", "1", "--log-level", "off", "--service-node", "pod-1"];
    envoy = spawn(await envoyBinary(), ["-c", join(folder, "bootstrap.json"), ...flags], { stdio: "ignore" });
  }

  const probe = (path: string): Promise<{ status: number; body: string }> =>
    new Promise((resolve, reject) => {
      request({ host: "127.0.0.1", port: probePort, path, agent: false }, (response) => {
        let body = "";
        response.setEncoding("utf8").on("data", (text: string) => (body += text));
        response.on("end", () => resolve({ status: response.statusCode ?? 0, body }));
      })
        .on("error", reject)
        .end();
    });

  const isReady = async () => (await probe("/ready").catch(() => undefined))?.status === 200;

  it("connect over mTLS, and expose only probes and metrics of the admin interface", async () => {
    operator = await startOperator(0, await freePort());
    await startEnvoy(await operator.identity.proxySecretData(proxy, undefined), operator.port);
    await until(isReady, 30_000);
    assert.equal(operator.ads.counters.streams.open, 1);
    const metrics = await probe("/stats/prometheus");
    assert.match(metrics.body, /^envoy_server_live\S* 1$/m);
    for (const path of ["/", "/config_dump", "/ready/", "/quitquitquit", "/stats"])
      assert.equal((await probe(path)).status, 404, path);
  });

  for (const [name, make] of Object.entries(foreignAuthorities))
    it(`connect with an admin's CA, and so do our other programs and Go: ${name}`, async () => {
      const goClient = await testProgram("tlsClient");
      operator = await startOperator(0, await freePort(), await make());
      const { identity, port } = operator;
      const proof = await identity.proxySecretData(proxy, undefined);
      assert.deepEqual(await identity.proxySecretData(proxy, proof), proof, "the certificate is kept");
      await startEnvoy(proof, port);
      await until(isReady, 30_000);

      const access = readOperatorAccess({
        adsName: serverName,
        adsHost: "127.0.0.1",
        adsPort: port,
        identityFolder: join(folder, "secret"),
      });
      assert.equal(await isPeerViewCurrent(access, identity), true, "another replica");
      assert.equal((await getFromMirror(access, "/none", AbortSignal.timeout(10_000))).status, 404);
      const ended = Promise.withResolvers<string>();
      const agent = connectToOperator(access, ended.resolve);
      agent.open("/none", () => undefined);
      assert.match(await ended.promise.finally(agent.close), /unknown method/);
      const files = { authorities: String(access.ca), certificate: String(access.cert), key: String(access.key) };
      const reply = await requestNodeCertificate({ host: "127.0.0.1", port, serverName }, files, {
        token: new Sensitive(""),
        publicKey: "",
      });
      const missingMethod = { kind: "unreachable", message: "unknown method /gatewright.v1.Nodes/Certify" };
      assert.deepEqual(reply, missingMethod, "a node gets as far as the missing method");
      // The API server verifies the webhook in this way.
      assert.equal((await promisify(execFile)(goClient, [identity.bundle(), serverName, String(port)])).stdout, "ok\n");
    });

  it("do not trust the siblings of an intermediate CA whose root is not in ca.crt", async () => {
    const issuer = opensslAuthority({ subject: "/CN=root" });
    const below = () => secretDataOf(opensslAuthority({ issuer }), { chain: [issuer] });
    const [own, other] = [below(), below()];
    const sibling = await startOperator(0, 0, other);
    const foreign = await sibling.identity.proxySecretData(proxy, undefined);
    await sibling.close();
    operator = await startOperator(0, 0, own);
    const { identity, ads, port } = operator;
    const chain = btoa(atob(foreign["tls.crt"] ?? "") + atob(other["tls.crt"] ?? ""));
    await startEnvoy({ ...foreign, "tls.crt": chain, "ca.crt": btoa(identity.bundle()) }, port);
    await until(() => ads.counters.failedHandshakes?.has("ClientCertificateUntrusted") === true, 30_000);
    assert.equal(ads.counters.streams.total, 0);
  });

  it("share failed requests for the dashboard, but only those of the proxy's own Gateway", async () => {
    const port = await freePort();
    operator = await startOperator(0, port);
    const { logs, reconciler, identity } = operator;
    const requests = receiveRequests(logs, reconciler.translation);
    const foreign = receiveRequests(
      {
        onRecords: (take) =>
          logs.onRecords((records, peer) =>
            take(
              records.map((each) => ({ ...each, table: "infra/other|80" })),
              peer,
            ),
          ),
      },
      reconciler.translation,
    );
    await startEnvoy(await identity.proxySecretData(proxy, undefined), operator.port);
    await until(isReady, 30_000);
    for (const path of ["/moved", "/closed?token=a", "/none"]) await send({ port, host: "a.io" }, path);
    await until(() => requests.items().some(({ status }) => status === 404), 30_000);
    assert.deepEqual(
      requests.items().map(({ url, route, client, refusedBy }) => [url, route, client, refusedBy?.[0]?.object?.name]),
      [
        ["http://a.io:80/closed", "infra/app/1/0", "127.0.0.1", "closed"],
        ["http://a.io:80/none", "", "127.0.0.1", undefined],
      ],
    );
    assert.deepEqual(foreign.items(), []);
  });

  it("do not connect if either has the wrong identity", async () => {
    operator = await startOperator();
    const { identity, ads, port } = operator;
    await startEnvoy(await identity.proxySecretData("infra/other", undefined), port);
    await until(() => ads.counters.streams.refused > 0, 30_000);
    assert.equal(await isReady(), false);
    await stopEnvoy();
    const total = ads.counters.streams.total;
    const stranger = await startOperator();
    const foreign = await stranger.identity.proxySecretData(proxy, undefined);
    await stranger.close();
    await startEnvoy(foreign, port);
    await until(
      async () =>
        /^envoy_cluster_ssl_fail_verify_error\{envoy_cluster_name="gatewright-ads"\} [1-9]/m.test(await adminStats()),
      30_000,
    );
    assert.equal(ads.counters.streams.total, total, "nothing was said to a proxy that does not believe the operator");
  });

  it("log and count a failed handshake with its cause", async () => {
    const dayMs = 86_400_000;
    let aheadMs = -100 * dayMs;
    const { logger, lines } = createRecorder();
    const now = () => Date.now() + aheadMs;
    const options = { logger: silentLogger, namespace: "a", secretName: "ca", serverNames: [serverName], now };
    const identityOf = () => createIdentity({ ...options, api: createFakeApiServer() });
    const [identity, stranger] = [await identityOf(), await identityOf()];
    const issue = (days: number, by = identity) => {
      aheadMs = days * dayMs;
      return by.proxySecretData(proxy, undefined);
    };
    const proofs = {
      ClientCertificateExpired: await issue(-31),
      ClientCertificateNotYetValid: await issue(1),
      ClientCertificateUntrusted: { ...(await issue(0, stranger)), "ca.crt": btoa(identity.bundle()) },
      ServerCertificateRejected: await issue(0, stranger),
    };
    await identity.renew(false);
    const ads = createAdsServer({ logger, authorize: authorizeProxy });
    await using started = new AsyncDisposableStack();
    started.defer(() => ads.close(0));
    const port = await ads.listen("127.0.0.1:0", identity.credentials);
    for (const [cause, proof] of Object.entries(proofs)) {
      await startEnvoy(proof, port);
      await until(() => (ads.counters.failedHandshakes?.get(cause) ?? 0) > 1, 30_000);
      await stopEnvoy();
    }
    assert.equal(lines("warn").length, 4, "each cause is logged once");
  });

  const adminStats = (): Promise<string> =>
    new Promise((resolve) => {
      request(
        { socketPath: join(folder, "admin.sock"), path: "/stats/prometheus?filter=gatewright-ads.ssl", agent: false },
        (response) => {
          let body = "";
          response.setEncoding("utf8").on("data", (text: string) => (body += text));
          response.on("end", () => resolve(body));
        },
      )
        .on("error", () => resolve(""))
        .end();
    });

  it("reconnect after all certificates were replaced, without a restart of the proxy", async () => {
    const listenerPort = await freePort();
    operator = await startOperator(0, listenerPort);
    const { port } = operator;
    await startEnvoy(await operator.identity.proxySecretData(proxy, undefined), port);
    await until(isReady, 30_000);
    await operator.close();
    operator = await startOperator(port, listenerPort);
    await mount(join(folder, "secret"), await operator.identity.proxySecretData(proxy, undefined));
    const { counters } = operator.ads;
    await until(() => counters.streams.open === 1, 30_000);
    assert.equal(await isReady(), true);
  });
});
