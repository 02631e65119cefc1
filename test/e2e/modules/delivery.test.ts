// From a TrafficExtension and a real registry to a real Envoy, by the mirror and by the agent.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";
import { until } from "../../support/wait.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send, startLoad } from "../../support/http-client.ts";
import { manifest } from "../../support/manifest.ts";
import { moduleExtension, pullSecret } from "../../support/module-manifests.ts";
import { buildModule, buildUnlinkable, forArm64 } from "../../support/native-module.ts";
import { pushImage } from "../../support/push-image.ts";
import { buildWasmPlugin } from "../../support/wasm-plugin.ts";
import { toBackend, useDeliveryRig } from "../support/delivery-rig.ts";
import { httpGateway, httpRoute } from "../support/manifests.ts";

const builtFor = (version: string) => ({ annotations: { "io.envoyproxy.envoy.version": version } });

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
  return manifest("EnvoyFilter", { name: "override", namespace: "gatewright-system" }, { spec: { configPatches } });
}

for (const delivery of ["Mirror", "Agent"] as const)
  describe(`Modules with delivery ${delivery}`, function () {
    this.timeout(90_000);
    const rig = useDeliveryRig(delivery);
    const { hasAgent, policy, greets, denies, reports, use, startProxy, restartProxy, pushFile, push, pushForBoth } =
      rig;

    // That is Envoy's default limit for a download. With an agent, it reads a file.
    if (!hasAgent)
      it("delivers a module of more than 32 MiB", async () => {
        const { bytes } = await buildModule("http", { GREETING: "large" });
        await rig.operator.apply(...policy({ maxSize: "40Mi" }));
        try {
          await use(await pushFile("large", Buffer.concat([bytes, Buffer.alloc(32 * 2 ** 20)])));
          await greets("large");
        } finally {
          await rig.operator.apply(...policy());
        }
      });

    it("reloads under load, and resets no open HTTP/2 stream", async () => {
      await use(await push("zero"));
      await greets("zero");
      const load = startLoad(rig.target, "/");
      const session = connect(`http://127.0.0.1:${rig.target.port}`);
      let goaways = 0;
      session.on("goaway", () => goaways++);
      const streams = [];
      try {
        for (const name of ["one", "two", "three", "four"]) {
          await use(await push(name));
          // Envoy's workers switch one after the other, so the test asks the one that has this connection.
          for (let count = 0; count < 10;) {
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
      const stats = await rig.proxy.admin("/stats?filter=downstream_(rq_rx_reset|rq_tx_reset)");
      assert.match(stats, /: 0/);
      assert.doesNotMatch(stats, /: [1-9]/);
      await reports(/Programmed=True/);
      await reports(/ModuleCompatible=True/);
    });

    /** A new module reaches Envoy before the routes with its override. */
    async function addWithOverride(module: object, greeting: string): Promise<void> {
      await rig.operator.apply(overriding("hello"), moduleExtension(module));
      await greets(greeting);
      await eventually(rig.target, "/", ({ headers }) => headers["x-greeting-config"] === '{"of":"route"}');
      await reports(/Programmed=True/);
    }

    it("keeps a route's override in every response while the module reloads", async () => {
      await addWithOverride(await push("r0"), "r0");
      const seen = new Set<unknown>();
      try {
        for (const name of ["r1", "r2", "r3"]) {
          await use(await push(name));
          for (let greeting: unknown; greeting !== name;) {
            const { headers } = await send(rig.target, "/");
            seen.add(headers["x-greeting-config"]);
            greeting = headers["x-greeting"];
          }
        }
        if (!hasAgent) {
          // Routes change while Envoy cannot download the next build.
          const stuck = await push("stuck");
          rig.operator.withheld.add(stuck.sha256);
          await use(stuck);
          await until(() => rig.proxy.log().includes(stuck.sha256), 30_000);
          await rig.operator.apply(httpRoute("meanwhile", "meanwhile.example", toBackend));
          const { headers } = await eventually(
            { ...rig.target, host: "meanwhile.example" },
            "/",
            ({ status }) => status === 200,
          );
          assert.deepEqual([headers["x-greeting"], headers["x-greeting-config"]], ["r3", '{"of":"route"}']);
          rig.operator.withheld.clear();
          await greets("stuck");
        }
        // The very first response of a new Envoy has it too.
        await restartProxy();
        const first = await eventually(rig.target, "/", () => true);
        assert.deepEqual([first.status, first.headers["x-greeting-config"]], [200, '{"of":"route"}']);
        assert.deepEqual([...seen], ['{"of":"route"}']);
      } finally {
        await rig.operator.apply(overriding());
      }
    });

    /** Waits for a response, and fails if a module answers one without its override before. */
    const overriddenUntil = (accept: (answer: Answer) => boolean) =>
      eventually(
        rig.target,
        "/",
        (answer) => {
          const { "x-greeting": greeting, "x-greeting-config": config } = answer.headers;
          return accept(answer) || (answer.status !== 403 && greeting !== undefined && config !== '{"of":"route"}');
        },
        { withinMs: 30_000 },
      ).then((answer) => assert.ok(accept(answer), JSON.stringify(answer.headers)));

    it("keeps the last good build with its override in place of one that only its trial could load", async () => {
      const good = await push("good");
      await addWithOverride(good, "good");
      try {
        for (const fault of ["UNKNOWN_IMPORT", "NO_INIT"]) {
          await use(await pushFile(fault, (await buildModule("faulty", { [fault]: "" })).bytes));
          const isReported = () =>
            /Programmed=False Rejected.*dynamic module.*previous code keeps/.test(rig.operator.status());
          await overriddenUntil(({ status }) => status !== 200 || isReported());
          assert.partialDeepStrictEqual((await send(rig.target, "/")).headers, {
            "x-greeting": "good",
            "x-greeting-config": '{"of":"route"}',
          });
          await use(good);
          await overriddenUntil(({ headers }) => headers["x-greeting-config"] === '{"of":"route"}');
          await reports(/Programmed=True/);
        }
        assert.doesNotMatch(rig.operator.log(), /EnvoyFilter/);
      } finally {
        await rig.operator.apply(overriding());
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
      assert.equal((await send(rig.target, "/")).headers["x-greeting"], "linked");
    });

    it("shows Envoy and the logs no credentials", async () => {
      const module = await push("private");
      await use(module);
      await greets("private");
      const dump = await rig.proxy.admin("/config_dump");
      assert.equal(dump.includes(join(rig.folder, "pod/modules", `${module.sha256}.so`)), hasAgent);
      assert.ok(!dump.includes(rig.registry.host));
      assert.doesNotMatch(dump + rig.operator.log() + rig.proxy.log(), /open-sesame/);
    });

    it("applies a new filterConfig without asking the registry", async () => {
      const module = await push("configured");
      await use(module);
      await greets("configured");
      // Each pull starts at the tag. Builds of earlier tests may still be fetched.
      const pulls = () =>
        rig.registry.requests().filter((request) => JSON.stringify(request).includes("configured")).length;
      const earlier = pulls();
      assert.ok(earlier > 0);
      await use({ ...module, filterConfig: { a: 1 } });
      await eventually(rig.target, "/", ({ headers }) => headers["x-greeting-config"] === '{"a":1}');
      assert.equal(pulls(), earlier);
    });

    it("loads an image in the layout of Built on Envoy, pinned by its index", async () => {
      const { module } = await pushForBoth("composer");
      await use(module);
      await greets("composer");
    });

    describe("in a class whose usual processor is not Envoy's", () => {
      beforeEach(() => rig.operator.apply(...policy({ architecture: "arm64" })));
      afterEach(() => rig.operator.apply(...policy(), overriding()));

      it("gives Envoy its own build, also from its first response and as the last good one with its override", async () => {
        const { armHash, module } = await pushForBoth("own");
        await rig.operator.apply(overriding("hello"), moduleExtension(module));
        await greets("own");
        await reports(/ModuleCompatible=True Compatible: Envoy 1\.40 on amd64/);
        assert.ok(rig.operator.log().includes(armHash));
        await restartProxy();
        const expected = { "x-greeting": "own", "x-greeting-config": '{"of":"route"}' };
        assert.partialDeepStrictEqual(
          (await eventually(rig.target, "/", () => true, { withinMs: 30_000 })).headers,
          expected,
        );
        const { bytes } = await buildModule("faulty", { NO_INIT: "" });
        await use(await rig.pushBuilds("unloadable", { arm64: forArm64(bytes), amd64: bytes }));
        await reports(/Programmed=False Rejected.*on amd64.*previous code keeps/);
        assert.partialDeepStrictEqual((await send(rig.target, "/")).headers, expected);
      });

      it("applies the fail strategy if the image has no build for Envoy, and says so", async () => {
        const module = await rig.pushBuilds("arm-only", { arm64: forArm64((await buildModule()).bytes) });
        await use(module);
        await reports(
          /Programmed=False IncompatiblePlatform: team-a\/gw \(Envoy 1\.40 on amd64\): .* no build for linux\/amd64, only for linux\/arm64; traffic is denied/,
        );
        await denies();
        await use({ ...module, failStrategy: "FAIL_OPEN" });
        await greets(undefined);
      });

      it("says how to pin all builds if the hash is that of one", async () => {
        const { module, armHash } = await pushForBoth("pinned");
        await use({ ...module, sha256: armHash });
        await reports(new RegExp(`ChecksumMismatch.*on amd64.*use the digest of the index, ${module.sha256}`));
      });
    });

    it("runs and reloads a network module", async () => {
      for (const name of ["net1", "net2"]) {
        await use({
          ...(await pushFile(name, (await buildModule("network", { REPLY: name })).bytes)),
          type: "NETWORK",
        });
        await eventually(rig.target, "/", ({ headers }) => headers["x-network"] === name);
      }
    });

    it("runs a wasm plugin from an image", async () => {
      await pushImage(rig.registry, "plugin", "1", {
        layers: [{ files: { "plugin.wasm": await buildWasmPlugin() } }],
      });
      const wasm = { url: `${rig.registry.host}/plugin:1`, imagePullSecret: "pull", pluginConfig: { a: 1 } };
      await rig.operator.apply({ ...moduleExtension({}), spec: { wasm } });
      await eventually(rig.target, "/", ({ headers }) => headers["x-plugin-config"] === '{"a":1}', {
        withinMs: 60_000,
      });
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
      const second = { ...rig.target, port: await freePort() };
      await rig.operator.apply(
        `${httpGateway(rig.target.port)}\n  - {name: second, port: ${second.port}, protocol: HTTP}`,
      );
      await eventually(second, "/", ({ status }) => status === 200);
      await use({ ...module, filterName: "reject" });
      await reports(/Programmed=False.*Envoy/);
      await denies();
      await use(module);
      await greets("picky");
      assert.match(
        await rig.proxy.admin("/stats/prometheus"),
        /^envoy_dynamic_modules_config_init_error\S*reject\S* [1-9]/m,
      );
      const metrics = await (hasAgent ? rig.proxy.agentMetrics() : rig.operator.metrics());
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
      const host = `0.0.0.0:${await rig.registry.serveOpenly({})}`;
      const { url, sha256 } = await push("plain");
      const fetch = { allowedCIDRs: ["0.0.0.0"] };
      try {
        const module = { url: url.replace(rig.registry.host, host), sha256, imagePullSecret: undefined };
        await rig.operator.apply(...policy({ fetch }), moduleExtension(module));
        await reports(/Programmed=False Forbidden.*add 0\.0\.0\.0:\d+ to spec.modules.fetch.insecureHosts/);
        await denies();
        await rig.operator.apply(...policy({ fetch: { ...fetch, insecureHosts: [host] } }));
        await greets("plain");
      } finally {
        await rig.operator.apply(...policy());
      }
    });

    it("pulls again when the pull secret is corrected", async () => {
      await rig.operator.apply(
        pullSecret(rig.registry.dockerConfig.replace("sesame", "barley")),
        moduleExtension(await push("rotated")),
      );
      await reports(/Unauthorized/);
      await rig.operator.apply(pullSecret(rig.registry.dockerConfig));
      await greets("rotated");
    });

    it("gives a module only to those Envoys of a Gateway whose version can load it", async () => {
      const module = await push("envoy1.40", builtFor("1.39"));
      await use(module);
      await greets("envoy1.40");
      // Both Envoys listen on the same port.
      const newer = await startProxy({ folder: join(rig.folder, "newer"), reportedMinor: 41 });
      try {
        await reports(/ModuleCompatible=False IncompatibleVersion.*the proxy runs 1\.41/);
        await denies();
        await greets("envoy1.40");
        assert.ok(!(await newer.admin("/config_dump")).includes(module.sha256));
        // Another image vouches for the same file on the newer version.
        await pushFile("envoy1.41", (await buildModule("http", { GREETING: "envoy1.40" })).bytes, builtFor("1.41"));
        await use({ ...module, url: module.url.replace(/1\.40$/, "{ENVOY_VERSION}") });
        await rig.proxy.stop();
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
