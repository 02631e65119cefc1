// What `transform` does with bodies that its author did not expect. filter-catalogue.test.ts has its example.
import assert from "node:assert/strict";
import { buffer } from "node:stream/consumers";
import { ask as explain, tablesOf } from "../../explain/support/tables.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { allowingClass, atPath, httpFilter, rules, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const setting = (value: string) => ({
  headersMutations: [{ append: { header: { key: "x-name", value }, appendAction: "OVERWRITE_IF_EXISTS_OR_ADD" } }],
});
const filters = {
  request: { requestTransformation: setting("%REQUEST_BODY(name)%") },
  response: { responseTransformation: setting("%RESPONSE_BODY(name)%") },
};
const merging = {
  requestTransformation: { bodyTransformation: { action: "MERGE", bodyFormat: { jsonFormat: { a: "b" } } } },
};
const futile = {
  empty: [{ responseTransformation: {} }, /responseTransformation: needs headersMutations or bodyTransformation/],
  early: [{ requestTransformation: setting("%RESPONSE_BODY(name)%") }, /may not have %RESPONSE_BODY%/],
} as const;

describe("transform", function () {
  this.timeout(300_000);
  let gateway: Standalone;
  let backend: HttpServer;
  let port: number;
  let objects: string;
  let seen: Readonly<Record<string, unknown>> = {};

  const post = (path: string, name: string | number) => {
    seen = {};
    const headers = { "content-type": "application/json", connection: "keep-alive" };
    return send({ port, host: "a.example" }, path, { method: "POST", headers, body: JSON.stringify({ name }) });
  };

  before(async () => {
    port = await freePort();
    backend = await startHttpServer((request, response) => {
      seen = request.headers;
      buffer(request).then(
        (body) => response.setHeader("content-type", "application/json").end(body),
        () => response.destroy(),
      );
    });
    const backendRefs = [{ name: "app", port: 80 }];
    const all = Object.keys(filters).map((name) => ({
      ...atPath(`/${name}`),
      filters: [filterRef(name)],
      backendRefs,
    }));
    objects = joinDocuments(
      allowingClass(["envoy.filters.http.transform"]),
      `${httpGateway(port)}\n  - {name: whole, port: ${port}, protocol: HTTP, hostname: whole.example}`,
      typedFilter("merging", {
        targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "whole" }],
        filter: "envoy.filters.http.transform",
        typedConfig: {
          "@type": "type.googleapis.com/envoy.extensions.filters.http.transform.v3.TransformConfig",
          ...merging,
        },
      }),
      httpRoute(
        "whole",
        "whole.example",
        rules(
          { ...atPath("/gone"), backendRefs: [{ name: "gone", port: 80 }] },
          { ...atPath("/none") },
          { ...atPath("/moved"), filters: [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }] },
          { ...atPath("/app"), backendRefs },
        ),
      ),
      service("app", [backend]),
      ...Object.entries(filters).map(([name, config]) => httpFilter(name, ["transform", "TransformConfig", config])),
      ...Object.entries(futile).map(([name, [config]]) => httpFilter(name, ["transform", "TransformConfig", config])),
      httpRoute("app", "a.example", rules(...all)),
      service("down", []),
      httpRoute(
        "down",
        "a.example",
        rules({ ...all[1], ...atPath("/down"), backendRefs: [{ name: "down", port: 80 }] }),
      ),
    );
    gateway = await startStandalone({ files: { "all.yaml": objects } });
    await eventually({ port, host: "a.example" }, "/request", ({ status }) => status === 200, { withinMs: 240_000 });
  });

  after(async () => {
    await gateway?.close();
    backend.close();
  });

  it("sets headers from both bodies", async () => {
    await post("/request", "ann");
    assert.equal(seen["x-name"], "ann");
    assert.equal((await post("/response", "bob")).headers["x-name"], "bob");
  });

  it("writes an integer into a header as an integer", async () => {
    for (const number of [100_000, -2_500_000_000, 12_345, 1.5]) {
      await post("/request", number);
      assert.deepEqual(
        [seen["x-name"], (await post("/response", number)).headers["x-name"]],
        [`${number}`, `${number}`],
      );
    }
  });

  it("warns where Envoy writes the integers of a body as floats", async () => {
    const options = { method: "POST", headers: { "content-type": "application/json" }, body: '{"n":100000}' };
    assert.match((await send({ port, host: "whole.example" }, "/app", options)).body, /"n":1e\+05/);
    const statusOf = async (name: string) =>
      JSON.stringify(await gateway.statusWhen("HTTPFilter", "team-a", name, () => true));
    assert.match(await statusOf("merging"), /MERGE writes each number of the body as a float: 100000 becomes 1e\+05/);
    assert.doesNotMatch(await statusOf("request"), /float/);
  });

  it("on a listener, leaves their answers to the rules that do not forward", async () => {
    for (const [path, status] of Object.entries({ "/gone": 500, "/none": 500, "/moved": 302, "/other": 404 }))
      assert.equal((await send({ port, host: "whole.example" }, path)).status, status, path);
  });

  for (const breaking of ["\r\n", "\n", "\0"])
    it(`makes no second header of a value with ${JSON.stringify(breaking)}`, async () => {
      const name = `ann${breaking}x-role: admin`;
      const request = await post("/request", name);
      assert.deepEqual([request.status, seen["x-name"], seen["x-role"]], [200, undefined, undefined]);
      const { status, headers } = await post("/response", name);
      assert.deepEqual([status, headers["x-name"], headers["x-role"]], [200, undefined, undefined]);
    });

  for (const body of ["", "<p>no JSON</p>", '{"name": "cut'])
    it(`passes on the body ${JSON.stringify(body)} unchanged, with its type`, async () => {
      const options = { method: "POST", headers: { "content-type": "application/json" }, body };
      for (const path of ["/request", "/response"]) {
        const answer = await send({ port, host: "a.example" }, path, options);
        assert.deepEqual([answer.status, answer.body, seen["content-type"]], [200, body, "application/json"]);
      }
    });

  it("keeps the 503 of a Service without endpoints", async () =>
    assert.equal((await post("/down", "ann")).status, 503));

  it("passes on no body that is too large to change", async () => {
    const name = "a".repeat(270_000);
    assert.deepEqual([(await post("/request", name)).status, (await post("/response", name)).status], [413, 500]);
  });

  for (const [name, [, message]] of Object.entries(futile))
    it(`rejects a transformation that can have no effect: ${name}`, async () =>
      assert.match(JSON.stringify(await gateway.statusWhen("HTTPFilter", "team-a", name, () => true)), message));

  it("is known to explain", async () => {
    const tables = await tablesOf(objects);
    const backendOf = (type: string) =>
      explain(tables, `http://a.example:${port}/request`, { headers: [`content-type: ${type}`, "x-name: a"] })
        .backends[0];
    assert.ok(backendOf("application/json")?.opaqueHeaders?.includes("x-name"));
    assert.ok(backendOf("text/plain")?.removedHeaders?.includes("x-name"));
  });
});
