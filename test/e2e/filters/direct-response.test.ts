// `directResponse` on a real Envoy, and what `explain` says of it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { buffer } from "node:stream/consumers";
import { ask as explain, tablesOf } from "../../explain/support/tables.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type SendOptions } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { atPath, rules, typedFilter } from "../support/filters.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const text = "100% %REQ(cookie)% %% $1 {path} é東\n";
const page = "<p>%s</p>".repeat(7_281).padEnd(65_536);
const icon = Buffer.from(Array.from({ length: 65_536 }, (_, index) => (index * 7) % 256));
const marked = Buffer.from("\uFEFF100%\r\n", "utf16le");
const backendRefs = [{ name: "app", port: 80 }];

const filters = {
  text: { directResponse: { status: 200, body: text, headers: [{ name: "X-A", value: "%REQ(cookie)%" }] } },
  page: { directResponse: { status: 503, contentType: "text/html", bodyFrom: { name: "pages", key: "page" } } },
  edited: { directResponse: { status: 200, bodyFrom: { name: "edited", key: "page" } } },
  foreign: { directResponse: { status: 200, bodyFrom: { name: "pages", namespace: "team-b", key: "page" } } },
  wide: { directResponse: { status: 200, body: "東".repeat(30_000) } },
  long: { directResponse: { status: 200, bodyFrom: { name: "long", key: "page" } } },
  icon: { directResponse: { status: 200, bodyFrom: { name: "files", key: "icon" } } },
  marked: { directResponse: { status: 200, contentType: "text/csv", bodyFrom: { name: "files", key: "marked" } } },
  created: { directResponse: { status: 201 } },
  moved: { directResponse: { status: 302, headers: [{ name: "location", value: "app://start" }] } },
  member: { rbac: { policies: [{ name: "a", permissions: [{ header: { name: "x-member", value: "1" } }] }] } },
  once: { localRateLimit: { requests: 1, per: "1h" } },
  gzip: { compression: {} },
  pages: { errorPages: { backendRef: backendRefs[0], statuses: [404] } },
};

const rule = (path: string, ...stated: readonly (string | object)[]) => ({
  ...atPath(path),
  filters: stated.map((each) => (typeof each === "string" ? filterRef(each) : each)),
});
const cors = { type: "CORS", cors: { allowOrigins: ["https://a.example"], allowMethods: ["PUT"] } };
const modifier = {
  type: "ResponseHeaderModifier",
  responseHeaderModifier: { set: [{ name: "content-type", value: "text/csv" }], remove: ["x-a"] },
};
const configMap = (key: string, value: string) => {
  const [namespace, name] = key.split("/");
  return manifestText("ConfigMap", { name, namespace }, { data: { page: value } });
};

