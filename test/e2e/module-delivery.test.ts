// From a TrafficExtension and a real registry to a real Envoy, by the mirror and by the agent.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import { type ClientHttp2Session, connect } from "node:http2";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "../../operator/src/serve/ads/testing/until.ts";
import { makeCertificate } from "../support/certificates.ts";
import { freePort } from "../support/free-port.ts";
import { type Answer, eventually, send, startLoad, type Target } from "../support/http-client.ts";
import { classWithModules, moduleExtension, pullSecret } from "../support/module-manifests.ts";
import { type ModuleProxy, type ModuleProxyOptions, startModuleProxy } from "../support/module-proxy.ts";
import { buildModule, buildUnlinkable, forArm64, sha256Of } from "../support/native-module.ts";
import { pushImage, pushIndex, type TestImage } from "../support/push-image.ts";
import { hasRegistry, type Registry, startRegistry } from "../support/registry.ts";
import { buildWasmPlugin } from "../support/wasm-plugin.ts";
import { httpGateway, httpRoute, service } from "./support/manifests.ts";
import { type ModuleOperator, startModuleOperator } from "./support/module-operator.ts";

const builtFor = (version: string) => ({ annotations: { "io.envoyproxy.envoy.version": version } });
const toBackend = "  rules: [{backendRefs: [{name: echo, port: 80}]}]";

/** Gives all routes the configuration `{"of":"route"}` for these extensions. */
function overriding(...extensions: readonly string[]) {
  const perRoute = {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.dynamic_modules.v3.DynamicModuleFilterPerRoute",
    filter_name: "hello",
    filter_config: { "@type": "type.googleapis.com/google.protobuf.Struct", value: { of: "route" } },
  };
  const configPatches = extensions.map((name) => ({
    applyTo: "HTTP_ROUTE",
    patch: {
      operation: "MERGE",
      value: {
        typed_per_filter_config: { [`extensions.istio.io/trafficextension/gatewright-system.${name}`]: perRoute },
      },
    },
  }));
  return {
    apiVersion: "networking.istio.io/v1alpha3",
    kind: "EnvoyFilter",
    metadata: { name: "override", namespace: "gatewright-system" },
    spec: { configPatches },
  };
}

