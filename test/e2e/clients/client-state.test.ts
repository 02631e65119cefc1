// What clients keep between requests, on a real Envoy: ETags, passwords, cookies, and the entries of a form.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { launchBrowser, findChromium } from "../../dashboard/support/browser.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type SendOptions } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { type StrictProvider, startStrictProvider } from "../../support/strict-provider.ts";
import { allowingClass, rules, typedFilter } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

/** The block of code that starts with this text. */
const recipe = (page: string, start: string) =>
  readFileSync(new URL(`../../../docs/${page}`, import.meta.url), "utf8")
    .split(/^```\w*\n/m)
    .find((block) => block.startsWith(start)) ?? assert.fail(`${page} lacks ${start}`);

const users = "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";
const backendRef = { name: "app", port: 80 };

/** By the first segment of the path. */
const filtersFor = (issuer: string): Record<string, readonly object[]> => ({
  compressed: ["Gzip", "Brotli", "Zstd"].map((algorithm) => ({ compression: { algorithm } })),
  staff: [{ basicAuth: { usersFrom: { name: "values", key: "staff" } } }],
  guests: [{ basicAuth: { usersFrom: { name: "values", key: "guests" } } }],
  opaque: [
    {
      filter: "envoy.filters.http.basic_auth",
      typedConfig: {
        "@type": "type.googleapis.com/envoy.extensions.filters.http.basic_auth.v3.BasicAuth",
        users: { inlineString: users },
      },
    },
  ],
  cookies: [{ lua: { inlineCode: recipe("guides/rewrite.md", "local function rewrite") } }],
  tokens: [
    { jwt: parse(recipe("reference/filters/jwt.md", "providers:").replaceAll("https://id.example.com", issuer)) },
  ],
  oidc: [{ oidc: { issuer, clientID: "app", clientSecretFrom: { name: "values" } } }],
  forwarded: [{ forwardAuth: { backendRef, path: "/?status=401", signInURL: "/start?a&rd={path}" } }],
});

let gateway: Standalone;
let provider: StrictProvider;
let app: HttpServer;
let port: number;
let received: NodeJS.Dict<string | string[]>;

const ask = (path: string, headers: SendOptions["headers"] = {}, method = "GET") =>
  send({ port, host: "app" }, path, { method, headers });

describe("what clients keep between requests", () => {
  before(async () => {
    findChromium();
    provider = await startStrictProvider({ realm: { secret: "secret" } });
    // The query has the response's status and headers.
    app = await startHttpServer(({ url = "", method, headers }, response) => {
      received = headers;
      const query = new URLSearchParams(url.split("?")[1]);
      for (const [name, value] of query) response.appendHeader(name, value);
      response.statusCode = Number(query.get("status") ?? 200);
      response
        .setHeader("content-type", "text/html")
        .end(`<h1>${method}</h1><form method="post"><input name="a"><button>Save</button></form>`.padEnd(900));
    });
    port = await freePort();
    const objects = Object.entries(filtersFor(provider.issuerOf("realm"))).flatMap(([name, specs]) => [
      ...specs.map((spec, at) => typedFilter(name + at, spec)),
      httpRoute(
        name,
        undefined,
        rules({
          matches: [{ path: { value: `/${name}` } }],
          filters: specs.map((_, at) => filterRef(name + at)),
          backendRefs: [backendRef],
        }),
      ),
    ]);
    const values = manifestText("Secret", "values", {
      stringData: { staff: users, guests: users, "client-secret": "secret" },
    });
    const allowed = ["compressor", "basic_auth", "jwt_authn"].map((name) => `envoy.filters.http.${name}`);
    gateway = await startStandalone({
      files: {
        "class.yaml": allowingClass(allowed, { trafficExtensions: { luaNamespaces: ["team-a"] } }),
        "all.yaml": joinDocuments(httpGateway(port), service("app", [app]), values, ...objects),
      },
    });
    for (const path of ["/oidc", "/tokens"])
      await eventually({ port, host: "app" }, path, ({ status }) => status === 401);
  });
  after(async () => {
    await gateway.close();
    app.close();
    provider.close();
  });

  describe("with compression", describeEtags);
  describe("without a session", describeForms);

  it("a login has one realm for all its paths, and other users have another", async () => {
    const paths = ["staff", "guests", "opaque"].flatMap((name) => [`/${name}/a/1`, `/${name}/b/1?c`]);
    const realms = await Promise.all(paths.map(async (path) => (await ask(path)).headers["www-authenticate"]));
    assert.deepEqual(
      realms.map((realm) => realms.indexOf(realm)),
      [0, 0, 2, 2, 4, 4],
    );
  });

  it("the recipe for cookies keeps the path of __Host-, and the flags that a cookie has", async () => {
    const cookies = {
      "__Host-c=3; Path=/; Secure": "__Host-c=3; Path=/; Secure; HttpOnly; SameSite=Lax",
      "b=secure;samesite=Strict; HTTPONLY": "b=secure;samesite=Strict; HTTPONLY; Secure",
      "path=/; PATH=/a%20; domain=app": "path=/; Path=/shop/a%20; Domain=example.com; Secure; HttpOnly; SameSite=Lax",
      "d=; Max-Age=0; Path=/": "d=; Max-Age=0; Path=/shop; Secure; HttpOnly; SameSite=Lax",
    };
    const query = Object.keys(cookies).map((cookie) => `set-cookie=${encodeURIComponent(cookie)}`);
    assert.deepEqual((await ask(`/cookies?${query.join("&")}`)).headers["set-cookie"], Object.values(cookies));
  });

  it("the recipe with two providers takes a valid cookie beside the backend's own token", async () => {
    const token = provider.tokenOf("realm", { aud: "shop" });
    const statusOf = async (cookie: string, bearer: string) =>
      (await ask("/tokens", { cookie: `session=${cookie}`, authorization: `Bearer ${bearer}` })).status;
    assert.deepEqual([await statusOf(token, "opaque"), received["authorization"]], [200, "Bearer opaque"]);
    assert.deepEqual([await statusOf("old", token), await statusOf("old", "opaque")], [200, 401]);
  });
});

function describeEtags(): void {
  for (const given of ['"v1"', 'W/"v1"', '"a, %1"', '"v1-gwz"', "unquoted"])
    it(`the backend gets back its ETag ${given}`, async () => {
      const path = `/compressed?etag=${encodeURIComponent(given)}`;
      for (const encoding of ["gzip", "br", "zstd", "identity"]) {
        const { headers } = await ask(path, { "accept-encoding": encoding });
        const etag = String(headers["etag"]);
        assert.deepEqual(
          [headers["content-encoding"] ?? "identity", headers["x-gatewright-etag"]],
          [encoding, undefined],
        );
        assert.equal(etag === given, encoding === "identity" || given.startsWith("W/"));
        await ask(path, { "if-match": `W/"x", ${etag}, "y"`, "if-range": etag }, "PUT");
        assert.deepEqual([received["if-match"], received["if-range"]], [`W/"x", ${given}, "y"`, etag]);
        const unchanged = await ask(`${path}&status=304`, { "accept-encoding": encoding, "if-none-match": etag });
        assert.deepEqual([received["if-none-match"], unchanged.headers["etag"]], [given, etag]);
      }
    });

  it("restores WebDAV's conditions, and invents no ETag", async () => {
    const { headers } = await ask("/compressed", { "accept-encoding": "gzip", if: '(<urn:a> [W/"v1-gwz"])' });
    assert.deepEqual([received["if"], headers["etag"]], ['(<urn:a> ["v1"])', undefined]);
  });
}

function describeForms(): void {
  const accept = "text/html";

  it("oidc redirects no write", async () => {
    for (const method of ["POST", "PUT", "PATCH", "DELETE"])
      assert.equal((await ask("/oidc", { accept }, method)).status, 401);
  });

  it("a form gets a page whose link keeps the client's text as text", async () => {
    for (const [path, link] of [
      ["/oidc/'&", "http://app/oidc/&#39;&#38;"],
      ["/forwarded", "/start?a&#38;rd=%2Fforwarded"],
    ] as const) {
      const { status, body } = await ask(path, { accept }, "POST");
      assert.deepEqual([status, /not sent.*href="(.*?)"/.exec(body)?.[1]], [401, link]);
      assert.equal((await ask(path, { accept })).status, 302);
    }
  });

  it("Chromium keeps a form's entries through a new login, and shows the application's own 401", async () => {
    await using browser = await launchBrowser();
    const context = await browser.newContext();
    const page = await context.newPage();
    const save = async (name: string) => {
      await page.getByRole("button").click();
      await page.getByRole("heading", { name }).waitFor();
    };
    await page.goto(`http://localhost:${port}/oidc/form?status=401`);
    assert.equal(received["cookie"], undefined);
    await page.getByRole("textbox").fill("a long text");
    await context.clearCookies();
    await save("The form was not sent");
    const [tab] = await Promise.all([context.waitForEvent("page"), page.getByRole("link").click()]);
    await tab.getByRole("textbox").waitFor();
    await page.goBack();
    assert.equal(await page.getByRole("textbox").inputValue(), "a long text");
    await save("POST");
  });
}
