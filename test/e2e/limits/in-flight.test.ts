// What one namespace's requests can take of a real Envoy: docs/reference/budgets.md
import assert from "node:assert/strict";
import type { ServerResponse } from "node:http";
import { poll } from "../../support/wait.ts";
import { send } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { manifest } from "../../explain/support/tables.ts";
import { type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";
import { atPath, httpFilter, rules } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpRoute, joinDocuments, service } from "../support/manifests.ts";

const to = (name: string, ...filters: readonly object[]) => ({
  ...atPath(`/${name}`),
  filters,
  backendRefs: [{ name, port: 80 }],
});

const policy = `
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: {name: roomy, namespace: team-a}
spec: {targetRefs: [{name: roomy}], bufferSize: 64Mi}`;

/** Rules without a buffer, and with a smaller one, to the backend of `/whole`. */
const besideWhole = [
  { ...to("whole"), ...atPath("/beside") },
  { ...to("whole", filterRef("half")), ...atPath("/half"), retry: { attempts: 1, codes: [502] } },
];

/** Another team's rules with large buffers: by its own script, and by the policy of the Service. */
const guest = [
  manifest("ReferenceGrant", "team-a/guest", {
    from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "team-b" }],
    to: [{ group: "", kind: "Service" }],
  }),
  manifest("HTTPFilter", "team-b/scan", { lua: { bufferSize: "64Mi", inlineCode: "function envoy_on_request() end" } }),
  manifest("HTTPRoute", "team-b/guest", {
    parentRefs: [{ name: "gw", namespace: "team-a" }],
    hostnames: ["app.example"],
    rules: [
      {
        ...atPath("/guest"),
        filters: [filterRef("scan")],
        backendRefs: [{ name: "plain", namespace: "team-a", port: 80 }],
      },
      {
        ...atPath("/guest-roomy"),
        retry: { attempts: 1 },
        backendRefs: [{ name: "roomy", namespace: "team-a", port: 80 }],
      },
    ],
  }),
];

const brotli = { "@type": "type.googleapis.com/envoy.extensions.compression.brotli.compressor.v3.Brotli", quality: 11 };

