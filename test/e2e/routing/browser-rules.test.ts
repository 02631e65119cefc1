// What only a browser enforces: its cache and its rules for cookies.
import assert from "node:assert/strict";
import type { Browser, Page } from "playwright-core";
import { launchBrowser } from "../../dashboard/support/browser.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const cookies = ["plain", "__Host-id", "__Secure-id"];
const rule = (value: string, more: object) => ({
  matches: [{ path: { value } }],
  backendRefs: [{ name: "app", port: 80 }],
  ...more,
});
const rules = [
  rule("/cors", { filters: [{ type: "CORS", cors: { allowOrigins: ["*"] } }] }),
  ...cookies.map((name) => rule(`/${name}`, { sessionPersistence: { type: "Cookie", cookie: { name } } })),
];

describe("routes in a browser", function () {
  this.timeout(120_000);
  let app: HttpServer;
  let gateway: Standalone;
  let browser: Browser;
  let page: Page;
  let port: number;

  before(async () => {
    const headers = { "cache-control": "max-age=600", "content-type": "text/html", vary: "Accept-Language" };
    app = await startHttpServer((_, response) => response.writeHead(200, headers).end("ok"));
    port = await freePort();
    const route = httpRoute("app", "localhost", `  rules: ${JSON.stringify(rules)}`);
    gateway = await startStandalone({
      files: { "all.yaml": joinDocuments(gatewayClass, httpGateway(port), service("app", [app]), route) },
    });
    await eventually({ port, host: "localhost" }, "/cors", ({ status }) => status === 200, { withinMs: 60_000 });
    browser = await launchBrowser();
    page = await browser.newPage();
  });

  after(async () => {
    await browser?.close();
    await gateway?.close();
    app?.close();
  });

  it("let a page read a response that the browser has cached for a request without an origin", async () => {
    await page.goto(`http://127.0.0.1:${app.port}/`);
    const read = (mode: string) =>
      page.evaluate(`fetch("http://localhost:${port}/cors", { mode: "${mode}" }).then((response) => response.text())`);
    await read("no-cors");
    assert.equal(await read("cors"), "ok");
  });

  it("keep the Vary of the backend", async () =>
    assert.match(
      String((await send({ port, host: "localhost" }, "/cors")).headers["vary"]),
      /^Accept-Language, ?Origin$/,
    ));

  it("set session cookies that the browser keeps, whatever their prefix", async () => {
    // Browsers treat localhost like HTTPS.
    for (const name of cookies) await page.goto(`http://localhost:${port}/${name}`);
    assert.deepEqual(new Set((await page.context().cookies()).map(({ name }) => name)), new Set(cookies));
  });
});
