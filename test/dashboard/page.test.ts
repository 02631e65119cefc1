import assert from "node:assert/strict";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { joinDocuments } from "../e2e/support/manifests.ts";
import { freePort } from "../support/free-port.ts";
import { accessibilityFaults, launchBrowser, openTab, type Visit, visit } from "./support/browser.ts";
import { guarded, manyRoutes, openShop, route, rule, type Site } from "./support/shop.ts";

describe("the dashboard in a browser", function () {
  this.timeout(120_000);
  let browser: Browser;
  let shop: Site;
  const visits: Visit[] = [];
  before(async () => {
    browser = await launchBrowser();
    shop = await openShop({ "guarded.yaml": guarded });
  });
  afterEach(async () => {
    for (const { page, faults } of visits.splice(0)) {
      await page.close();
      assert.deepEqual(faults, []);
    }
  });
  after(async () => {
    await browser?.close();
    await shop?.close();
  });

  async function open(options?: BrowserContextOptions, link = shop.link): Promise<Page> {
    const opened = await visit(browser, link, options);
    visits.push(opened);
    return opened.page;
  }
  const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name });
  const answer = (page: Page) => page.getByRole("article").innerText();

  it("shows the same nodes as a map and as a table", async () => {
    const page = await open();
    await button(page, "infra/web serving 127.0.0.1").waitFor();
    // On a busy machine, the Gateway's state can change: its Envoy may answer too late.
    const others = page.locator(".node", { hasNotText: "infra/web" });
    const nodes = async () =>
      new Set((await others.allInnerTexts()).map((text) => text.replaceAll(/\s+/g, " ").trim()));
    const map = await nodes();
    for (const node of [
      "infra/to-https / rule 0 answers 301",
      "https://{host}{path} redirect",
      "shop/admin / rule staff localRateLimit basicAuth",
      "shop/store /cart rule cart some requests fail 1 problem",
      "shop/store /pay rule pay answers 500 fails closed 1 problem",
      "shop/cart:80 90% 2 ready",
      "shop/cart-v2:80 10% missing",
      "pay/bank:80 not granted",
      "shop/search:80 no endpoints",
    ])
      assert.ok(map.has(node), `${node} is not among ${[...map].join("\n")}`);
    assert.match(await page.getByRole("table", { name: "get nothing" }).innerText(), /HTTPRoute shop\/blog/);
    await button(page, "Table").click();
    await page.getByRole("table", { name: "Map" }).waitFor();
    assert.deepEqual(await nodes(), map);
  });

  it("removes the key from the address, survives a reload, and asks for the key if it is missing", async () => {
    const page = await open();
    await page.reload();
    await page.getByText("serving").waitFor();
    assert.doesNotMatch(page.url(), /key/);
    assert.deepEqual(await page.context().cookies(), []);
    assert.match(await (await open({}, page.url())).getByRole("alert").innerText(), /key is missing/);
  });

  it("gives up its connection while it is hidden, and follows again when it is shown", async () => {
    const page = await open();
    await page.getByText("serving").waitFor();
    // A headless browser shows all of its tabs.
    const setHidden = (value: boolean) =>
      page.evaluate(`Object.defineProperty(document, "hidden", { value: ${value}, configurable: true })
        .dispatchEvent(new Event("visibilitychange"))`);
    const [ended] = await Promise.all([page.waitForEvent("requestfailed"), setHidden(true)]);
    assert.match(ended.url(), /api\/stream$/);
    const [resumed] = await Promise.all([page.waitForResponse(ended.url()), setHidden(false)]);
    assert.equal(resumed.status(), 200);
  });

  it("explains a recent 404 with one click", async () => {
    const page = await open();
    await openTab(page, "Requests");
    assert.equal(await shop.get("https://api.example.com/v2"), 404);
    await button(page, "/v2").click();
    assert.match(await answer(page), /404[^]*shop\/api, rule orders/);
  });

  it("puts the failing and the slowest rule first, and finds them on the map", async () => {
    const page = await open();
    await Promise.all(
      ["/v1/search", "/v1/search", "/v1/orders?delay=1200"].map((path) => shop.get(`https://api.example.com${path}`)),
    );
    const first = (name: string) => page.getByRole("region", { name }).getByRole("button").first();
    await first("Slowest")
      .filter({ hasText: /\/v1\/orders [\d.]+ s/ })
      .waitFor();
    await first("Failing")
      .filter({ hasText: /\/v1\/search 100%.*shop\/search:80 no endpoints 2 of 2/ })
      .click();
    await button(page, "rule home").waitFor({ state: "detached" });
    await button(page, /rule search 2 requests 100% failed .*s p95/).waitFor();
    assert.match(await page.locator(".totals").innerText(), /Failed \(5xx or cut\)\s+[1-9][\d.]*%/);
  });

  it("marks a rule behind a login, and names the filter that refused a request", async () => {
    const page = await open();
    await button(page, "rule staff").getByRole("img", { name: "login" }).waitFor();
    assert.equal(await page.getByRole("img", { name: "login" }).count(), 1);
    assert.equal(await shop.get("https://admin.example.com/"), 401);
    await openTab(page, "Requests");
    await page.getByRole("searchbox").fill("basicAuth");
    await page
      .getByRole("row", {
        name: /401 .* refused by login basicAuth shop\/staff 127\.0\.0\.1/,
      })
      .waitFor();
    assert.equal(await page.getByRole("row").count(), 2);
  });

  it("explains a curl command and an object, and reports a malformed question", async () => {
    const page = await open();
    await button(page, "rule home").click();
    const input = page.getByRole("textbox", { name: "URL" });
    for (const [question, expected] of [
      [`curl -X POST \\\n  '${await input.inputValue()}pay'`, /no ReferenceGrant/],
      ["httproute/blog", /shop\/blog gets no/],
      ["what?", /expected a URL/],
    ] as const) {
      await input.fill(question);
      await input.press("Enter");
      await page.getByRole("dialog").getByText(expected).first().waitFor();
    }
  });

  it("lists what is open, and finds a line", async () => {
    const page = await open();
    await openTab(page, "Exposure");
    await page.getByRole("searchbox").fill("/v1/search");
    await page
      .getByRole("row")
      .filter({ hasText: /open.*api\.example\.com.*\/v1\/search.*shop\/search:80/ })
      .waitFor();
  });

  it("marks a certificate with six days left, and names its listener", async () => {
    const page = await open();
    await openTab(page, "Certificates");
    assert.match(await page.getByRole("table").innerText(), /only 6 days left[^]*infra\/wildcard[^]*listener https/);
  });

  it("warns of a host that the certificate does not cover, and folds redirects and their listeners", async () => {
    const page = await open();
    const names = ["a", "b", "c", "d"];
    const port = await freePort();
    const redirect = "filters: [{type: RequestRedirect, requestRedirect: {scheme: https, hostname: new.example.com}}]";
    const listeners = names.map(
      (name) =>
        `{name: ${name}, port: ${port}, protocol: HTTPS, hostname: ${name}.old.example.com, tls: {certificateRefs: [{name: wildcard}]}}`,
    );
    await shop.product.write(
      "old.yaml",
      joinDocuments(
        `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: old, namespace: infra}, spec: {gatewayClassName: gatewright, listeners: [${listeners.join()}]}}`,
        ...names.map((name) => route(`infra/${name}`, "", [redirect], name).replace("name: web", "name: old")),
      ),
    );
    await button(page, "4 listeners").waitFor();
    await button(page, "4 redirects").waitFor();
    assert.equal(await page.getByText("https://new.example.com{path}").count(), 1);
    await button(page, "4 redirects").click();
    await page.getByText("certificate does not cover it").nth(3).waitFor();
    assert.equal(await page.getByText("certificate does not cover it").count(), 4);
    await openTab(page, "Certificates");
    await page.getByText("does not cover a.old.example.com, b.old").waitFor();
    await shop.product.remove("old.yaml");
    await page.getByText("does not cover").waitFor({ state: "detached" });
  });

  it("works with the keyboard alone", async () => {
    const page = await open();
    await page.getByText("serving").waitFor();
    const focused = () => page.evaluate<string>(`document.querySelector(":focus-visible")?.outerHTML ?? ""`);
    async function tabTo(text: string, key = "Tab"): Promise<void> {
      for (let presses = 0; !(await focused()).includes(text); presses++) {
        assert.ok(presses < 30, `${text} cannot be reached`);
        await page.keyboard.press(key);
      }
    }
    await tabTo("Search");
    await page.keyboard.type("cart-v2");
    await button(page, "rule home").waitFor({ state: "detached" });
    await tabTo("rule cart");
    await page.keyboard.press("Enter");
    assert.match(await answer(page), /shop\/store, rule cart[^]*routes\.yaml:\d+[^]*cart-v2 does not exist/);
    await page.keyboard.press("Escape");
    await page.locator("dialog").waitFor({ state: "detached" });
    assert.match(await focused(), /rule cart/);
    await tabTo("Problems", "Shift+Tab");
    await page.keyboard.press("Enter");
    await page.getByRole("table", { name: "Problems" }).waitFor();
    await tabTo("HTTPRoute shop/blog");
    await page.keyboard.press("Space");
    assert.match(await answer(page), /shop\/blog/);
  });

  const looks = {
    light: {},
    dark: { colorScheme: "dark" },
    "390 px wide": { viewport: { width: 390, height: 844 } },
  } as const;
  for (const [look, options] of Object.entries(looks))
    it(`passes axe in each view, ${look}`, async () => {
      const page = await open(options);
      for (const tab of ["Requests", "Explain", "Exposure", "Problems", "Envoys", "Certificates", "Map"]) {
        await openTab(page, tab);
        assert.deepEqual(await accessibilityFaults(page), [], tab);
      }
      await button(page, "Table").click();
      assert.deepEqual(await accessibilityFaults(page), [], "table");
      await button(page, "rule cart").click();
      await answer(page);
      assert.deepEqual(await accessibilityFaults(page), [], "explanation");
    });

  it("shows what each namespace costs", async () => {
    const page = await open();
    await openTab(page, "Envoys");
    await page
      .getByRole("row", { name: /shop.* about [\d.]+ MiB .*% of 128 MiB/ })
      .first()
      .waitFor();
  });

  it("follows edits, and shows markup in a route as text", async () => {
    const page = await open();
    await page.getByText("serving").waitFor();
    const markup = "<img src=x onerror=alert(1)>";
    await shop.product.write(
      "new.yaml",
      route("shop/new", "new.example.com", [`matches: [{headers: [{name: a, value: "${markup}"}]}]`]),
    );
    await button(page, markup).click();
    assert.match(await page.getByRole("article").getByRole("heading").innerText(), /shop\/new/);
    assert.equal(await page.locator("img").count(), 0);
    await page.keyboard.press("Escape");
    await shop.product.remove("new.yaml");
    await button(page, markup).waitFor({ state: "detached" });
  });

  it("folds a large map by namespace, and still finds each route", async () => {
    const page = await open();
    await shop.product.write("many.yaml", manyRoutes(500));
    await button(page, "Namespace team-7 5 routes").click();
    await button(page, "team-7/route-407").waitFor();
    await page.getByRole("combobox", { name: "Namespace" }).selectOption("");
    await button(page, "Show more").click();
    await button(page, "Namespace team-90").waitFor();
    assert.equal(await button(page, "rule all").count(), 0);
    await button(page, "Namespace team-90").scrollIntoViewIfNeeded();
    assert.equal((await page.locator(".headings").boundingBox())?.y, 0);
    await page.getByRole("searchbox").fill("host-499.");
    await button(page, "team-99/route-499").waitFor();
    await shop.product.remove("many.yaml");
    await page.getByText("Nothing matches").waitFor();
  });

  it("keeps the last state while the server is down, and replaces it after reconnecting", async () => {
    const { link, product } = shop;
    const page = await open();
    await button(page, "rule cart").waitFor();
    await product.stop();
    await page.getByText("not live", { exact: true }).waitFor();
    assert.match(await page.locator("body").innerText(), /as of \d\d:\d\d:\d\d[^]*rule cart/);
    await product.write("routes.yaml", route("shop/other", "shop.example.com", [rule("other", "/", "front")]));
    await product.start();
    await page.getByText("key is missing or outdated").waitFor();
    await product.outputWhen(() => shop.link !== link);
    await page.goto(shop.link);
    await button(page, "rule other").waitFor();
    assert.equal(await button(page, "rule cart").count(), 0);
  });
});
