// The manual's ways to keep a route out of traces, and to count requests by host, on a real Envoy.
import assert from "node:assert/strict";
import { poll } from "../../support/wait.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { manifestText } from "../../support/manifest.ts";
import { atPath, rules } from "../support/filters.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { recipe, textOf } from "../support/recipes.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const page = "reference/telemetry.md";
const backendRefs = [{ name: "app", port: 80 }];
const parent = "00-0af7651916cd43dd8448eb211c80319c-00f067aa0ba902b7";

for (const rate of [100, 30])
  describe(`telemetry by route, with ${rate} % of requests traced`, function () {
    this.timeout(120_000);
    let product: Standalone;
    let app: EchoBackend;
    let [port, admin] = [0, 0];

    before(async () => {
      [app, port, admin] = await Promise.all([startEchoBackend("app"), freePort(), freePort()]);
      const { untracedRoutes } = recipe(page, /`telemetry: ({untracedRoutes: .*?})`/);
      const telemetry = {
        routeMetrics: true,
        // As many as the list can have.
        untracedRoutes: [...Array.from({ length: 63 }, (_, index) => ({ name: `gone-${index}` })), ...untracedRoutes],
        tracing: {
          mode: "Enabled",
          provider: { backendRef: { name: "otel", port: 80 } },
          samplingRate: { numerator: rate },
          parentBasedSampling: { mode: "Enabled" },
        },
      };
      const all = joinDocuments(
        gatewayClass,
        `${httpGateway(port)}\n  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: own}}`,
        manifestText("MeshConfig", "own", { spec: { telemetry } }),
        service("app", [app]),
        service("otel", []),
        httpRoute(
          "shop",
          "shop.test",
          rules({ name: "health", ...atPath("/healthz"), backendRefs }, { name: "healthy-food", backendRefs }),
        ),
        textOf(page, /# Metrics by host\n.*?```yaml\n(.*?)```/s).replaceAll("namespace: demo", "namespace: team-a"),
      );
      product = await startStandalone({ args: ["--admin-port", String(admin)], files: { "all.yaml": all } });
      await eventually({ port, host: "shop.test" }, "/", ({ status }) => status === 200, { withinMs: 60_000 });
    });

    after(() => Promise.all([product?.close(), app?.close()]));

    /** How many of 100 requests are sampled. Envoy sends a span exactly if it tells the backend so. */
    async function sampled(path: string, headers: Readonly<Record<string, string>>): Promise<number> {
      let count = 0;
      for (let sent = 0; sent < 100; sent++) {
        const seen = (await send({ port, host: "shop.test" }, path, { headers })).echo?.headers ?? {};
        assert.equal(seen["tracestate"] ?? "", headers["traceparent"]?.startsWith(parent) ? headers["tracestate"] : "");
        assert.doesNotMatch(JSON.stringify(seen), /gatewright[-=]/);
        if (String(seen["traceparent"]).endsWith("-01")) count++;
      }
      return count;
    }

    it("starts no trace for an untraced rule, and the usual share for others, whatever a client sends", async () => {
      for (const headers of [{}, { tracestate: "gatewright=1" }, { tracestate: "gatewright=0", traceparent: "bad" }]) {
        assert.equal(await sampled("/healthz", headers), 0);
        const others = await sampled("/", headers);
        // Chance alone leaves this range less than once in a million runs.
        assert.ok(rate === 100 ? others === 100 : others > 6 && others < 58, `${others} of 100`);
      }
    });

    it("continues a caller's trace on any rule, with its tracestate", async () => {
      for (const path of ["/healthz", "/"]) {
        assert.equal(await sampled(path, { traceparent: `${parent}-01`, tracestate: "a=1" }), 100);
        assert.equal(await sampled(path, { traceparent: `${parent}-00`, tracestate: "a=1" }), 0);
      }
    });

    it("warns of an untraced route that does not exist", () =>
      product.statusWhen("MeshConfig", "team-a", "own", (object) =>
        /untracedRoutes\[0\]: has no effect: there is no route team-a\/gone-0/.test(JSON.stringify(object)),
      ));

    it("counts the requests of each host", async () => {
      for (const name of ["a", "b", "b"]) await send({ port, host: `${name}.example.com` }, "/");
      await poll(
        "the counters",
        async () => {
          const { body } = await send({ port: admin, host: "localhost" }, "/stats/prometheus");
          const series = body.matchAll(/^envoy_gatewright_requests{.*route="team-a\/(\w\.example\.com)\/.*} (\d+)$/gm);
          const counts = [...series].map(([, name, count]) => `${name} ${count}`);
          return counts.toSorted().join() === "a.example.com 1,b.example.com 2" || undefined;
        },
        30_000,
      );
    });
  });
