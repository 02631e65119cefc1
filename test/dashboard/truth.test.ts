// The page must be right about now: nothing looks well that is not, and nothing that it has is out of reach.
import assert from "node:assert/strict";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { secret } from "../cluster/support/manifests.ts";
import { joinDocuments, service } from "../e2e/support/manifests.ts";
import { makeCertificate } from "../support/certificates.ts";
import { freePort } from "../support/free-port.ts";
import { poll } from "../support/wait.ts";
import { launchBrowser, openTab } from "./support/browser.ts";
import { filteredRule, httpFilter, openShop, route, rule, type Site } from "./support/shop.ts";

const failingRules = Array.from({ length: 8 }, (_, index) => `r${index}`);

async function troubles(): Promise<string> {
  const early = makeCertificate({ dnsNames: ["early.test"], notBefore: new Date(Date.now() + 7 * 86_400_000) });
  const port = await freePort();
  const listeners = ["early", "absent"].map(
    (name) =>
      `{name: ${name}, port: ${port}, protocol: HTTPS, hostname: ${name}.test, tls: {certificateRefs: [{name: ${name}}]}}`,
  );
  return joinDocuments(
    route(
      "shop/down",
      "down.example.com",
      failingRules.map((name) => rule(name, `/${name}`, "down")),
    ),
    service("down", [{ port: await freePort() }], "shop"),
    route("shop/tenants", '"*.tenants.example.com"', [rule("tenant", "/", "front")]),
    route("shop/office", "office.example.com", [filteredRule("near")]),
    httpFilter("near", "rbac: {policies: [{name: near, principals: [{cidr: 10.0.0.0/8}]}]}"),
    JSON.stringify({ ...secret("", early), metadata: { name: "early", namespace: "infra" } }),
    `{apiVersion: config.aether.io/v1, kind: MeshConfig, metadata: {name: strict, namespace: infra}, spec: {requireGuards: true}}`,
    `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: strict, namespace: infra}, spec: {gatewayClassName: gatewright,
      infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: strict}}, listeners: [${listeners.join()}]}}`,
    route("infra/bare", "early.test", [rule("unguarded", "/", "app")], "early").replace("name: web", "name: strict"),
    service("app", [{ port: 9 }], "infra"),
  );
}

