// A real registry, an operator and a real Envoy, which gets its modules from the mirror or by the agent.
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, type Target } from "../../support/http-client.ts";
import { classWithModules, moduleExtension, pullSecret } from "../../support/module-manifests.ts";
import { type ModuleProxy, type ModuleProxyOptions, startModuleProxy } from "../../support/module-proxy.ts";
import { buildModule, forArm64, sha256Of } from "../../support/native-module.ts";
import { pushImage, pushIndex, type TestImage } from "../../support/push-image.ts";
import { type Registry, startRegistry } from "../../support/registry.ts";
import { httpGateway, httpRoute, service } from "./manifests.ts";
import { type ModuleOperator, startModuleOperator } from "./module-operator.ts";

export const toBackend = "  rules: [{backendRefs: [{name: echo, port: 80}]}]";

/** Adds the hooks that start and stop everything to the current suite. */
export function useDeliveryRig(delivery: "Mirror" | "Agent", options: Parameters<typeof startModuleOperator>[1] = {}) {
  const hasAgent = delivery === "Agent";
  let registry: Registry;
  let folder: string;
  let operator: ModuleOperator;
  let proxy: ModuleProxy;
  let target: Target;
  const backends: Server[] = [];

  before(async () => {
    registry = await startRegistry();
    folder = temporaryFolder("delivery");
    operator = await startModuleOperator(folder, options);
    target = { port: await freePort(), host: "any.example" };
    await operator.apply(
      ...policy(),
      pullSecret(registry.dockerConfig),
      httpGateway(target.port),
      httpRoute("all", target.host, toBackend),
      await startBackend("first"),
    );
    proxy = await startProxy();
  });
  // Each test starts without an extension.
  beforeEach(() => reset());
  afterEach(function () {
    if (this.currentTest?.state === "failed")
      process.stderr.write([operator.status(), operator.log().slice(-2000), proxy.log().slice(-2000)].join("\n"));
  });
  after(async () => {
    if (registry === undefined) return;
    await proxy?.stop();
    await operator.close();
    await registry.remove();
    for (const backend of backends) backend.close().closeAllConnections();
    await rm(folder, { recursive: true });
  });

  const policy = (more: object = {}) =>
    classWithModules({
      delivery,
      maxSize: "8Mi",
      fetch: { allowedCIDRs: ["127.0.0.1"], caCertificates: registry.authority },
      ...more,
    });
  const greets = (greeting: string | undefined) =>
    eventually(target, "/", ({ status, headers }) => status === 200 && headers["x-greeting"] === greeting, {
      withinMs: 30_000,
    });
  const denies = () => eventually(target, "/", ({ status }) => status === 403, { withinMs: 30_000 });
  const reports = (pattern: RegExp) => until(() => pattern.test(operator.status()), 30_000);
  const use = (module: object) => operator.apply(moduleExtension(module));

  /** Puts a script into the module's stage, and returns the greeting of the first response that the script has marked. */
  async function greetingBesideScript() {
    const inlineCode = 'function envoy_on_response(handle) handle:headers():add("x-script", "yes") end';
    await operator.apply({ ...moduleExtension({}, "script"), spec: { lua: { inlineCode } } });
    const { headers } = await eventually(target, "/", (answer) => "x-script" in answer.headers, { withinMs: 30_000 });
    return headers["x-greeting"];
  }

  async function reset(): Promise<void> {
    await operator.removeExtension();
    await greets(undefined);
  }

  /** Returns a Service whose backend sends back each piece that it gets. */
  async function startBackend(name: string): Promise<string> {
    const server = createServer((request, response) => {
      response.setHeader("x-backend", name).flushHeaders();
      request.pipe(response);
    }).listen(0, "127.0.0.1");
    backends.push(server);
    await once(server, "listening");
    return service("echo", [server.address() as AddressInfo]);
  }

  async function startProxy(more: Partial<ModuleProxyOptions> = {}): Promise<ModuleProxy> {
    const cluster = "team-a/gw";
    return startModuleProxy({
      folder: join(folder, "pod"),
      cluster,
      adsPort: operator.port,
      identity: await operator.identityOf(cluster),
      hasAgent,
      workers: 2,
      ...more,
    });
  }

  async function restartProxy(): Promise<void> {
    await proxy.stop();
    proxy = await startProxy();
  }

  async function pushFile(tag: string, bytes: Buffer, image: Partial<TestImage> = {}) {
    await pushImage(registry, "team/hello", tag, { layers: [{ files: { "lib/libhello.so": bytes } }], ...image });
    return { url: `oci://${registry.host}/team/hello:${tag}`, sha256: sha256Of(bytes) };
  }

  /** Pushes a module that greets with its tag. */
  const push = async (tag: string, image?: Partial<TestImage>) =>
    pushFile(tag, (await buildModule("http", { GREETING: tag })).bytes, image);

  /** Pushes an index with these builds, by processor, in the layout of Built on Envoy. */
  async function pushBuilds(tag: string, builds: Readonly<Record<string, Buffer>>) {
    // One layer for each COPY of https://github.com/tetratelabs/built-on-envoy/blob/b911ffa/extensions/Dockerfile.rust
    // and composer/Dockerfile. The last is empty without a schema, and the library is not named after the image.
    const name = "built-on-envoy/extension-ip-restriction";
    const image = async (architecture: string, library: Buffer) => {
      const layers = [
        { files: { "libip-restriction.so": library } },
        { files: { "manifest.yaml": "name: ip-restriction\ntype: rust\nminEnvoyVersion: 1.38.0\n" } },
        { files: { "metadatas/waf/manifest.yaml": "minEnvoyVersion: 9.9.0\n" } },
        { files: {} },
      ];
      const annotations = { "io.tetratelabs.built-on-envoy.extension.artifact": "binary" };
      return {
        ...(await pushImage(registry, name, architecture, { architecture, layers, annotations })),
        platform: { os: "linux", architecture },
      };
    };
    const images = [];
    for (const [architecture, library] of Object.entries(builds)) images.push(await image(architecture, library));
    const { digest } = await pushIndex(registry, name, tag, images);
    return { url: `oci://${registry.host}/${name}:${tag}`, sha256: digest.slice("sha256:".length) };
  }

  /** Pushes builds for two processors, which greet with the tag. That for arm64 has only the header of such a file. */
  async function pushForBoth(tag: string) {
    const { bytes } = await buildModule("http", { GREETING: tag, ABI: "v0.1.0" });
    const module = await pushBuilds(tag, { arm64: forArm64(bytes), amd64: bytes });
    return { module, armHash: sha256Of(forArm64(bytes)), amdHash: sha256Of(bytes) };
  }

  return {
    hasAgent,
    get registry() {
      return registry;
    },
    get folder() {
      return folder;
    },
    get operator() {
      return operator;
    },
    get target() {
      return target;
    },
    get proxy() {
      return proxy;
    },
    set proxy(started) {
      proxy = started;
    },
    policy,
    greets,
    denies,
    reports,
    use,
    greetingBesideScript,
    reset,
    startBackend,
    startProxy,
    restartProxy,
    pushFile,
    push,
    pushBuilds,
    pushForBoth,
  };
}
