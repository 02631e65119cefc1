// A node proves its name to the operator, tried with a real Envoy. test/cluster/mesh.test.ts does it with a real API server's tokens.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { credentials } from "@grpc/grpc-js";
import {
  createAuthority,
  createIdentity,
  type OperatorIdentity,
  validityFrom,
} from "../../operator/src/cluster/identity/index.ts";
import { createFakeApiServer, type FakeApiServer } from "../../operator/src/cluster/kubernetes/testing/index.ts";
import { nodeClusterOf, nodesConfiguration } from "../../operator/src/core/ir/index.ts";
import { fieldOf, Sensitive, silentLogger, textOf } from "../../operator/src/core/lib/index.ts";
import { createMeshKeyIssuer, type MeshKeyIssuer } from "../../operator/src/mesh/keys/index.ts";
import { requestNodeCertificate } from "../../operator/src/mesh/node-identity/request-certificate.ts";
import { keepNodeIdentity, type NodeIdentity } from "../../operator/src/mesh/node-identity/index.ts";
import { authorizeNode, certificateMethods } from "../../operator/src/mesh/node-identity/kubernetes/index.ts";
import { type AdsServer, createAdsServer } from "../../operator/src/serve/ads/index.ts";
import { typeTraits } from "../../operator/src/serve/ads/resource-types.ts";
import { createManualClock } from "../../operator/src/serve/ads/testing/index.ts";
import { decodeWireResponse, encodeRequest, Wire } from "../../operator/src/serve/ads/testing/wire.ts";
import { createReconciler } from "../../operator/src/serve/reconcile/index.ts";
import { adsIdentityFiles, buildBootstrap, checkExtension } from "../../operator/src/xds/index.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { poll } from "../support/wait.ts";
import { envoyBinary } from "../support/envoy.ts";
import { freePort } from "../support/free-port.ts";
import { enrol, mesh, pod as shopPod, service } from "../support/mtls-objects.ts";
import { controllerName, parseManifests, rootNamespace, toChange } from "../support/translation.ts";

const serverName = "gatewright.gatewright-system.svc";
const namespace = "gatewright-system-mesh";
const audience = "gatewright.dev/node";
const hourMs = 3_600_000;

const podOn = (nodeName: string, component = "node") => ({
  metadata: { labels: { "app.kubernetes.io/name": "gatewright", "app.kubernetes.io/component": component } },
  spec: { nodeName },
});

const publicKeyOf = (namedCurve: string): string =>
  generateKeyPairSync("ec", { namedCurve }).publicKey.export({ type: "spki", format: "pem" });

