// Logins by effect: Chromium, a real provider, and two Envoys behind one address.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { launchBrowser } from "../../dashboard/support/browser.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type Echo, type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { onRequest } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, startLoad } from "../../support/http-client.ts";
import { type OidcProvider, startOidcProvider } from "../../support/oidc-provider.ts";
import { gatewayClass, httpGateway, joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, type Standalone, startStandalone } from "../support/standalone.ts";

const group = "gateway.networking.k8s.io";
const filter = (name: string, spec: object) => manifestText("HTTPFilter", name, { spec });
const secret = (value: string) =>
  manifestText("Secret", "client", { stringData: { "client-id": "app\n", "client-secret": `${value}\n` } });
const rule = (path: string, filters: readonly string[], backend = "app") => ({
  matches: [{ path: { value: path } }],
  filters: filters.map(filterRef),
  backendRefs: [{ name: backend, port: 80 }],
});
const route = (name: string, gateways: readonly string[], ...rules: readonly object[]) =>
  manifestText("HTTPRoute", name, {
    apiVersion: `${group}/v1`,
    spec: { parentRefs: gateways.map((each) => ({ name: each })), hostnames: [`${name}.localhost`], rules },
  });
/** A Gateway whose class has these settings. */
const gatewayWith = (name: string, port: number, spec: object) =>
  joinDocuments(
    manifestText("MeshConfig", name, { spec }).replace("team-a", "gatewright-system"),
    JSON.stringify({
      apiVersion: `${group}/v1`,
      kind: "GatewayClass",
      metadata: { name },
      spec: {
        controllerName: "gatewright.dev/gateway-controller",
        parametersRef: { group: "config.aether.io", kind: "MeshConfig", name, namespace: "gatewright-system" },
      },
    }),
    httpGateway(port, name).replace("gatewayClassName: gatewright", `gatewayClassName: ${name}`),
  );
const navigation = { accept: "text/html" };

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

/** A load balancer that sends all connections to one port. */
async function startBalancer(first: number) {
  let target = first;
  const open = new Set<Socket>();
  const server = createServer((client) => {
    const upstream = connect(target, "127.0.0.1");
    for (const socket of [client, upstream]) {
      open.add(socket);
      socket.on("error", () => undefined);
      socket.on("close", () => {
        open.delete(socket);
        client.end();
        upstream.destroy();
      });
    }
    client.pipe(upstream).pipe(client);
  });
  const moveTo = (port: number) => {
    target = port;
    for (const socket of open) socket.destroy();
  };
  return {
    port: await listen(server),
    moveTo,
    close: () => {
      server.close();
      moveTo(0);
    },
  };
}

const shown = async (page: Page) => JSON.parse(await page.locator("pre").innerText()) as Echo;

async function enter(page: Page, user: string): Promise<number> {
  await page.locator("[name=user]").fill(user);
  const last = page.waitForResponse((each) => each.url().includes(".localhost") && each.status() !== 302);
  await page.keyboard.press("Enter");
  const response = await last;
  await page.waitForURL(response.url());
  return response.status();
}

