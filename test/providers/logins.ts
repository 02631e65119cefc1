// Logins at a real provider in Chromium, with one Envoy and with two. They are not part of the gate.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, request, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OIDC } from "@gatewright/crd-types/config/v1";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { Sensitive } from "../../operator/src/core/lib/index.ts";
import { probeOidcProvider } from "../../operator/src/inspect/doctor/logins/try-provider.ts";
import { launchBrowser } from "../dashboard/support/browser.ts";
import { gatewayClass, httpGateway, joinDocuments, service } from "../e2e/support/manifests.ts";
import { type Standalone, startStandalone } from "../e2e/support/standalone.ts";
import { filterRef, manifestText } from "../support/manifest.ts";
import { poll } from "../support/wait.ts";
import { type Echo, type EchoBackend, startEchoBackend } from "../support/echo-backend.ts";
import { freePort } from "../support/free-port.ts";
import { eventually } from "../support/http-client.ts";
import { clientSecret, type Kind, type RealProvider, usualLifetime } from "./real-provider.ts";

/** By the name of their host and HTTPFilter. */
const logins = {
  shop: { clientID: "app", clientSecretFrom: { name: "client" } },
  basic: { clientID: "basic", clientSecretFrom: { name: "client" }, clientAuthentication: "Basic" },
  unsaid: { clientID: "basic", clientSecretFrom: { name: "client" } },
  public: { clientID: "public" },
  brief: { clientID: "app", clientSecretFrom: { name: "client" }, useRefreshToken: false },
  wrong: { clientID: "app", clientSecretFrom: { name: "client", key: "wrong" } },
};
type Host = keyof typeof logins;
const hosts = Object.keys(logins) as Host[];

const filter = (name: string, spec: object) => manifestText("HTTPFilter", name, { spec });
const rule = (path: string, ...filters: readonly string[]) => ({
  matches: [{ path: { value: path } }],
  filters: filters.map(filterRef),
  backendRefs: [{ name: "app", port: 80 }],
});
const site = (host: Host, settings: object) => [
  filter(host, { oidc: { ...settings, ...logins[host], claimsToHeaders: [{ claim: "email", header: "x-email" }] } }),
  manifestText("HTTPRoute", host, {
    spec: {
      parentRefs: [{ name: "a" }, { name: "b" }],
      hostnames: [`${host}.localhost`],
      // The browser's own request for an icon would refresh tokens.
      rules: [rule("/", host), rule("/admin", host, "admins"), rule("/favicon.ico")],
    },
  }),
];

export function describeLogins(kind: Kind): void {
  describe(`a login at ${kind.name}`, function () {
    this.timeout(120_000);
    describeScenarios(kind);
  });
}

