// A signature policy from the MeshConfig to a real Envoy. cosign's forms are in test/feature/module-signatures.test.ts.
import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { mkdtemp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parse } from "yaml";
import { runCli } from "../../../operator/src/commands/cli/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import { captureIo } from "../../support/capture-io.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type Target } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { classWithModules, moduleExtension, pullSecret } from "../../support/module-manifests.ts";
import { type ModuleProxy, startModuleProxy } from "../../support/module-proxy.ts";
import { buildModule } from "../../support/native-module.ts";
import { needProgram } from "../../support/needs.ts";
import { type Registry, startRegistry } from "../../support/registry.ts";
import { buildWasmPlugin } from "../../support/wasm-plugin.ts";
import { httpGateway, httpRoute, service } from "../support/manifests.ts";
import { type ModuleOperator, startModuleOperator } from "../support/module-operator.ts";

const makeKey = () =>
  generateKeyPairSync("ec", {
    namedCurve: "P-256",
    publicKeyEncoding: { type: "spki", format: "pem" },
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
  });
type Key = ReturnType<typeof makeKey>;
const [ours, theirs] = [makeKey(), makeKey()];
const withinMs = 120_000;

for (const delivery of ["Mirror", "Agent"] as const)
  describe(`Signed modules with delivery ${delivery}`, function () {
    this.timeout(300_000);
    let registry: Registry;
    const folder = temporaryFolder("signed");
    let operator: ModuleOperator;
    let proxy: ModuleProxy | undefined;
    let backend: Awaited<ReturnType<typeof startHttpServer>>;
    let target: Target;

    before(async () => {
      needProgram("cc");
      registry = await startRegistry();
      await writeFile(join(folder, "config.json"), registry.dockerConfig);
      backend = await startHttpServer((_, response) => response.end());
      operator = await startModuleOperator(folder);
      target = { port: await freePort(), host: "any.example" };
      await operator.apply(
        pullSecret(registry.dockerConfig),
        httpGateway(target.port),
        httpRoute("all", target.host, "  rules: [{backendRefs: [{name: echo, port: 80}]}]"),
        service("echo", [backend]),
      );
      await trust();
      await replacePod();
    });
    afterEach(function () {
      if (this.currentTest?.state === "failed")
        process.stderr.write([operator.status(), operator.log().slice(-2000), proxy?.log().slice(-2000)].join("\n"));
    });
    after(async () => {
      if (registry === undefined) return;
      await proxy?.stop();
      await operator.close();
      await registry.remove();
      backend.close();
    });

    async function replacePod(): Promise<void> {
      await proxy?.stop();
      const cluster = "team-a/gw";
      const pod = { folder: await mkdtemp(join(folder, "pod-")), cluster, hasAgent: delivery === "Agent" };
      proxy = await startModuleProxy({ ...pod, adsPort: operator.port, identity: await operator.identityOf(cluster) });
    }

    /** Without keys there is no policy. */
    function trust(...keys: readonly Key[]): Promise<void> {
      const fetch = { allowedCIDRs: ["127.0.0.1"], caCertificates: registry.authority };
      const signatures = keys.length > 0 && { signatures: { publicKeys: keys.map(({ publicKey }) => publicKey) } };
      return operator.apply(...classWithModules({ delivery, fetch, ...signatures }));
    }

    /** Returns the spec of its extension. */
    async function push(image: string, name: string, bytes: Buffer, key?: Key) {
      await writeFile(join(folder, name), bytes);
      const io = captureIo("", { DOCKER_CONFIG: folder, KEY: key?.privateKey });
      const flags = ["--insecure", "--envoy-version=1.40", ...(key ? ["--key=env://KEY"] : [])];
      const code = await runCli(["module", "push", `${registry.host}/${image}`, join(folder, name), ...flags], io);
      assert.equal(code, 0, io.complaints());
      return parse(io.written()).spec;
    }

    /** Pushes a module that greets with its tag, and names it in the extension. */
    async function ship(tag: string, key?: Key): Promise<void> {
      const { bytes } = await buildModule("http", { GREETING: tag });
      const { url, sha256 } = (await push(`hello:${tag}`, "libhello.so", bytes, key)).dynamicModule;
      await operator.apply(moduleExtension({ url, sha256 }));
    }

    const greets = (greeting: string) =>
      eventually(target, "/", ({ headers }) => headers["x-greeting"] === greeting, { withinMs });
    const denies = () => eventually(target, "/", ({ status }) => status === 403, { withinMs });
    const reports = (pattern: RegExp) => until(() => pattern.test(operator.status()), withinMs);

    it("stops an unsigned module when the policy arrives, and runs a signed one", async () => {
      await ship("bare");
      await greets("bare");
      await trust(ours);
      await reports(/Programmed=False SignatureMissing: .*has no signature.*traffic is denied/);
      await denies();
      await ship("signed", ours);
      await greets("signed");
      await reports(/Programmed=True/);
    });

    it("keeps the last good build when one is refused, also in a new pod", async () => {
      await ship("foreign", theirs);
      await reports(/Programmed=False SignatureInvalid: .*one of publicKeys; the previous code keeps running/);
      assert.equal((await send(target, "/")).headers["x-greeting"], "signed");
      await replacePod();
      await greets("signed");
    });

    it("runs the refused build once its key is added, and stops it when the key is removed", async () => {
      await trust(ours, theirs);
      await greets("foreign");
      await trust(ours);
      await reports(/Programmed=False SignatureInvalid/);
      await eventually(target, "/", ({ headers }) => headers["x-greeting"] !== "foreign", { withinMs });
    });

    it("runs a file of the operator's disk with the signature beside it", async () => {
      const { bytes, sha256 } = await buildModule("http", { GREETING: "file" });
      const file = join(folder, "libfile.so");
      await writeFile(file, bytes);
      await writeFile(`${file}.sig`, sign("sha256", bytes, ours.privateKey).toString("base64"));
      await operator.apply(moduleExtension({ url: pathToFileURL(file).href, sha256, imagePullSecret: undefined }));
      await greets("file");
    });

    // A new agent pulls the moved tag itself, and has no earlier build.
    if (delivery === "Agent")
      it("keeps a plugin whose tag has moved to an unsigned build, also in a new pod", async () => {
        const bytes = await buildWasmPlugin();
        const use = (generation: number) => {
          const { metadata, ...extension } = moduleExtension({});
          const wasm = { url: `${registry.host}/plugin:latest`, imagePullSecret: "pull", pluginConfig: { generation } };
          return operator.apply({ ...extension, metadata: { ...metadata, generation }, spec: { wasm } });
        };
        const runsFirst = () =>
          eventually(target, "/", ({ headers }) => headers["x-plugin-config"] === '{"generation":1}', { withinMs });
        await push("plugin:latest", "plugin.wasm", bytes, ours);
        await use(1);
        await runsFirst();
        // A plugin without functions, which no Envoy could run.
        await push("plugin:latest", "plugin.wasm", bytes.subarray(0, 8));
        await use(2);
        await reports(/Programmed=False SignatureMissing: .*the previous code keeps running/);
        await replacePod();
        await runsFirst();
      });

    if (delivery === "Mirror")
      it("holds an earlier operator's record to the policy, while the registry refuses", async () => {
        await ship("recorded", ours);
        await greets("recorded");
        await reports(/Programmed=True/);
        await operator.apply(pullSecret("{}"));
        operator = await startModuleOperator(await mkdtemp(join(folder, "next-")), {}, operator);
        await reports(/Unauthorized: .*Envoys that have the code keep running it/);
        await greets("recorded");
        await trust(theirs);
        await denies();
      });
  });