describe("the requests of one namespace", function () {
  this.timeout(90_000);
  let gateway: ExtendedGateway;
  let slow: HttpServer;
  const held: ServerResponse[] = [];
  const budget = (namespaceBudget: object) =>
    gateway.configure({
      namespaceBudget,
      trafficExtensions: { luaNamespaces: ["team-b"] },
      extensionFilters: { alsoAllowed: ["envoy.filters.http.buffer"] },
    });

  before(async () => {
    gateway = await startExtendedGateway({ workers: 2 });
    await budget({ bufferedBytes: "0" });
    slow = await startHttpServer((_, response) => void held.push(response));
    const rewrite = { type: "URLRewrite", urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath: "/" } } };
    const twice = { ...to("back", rewrite), ...atPath("/twice") };
    await gateway.apply(
      policy,
      ...["roomy", "whole", "plain"].map((name) => service(name, [slow])),
      service("back", [gateway.second]),
      httpFilter("whole", ["buffer", "BufferPerRoute", { buffer: { maxRequestBytes: 2 ** 25 } }]),
      httpFilter("brotli", ["compressor", "Compressor", { compressorLibrary: { name: "br", typedConfig: brotli } }]),
      httpRoute(
        "more",
        "app.example",
        rules(to("roomy"), to("whole", filterRef("whole")), to("plain", filterRef("brotli")), to("back"), twice),
      ),
    );
    await gateway.when(({ echo }) => echo?.path === "/", "/twice");
  });
  after(() => {
    slow.close();
    return gateway.close();
  });

  /**
   * How many of ten requests reach the backend at a time, while another backend answers. Undefined unless the others get
   * 503: a status can be written before Envoy has the rule, and `/` then takes the requests.
   */
  async function admitted(path: string): Promise<number | undefined> {
    const statuses: number[] = [];
    const all = Array.from({ length: 10 }, async () => statuses.push((await send(gateway.target, path)).status));
    await poll("all requests", async () => held.length + statuses.length === all.length || undefined);
    const count = statuses.every((status) => status === 503) ? held.length : undefined;
    assert.equal((await send(gateway.target, "/")).status, 200);
    for (const response of held.splice(0)) response.end();
    await Promise.all(all);
    return count;
  }
  const admits = (path: string, count: number) =>
    poll(`${count} at ${path}`, async () => (await admitted(path)) === count || undefined);
  const says = (kind: string, name: string, words: RegExp) =>
    gateway.product.statusWhen(kind, "team-a", name, (file) => words.test(JSON.stringify(file)));

  it("end after five rounds through the Gateway, and may pass it twice", async () => {
    assert.equal((await send(gateway.target, "/back")).status, 508);
    assert.equal((await send(gateway.target, "/twice")).echo?.headers["cdn-loop"], "gatewright-round");
    assert.equal((await send(gateway.target, "/")).echo?.headers["cdn-loop"], undefined);
  });

  it("are compressed with limited effort", async () => {
    await says("HTTPFilter", "brotli", /compresses with quality 9/);
    const { body } = await send(gateway.admin, "/config_dump?resource=dynamic_route_configs");
    assert.deepEqual([...new Set(body.match(/"quality": \d+/g))], ['"quality": 9']);
  });

  it("have only a warning for large buffers without a budget", async () => {
    await admits("/roomy", 10);
    await says("ServicePolicy", "roomy", /can buffer 64 MiB, so 4 at a time .* 512 MiB; the class sets no budget/);
  });

  it("share the budget of bytes among the backends with large buffers", async () => {
    await budget({ bufferedBytes: "256Mi" });
    for (const [path, count] of Object.entries({ "/roomy": 2, "/whole": 4, "/plain": 10 })) await admits(path, count);
    await says(
      "HTTPFilter",
      "whole",
      /Service team-a\/whole can buffer 32 MiB, so 4 at a time .* 256 MiB; further requests get 503/,
    );
  });

  it("share the budget of requests among all five backends", async () => {
    await budget({ requests: 15 });
    for (const path of ["/roomy", "/plain"]) await admits(path, 3);
  });

  it("count against the budget of bytes only with their own rule's buffer", async () => {
    await budget({ bufferedBytes: "192Mi" });
    await gateway.product.write(
      "beside.yaml",
      joinDocuments(
        httpFilter("half", ["buffer", "BufferPerRoute", { buffer: { maxRequestBytes: 2 ** 24 } }]),
        httpRoute("beside", "app.example", rules(...besideWhole)),
      ),
    );
    await gateway.product.statusWhen("HTTPFilter", "team-a", "half", (file) =>
      JSON.stringify(file).includes("4 at a time"),
    );
    for (const [path, count] of Object.entries({ "/whole": 2, "/half": 4, "/beside": 10 })) await admits(path, count);
  });

  it("are not limited by the buffers of another namespace's rules", async () => {
    await budget({ bufferedBytes: "384Mi" });
    await gateway.product.write("guest.yaml", joinDocuments(...guest));
    await gateway.product.statusWhen("HTTPFilter", "team-b", "scan", (file) =>
      JSON.stringify(file).includes("3 at a time"),
    );
    for (const [path, count] of Object.entries({ "/guest": 3, "/guest-roomy": 3, "/roomy": 2, "/plain": 10 }))
      await admits(path, count);
  });

  it("gain nothing against a circuit breaker by further sizes of buffers", async () => {
    const spec = { targetRefs: [{ name: "whole" }], circuitBreaker: { maxRequests: 6 } };
    await gateway.product.write("breaker.yaml", manifest("ServicePolicy", "team-a/whole", spec));
    for (const [path, count] of Object.entries({ "/beside": 6, "/whole": 3, "/half": 3 })) await admits(path, count);
  });
});
