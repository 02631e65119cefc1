import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { runCli } from "../../../operator/src/commands/cli/index.ts";
import { extensionFilterNames } from "../../../operator/src/filters/index.ts";
import { validateConfig } from "../../../operator/src/serve/envoy/index.ts";
import { captureIo } from "../../support/capture-io.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { extension, extensionClass, greeting } from "../../support/extension-manifests.ts";
import { allowingClass, badTemplate, httpFilter, rules, stamp } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";

const used = (name: string, filter: Parameters<typeof httpFilter>[1]) =>
  joinDocuments(
    httpFilter(name, filter),
    httpRoute(name, `${name}.test`, rules({ filters: [filterRef(name)], backendRefs: [{ name: "one", port: 80 }] })),
  );
const good = joinDocuments(
  allowingClass(extensionFilterNames),
  httpGateway(80),
  service("one", [{ port: 3000 }]),
  used("good", stamp("x-a", "1")),
);
const bad = joinDocuments(
  good,
  used("first", badTemplate),
  used("between", stamp("x-a", "1")),
  used("second", badTemplate),
);

async function check(input: string, args: readonly string[], envoy?: string) {
  const io = captureIo(input);
  const code = await runCli(["check", ...args, "-"], {
    ...io,
    env: { GATEWRIGHT_ENVOY: envoy ?? (await envoyBinary()) },
  });
  return { code, out: io.written(), err: io.complaints() };
}

describe("gatewright check --envoy", function () {
  this.timeout(120_000);

  it("passes what Envoy accepts", async () =>
    assert.partialDeepStrictEqual(await check(good, ["--envoy"]), { code: 0, out: "" }));

  it("names each object that only Envoy rejects, with Envoy's reason", async () => {
    assert.equal((await check(bad, [])).code, 0);
    const { code, out } = await check(bad, ["--envoy"]);
    assert.equal(code, 1);
    assert.deepEqual(
      out
        .trim()
        .split("\n")
        .map(
          (line) =>
            /^standard input:\d+:\d+: error: (.*) spec: Envoy rejects it: transcoding_filter: .*\[envoy\]$/.exec(
              line,
            )?.[1] ?? line,
        ),
      ["HTTPFilter team-a/first", "HTTPFilter team-a/second"],
    );
  });

  // Envoy cannot validate shared statistics without a crash, and a log's folder exists only in the pod.
  for (const telemetry of [
    { routeMetrics: true },
    { backendResponseMetrics: false },
    { accessLog: { path: "/no/such/access.log" } },
  ])
    it(`reports Envoy's verdict for the setting ${JSON.stringify(telemetry)}`, async () => {
      const settings = extensionClass({ telemetry, extensionFilters: { allowed: extensionFilterNames } });
      const withSetting = (input: string) => input.replace(allowingClass(extensionFilterNames), settings);
      assert.match(withSetting(good), /telemetry/);
      assert.partialDeepStrictEqual(await check(withSetting(good), ["--envoy"]), { code: 0, out: "" });
      assert.match(
        (await check(withSetting(joinDocuments(good, used("first", badTemplate))), ["--envoy"])).out,
        /^[^\n]* HTTPFilter team-a\/first spec: Envoy rejects it: transcoding_filter: (?!.*Caught)[^\n]*\n$/,
      );
    });

  for (const [where, targetRefs] of Object.entries({
    "two Gateways": [],
    "a Service in the mesh": [{ kind: "Service", name: "cart" }],
  }))
    it(`names once a script for ${where} that fails to load`, async () => {
      const input = joinDocuments(
        extensionClass({ mesh: { enabled: true }, trafficExtensions: { luaNamespaces: ["team-a"] } }),
        httpGateway(80),
        httpGateway(81).replace("name: gw", "name: other"),
        "{apiVersion: v1, kind: Service, metadata: {name: cart, namespace: team-a}, spec: {ports: [{name: http, port: 80}]}}",
        extension("bad", { targetRefs, lua: { inlineCode: "error('no key')" } }, "team-a"),
        extension("good", { targetRefs, ...greeting("hello") }, "team-a"),
      );
      const { code, out } = await check(input, ["--envoy"]);
      assert.equal(code, 1, out);
      assert.match(out, /TrafficExtension team-a\/bad spec: Envoy rejects it: .*no key/);
      assert.equal(out.match(/: error: /g)?.length, 1, out);
    });

  it("takes Envoy's verdict although Envoy crashes after it", async () => {
    const logger = {
      name: "stats",
      typed_config: {
        "@type": "type.googleapis.com/envoy.extensions.access_loggers.stats.v3.Config",
        stats_scope: { prefix: "a", sharing_name: "a" },
      },
    };
    const listener = (name: string) => ({
      name,
      address: { socket_address: { address: "127.0.0.1", port_value: 80 } },
      filter_chains: [{}],
      access_log: [logger],
    });
    const verdictOn = async (...names: readonly string[]) =>
      validateConfig(await envoyBinary(), { static_resources: { listeners: names.map(listener) } });
    assert.equal(await verdictOn("one"), undefined);
    assert.match((await verdictOn("one", "two")) ?? "", /^(?!.*Caught).*duplicate address/s);
  });

  it("agrees with Envoy's own validation of what translate prints", async () => {
    const io = captureIo(joinDocuments(extensionClass({ telemetry: { routeMetrics: true } }), httpGateway(80)));
    assert.equal(await runCli(["translate", "-o", "json", "-"], io), 0, io.complaints());
    assert.match(io.written(), /stats_scope/);
    await promisify(execFile)(await envoyBinary(), [
      "--mode",
      "validate",
      "--config-yaml",
      JSON.stringify(JSON.parse(io.written())),
    ]);
  });

  it("exits with 2 if there is no Envoy", async () => {
    const { code, err } = await check(good, ["--envoy"], "/no/such/envoy");
    assert.equal(code, 2);
    assert.match(err, /GATEWRIGHT_ENVOY cannot be used/);
  });
});