describe("a node's identity", function () {
  this.timeout(120_000);
  let api: FakeApiServer;
  let identity: OperatorIdentity;
  let keys: MeshKeyIssuer;
  let ads: AdsServer | undefined;
  let node: NodeIdentity | undefined;
  let envoy: ChildProcess | undefined;
  let [folder, port, aheadMs] = ["", 0, 0];
  /** The node's next check. */
  let due: (() => void) | undefined;
  /** What the API server says about each token. */
  const statuses = new Map<string, object>();
  const now = () => Date.now() + aheadMs;

  function tokenOf(pod: ReturnType<typeof podOn>, claims: { account?: string; uid?: string; audience?: string } = {}) {
    const name = `pod-${statuses.size}`;
    const { uid } = api.put(`/api/v1/namespaces/${namespace}/pods/${name}`, pod).metadata;
    const extra = {
      "authentication.kubernetes.io/pod-name": [name],
      "authentication.kubernetes.io/pod-uid": [claims.uid ?? uid],
    };
    const user = { username: `system:serviceaccount:${claims.account ?? `${namespace}:default`}`, extra };
    statuses.set(`token of ${name}`, { authenticated: true, audiences: [claims.audience ?? audience], user });
    return `token of ${name}`;
  }

  const newAuthority = (secretName: string) =>
    createIdentity({ api, logger: silentLogger, namespace: "root", secretName, serverNames: [serverName], now });

  async function startOperator(): Promise<void> {
    await ads?.close(0);
    ads = createAdsServer({
      logger: silentLogger,
      openSecrets: keys.open,
      authorize: (request) => authorizeNode(request, now()),
      methods: certificateMethods({ logger: silentLogger, api, identity, namespace }),
    });
    ads.publish(nodesConfiguration, []);
    await ads.listen(`127.0.0.1:${port}`, identity.credentials);
  }

  async function stopOperator(): Promise<void> {
    await ads?.close(0);
    ads = undefined;
  }

  async function filesOf(configuration: string) {
    const data = await identity.proxySecretData(configuration, undefined);
    const read = (name: string) => Buffer.from(data[name] ?? "", "base64").toString();
    return { authorities: read("ca.crt"), certificate: read("tls.crt"), key: read("tls.key") };
  }

  async function mountSecret(): Promise<void> {
    const { authorities, certificate, key } = await filesOf(nodesConfiguration);
    for (const [name, text] of Object.entries({ "ca.crt": authorities, "tls.crt": certificate, "tls.key": key }))
      await writeFile(join(folder, "secret", name), text);
  }

  async function startNode(token: string): Promise<NodeIdentity> {
    node?.close();
    due = undefined;
    await writeFile(join(folder, "token"), token);
    node = await keepNodeIdentity({
      operator: { host: "127.0.0.1", port, serverName },
      secretFolder: join(folder, "secret"),
      tokenFile: join(folder, "token"),
      folder,
      logger: silentLogger,
      clock: { after: (_, action) => ((due = action), () => undefined) },
      now,
    });
    return node;
  }

  async function check(): Promise<void> {
    const action = await poll("the node waits", async () => due);
    due = undefined;
    action();
    await poll("the node has checked", async () => due);
  }

  /** Without a node, it has the shared certificate. */
  async function startEnvoy(claimedName: string): Promise<void> {
    const own = node && { pairFile: node.pairFile };
    const files = { secretFolder: join(folder, "secret"), configFolder: folder, serverName, ...own };
    const bootstrap = buildBootstrap({
      nodeId: claimedName,
      nodeCluster: nodeClusterOf(nodesConfiguration),
      ads: { address: "127.0.0.1", port },
      identity: files,
      admin: { path: join(folder, "admin.sock") },
    });
    for (const [name, content] of Object.entries({ "bootstrap.json": bootstrap, ...adsIdentityFiles(files) }))
      await writeFile(join(folder, name), JSON.stringify(content));
    const flags = ["--use-dynamic-base-id", "--concurrency", "1", "--log-level", "off"];
    envoy = spawn(await envoyBinary(), ["-c", join(folder, "bootstrap.json"), ...flags], { stdio: "ignore" });
  }

  const connected = () => ads?.clients().map(({ nodeId }) => nodeId);
  const connectsAs = (name: string) => poll(`${name} connects`, async () => connected()?.includes(name) || undefined);
  const isRefused = () => poll("a refusal", async () => (ads?.counters.streams.refused ?? 0) > 0 || undefined);
  const stored = async () => new X509Certificate(await readFile(node?.pairFile ?? ""));

  beforeEach(async () => {
    [folder, port, aheadMs] = [temporaryFolder("node-identity"), await freePort(), 0];
    api = createFakeApiServer();
    api.intercept(({ path, body }) => {
      if (!path.endsWith("/tokenreviews")) return undefined;
      const spec = fieldOf(body, "spec");
      assert.deepEqual(fieldOf(spec, "audiences"), [audience]);
      const status = statuses.get(textOf(fieldOf(spec, "token"))) ?? { error: "invalid bearer token" };
      return textOf(fieldOf(spec, "token")) === "unreviewed"
        ? { status: 403, body: { kind: "Status", message: "tokenreviews is forbidden" } }
        : { status: 201, body: { status } };
    });
    identity = await newAuthority("ca");
    keys = createMeshKeyIssuer({ logger: silentLogger, clock: createManualClock() });
    await mkdir(join(folder, "secret"));
    await mountSecret();
    await startOperator();
  });

  afterEach(async () => {
    if (envoy?.exitCode === null && envoy.kill("SIGKILL")) await once(envoy, "exit");
    node?.close();
    [envoy, node] = [undefined, undefined];
    await stopOperator();
    await rm(folder, { recursive: true });
  });

  it("is the node of the token's pod, whatever Envoy claims, also with the longest name", async () => {
    const name = `${"long.".repeat(50)}est`;
    const { problem, pairFile } = await startNode(tokenOf(podOn(name)));
    assert.equal(problem(), undefined);
    assert.equal((await stat(pairFile)).mode & 0o077, 0);
    await startEnvoy("b");
    await connectsAs(name);
    assert.deepEqual(connected(), [name]);
  });

  /** Asks for secrets with the node's certificate, in the name of another. Returns those that it gets. */
  async function secretsGiven(claimedName: string, names: readonly string[]): Promise<readonly string[]> {
    const [authorities, pair] = [
      await readFile(join(folder, "secret", "ca.crt")),
      await readFile(node?.pairFile ?? ""),
    ];
    const security = credentials.createSsl(authorities, pair, pair, { checkServerIdentity: () => undefined });
    const [given, denied]: [string[], string[]] = [[], []];
    const request = {
      typeUrl: typeTraits.secret.typeUrl,
      subscribe: [],
      unsubscribe: [],
      initialVersions: new Map(),
      nonce: "",
      error: undefined,
    };
    const onData = (bytes: Buffer) => {
      const { resources, removed, nonce } = decodeWireResponse(bytes);
      given.push(...resources.map(({ name }) => name));
      denied.push(...removed);
      wire.call.write(encodeRequest({ ...request, nonce }, undefined));
    };
    const wire = new Wire(`localhost:${port}`, onData, security);
    wire.call.write(
      encodeRequest({ ...request, subscribe: names }, { id: claimedName, cluster: nodeClusterOf(nodesConfiguration) }),
    );
    await poll("all answers", async () => given.length + denied.length >= names.length || undefined).finally(() =>
      wire.close(),
    );
    return given.toSorted();
  }

  it("brings the keys of its own pods, and none of the node whose name it claims", async () => {
    const reconciler = createReconciler({
      logger: silentLogger,
      settings: { controllerName, rootNamespace },
      checkExtension,
    });
    keys.follow(reconciler);
    keys.signWith(await createAuthority(validityFrom(Date.now(), 7 * 24 * hourMs)));
    const objects = [
      mesh(),
      service("cart"),
      enrol("cart"),
      shopPod("web", "a", "10.1.0.1"),
      shopPod("cart", "b", "10.1.0.2"),
    ];
    reconciler.apply(objects.flatMap(parseManifests).map(toChange));
    reconciler.synced();
    await reconciler.settled();
    await reconciler.close();
    const names = ["sa/cart", "sa/web", "svc/cart"].map((path) => `spiffe://cluster.local/ns/shop/${path}`);
    await startNode(tokenOf(podOn("a")));
    assert.deepEqual(await secretsGiven("b", names), [names[1]]);
    await rm(node?.pairFile ?? "");
    await startNode(tokenOf(podOn("b")));
    assert.deepEqual(await secretsGiven("b", names), [names[0], names[2]]);
  });

  it("is not given for another token, key or client, and the refusal says why", async () => {
    const [shared, pod] = [await filesOf(nodesConfiguration), podOn("a")];
    const good = { files: shared, token: tokenOf(pod), publicKey: publicKeyOf("P-256") };
    const unbound = { username: `system:serviceaccount:${namespace}:default` };
    statuses.set("unbound", { authenticated: true, audiences: [audience], user: unbound });
    for (const [change, expected] of [
      [{}, /"issued"/],
      [{ token: "made up" }, /"refused".*not valid for the audience gatewright.dev\/node: invalid bearer token/],
      [{ token: tokenOf(pod, { audience: "api" }) }, /"refused".*not valid for the audience/],
      [{ token: tokenOf(pod, { account: "shop:default" }) }, /"refused".*that of system:serviceaccount:shop:default/],
      [{ token: tokenOf(pod, { account: `${namespace}-2:default` }) }, /"refused".*not of a ServiceAccount in/],
      [{ token: "unbound" }, /"refused".*not bound to a pod/],
      [{ token: tokenOf(pod, { uid: "another" }) }, /"refused".*is gone/],
      [{ token: tokenOf(podOn("a", "capture-test")) }, /"refused".*does not run the mesh/],
      [{ token: tokenOf(podOn("")) }, /"refused".*does not run the mesh/],
      [{ token: "unreviewed" }, /"refused".*cannot create a TokenReview.*forbidden/],
      [{ token: "" }, /"refused".*needs a token/],
      [{ token: "x".repeat(20_000) }, /"refused".*needs a token/],
      [{ publicKey: "text" }, /"refused".*P-256/],
      [{ publicKey: publicKeyOf("P-384") }, /"refused".*P-256/],
      [{ files: await filesOf("shop/edge") }, /"refused".*not issued for nodes/],
    ] as const) {
      const { files, token, publicKey } = { ...good, ...change };
      const operator = { host: "127.0.0.1", port, serverName };
      const reply = await requestNodeCertificate(operator, files, { token: new Sensitive(token), publicKey });
      assert.match(JSON.stringify(reply), expected);
    }
  });

  it("is needed for any configuration: the certificate that all nodes share speaks for none of them", async () => {
    await startEnvoy("b");
    await isRefused();
    assert.equal(ads?.counters.streams.total, 0);
  });

  it("reaches an Envoy that was refused, and keeps the node unready until then", async () => {
    const { problem } = await startNode("made up");
    assert.match(problem() ?? "", /^the node gets no certificate: the token is not valid/);
    await startEnvoy("a");
    await isRefused();
    await writeFile(join(folder, "token"), tokenOf(podOn("a")));
    await check();
    assert.equal(problem(), undefined);
    await connectsAs("a");
  });

  it("is renewed with a new key after a third of its day, and when the CA is replaced", async () => {
    await startNode(tokenOf(podOn("a")));
    const first = await stored();
    aheadMs = 7 * hourMs;
    await check();
    assert.equal((await stored()).serialNumber, first.serialNumber);
    aheadMs = 9 * hourMs;
    await check();
    assert.ok(!(await stored()).publicKey.equals(first.publicKey));
    aheadMs = 0;
    identity = await newAuthority("another");
    await Promise.all([startOperator(), mountSecret()]);
    await check();
    assert.equal((await stored()).issuer, new X509Certificate(identity.bundle()).subject);
  });

  it("ends a stream whose certificate has expired", async () => {
    await startNode(tokenOf(podOn("a")));
    await startEnvoy("a");
    await connectsAs("a");
    aheadMs = 25 * hourMs;
    ads?.reauthorize(nodesConfiguration);
    assert.deepEqual(connected(), []);
  });

  it("outlasts a restart without the operator, and an outage beyond its end leaves the node ready", async () => {
    const token = tokenOf(podOn("a"));
    await startNode(token);
    const first = await stored();
    await stopOperator();
    const { problem } = await startNode(token);
    assert.deepEqual([(await stored()).serialNumber, problem()], [first.serialNumber, undefined]);
    aheadMs = 25 * hourMs;
    await check();
    assert.equal(problem(), undefined);
    await startOperator();
    await check();
    assert.ok((await stored()).validToDate > first.validToDate);
  });

  it("is ready again once the mounted Secret can be read again", async () => {
    const { problem } = await startNode(tokenOf(podOn("a")));
    await rm(join(folder, "secret/ca.crt"));
    await check();
    assert.match(problem() ?? "", /ca\.crt/);
    await mountSecret();
    await check();
    assert.equal(problem(), undefined);
  });

  it("replaces a damaged file, and waits for an operator that is down", async () => {
    const token = tokenOf(podOn("a"));
    const { pairFile } = await startNode(token);
    await writeFile(pairFile, (await stored()).toString());
    await stopOperator();
    const { problem } = await startNode(token);
    assert.match(problem() ?? "", /^the operator cannot be reached/);
    await startOperator();
    await check();
    assert.deepEqual([(await stored()).subject, problem()], ["CN=node:a", undefined]);
  });
});
