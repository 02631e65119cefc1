// `errorPages.statusCode`, as the manual sets it, on a real Envoy.
import assert from "node:assert/strict";
import { asYaml, httpFilter, routeTo } from "../../support/backend-objects.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { filterRef, manifest } from "../../support/manifest.ts";
import { startMoodyBackend } from "../support/endings.ts";
import { allowingClass } from "../support/filters.ts";
import { httpGateway, joinDocuments, service } from "../support/manifests.ts";
import { recipe } from "../support/recipes.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const { errorPages } = recipe("reference/filters/errorPages.md", /# Single-page applications\n.*?```yaml\n(.*?)```/s);
const app = { name: "app", port: 80 };
const bodyFrom = { name: "pages", key: "page" };

const filters = {
  index: { errorPages },
  fixed: { errorPages: { bodyFrom, statuses: [404], statusCode: 200 } },
  lost: { errorPages: { ...errorPages, path: "/404" } },
  down: { errorPages: { ...errorPages, backendRef: { name: "empty", port: 80 } } },
  hiding: { errorPages: { bodyFrom, statuses: [403], statusCode: 404 } },
  opening: { errorPages: { bodyFrom, statuses: [403, 404], statusCode: 200 } },
  moved: { errorPages: { bodyFrom, statuses: [404], statusCode: 302 } },
  cache: { cache: {} },
  nobody: { rbac: { action: "DENY", policies: [{ name: "all" }] } },
  script: {
    lua: {
      inlineCode: `function envoy_on_request(handle)
        handle:respond({[":status"] = "404", ["x-gatewright-details"] = "404 by via_upstream", ["cache-status"] = "gatewright; hit"}, "refused") end`,
    },
  },
  censor: {
    lua: { inlineCode: `function envoy_on_response(handle) handle:headers():replace(":status", "404") end` },
  },
  framed: { headerMutation: { response: { set: [{ name: "content-security-policy", value: "frame-ancestors *" }] } } },
};

/** Its server refuses the path /404 with that status. */
const asking = { type: "ExternalAuth", externalAuth: { protocol: "HTTP", backendRef: app, http: {} } };

const lists = [
  "index",
  "fixed",
  "lost",
  "down",
  "fixed-script-cache",
  "fixed-cache",
  "fixed-censor",
  "fixed-censor-cache",
  "index-framed",
  "hiding-nobody",
  "fixed-hiding-nobody",
];

describe("the status of an error page", function () {
  this.timeout(120_000);
  let product: Standalone;
  let backend: Awaited<ReturnType<typeof startMoodyBackend>>;
  let port = 0;
  let indexRequests = 0;

  before(async () => {
    [backend, port] = await Promise.all([startMoodyBackend(), freePort()]);
    backend.server.prependListener("request", (_, response) => response.setHeader("cache-control", "max-age=600"));
    backend.server.prependListener("request", ({ url }, response) => {
      if (url === "/404") response.setHeader("content-security-policy", "default-src 'none'");
      if (url !== "/index.html") return;
      response.setHeader("content-security-policy", ["script-src 'self'", "img-src 'self'"]);
      response.setHeader("x-frame-options", "DENY");
    });
    backend.server.on("request", ({ url }) => (indexRequests += url === "/index.html" ? 1 : 0));
    const all = joinDocuments(
      allowingClass([], {
        trafficExtensions: { luaNamespaces: ["team-a"] },
      }),
      httpGateway(port),
      service("app", [backend]),
      service("empty", []),
      asYaml([
        manifest("ConfigMap", "pages", { data: { page: "the page" } }),
        ...Object.entries(filters).map(([name, spec]) => httpFilter(name, spec)),
        routeTo("fixed-asking", app, { filters: [filterRef("fixed"), asking] }),
        ...lists.map((name) => routeTo(name, app, { filters: name.split("-").map(filterRef) })),
      ]),
    );
    product = await startStandalone({ files: { "all.yaml": all } });
    await eventually({ port, host: "index.example.com" }, "/", ({ status }) => status === 200, { withinMs: 60_000 });
  });

  after(async () => {
    backend?.close();
    await product?.close();
  });

  async function get(name: string, path: string, method = "GET"): Promise<string> {
    const { status, body, headers } = await send({ port, host: `${name}.example.com` }, path, { method });
    assert.equal(headers["x-gatewright-details"], undefined);
    return `${status} ${body}`.trim();
  }

  it("is 200 for a path that the backend does not have", async () => {
    assert.deepEqual([await get("index", "/404"), indexRequests], ["200 from the backend", 1]);
    assert.deepEqual([await get("fixed", "/404"), await get("fixed", "/404", "HEAD")], ["200 the page", "200"]);
  });

  it("gives the application its own policies for browsers, or the rule's, and not that of the 404", async () => {
    const policies = async (name: string) => {
      const { headers } = await send({ port, host: `${name}.example.com` }, "/404");
      return [headers["content-security-policy"], headers["x-frame-options"]];
    };
    assert.deepEqual(await policies("index"), ["script-src 'self', img-src 'self'", "DENY"]);
    assert.deepEqual(await policies("index-framed"), ["frame-ancestors *", "DENY"]);
    assert.deepEqual(await policies("fixed"), [undefined, undefined]);
  });

  it("leaves other responses and failed writes alone", async () => {
    assert.deepEqual(
      [await get("fixed", "/"), await get("fixed", "/403"), await get("fixed", "/404", "POST")],
      ["200 from the backend", "403 from the backend", "404 from the backend"],
    );
  });

  it("stays 404 if the page is missing, or its server is down", async () => {
    for (const name of ["lost", "down"]) assert.equal(await get(name, "/404"), "404 from the backend");
  });

  it("is also 200 if the backend's 404 comes from the cache", async () => {
    assert.equal(await get("fixed-cache", "/404"), "200 the page");
    const { status, body, headers } = await send({ port, host: "fixed-cache.example.com" }, "/404");
    assert.match(`${status} ${body} ${String(headers["cache-status"])}`, /^200 the page gatewright; hit/);
  });

  it("can hide a guard's refusal behind another error", async () => {
    assert.equal(await get("hiding-nobody", "/"), "404 the page");
  });

  it("is never 200 for a guard that refuses with 404", async () => {
    assert.deepEqual(
      [await get("fixed-asking", "/404"), await get("fixed-script-cache", "/"), await get("fixed-hiding-nobody", "/")],
      ["404 from the backend", "404 refused", "404 the page"],
    );
  });

  it("is never 200 for a guard that turns the backend's response into 404", async () => {
    // The last request is a hit of the cache.
    for (const name of ["fixed-censor", "fixed-censor-cache", "fixed-censor-cache"])
      assert.equal(await get(name, "/"), "404 from the backend", name);
  });

  for (const [name, message] of [
    ["opening", "statusCode: can be 200 only if statuses is [404]"],
    ["moved", "statusCode: must be 200, or 400 or more"],
  ] as const)
    it(`is invalid with the message "${message}"`, () =>
      product.statusWhen("HTTPFilter", "team-a", name, (object) => JSON.stringify(object).includes(message)));
});
