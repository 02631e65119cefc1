import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { type KindName, kinds } from "@gatewright/crd-types";
import { freePort } from "../../../test/support/free-port.ts";
import { manifest } from "../../../test/support/manifest.ts";
import { needProgram } from "../../../test/support/needs.ts";
import { checkMetrics } from "../../../test/support/promtool.ts";
import { makeCertificate } from "../../../test/support/certificates.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { until } from "../../../test/support/wait.ts";
import { createIdentity } from "../cluster/identity/index.ts";
import { infraKinds } from "../cluster/infra/index.ts";
import {
  createFakeApiServer,
  createRecorder,
  type HttpServer,
  startHttpServer,
} from "../cluster/kubernetes/testing/index.ts";
import { silentLogger } from "../core/lib/index.ts";
import { isStoredKind, storedKinds } from "../core/store/index.ts";
import { askForClusters } from "../serve/ads/testing/index.ts";
import { type OperatorEnd, type OperatorOptions, runOperator } from "./index.ts";

const namespace = "gatewright-system";
const allKinds: readonly KindName[] = [...Object.keys(storedKinds).filter(isStoredKind), "Pod"];

describe("runOperator()", () => {
  let folder: string;
  let server: HttpServer;
  let blocker: Server | undefined;
  let authority: Readonly<Record<string, string>>;

  beforeEach(async () => {
    folder = temporaryFolder("operator");
    server = await startHttpServer();
    for (const kind of allKinds) {
      const { group, version, plural, scope } = kinds[kind];
      server.serve({ group, versions: [version], kind, plural, namespaced: scope === "Namespaced" });
    }
    for (const { group, version, kind, plural } of infraKinds)
      if (allKinds.every((known) => known !== kind))
        server.serve({ group, versions: [version], kind, plural, namespaced: true });
    server.intercept(({ path }) => {
      if (path === "/version") return { status: 200, body: { gitVersion: "v1.37.2" } };
      if (path.endsWith("/secrets/gatewright-session-key"))
        return { status: 200, body: { data: { key: btoa("k".repeat(32)) } } };
      if (!path.endsWith("/secrets/gatewright-ca")) return undefined;
      const metadata = { name: "gatewright-ca", namespace, resourceVersion: "1" };
      return { status: 200, body: manifest("Secret", metadata, { data: authority }) };
    });
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["CA"], authority: true });
    const base64 = (text: string) => Buffer.from(text).toString("base64");
    authority = { "tls.crt": base64(certificate), "tls.key": base64(privateKey) };
  });
  afterEach(async () => {
    blocker?.close();
    blocker = undefined;
    await server.close();
  });

  async function start(more: Partial<OperatorOptions> = {}) {
    const kubeconfig = join(folder, "kubeconfig");
    await writeFile(
      kubeconfig,
      JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        clusters: [{ name: "test", cluster: { server: server.url } }],
        users: [{ name: "test", user: { token: "t" } }],
        contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
        "current-context": "test",
      }),
    );
    let end = () => {};
    const ended: Promise<OperatorEnd> = runOperator({
      version: "0.0.0",
      kubeconfig,
      namespace,
      defaultNamespace: namespace,
      controllerName: "gatewright.dev/gateway-controller",
      adsPort: 0,
      healthPort: 0,
      metricsPort: 0,
      leaderElection: false,
      identitySecret: "gatewright-ca",
      discoveryIntervalMs: 30_000,
      clusterTrustBundles: true,
      logger: silentLogger,
      env: {},
      onEndRequest: (listener) => {
        end = listener;
        return () => undefined;
      },
      ...more,
    });
    return { ended, end: () => end() };
  }

  async function takenPort(): Promise<number> {
    blocker = createServer().listen(0);
    await once(blocker, "listening");
    return (blocker.address() as AddressInfo).port;
  }

  for (const [option, name] of [
    ["--health-port", "healthPort"],
    ["--metrics-port", "metricsPort"],
    ["--ads-port", "adsPort"],
    ["--webhook-port", "webhookPort"],
  ] as const) {
    it(`ends and says so where ${option} is in use`, async () => {
      const { ended } = await start({ [name]: await takenPort() });
      const end = await ended;
      assert.equal(end.kind, "failed");
      assert.match(end.kind === "failed" ? end.message : "", new RegExp(`^${option}\\b.*EADDRINUSE`));
      await until(async () => server.watches() === 0);
    });
  }

  it("serves only the Envoys of the current generation, and only nodes with a certificate of their own", async () => {
    const [adsPort, { logger, lines }, api] = [await freePort(), createRecorder(), createFakeApiServer()];
    const started = Promise.withResolvers<void>();
    const { ended, end } = await start({ adsPort, logger, onStarted: started.resolve });
    api.put(`/api/v1/namespaces/${namespace}/secrets/ca`, { data: authority });
    const identity = await createIdentity({
      api,
      logger: silentLogger,
      namespace,
      secretName: "ca",
      serverNames: ["a.test"],
    });
    const connectAs = async (key: string, cluster: string) =>
      askForClusters(`localhost:${adsPort}`, await identity.proxySecretData(key, undefined), { id: cluster, cluster });
    try {
      await started.promise;
      const refused = [
        ...["", "@fixed-chains", "@shared-entries", "@next"].map(
          (suffix) => ["a/gw", suffix, /another generation/] as const,
        ),
        ["nodes", "@shared-entries", /needs a certificate of its own/],
      ] as const;
      for (const [key, suffix, words] of refused) {
        const wire = await connectAs(key, key + suffix);
        assert.match((await wire.ended).details, words);
        wire.close();
      }
      assert.equal(lines("warn").filter((line) => line.includes("rejected an xDS client")).length, refused.length);
      const current = await connectAs("a/gw", "a/gw@table-lists");
      await until(() => lines("info").some((line) => line.includes("Envoy connected"))).finally(() => current.close());
    } finally {
      end();
      await ended;
    }
  });

  it("is ready when all has been read and proxies are served, leads, and ends when it is asked to", async () => {
    needProgram("promtool");
    const [healthPort, metricsPort] = [await freePort(), await freePort()];
    let starts = 0;
    const { ended, end } = await start({ healthPort, metricsPort, onStarted: () => starts++ });
    const get = async (port: number, path: string) => {
      const response = await fetch(`http://127.0.0.1:${port}${path}`).catch(() => undefined);
      return { status: response?.status, text: (await response?.text()) ?? "" };
    };
    await until(async () => (await get(healthPort, "/readyz")).status === 200);
    await until(async () => starts === 1);
    const { text } = await get(metricsPort, "/metrics");
    assert.match(text, /^gatewright_leader 1$/m);
    // prom-client has gauges whose names end in _total.
    assert.deepEqual(
      checkMetrics(text).filter((remark) => !remark.startsWith("nodejs_active_")),
      [],
    );
    end();
    assert.deepEqual(await ended, { kind: "ended" });
    await until(async () => server.watches() === 0);
  });

  it("stays live but unready, and writes nothing, until it has the consent that an upgrade needs", async function () {
    this.timeout(30_000);
    const status = { conditions: [{ type: "Accepted", status: "True" }] };
    const spec = { controllerName: "gatewright.dev/gateway-controller" };
    server.put("gatewayclasses", { metadata: { name: "old" }, spec, status });
    const listeners = [{ name: "http", port: 80, protocol: "HTTP" }];
    server.put("gateways", {
      metadata: { namespace: "shop", name: "web" },
      spec: { gatewayClassName: "old", listeners },
      status: { ...status, listeners: [] },
    });
    const [healthPort, adsPort] = [await freePort(), await freePort()];
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) };
    const { ended, end } = await start({ healthPort, adsPort, logger });
    const probe = async (path: string) => (await fetch(`http://127.0.0.1:${healthPort}${path}`)).status;
    try {
      await until(() => warnings.some((each) => each.includes("kubectl annotate gatewayclass old ")));
      assert.deepEqual(await Promise.all(["/healthz", "/startedz", "/readyz"].map(probe)), [200, 200, 503]);
      await assert.rejects(once(connect(adsPort, "127.0.0.1"), "connect"), { code: "ECONNREFUSED" });
      assert.deepEqual([...new Set(server.requests.map(({ method }) => method))], ["GET"]);
      const annotations = { "gatewright.dev/defaults": "0.8" };
      server.put("gatewayclasses", { metadata: { name: "old", annotations }, spec, status });
      await until(async () => (await probe("/readyz")) === 200);
    } finally {
      end();
    }
    assert.deepEqual(await ended, { kind: "ended" });
  });

  it("takes a list that it may not read for no consent, and can be stopped meanwhile", async () => {
    server.intercept(({ path }) => (path.endsWith("/configmaps") ? { status: 403, body: {} } : undefined));
    const warn = (_: object, message: string) => (message.startsWith("ConfigMap cannot be read") ? end() : undefined);
    const { ended, end } = await start({ logger: { ...silentLogger, warn } });
    assert.deepEqual([await ended, server.watches()], [{ kind: "ended" }, 0]);
  });

  it("leaves no port open if it is asked to end while it opens them", async () => {
    const [webhookPort, dashboardPort] = [await freePort(), await freePort()];
    const info = (_: object, message: string) => (message === "serving proxies" ? end() : undefined);
    const { ended, end } = await start({ webhookPort, dashboardPort, logger: { ...silentLogger, info } });
    assert.deepEqual(await ended, { kind: "ended" });
    for (const port of [webhookPort, dashboardPort])
      await assert.rejects(once(connect(port, "127.0.0.1"), "connect"), { code: "ECONNREFUSED" });
  });

  it("logs that it waits for the API server, and can be stopped meanwhile", async () => {
    const healthPort = await freePort();
    server.intercept(() => ({ hang: true }));
    const { ended, end } = await start({ healthPort });
    await until(async () => {
      const response = await fetch(`http://127.0.0.1:${healthPort}/readyz`).catch(() => undefined);
      return (await response?.text())?.includes("[-] start: reaching the API server") ?? false;
    });
    end();
    assert.deepEqual(await ended, { kind: "ended" });
  });

  it("reports an invalid CA, and does not start without one", async () => {
    authority = {};
    const { ended } = await start();
    assert.deepEqual(await ended, {
      kind: "failed",
      message: `Secret ${namespace}/gatewright-ca cannot be used: it has no tls.crt; delete it to have a new one created`,
    });
  });
});