for (const delivery of ["Mirror", "Agent"] as const)
  describe(`Modules with delivery ${delivery}`, function () {
    this.timeout(90_000);
    const hasAgent = delivery === "Agent";
    let registry: Registry;
    let folder: string;
    let operator: ModuleOperator;
    let proxy: ModuleProxy;
    let target: Target;
    const backends: Server[] = [];

    before(async function () {
      if (!hasRegistry()) this.skip();
      registry = await startRegistry();
      folder = await mkdtemp(join(tmpdir(), "gatewright-delivery-"));
      operator = await startModuleOperator(folder);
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

    /** Pushes an index for two processors, in the layout of Built on Envoy. */
    async function pushForBoth(tag: string) {
      const { bytes } = await buildModule("http", { GREETING: tag, ABI: "v0.1.0" });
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
      const { digest } = await pushIndex(registry, name, tag, [
        await image("arm64", forArm64(bytes)),
        await image("amd64", bytes),
      ]);
      return {
        module: { url: `oci://${registry.host}/${name}:${tag}`, sha256: digest.slice("sha256:".length) },
        armHash: sha256Of(forArm64(bytes)),
      };
    }

    it("reloads under load, and resets no open HTTP/2 stream", async () => {
      await use(await push("zero"));
      await greets("zero");
      const load = startLoad(target, "/");
      const session = connect(`http://127.0.0.1:${target.port}`);
      let goaways = 0;
      session.on("goaway", () => goaways++);
      const streams = [];
      try {
        for (const name of ["one", "two", "three", "four"]) {
          await use(await push(name));
          // Envoy's workers switch one after the other, so the test asks the one that has this connection.
          for (let count = 0; count < 10; ) {
            const stream = await openStream(session);
            if (stream.greeting === name) count++;
            else assert.notEqual(stream.greeting, "undefined");
            if (count > 0) streams.push(stream);
            else await stream.finish("");
          }
        }
        for (const stream of streams) assert.equal(await stream.finish("to the end"), "begin to the end");
        assert.deepEqual([streams.length, goaways], [40, 0]);
      } finally {
        session.close();
        assert.deepEqual([...(await load.stop()).keys()], ["200"]);
      }
      const stats = await proxy.admin("/stats?filter=downstream_(rq_rx_reset|rq_tx_reset)");
      assert.match(stats, /: 0/);
      assert.doesNotMatch(stats, /: [1-9]/);
      await reports(/Programmed=True/);
      await reports(/ModuleCompatible=True/);
    });

    it("keeps a route's override in every response while the module reloads", async () => {
      await operator.apply(overriding("hello"), moduleExtension(await push("r0")));
      await greets("r0");
      const seen = new Set<unknown>();
      try {
        for (const name of ["r1", "r2", "r3"]) {
          await use(await push(name));
          for (let greeting: unknown; greeting !== name; ) {
            const { headers } = await send(target, "/");
            seen.add(headers["x-greeting-config"]);
            greeting = headers["x-greeting"];
          }
        }
        if (!hasAgent) {
          // Routes change while Envoy cannot download the next build.
          const stuck = await push("stuck");
          operator.withheld.add(stuck.sha256);
          await use(stuck);
          await until(() => proxy.log().includes(stuck.sha256), 30_000);
          await operator.apply(httpRoute("meanwhile", "meanwhile.example", toBackend));
          const { headers } = await eventually(
            { ...target, host: "meanwhile.example" },
            "/",
            ({ status }) => status === 200,
          );
          assert.deepEqual([headers["x-greeting"], headers["x-greeting-config"]], ["r3", '{"of":"route"}']);
          operator.withheld.clear();
          await greets("stuck");
        }
        // The very first response of a new Envoy has it too.
        await restartProxy();
        const first = await eventually(target, "/", () => true);
        assert.deepEqual([first.status, first.headers["x-greeting-config"]], [200, '{"of":"route"}']);
        assert.deepEqual([...seen], ['{"of":"route"}']);
      } finally {
        await operator.apply(overriding());
      }
    });

    /** Waits for a response, and fails if a module answers one without its override before. */
    const overriddenUntil = (accept: (answer: Answer) => boolean) =>
      eventually(
        target,
        "/",
        (answer) => {
          const { "x-greeting": greeting, "x-greeting-config": config } = answer.headers;
          return accept(answer) || (answer.status !== 403 && greeting !== undefined && config !== '{"of":"route"}');
        },
        { withinMs: 30_000 },
      ).then((answer) => assert.ok(accept(answer), JSON.stringify(answer.headers)));

    it("keeps the last good build with its override in place of one that only its trial could load", async () => {
      const good = await push("good");
      await operator.apply(overriding("hello"), moduleExtension(good));
      await greets("good");
      try {
        for (const fault of ["UNKNOWN_IMPORT", "NO_INIT"]) {
          await use(await pushFile(fault, (await buildModule("faulty", { [fault]: "" })).bytes));
          const isReported = () =>
            /Programmed=False Rejected.*dynamic module.*previous code keeps/.test(operator.status());
          await overriddenUntil(({ status }) => status !== 200 || isReported());
          assert.partialDeepStrictEqual((await send(target, "/")).headers, {
            "x-greeting": "good",
            "x-greeting-config": '{"of":"route"}',
          });
          await use(good);
          await overriddenUntil(({ headers }) => headers["x-greeting-config"] === '{"of":"route"}');
          await reports(/Programmed=True/);
        }
        assert.doesNotMatch(operator.log(), /EnvoyFilter/);
      } finally {
        await operator.apply(overriding());
      }
    });

    it("names what Envoy's image lacks for a build, and keeps the previous one or applies the fail strategy", async () => {
      await use(await pushFile("library", await buildUnlinkable("library")));
      await reports(/Programmed=False MissingLibrary.*the module needs libq\.so\.6, which .*traffic is denied/);
      await denies();
      await use(await push("linked"));
      await greets("linked");
      await use(await pushFile("glibc", await buildUnlinkable("glibc")));
      await reports(
        /Programmed=False MissingLibrary.*needs GLIBC_9\.[\d.]+ of libc\.so\.6.*previous code keeps running/,
      );
      assert.equal((await send(target, "/")).headers["x-greeting"], "linked");
    });

    it("denies requests while the download of a new guard is stuck, and does not say Programmed", async () => {
      const stuck = await push("never");
      if (hasAgent) {
        // Only the operator keeps the file.
        await use(stuck);
        await greets("never");
        await reset();
        await rm(join(folder, "pod/modules", `${stuck.sha256}.so`));
      }
      operator.withheld.add(stuck.sha256);
      if (hasAgent) await registry.stop();
      try {
        const guard = moduleExtension(stuck);
        await operator.apply({ ...guard, spec: { ...guard.spec, phase: "AUTHZ" } });
        const isProgrammed = () => operator.status().includes("Programmed=True");
        await eventually(target, "/", ({ status }) => status === 403 || isProgrammed(), { withinMs: 30_000 });
        await reports(/Programmed=False (FetchFailed|NotFound).*traffic is denied/);
      } finally {
        operator.withheld.clear();
        if (hasAgent) await registry.start();
      }
    });

    it("shows Envoy and the logs no credentials", async () => {
      const module = await push("private");
      await use(module);
      await greets("private");
      const dump = await proxy.admin("/config_dump");
      assert.equal(dump.includes(join(folder, "pod/modules", `${module.sha256}.so`)), hasAgent);
      assert.ok(!dump.includes(registry.host));
      assert.doesNotMatch(dump + operator.log() + proxy.log(), /open-sesame/);
    });

    it("applies a new filterConfig without asking the registry", async () => {
      const module = await push("configured");
      await use(module);
      await greets("configured");
      // Each pull starts at the tag. Builds of earlier tests may still be fetched.
      const pulls = () =>
        registry.requests().filter((request) => JSON.stringify(request).includes("configured")).length;
      const earlier = pulls();
      assert.ok(earlier > 0);
      await use({ ...module, filterConfig: { a: 1 } });
      await eventually(target, "/", ({ headers }) => headers["x-greeting-config"] === '{"a":1}');
      assert.equal(pulls(), earlier);
    });

    it("loads an image in the layout of Built on Envoy, pinned by its index", async () => {
      const { armHash, module } = await pushForBoth("composer");
      await use(module);
      await greets("composer");
      if (!hasAgent) return;
      // The agent picks the build for its own machine, whichever one the operator has verified.
      await operator.apply(...policy({ architecture: "arm64" }));
      await until(() => operator.log().includes(armHash));
      await restartProxy();
      await greets("composer");
      await operator.apply(...policy());
    });

    it("runs and reloads a network module", async () => {
      for (const name of ["net1", "net2"]) {
        await use({
          ...(await pushFile(name, (await buildModule("network", { REPLY: name })).bytes)),
          type: "NETWORK",
        });
        await eventually(target, "/", ({ headers }) => headers["x-network"] === name);
      }
    });

    it("runs a wasm plugin from an image", async () => {
      await pushImage(registry, "plugin", "1", {
        layers: [{ files: { "plugin.wasm": await buildWasmPlugin(folder) } }],
      });
      const wasm = { url: `${registry.host}/plugin:1`, imagePullSecret: "pull", pluginConfig: { a: 1 } };
      await operator.apply({ ...moduleExtension({}), spec: { wasm } });
      await eventually(target, "/", ({ headers }) => headers["x-plugin-config"] === '{"a":1}', { withinMs: 60_000 });
    }).timeout(240_000);

    it("applies the fail strategy to bad modules, and names the reason", async () => {
      const { bytes } = await buildModule();
      const cases = [
        [/ChecksumMismatch.*not 0{64}/, { ...(await pushFile("hash", bytes)), sha256: "0".repeat(64) }],
        [/IncompatiblePlatform.*arm64/, await pushFile("arm", forArm64(bytes))],
        [
          /ModuleCompatible=False IncompatibleVersion.*1\.38 to 1\.39, but the proxy runs 1\.40/,
          await pushFile("old", bytes, builtFor("1.38")),
        ],
        [/InvalidModule/, await pushFile("broken", bytes.subarray(0, 200))],
        [/TooLarge/, await pushFile("bomb", Buffer.alloc(2 ** 24))],
      ] as const;
      for (const [reason, module] of cases) {
        await use(module);
        await reports(reason);
        await denies();
        await use({ ...module, failStrategy: "FAIL_OPEN" });
        await greets(undefined);
      }
    });

    it("reports a module that Envoy rejects, recovers, and counts both in metrics", async () => {
      const module = await push("picky");
      // With two listeners, two resources have the module.
      const second = { ...target, port: await freePort() };
      await operator.apply(`${httpGateway(target.port)}\n  - {name: second, port: ${second.port}, protocol: HTTP}`);
      await eventually(second, "/", ({ status }) => status === 200);
      await use({ ...module, filterName: "reject" });
      await reports(/Programmed=False.*Envoy/);
      await denies();
      await use(module);
      await greets("picky");
      assert.match(
        await proxy.admin("/stats/prometheus"),
        /^envoy_dynamic_modules_config_init_error\S*reject\S* [1-9]/m,
      );
      const metrics = await (hasAgent ? proxy.agentMetrics() : operator.metrics());
      for (const name of [
        "cache_entries",
        'cache_lookups_total{hit="false"}',
        'fetches_total{result="Success"}',
        "fetch_seconds_total",
        'conversions_total{result="success"}',
      ])
        assert.match(metrics, new RegExp(`^gatewright_module_${name} [0.]*[1-9]`, "m"));
    });

    it("pulls from a registry without TLS only when insecureHosts has it", async () => {
      // This address leads to loopback without being named so.
      const host = `0.0.0.0:${await registry.serveOpenly({})}`;
      const { url, sha256 } = await push("plain");
      const fetch = { allowedCIDRs: ["0.0.0.0"] };
      try {
        const module = { url: url.replace(registry.host, host), sha256, imagePullSecret: undefined };
        await operator.apply(...policy({ fetch }), moduleExtension(module));
        await reports(/Programmed=False Forbidden.*add 0\.0\.0\.0:\d+ to spec.modules.fetch.insecureHosts/);
        await denies();
        await operator.apply(...policy({ fetch: { ...fetch, insecureHosts: [host] } }));
        await greets("plain");
      } finally {
        await operator.apply(...policy());
      }
    });

    it("pulls again when the pull secret is corrected", async () => {
      await operator.apply(
        pullSecret(registry.dockerConfig.replace("sesame", "barley")),
        moduleExtension(await push("rotated")),
      );
      await reports(/Unauthorized/);
      await operator.apply(pullSecret(registry.dockerConfig));
      await greets("rotated");
    });

    it("updates routes, endpoints and certificates while the registry is down, and loads the module when it is back", async () => {
      const module = await push("late");
      await registry.stop();
      try {
        const port = await freePort();
        const listener = `\n  - {name: tls, port: ${port}, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}`;
        for (const host of ["before.example", "failed.example", "pending.example"]) {
          if (host === "pending.example") await use({ ...module, failStrategy: "FAIL_OPEN" });
          if (host === "failed.example") {
            await use({ ...module, url: `file://${folder}/none.so`, failStrategy: "FAIL_OPEN" });
            await reports(/NotFound/);
          }
          const { certificate, privateKey } = makeCertificate({ dnsNames: [host] });
          const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
          const secret = {
            apiVersion: "v1",
            kind: "Secret",
            type: "kubernetes.io/tls",
            metadata: { name: "tls", namespace: "team-a" },
            data,
          };
          await operator.apply(
            secret,
            httpGateway(target.port) + listener,
            httpRoute("new", host, toBackend),
            await startBackend(host),
          );
          await eventually(
            { port, host, tls: { ca: certificate } },
            "/",
            ({ headers }) => headers["x-backend"] === host,
          );
        }
      } finally {
        await registry.start();
      }
      await greets("late");
    });

    it("restarts from the cache while the registry is down, and keeps the old code until the new one arrives", async () => {
      const next = await push("next");
      await use(await push("cached"));
      await greets("cached");
      await registry.stop();
      try {
        await restartProxy();
        await greets("cached");
        await use(next);
        assert.equal((await send(target, "/")).headers["x-greeting"], "cached");
      } finally {
        await registry.start();
      }
      await greets("next");
    });

    it("fetches a module again if its cached file was replaced", async () => {
      const module = await push("true");
      await use(module);
      await greets("true");
      await proxy.stop();
      const forged = await buildModule("http", { GREETING: "forged" });
      await writeFile(join(folder, hasAgent ? "pod/modules" : "cache", `${module.sha256}.so`), forged.bytes);
      proxy = await startProxy();
      assert.equal((await eventually(target, "/", ({ status }) => status === 200)).headers["x-greeting"], "true");
    });

    it("gives a new pod the operator's copy while the registry is down", async () => {
      await use(await push("copied"));
      await greets("copied");
      await Promise.all([registry.stop(), proxy.stop()]);
      try {
        await rm(join(folder, "pod"), { recursive: true });
        proxy = await startProxy();
        const { status, headers } = await eventually(target, "/", () => true, { withinMs: 30_000 });
        assert.deepEqual([status, headers["x-greeting"]], [200, "copied"]);
        assert.match(operator.status(), /Programmed=True/);
      } finally {
        await registry.start();
      }
    });

    if (hasAgent)
      it("keeps old code, or denies requests in a new Envoy, while the operator's copy is for another processor", async () => {
        await operator.apply(...policy({ architecture: "arm64" }));
        const { module: cold } = await pushForBoth("cold");
        await use(cold);
        await greets("cold");
        await use((await pushForBoth("warm")).module);
        await greets("warm");
        await reports(/Programmed=True/);
        // The agent fetches replaced builds too, and must have finished.
        const { sha256 } = await buildModule("http", { GREETING: "cold", ABI: "v0.1.0" });
        await until(() => existsSync(join(folder, `pod/modules/${sha256}.so`)), 30_000);
        await registry.stop();
        try {
          await rm(join(folder, "pod/modules"), { recursive: true, maxRetries: 5 });
          await use(cold);
          await reports(/Programmed=False FetchFailed.*previous code keeps running/);
          await greets("warm");
          // The stuck update must not hold back a new extension in its stage.
          assert.equal(await greetingBesideScript(), "warm");
          await operator.removeExtension("script");
          await restartProxy();
          await denies();
          await reports(/Programmed=False FetchFailed.*traffic is denied/);
        } finally {
          await registry.start();
        }
        await greets("cold");
        await reports(/Programmed=True/);
        await operator.apply(...policy());
      });

    if (hasAgent)
      it("keeps running code whose file is deleted and cannot be fetched, through an edit of its stage", async () => {
        await operator.apply(...policy({ architecture: "arm64" }));
        await use((await pushForBoth("loaded")).module);
        await greets("loaded");
        await registry.stop();
        try {
          await rm(join(folder, "pod/modules"), { recursive: true, maxRetries: 5 });
          assert.equal(await greetingBesideScript(), "loaded");
          await reports(/Programmed=False FetchFailed.*cannot be reached.*previous code keeps running/);
          await greets("loaded");
          await operator.removeExtension("script");
        } finally {
          await registry.start();
          await operator.apply(...policy());
        }
      });

    it("gives a module only to those Envoys of a Gateway whose version can load it", async () => {
      const module = await push("envoy1.40", builtFor("1.39"));
      await use(module);
      await greets("envoy1.40");
      // Both Envoys listen on the same port.
      const newer = await startProxy({ folder: join(folder, "newer"), reportedMinor: 41 });
      try {
        await reports(/ModuleCompatible=False IncompatibleVersion.*the proxy runs 1\.41/);
        await denies();
        await greets("envoy1.40");
        assert.ok(!(await newer.admin("/config_dump")).includes(module.sha256));
        // Another image vouches for the same file on the newer version.
        await pushFile("envoy1.41", (await buildModule("http", { GREETING: "envoy1.40" })).bytes, builtFor("1.41"));
        await use({ ...module, url: module.url.replace(/1\.40$/, "{ENVOY_VERSION}") });
        await proxy.stop();
        await greets("envoy1.40");
        await reports(/ModuleCompatible=True/);
      } finally {
        await newer.stop();
        await restartProxy();
      }
    });
  });

type OpenStream = {
  readonly greeting: string;
  /** Sends the rest, and gives all that came back. */
  readonly finish: (text: string) => Promise<string>;
};

async function openStream(session: ClientHttp2Session): Promise<OpenStream> {
  const stream = session.request({ ":method": "POST", ":path": "/", ":authority": "any.example" });
  let text = "";
  stream.setEncoding("utf8").on("data", (piece: string) => (text += piece));
  stream.write("begin ");
  const [headers] = await once(stream, "response");
  return {
    greeting: String(headers["x-greeting"]),
    finish: async (rest) => {
      const end = once(stream, "end");
      stream.end(rest);
      await end;
      return text;
    },
  };
}