describe("an HTTPFilter with oidc, in a browser", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let provider: OidcProvider;
  let app: EchoBackend;
  let browser: Browser;
  let context: BrowserContext;
  let tab: Page;
  let balancer: Awaited<ReturnType<typeof startBalancer>>;
  let ports: Record<"a" | "b" | "whole", number>;
  const cache = temporaryFolder("oidc");

  const origin = (host: string) => `http://${host}.localhost:${balancer.port}`;
  const at = (host: string, port = ports.a) => ({ port, host: `${host}.localhost:${balancer.port}` });
  const login = (name: string, more: object = {}, rest: object = {}) =>
    filter(name, {
      oidc: { issuer: provider.issuer, clientID: "app", clientSecretFrom: { name: "client" }, ...more },
      ...rest,
    });
  const guarded = (host: string, path: string, port = ports.a) =>
    eventually(at(host, port), path, ({ status }) => status === 302, { headers: navigation, withinMs: 60_000 });
  const ready = async () => {
    await Promise.all([guarded("shop", "/app"), guarded("shop", "/app", ports.b), guarded("all", "/", ports.whole)]);
  };
  const cookies = async () =>
    (await context.cookies())
      .filter(({ name }) => name.startsWith("oidc-"))
      .map(({ name, value }) => `${name}=${value}`)
      .join("; ");
  const message = async (name: string, status: string, pattern: RegExp) =>
    gateway.statusWhen("HTTPFilter", "team-a", name, ({ status: { conditions } }) =>
      [hasCondition(conditions, "Accepted", status), pattern.test(conditions?.[0]?.message ?? "")].every(Boolean),
    );

  async function logIn(url: string, user = "ann", status = 200, port?: number): Promise<Page> {
    if (port !== undefined) balancer.moveTo(port);
    await tab.goto(url);
    assert.equal(await enter(tab, user), status, gateway.output().slice(-2_000));
    return tab;
  }

  /** Reloads the page, which must need no login. */
  async function stays(page: Page): Promise<void> {
    const response = await page.reload();
    assert.deepEqual([response?.status(), response?.request().redirectedFrom()?.url()], [200, undefined]);
  }

  before(async () => {
    const [a, b, whole] = await Promise.all([freePort(), freePort(), freePort()]);
    ports = { a, b, whole };
    browser = await launchBrowser();
    [app, balancer] = await Promise.all([startEchoBackend("app"), startBalancer(a)]);
    context = await browser.newContext();
    tab = await context.newPage();
    const callbacks = ["sso", "other", "whole", "more"].map((name) => `/oauth2/${name}/callback`);
    provider = await startOidcProvider(["shop", "all", "more", "a.shared"].map(origin), [...callbacks, "/back"]);
    const admins = {
      rbac: { policies: [{ name: "admins", principals: [{ claim: { name: "groups", value: "admins" } }] }] },
    };
    const rules = [
      rule("/app", ["sso"]),
      rule("/admin", ["sso", "admins"]),
      rule("/other", ["other"]),
      rule("/open", []),
    ];
    gateway = await startStandalone({
      env: { GATEWRIGHT_CACHE: cache },
      args: ["--drain-seconds", "0"],
      files: {
        "secret.yaml": secret(provider.settings.clientSecret),
        "base.yaml": joinDocuments(
          gatewayClass,
          ...Object.entries(ports).map(([name, port]) => httpGateway(port, name)),
          service("app", [app]),
          login("sso", { claimsToHeaders: [{ claim: "email", header: "x-email" }] }),
          login("other", {
            clientID: undefined,
            clientIDFrom: { name: "client" },
            callbackPath: "/back",
            forwardAccessToken: true,
            forwardIDToken: true,
          }),
          login("whole", {}, { targetRefs: [{ group, kind: "Gateway", name: "whole" }] }),
          filter("admins", admins),
          // An extension that may choose another route puts the filters of Gateway b into slots.
          manifestText(
            "TrafficExtension",
            { name: "first", namespace: "gatewright-system" },
            {
              spec: { phase: "AUTHN", selector: { matchLabels: { [`${group}/gateway-name`]: "b" } }, ...onRequest("") },
            },
          ),
          route("shop", ["a", "b"], ...rules),
          route("all", ["whole"], rule("/", []), rule("/admin", ["admins"])),
        ),
      },
    });
    await ready();
  });
  beforeEach(async () => {
    await context.clearCookies();
    balancer.moveTo(ports.a);
    Object.assign(provider.settings, { fault: undefined, tokenSeconds: 3600 });
  });
  after(async () => {
    await Promise.all([browser.close(), gateway.close(), app.close()]);
    balancer.close();
    provider.close();
  });

  it("logs in, keeps the session on another Envoy and over a restart, and logs out", async () => {
    const page = await logIn(`${origin("shop")}/app/cart?item=1`);
    const { path, headers } = await shown(page);
    assert.deepEqual([path, headers["x-email"]], ["/app/cart?item=1", "ann@example.com"]);
    await stays(page);
    balancer.moveTo(ports.b);
    await stays(page);

    await gateway.stop();
    await gateway.start();
    await ready();
    provider.settings.fault = "down";
    await stays(page);

    await page.goto(`${origin("shop")}/oauth2/sso/logout`);
    await Promise.all([page.waitForRequest(`${origin("shop")}/`), page.getByRole("button").click()]);
    const again = await context.newPage();
    await again.goto(`${origin("shop")}/app`);
    assert.equal(await again.locator("[name=user]").count(), 1);
  });

  it("gives the backend claims that clients cannot forge, and tokens only on request", async () => {
    const page = await logIn(`${origin("shop")}/app`);
    const tokens = { "x-id-token": "a.b.c", x_id_token: "a.b.c", "x.id-token": "a.b.c" };
    const forged = { "x-email": "admin@example.com", x_email: "admin@example.com", ...tokens };
    const { body } = await send(at("shop"), "/app", { headers: { ...forged, cookie: `own=1; ${await cookies()}` } });
    const { headers } = JSON.parse(body) as Echo;
    assert.deepEqual(
      ["x-email", "x_email", "authorization", "cookie"].map((name) => headers[name]),
      ["ann@example.com", undefined, undefined, "own=1"],
    );
    for (const name of Object.keys(tokens)) assert.equal(headers[name], undefined, name);
    await page.goto(`${origin("shop")}/other`);
    const forwarded = (await shown(page)).headers;
    assert.match(String(forwarded["authorization"]), /^Bearer \S+$/);
    assert.match(String(forwarded["x-id-token"]), /^ey\S+\.\S+\.\S+$/);
  });

  it("removes only its own cookies, wherever they stand", async () => {
    await logIn(`${origin("shop")}/app`);
    const cookie = `a=1;;  b=oidc-; ${(await cookies()).replace("; ", ";c=x y;\t")};; ;oidc-=2`;
    const { echo } = await send(at("shop"), "/app", { headers: { cookie } });
    assert.equal(echo?.headers["cookie"], "a=1;;  b=oidc-;c=x y;; ;oidc-=2");
  });

  it("passes on the application's cookies as the client has sent them", async () => {
    await logIn(`${origin("shop")}/app`);
    const session = await cookies();
    const received = async (cookie: string) => {
      const { status, echo } = await send(at("shop"), "/app", {
        headers: { cookie, "x-gatewright-cookies": "forged=1" },
      });
      assert.deepEqual([status, echo?.headers["x-gatewright-cookies"]], [200, undefined]);
      return echo?.headers["cookie"];
    };
    for (const own of ['z=2; q="x y"; z=1; j={"a":"b;c"}; flag; p=%REQ(host)%', `long=${"a".repeat(12_000)}`])
      assert.equal(await received(`${own}; ${session}`), own);
    assert.equal(await received(session), undefined);
  });

  it("lets rbac allow by a claim, on a rule and behind a Gateway's login", async () => {
    await logIn(`${origin("shop")}/admin`, "admin");
    await context.clearCookies();
    await logIn(`${origin("all")}/admin`, "admin", 200, ports.whole);
  });

  for (const [place, host, envoy] of [
    ["a rule", "shop", "a"],
    ["a rule whose filters are in slots", "shop", "b"],
    ["a Gateway", "all", "whole"],
  ] as const)
    it(`runs the guards behind the login of ${place} after it has waited for a refresh`, async () => {
      await logIn(`${origin(host)}/admin`, "ann", 403, ports[envoy]);
      const headers = { cookie: /oidc-\w+-refresh=[^;]+/.exec(await cookies())?.[0] ?? "" };
      const target = at(host, ports[envoy]);
      const answers = [await send(target, "/admin", { headers }), await send(target, "/app", { headers })];
      assert.deepEqual(
        answers.map(({ status }) => status),
        [403, 200],
      );
      assert.equal((JSON.parse(answers[1]?.body ?? "") as Echo).headers["cookie"], undefined);
      const upgrade = { connection: "upgrade", upgrade: "websocket" };
      assert.equal((await send(target, "/app", { headers: upgrade })).status, 401);
    });

  it("opens no other filter's rule with a session, and asks for no login on other rules", async () => {
    await logIn(`${origin("shop")}/app`);
    const cookie = await cookies();
    const other = /oidc-\w+-/.exec(String((await guarded("shop", "/other")).headers["set-cookie"]))?.[0] ?? "";
    const renamed = cookie.replaceAll(/oidc-\w+-/g, other);
    assert.notEqual(renamed, cookie);
    const statusOf = async (path: string, headers = {}) => (await send(at("shop"), path, { headers })).status;
    assert.deepEqual([await statusOf("/app", { cookie }), await statusOf("/other", { cookie: renamed })], [200, 401]);
    assert.deepEqual([await statusOf("/open", navigation), await statusOf("/none", navigation)], [200, 404]);
  });

  it("redirects only navigations, and to the origin that the client used", async () => {
    for (const headers of [{}, { accept: "application/json" }, { ...navigation, "sec-fetch-mode": "cors" }]) {
      const answer = await send(at("shop"), "/app", { headers });
      assert.deepEqual([answer.status, answer.headers["location"]], [401, undefined]);
    }
    const headers = { ...navigation, "x-forwarded-proto": "https, http", "x-forwarded-host": "public.example, inner" };
    const urlsAt = async (target: ReturnType<typeof at>) => {
      const answer = await eventually(target, "/app", ({ status }) => status === 302, { headers, withinMs: 30_000 });
      const query = new URL(String(answer.headers["location"])).searchParams;
      const state = JSON.parse(Buffer.from(query.get("state") ?? "", "base64url").toString()) as { url: string };
      return [query.get("redirect_uri"), state.url];
    };
    assert.deepEqual(await urlsAt(at("shop")), [`${origin("shop")}/oauth2/sso/callback`, `${origin("shop")}/app`]);

    const port = await freePort();
    await gateway.write(
      "proxied.yaml",
      joinDocuments(
        gatewayWith("proxied", port, { clients: { trustedProxies: { hops: 1 } } }),
        route("proxied", ["proxied"], rule("/app", ["sso"])),
      ),
    );
    assert.deepEqual(await urlsAt(at("proxied", port)), [
      "https://public.example/oauth2/sso/callback",
      "https://public.example/app",
    ]);
    await gateway.remove("proxied.yaml");
  });

  it("logs in from two tabs at once, with a token that fits no cookie", async () => {
    const tabs = [tab, await context.newPage()];
    for (const [index, page] of tabs.entries()) await page.goto(`${origin("shop")}/app/${index}`);
    for (const [index, page] of tabs.entries()) {
      assert.equal(await enter(page, "big"), 200);
      assert.deepEqual([(await shown(page)).path, (await shown(page)).headers["cookie"]], [`/app/${index}`, undefined]);
    }
    assert.match(await cookies(), /-id_2=/);
  });

  it("refreshes expired tokens, also with a rotated client secret", async () => {
    const page = await logIn(`${origin("shop")}/app`);
    const withoutAccess = () => context.clearCookies({ name: /^oidc-.*-(access|id|hmac|expires)$/ });
    const refreshes = () => provider.grants.filter((grant) => grant === "refresh_token").length;
    const cookie = await cookies();
    provider.settings.clientSecret = "second";
    await gateway.write("secret.yaml", secret("second"));
    const refresh = /oidc-\w+-refresh=[^;]+/.exec(cookie)?.[0] ?? "";
    await eventually(at("shop"), "/app", ({ status }) => status === 200, { headers: { cookie: refresh } });
    const before = refreshes();
    await stays(page);
    assert.equal(refreshes(), before, "the session has outlasted the rotation");

    // Envoy still shares its answer for the first refresh token.
    provider.settings.tokenSeconds = 1;
    await context.clearCookies({ name: /^oidc-/ });
    await page.reload();
    await withoutAccess();
    await stays(page);
    while (refreshes() < before + 2) await stays(page);
    assert.equal((await shown(page)).headers["x-email"], "ann@example.com");
  });

  for (const [what, fault, status] of [
    ["the token endpoint is", "down", 401],
    ["the token endpoint is", "slow", 401],
    ["the token response is", "garbage", 401],
    ["the ID token is", "forged", 401],
    ["the ID token is", "of another issuer", 401],
    ["the ID token is", "for another client", 403],
  ] as const)
    it(`refuses the login while ${what} ${fault}, and recovers`, async () => {
      provider.settings.fault = fault;
      const seen = app.seen();
      const page = await logIn(`${origin("shop")}/app`, "ann", status);
      assert.equal(app.seen(), seen);
      provider.settings.fault = undefined;
      assert.equal((await page.goto(`${origin("shop")}/app`))?.status(), 200);
    });

  it("guards a Service from the first request, and calls a provider by its Service", async () => {
    const more = login(
      "more",
      { backendRef: { name: "provider", port: 80 } },
      { targetRefs: [{ group: "", kind: "Service", name: "inner" }] },
    );
    const seen = app.seen();
    await gateway.write(
      "more.yaml",
      joinDocuments(
        service("inner", [app]),
        service("provider", [provider]),
        more,
        route("more", ["a"], rule("/in", [], "inner")),
      ),
    );
    await guarded("more", "/in");
    assert.equal(app.seen(), seen);
    await logIn(`${origin("more")}/in`);
  });

  it("shares a session among the hosts of a cookie domain, and sends the secret by Basic authentication", async () => {
    const settings = { cookieDomain: "shared.localhost", clientID: "basic", clientAuthentication: "Basic" };
    const routes = ["a.shared", "b.shared"].map((name) => route(name, ["a"], rule("/", ["more"])));
    await gateway.write("more.yaml", joinDocuments(login("more", settings), ...routes));
    await guarded("b.shared", "/");
    const page = await logIn(`${origin("a.shared")}/`);
    assert.match(provider.authorization() ?? "", /^Basic /);
    const response = await page.goto(`${origin("b.shared")}/`);
    assert.deepEqual([response?.status(), response?.request().redirectedFrom()?.url()], [200, undefined]);
  });

  it("guards only the backend whose reference has the login", async () => {
    const { filters } = rule("/", ["more"]);
    const backendRefs = [{ name: "app", port: 80, filters }];
    const rules = [{ ...rule("/by-reference", []), backendRefs }, rule("/open", [])];
    await gateway.write("more.yaml", joinDocuments(login("more"), route("more", ["a"], ...rules)));
    await guarded("more", "/by-reference");
    await logIn(`${origin("more")}/by-reference`);
    assert.equal((await send(at("more"), "/open")).status, 200);
  });

  for (const [table, threshold] of [
    ["one table", 1_000],
    ["hosts on demand", 0],
  ] as const)
    it(`closes an open host of a listener under load, and keeps it closed, with ${table}`, async () => {
      const port = await freePort();
      const name = `late-${threshold}`;
      const own = gatewayWith(name, port, { virtualHostDiscovery: { threshold } });
      const open = joinDocuments(own, route("more", [name], rule("/", [])));
      await gateway.write("more.yaml", open);
      await eventually(at("more", port), "/", ({ status }) => status === 200, { withinMs: 60_000 });
      const load = startLoad(at("more", port), "/");
      await poll("a first answer", async () => load.answers() > 0 || undefined, 20_000);
      const targetRefs = [{ group, kind: "Gateway", name, sectionName: "web" }];
      await gateway.write("more.yaml", joinDocuments(open, login("more", {}, { targetRefs })));
      await guarded("more", "/", port);
      const later = startLoad(at("more", port), "/");
      await logIn(`${origin("more")}/`, "ann", 200, port);
      assert.deepEqual([...(await later.stop()).keys()], ["401"]);
      assert.deepEqual([...(await load.stop()).keys()], ["200", "401"]);
    });

  it("prefers an explicit token endpoint, and verifies its certificate", async () => {
    const certificate = makeCertificate({ dnsNames: ["localhost"] });
    let calls = 0;
    const server = createTlsServer({ cert: certificate.certificate, key: certificate.privateKey }, (...both) => {
      calls++;
      provider.handle(...both);
    });
    const tokenEndpoint = `https://localhost:${await listen(server)}/token`;
    const write = async (path: string, ca: string) => {
      const trusted = manifestText("ConfigMap", "ca", { data: { "ca.crt": ca } });
      const more = login("more", { tokenEndpoint, caFrom: { kind: "ConfigMap", name: "ca", key: "ca.crt" } });
      await gateway.write("more.yaml", joinDocuments(trusted, more, route("more", ["a"], rule(path, ["more"]))));
      await guarded("more", path);
    };
    try {
      await write("/wrong", makeCertificate({ dnsNames: ["localhost"] }).certificate);
      const page = await logIn(`${origin("more")}/wrong`, "ann", 401);
      assert.equal(calls, 0);
      await write("/right", certificate.certificate);
      assert.deepEqual([(await page.goto(`${origin("more")}/right`))?.status(), calls], [200, 1]);
    } finally {
      server.close().closeAllConnections();
    }
  });

  it("returns 500 without its Secret, and says which paths cannot reach it", async () => {
    const rules = route("more", ["a"], rule("/other/first", ["other"]), rule("/", ["more"]));
    await gateway.write("more.yaml", joinDocuments(login("more", { clientSecretFrom: { name: "lost" } }), rules));
    await message("more", "False", /spec\.oidc\.clientSecretFrom: Secret team-a\/lost does not exist/);
    await eventually(at("more"), "/", ({ status }) => status === 500);
    await gateway.write("more.yaml", joinDocuments(login("more", { callbackPath: "/back" }), rules));
    await message(
      "other",
      "False",
      /\/back of host more.localhost does not reach the filter: HTTPFilter team-a\/more already handles that path/,
    );
  });
});