function describeScenarios({ name: product, start, scopes, selectors, wrongSecretError }: Kind): void {
  let provider: RealProvider;
  let gateway: Standalone;
  let app: EchoBackend;
  let browser: Browser;
  let context: BrowserContext;
  let page: Page;
  let balancer: Server;
  let cache: string;
  let port: number;
  let envoys: readonly number[];
  /** The balancer sends each request to the next of so many Envoys. */
  let inUse = 1;

  const origin = (host: Host) => `http://${host}.localhost:${port}`;

  before(async function () {
    this.timeout(3_600_000);
    [port, envoys] = [await freePort(), [await freePort(), await freePort()]];
    provider = await start({
      callbacks: hosts.map((host) => `${origin(host)}/oauth2/${host}/callback`),
      afterLogout: hosts.map((host) => `${origin(host)}/`),
    });
    app = await startEchoBackend("app");
    cache = await mkdtemp(join(tmpdir(), "gatewright-logins-"));
    const manifests = joinDocuments(
      gatewayClass,
      ...envoys.map((each, index) => httpGateway(each, index === 0 ? "a" : "b")),
      service("app", [app]),
      manifestText("Secret", "client", { stringData: { "client-secret": clientSecret, wrong: "wrong" } }),
      filter("admins", {
        rbac: { policies: [{ name: "admins", principals: [{ claim: { name: "groups", value: "admins" } }] }] },
      }),
      ...hosts.flatMap((host) => site(host, { issuer: provider.issuer, scopes })),
    );
    gateway = await startStandalone({
      workers: 2,
      files: { "all.yaml": manifests },
      args: ["--drain-seconds=0"],
      env: { GATEWRIGHT_CACHE: cache },
    });
    let turn = 0;
    balancer = createServer({ maxHeaderSize: 65_536 }, (incoming, outgoing) => {
      const { method, url: path, headers } = incoming;
      const target = { host: "127.0.0.1", port: envoys[turn++ % inUse], maxHeaderSize: 65_536, agent: false };
      const upstream = request({ ...target, method, path, headers }, (response) =>
        response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
      );
      incoming.pipe(upstream.on("error", () => outgoing.destroy()));
    });
    await once(balancer.listen(port, "127.0.0.1"), "listening");
    browser = await launchBrowser();
    for (const each of envoys)
      await eventually({ port: each, host: "shop.localhost" }, "/", ({ status }) => status === 401, {
        withinMs: 120_000,
      });
  });
  after(async () => {
    await browser?.close();
    balancer?.close().closeAllConnections();
    await Promise.all([gateway?.close(), app?.close(), provider?.close()]);
    if (cache) await rm(cache, { recursive: true });
  });
  beforeEach(async () => {
    await provider.setLifetime(usualLifetime);
    await provider.allowUses(Infinity);
    context = await browser.newContext();
    page = await context.newPage();
  });
  afterEach(() => context.close());

  const form = () => page.locator(selectors.form);

  async function submit(name = "ann"): Promise<void> {
    await page.locator("#username").fill(name);
    await page.locator("#password").fill("password");
    await Promise.all([page.waitForEvent("load"), page.locator(selectors.submit).click()]);
  }

  /** The path and the user that the backend got, or else the text of the page. */
  async function shown(): Promise<string> {
    const text = await page.locator("body").innerText();
    const json = /^\{.*\}$/m.exec(text)?.[0];
    if (json === undefined) return `${page.url()}: ${text}`;
    const { path, headers } = JSON.parse(json) as Echo;
    return `${path} ${String(headers["x-email"])}`;
  }

  async function logIn(host: Host, path = "/cart?a=1", name = "ann"): Promise<void> {
    await page.goto(origin(host) + path);
    await submit(name);
    assert.equal(await shown(), `${path} ${name}@example.com`);
  }

  /** Logs in with tokens that last five seconds, and waits until they have expired. */
  async function expire(host: Host): Promise<void> {
    await provider.setLifetime(5);
    await logIn(host);
    const overMs = Date.now() + 6_000;
    await provider.setLifetime(usualLifetime);
    await provider.forgetRefreshes();
    await poll("the tokens have expired", async () => Date.now() > overMs || undefined);
  }

  const sixCalls = () =>
    page.evaluate<number[]>(`Promise.all([1, 2, 3, 4, 5, 6].map(async (n) => (await fetch("/api/" + n)).status))`);
  const allServed = [200, 200, 200, 200, 200, 200];

  it("tells doctor of a wrong secret, scope and redirect URI", async () => {
    const policies = [{ allowedCIDRs: ["127.0.0.1"], insecureHosts: [new URL(provider.issuer).host] }];
    async function tried(secret: string | undefined, more: Partial<OIDC> = {}, host = "shop"): Promise<string> {
      const results = await probeOidcProvider({
        oidc: { issuer: provider.issuer, clientID: "app", ...more },
        secret: secret === undefined ? undefined : new Sensitive(secret),
        authorities: undefined,
        policies,
        callbacks: [
          ["https://shop.localhost", `http://${host}.localhost:${port}`].map((each) => `${each}/oauth2/shop/callback`),
        ],
      });
      return results.map(({ verdict, message }) => `${verdict} ${message}`).join("\n");
    }
    assert.match(await tried(clientSecret), /^ok .*it knows http:/);
    assert.match(await tried(clientSecret, { clientID: "basic", clientAuthentication: "Basic" }), /^ok /);
    assert.match(await tried(clientSecret, { clientID: "basic" }), /^ok /);
    assert.match(await tried(undefined, { clientID: "public" }), /^ok /);
    assert.match(await tried(undefined), /^error the provider rejects the client/);
    assert.match(await tried("wrong"), /^error the provider rejects the client/);
    assert.match(await tried(clientSecret, { scopes: ["none"] }), /^error .*invalid_scope/);
    assert.match(await tried(clientSecret, {}, "other"), /^error the provider rejects the redirect URI/);
  });

  for (const count of [1, 2])
    describe(count === 1 ? "with one Envoy" : "with two Envoys", () => {
      before(() => void (inUse = count));

      it("returns to the page, with a secret that needs encoding", () => logIn("shop"));

      it("sends the secret by Basic authentication", () => logIn("basic"));

      it("finds out that a client needs Basic authentication", () => logIn("unsaid"));

      it("serves a public client", () => logIn("public"));

      it("lets in the members of a group, and no others", async () => {
        await logIn("shop", "/admin");
        await context.clearCookies();
        await logIn("shop", "/", "bob");
        assert.equal((await page.goto(`${origin("shop")}/admin`))?.status(), 403);
      });

      it("serves six parallel calls after the tokens have expired", async () => {
        await expire("shop");
        assert.deepEqual(await sixCalls(), allServed);
        assert.equal((await provider.refreshes()).length, count);
      });

      it(`serves them if a refresh token can be used ${count === 1 ? "once" : "twice"}, and refreshes again later`, async () => {
        await provider.allowUses(count);
        await expire("shop");
        await provider.setLifetime(5);
        assert.deepEqual(await sixCalls(), allServed);
        assert.deepEqual(
          await provider.refreshes(),
          Array.from({ length: count }, () => "granted"),
        );
        const overMs = Date.now() + 6_000;
        await poll("the new tokens have expired", async () => Date.now() > overMs || undefined);
        assert.deepEqual(await sixCalls(), allServed);
        assert.deepEqual(
          await provider.refreshes(),
          Array.from({ length: 2 * count }, () => "granted"),
        );
      });

      it("renews a session without a refresh token and without a form", async () => {
        await provider.allowUses(1);
        await expire("brief");
        await page.goto(`${origin("brief")}/next`);
        assert.deepEqual([await shown(), await provider.refreshes()], ["/next ann@example.com", []]);
      });

      it("reaches the page after Back, and after a second visit of the callback", async () => {
        const callback = page.waitForRequest(/\/callback\?/);
        await logIn("shop");
        await page.goBack();
        if (await form().isVisible()) await submit();
        assert.equal(await shown(), "/cart?a=1 ann@example.com");
        await page.goto((await callback).url());
        assert.equal(await shown(), "/cart?a=1 ann@example.com");
      });

      it("reaches the page after a form that was open until the login's cookies expired", async () => {
        await page.goto(`${origin("shop")}/cart?a=1`);
        await context.clearCookies({ domain: "shop.localhost" });
        await submit();
        assert.equal(await shown(), "/cart?a=1 ann@example.com");
      });

      it(`logs out at ${product} too`, async () => {
        await logIn("shop");
        await page.goto(`${origin("shop")}/oauth2/shop/logout`);
        assert.ok(await form().isVisible(), await shown());
      });

      it("logs out after the tokens have expired", async () => {
        await expire("shop");
        await page.goto(`${origin("shop")}/oauth2/shop/logout`);
        assert.ok(await form().isVisible(), await shown());
      });

      it("accepts a new key at once", async () => {
        await provider.rotateKey();
        await logIn("shop");
      });

      it("explains a wrong secret to the person and in the log", async () => {
        await page.goto(origin("wrong"));
        await submit();
        assert.equal(await page.getByRole("link").count(), 1, await shown());
        await gateway.outputWhen((text) =>
          new RegExp(`HTTPFilter team-a/wrong failed.*${wrongSecretError}`).test(text),
        );
      });
    });
}