describe("directResponse", function () {
  this.timeout(300_000);
  let gateway: Standalone;
  let port: number;
  let echo: EchoBackend;
  let objects: string;
  const ask = (path: string, options: SendOptions = {}) => send({ port, host: "a.example" }, path, options);

  before(async () => {
    [echo, port] = await Promise.all([startEchoBackend("app"), freePort()]);
    const all = rules(
      ...["text", "edited", "foreign", "created", "moved", "icon", "marked"].map((name) => rule(`/${name}`, name)),
      { ...rule("/page", "page", "gzip", "pages"), backendRefs },
      rule("/members", "member", "text"),
      rule("/once", "once", "text"),
      rule("/cors", "text", cors),
      rule("/changed", "text", modifier),
      { backendRefs },
    );
    objects = joinDocuments(
      gatewayClass,
      httpGateway(port),
      service("app", [echo]),
      ...Object.entries(filters).map(([name, spec]) => typedFilter(name, spec)),
      httpRoute("app", "a.example", all),
      httpRoute("large", "a.example", rules(rule("/wide", "wide"), rule("/long", "long"))),
      httpRoute("gone", "a.example", rules({ ...rule("/gone", "text"), backendRefs: [{ name: "gone", port: 80 }] })),
      manifestText("ConfigMap", "files", {
        binaryData: { icon: icon.toString("base64"), marked: marked.toString("base64") },
      }),
      configMap("team-a/long", `${page} `),
      configMap("team-a/pages", page),
      configMap("team-b/pages", "private"),
    );
    gateway = await startStandalone({ files: { "all.yaml": objects, "page.yaml": configMap("team-a/edited", "one") } });
    await eventually({ port, host: "a.example" }, "/", ({ status }) => status === 200, { withinMs: 240_000 });
  });

  after(async () => {
    await gateway?.close();
    await echo.close();
  });

  it("sends body and headers as they are written", async () => {
    const { status, body, headers } = await ask("/text", { headers: { cookie: "a=1" } });
    assert.deepEqual(
      [status, body, headers["content-type"], headers["x-a"]],
      [200, text, "text/plain; charset=utf-8", "%REQ(cookie)%"],
    );
    const head = await ask("/text", { method: "HEAD" });
    assert.deepEqual([head.body, head.headers["content-length"]], ["", String(Buffer.byteLength(text))]);
  });

  it("serves the largest page from a ConfigMap instead of the rule's backend, also compressed", async () => {
    const { status, body, headers } = await ask("/page");
    assert.deepEqual([status, headers["content-type"], body === page], [503, "text/html", true]);
    assert.equal((await ask("/page", { headers: { "accept-encoding": "gzip" } })).headers["content-encoding"], "gzip");
    const route = await gateway.statusWhen("HTTPRoute", "team-a", "app", () => true);
    assert.match(JSON.stringify(route), /rules\[7\].backendRefs: has no effect together with directResponse/);
  });

  it("sends the exact bytes of a ConfigMap's binaryData", async () => {
    for (const [path, bytes, type] of [
      ["/icon", icon, "application/octet-stream"],
      ["/marked", marked, "text/csv"],
    ] as const) {
      const request = get({ host: "127.0.0.1", port, path, headers: { host: "a.example" }, agent: false });
      const [response] = (await once(request, "response")) as [IncomingMessage];
      assert.deepEqual([response.headers["content-type"], bytes.equals(await buffer(response))], [type, true]);
    }
  });

  for (const name of ["wide", "long"])
    it(`rejects a body of too many bytes before Envoy does: ${name}`, async () => {
      assert.equal((await ask(`/${name}`)).status, 500);
      const status = JSON.stringify(await gateway.statusWhen("HTTPFilter", "team-a", name, () => true));
      assert.match(status, /"False".*spec\.directResponse\.body/);
    });

  it("answers after the rule's Service is deleted", async () => assert.equal((await ask("/gone")).body, text));

  it("lets no path parameter lead past an error to the backend", async () =>
    assert.equal((await ask("/page;a/b")).status, 503));

  it("answers after the guards", async () => {
    const refused = await ask("/members");
    assert.deepEqual([refused.status, refused.body.includes("100%")], [403, false]);
    assert.equal((await ask("/members", { headers: { "x-member": "1" } })).body, text);
    assert.deepEqual([(await ask("/once")).status, (await ask("/once")).status], [200, 429]);
  });

  it("has a Location only if it states one", async () => {
    const [created, moved] = [await ask("/created"), await ask("/moved")];
    assert.deepEqual([created.status, created.body, created.headers["location"]], [201, "", undefined]);
    assert.deepEqual([moved.status, moved.headers["location"]], [302, "app://start"]);
  });

  it("gets the rule's CORS and header changes", async () => {
    const allowed = async (origin: string, method = "GET", more = {}) => {
      const { headers, body } = await ask("/cors", { method, headers: { origin, ...more } });
      return [headers["access-control-allow-origin"], body];
    };
    assert.deepEqual(await allowed("https://a.example"), ["https://a.example", text]);
    assert.deepEqual(await allowed("https://b.example"), [undefined, text]);
    const preflight = await allowed("https://a.example", "OPTIONS", { "access-control-request-method": "PUT" });
    assert.deepEqual(preflight, ["https://a.example", ""]);
    const { headers } = await ask("/changed");
    assert.deepEqual([headers["content-type"], headers["x-a"]], ["text/csv", undefined]);
  });

  it("follows its ConfigMap, and returns 500 without one that it may read", async () => {
    const target = { port, host: "a.example" };
    assert.equal((await ask("/edited")).body, "one");
    await gateway.write("page.yaml", configMap("team-a/edited", "two"));
    await eventually(target, "/edited", ({ body }) => body === "two", { withinMs: 60_000 });
    await gateway.remove("page.yaml");
    await eventually(target, "/edited", ({ status }) => status === 500, { withinMs: 60_000 });
    const { status, body } = await ask("/foreign");
    assert.deepEqual([status, body.trim()], [500, ""]);
  });

  it("is named by explain", async () => {
    const { response, steps } = explain(await tablesOf(objects), `http://a.example:${port}/page`);
    const answer = steps.find(({ label }) => label === "answer");
    assert.deepEqual(
      [response?.status, answer?.object, answer?.text],
      [503, "HTTPFilter team-a/page", "503 with 65536 bytes of text/html, by directResponse; no backend is asked"],
    );
  });
});