describe("what the dashboard says in a browser", function () {
  this.timeout(120_000);
  let browser: Browser;
  let context: BrowserContext;
  let shop: Site;
  let page: Page;
  const exceptions: string[] = [];
  before(async () => {
    browser = await launchBrowser();
    shop = await openShop({ "troubles.yaml": await troubles() });
    await poll("it is served", async () => (await shop.get("https://down.example.com/r0")) === 503 || undefined);
    for (const name of failingRules) await shop.get(`https://down.example.com/${name}`);
    context = await browser.newContext({ viewport: { width: 1280, height: 720 } });
    context.setDefaultTimeout(60_000);
    context.on("weberror", (error) => exceptions.push(error.error().message));
    page = await context.newPage();
    await page.goto(shop.link);
  });
  afterEach(() => assert.deepEqual(exceptions.splice(0), []));
  after(async () => {
    await browser?.close();
    await shop?.close();
  });

  /** Loads the page anew, because a mere change of the hash reaches it some time after `goto` has returned. */
  async function go(hash: string, width = 1280): Promise<void> {
    await page.goto("about:blank");
    await page.setViewportSize({ width, height: 720 });
    await page.goto(new URL(hash, shop.link).href);
  }
  const button = (name: string | RegExp) => page.getByRole("button", { name });
  const row = (name: RegExp) => page.getByRole("row", { name });
  const failing = () => page.getByRole("region", { name: "Failing" });
  const answer = (text: string | RegExp, tab = page) => tab.getByRole("article").filter({ hasText: text }).waitFor();
  async function explain(url: string): Promise<void> {
    await page.getByRole("textbox", { name: "URL" }).fill(shop.locate(url));
    await page.keyboard.press("Enter");
  }

  it("keeps the failures from before it was opened, lists them all, and names its period", async () => {
    await failing().getByText("8 rules").waitFor();
    await poll("it has counted a request itself", async () => {
      await shop.get("https://shop.example.com/");
      await page.getByRole("combobox", { name: "Period" }).selectOption("recent");
      return (
        (await failing()
          .getByText(/No rule has had a 5xx .* in the last \d+ seconds?/)
          .isVisible()) || undefined
      );
    });
    await go("#map");
    await page.getByText("Counted since Envoy started").waitFor();
    await failing().getByRole("button", { name: "Show more" }).click();
    for (const name of failingRules)
      await failing()
        .getByRole("button", { name: `/${name}` })
        .waitFor();
  });

  it("finds what serves a URL or a host, in each view", async () => {
    const cases = [
      ["https://shop.example.com/cart/7?a=b", "rule cart", "rule pay"],
      ["api.example.com:8443", "rule orders", "rule cart"],
      ["one.tenants.example.com", "rule tenant", "rule orders"],
    ] as const;
    await go("#map");
    for (const [search, found, other] of cases) {
      await page.getByRole("searchbox").fill(search);
      await button(found).waitFor();
      await button(other).waitFor({ state: "detached" });
    }
    for (const view of ["exposure", "requests"]) {
      await go(`#${view}?search=${encodeURIComponent("https://down.example.com/r3?a=b")}`);
      await page.getByRole("table", { name: view }).getByRole("row", { name: /\/r3/ }).waitFor();
      assert.equal(await row(/\/r4/).count(), 0);
    }
  });

  it("opens the same search and question from its address, which has neither key nor credentials", async () => {
    await go("#map");
    await page.getByRole("searchbox").fill("orders");
    await button("rule orders").click();
    await answer("shop/api, rule orders");
    assert.doesNotMatch(page.url(), /key/);
    const other = await context.newPage();
    await other.goto(page.url());
    await answer("shop/api, rule orders", other);
    await other.keyboard.press("Escape");
    assert.equal(await other.getByRole("searchbox").inputValue(), "orders");
    await other.close();
    for (const question of ["https://shop.example.com/?token=MARKED", "curl -u a:MARKED https://shop.example.com/"]) {
      await go("#explain");
      await explain(question);
      await page.getByText("may hold credentials").waitFor();
      await page.reload();
      await answer("shop/store, rule home");
      assert.doesNotMatch(page.url(), /MARKED/);
    }
  });

  it("explains for a client's address, and names a backend that takes no connections", async () => {
    await go("#explain");
    for (const [client, expected] of [
      ["192.0.2.1", "403, by Envoy"],
      ["10.0.0.1", "Service shop/front"],
    ] as const) {
      await page.getByRole("textbox", { name: "Client's address" }).fill(client);
      await explain("https://office.example.com/near");
      await answer(expected);
    }
    await explain("https://down.example.com/r0");
    await answer("all connections to shop/down:80 failed");
  });

  it("leads in a narrow window from a failing rule to its cause with Enter alone, and puts the cause first", async () => {
    for (const layout of ["", "table"]) {
      await go(`#map?layout=${layout}`, 400);
      const ranked = failing().getByRole("button", { name: /\/r0 .*connections fail/ });
      const colourOf = (selector: string) =>
        page.evaluate<string>(`getComputedStyle(document.querySelector(".ranking ${selector}")).color`);
      await ranked.waitFor();
      assert.equal(await colourOf(".why"), await colourOf(".error"));
      // The second time, the search does not change.
      for (let round = 0; round < 2; round++) {
        await ranked.press("Enter");
        await button("rule r0").and(page.locator(":focus")).waitFor();
      }
      await page.keyboard.press("Enter");
      await answer(/all connections to shop\/down:80 failed.*gateway.*Service shop\/down:80 at/);
    }
  });

  it("shows the fields of a narrow question in the order of Tab", async () => {
    await go("#explain", 400);
    await page.getByRole("textbox", { name: "URL" }).waitFor();
    const places = await page.evaluate<readonly { x: number; y: number }[]>(
      `[...document.querySelector("form").elements].map((each) => each.getBoundingClientRect().toJSON())`,
    );
    assert.deepEqual(
      places,
      places.toSorted((left, right) => left.y - right.y || left.x - right.x),
    );
  });

  it("shows no label without a value in a narrow request, and says what its field is for", async () => {
    await shop.get("https://shop.example.com/plain");
    await go("#requests?search=/plain", 400);
    const reason = row(/\/plain/).locator('[data-column="Reason"]');
    await reason.waitFor({ state: "attached" });
    assert.equal(await reason.isVisible(), false);
    await go("#requests?search=down.example.com/r7", 400);
    await row(/\/r7/).getByText("see the Service's targetPort").waitFor();
  });

  it("changes an open explanation when its route is repaired", async () => {
    await go("#explain");
    await explain("https://shop.example.com/pay");
    await answer("no ReferenceGrant");
    await shop.product.write(
      "grant.yaml",
      `{apiVersion: gateway.networking.k8s.io/v1beta1, kind: ReferenceGrant, metadata: {name: shop, namespace: pay},
        spec: {from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: shop}], to: [{group: "", kind: Service}]}}`,
    );
    await answer("Service pay/bank:80 at");
  });

  it("shows an error for a certificate that is not valid yet, and for one that is missing", async () => {
    await openTab(page, "Certificates");
    await row(/not valid yet.*infra\/early/)
      .locator(".error")
      .waitFor();
    await row(/missing or unusable.*infra\/absent.*listener absent/)
      .locator(".error")
      .waitFor();
    await page.getByRole("link", { name: "Certificates 3" }).waitFor();
  });

  it("tells hidden problems from none, and a closed rule from one that fails in part", async () => {
    await go("#problems?kind=TCPRoute");
    await page.getByText(/The filters hide \d+ problems/).waitFor();
    await go("#map");
    await button("rule unguarded fails closed").waitFor();
    await button("rule cart some requests fail").waitFor();
  });

  it("keeps a request in its place while it is open or focused", async () => {
    await go("#requests?search=down.example.com");
    const reason = row(/\/r7/).locator("summary");
    await reason.click();
    await page.getByText("Paused while").waitFor();
    const rows = await page.getByRole("row").count();
    // A second tab shows that the request has been sent to the pages.
    const other = await context.newPage();
    await other.goto(page.url());
    await shop.get("https://down.example.com/newer");
    await other.getByRole("row", { name: /\/newer/ }).waitFor();
    await other.close();
    for (const step of [() => reason.blur(), () => reason.press("Enter")]) {
      await step();
      assert.equal(await page.getByRole("row").count(), rows);
    }
    await reason.blur();
    await row(/\/newer/).waitFor();
  });

  it("does not call a Gateway serving while its Envoy hangs", async () => {
    await go("#map");
    await button("infra/web serving").waitFor();
    const pids = new Set(
      shop.product
        .output()
        .matchAll(/envoyPid=(\d+)/g)
        .map(([, pid]) => Number(pid)),
    );
    for (const pid of pids) process.kill(pid, "SIGSTOP");
    try {
      await button("infra/web no Envoy answers").waitFor();
      await openTab(page, "Envoys");
      await row(/infra\/web.*(does not answer|behind)/).waitFor();
    } finally {
      for (const pid of pids) process.kill(pid, "SIGCONT");
    }
    await row(/infra\/web.*up to date/).waitFor();
  });

  it("looks old wherever it is scrolled to once the command has ended, and says what to do", async () => {
    await go("#map?search=example");
    await button("infra/web serving").waitFor();
    await button("rule tenant").scrollIntoViewIfNeeded();
    const colours = () =>
      page.evaluate<number>(
        `new Set([...document.querySelectorAll(".map .state, .map .facts")].map((each) => getComputedStyle(each).color)).size`,
      );
    assert.ok((await colours()) > 1);
    const { link, product } = shop;
    await product.stop();
    const alert = page.getByRole("alert").filter({ hasText: /Not live: .* at \d\d:\d\d:\d\d.*start it again/ });
    await alert.waitFor();
    assert.equal((await alert.boundingBox())?.y, 0);
    assert.equal(await colours(), 1);
    await product.start();
    await page
      .getByRole("alert")
      .filter({ hasText: /Not live.*Open the whole link/ })
      .waitFor();
    await product.outputWhen(() => shop.link !== link);
    await page.goto(shop.link);
    await page.getByText("live", { exact: true }).waitFor();
    assert.equal(await page.getByRole("searchbox").inputValue(), "example");
  });
});
