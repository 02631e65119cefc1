// Logins at providers with the habits of real ones, by a client that keeps cookies. oidc.test.ts has the real browser.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { onRequest } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { type Habits, type StrictProvider, startStrictProvider } from "../../support/strict-provider.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { gatewayClass, httpGateway, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const group = "gateway.networking.k8s.io";
const filter = (name: string, spec: object) => manifestText("HTTPFilter", name, { spec });
const rule = (path: string, filters: readonly string[], backend = "app") => ({
  matches: [{ path: { value: path } }],
  filters: filters.map(filterRef),
  backendRefs: [{ name: backend, port: 80 }],
});
const route = (host: string, ...rules: readonly object[]) =>
  manifestText("HTTPRoute", host, {
    apiVersion: `${group}/v1`,
    spec: { parentRefs: gateways.map((name) => ({ name })), hostnames: [`${host}.test`], rules },
  });

/** The filters of `slots` are in slots, and `whole` has a login. */
const gateways = ["lists", "slots", "whole"] as const;
type GatewayName = (typeof gateways)[number];

const secret = "Zm9v+Ym%41Fy/Yg==:& é";
const navigation = { accept: "text/html" };
const sessionCookies = /-(access|id|hmac|expires)(_\w+)?$/;

const realms: Record<string, Habits> = {
  plain: { secret, logoutQuery: "?p=policy&client_id=app" },
  basic: { secret, clientId: "a+b&c:%41", takesOnlyBasic: true },
  unsaid: { secret, clientId: "a+b&c:%41", takesOnlyBasic: true, offersBoth: true },
  post: { secret, takesOnlyBasic: true, offersBoth: true },
  public: {},
  empty: {},
  wrong: { secret: "another" },
  once: { secret, onRefresh: { id_token: undefined } },
  quirky: { secret, onRefresh: { expires_in: "3600", refresh_token: undefined, token_type: "bearer" } },
  odd: { secret },
  long: { secret, takesOnlyBasic: true },
  brief: { secret },
  common: { secret, tenant: "one" },
  big: { secret, idTokenBytes: 22_000 },
  huge: { secret, idTokenBytes: 40_000 },
  whole: { secret },
  twice: { secret },
  ...Object.fromEntries(
    ["lists", "slots"].flatMap((name) => [`dex-${name}`, `api-${name}`].map((n) => [n, { secret }])),
  ),
};

/** Keeps cookies in the order in which they were made, and follows redirects. */
function createClient(keepsSecureCookies = true) {
  const jar = new Map<string, string>();
  const cookie = () => [...jar].map(([name, value]) => `${name}=${value}`).join("; ");

  async function get(url: string, headers: Record<string, string> = navigation): Promise<Answer> {
    const { host, port } = new URL(url);
    const path = url.slice(url.indexOf(host) + host.length);
    const answer = await send({ host, port: Number(port) }, path, { headers: { ...headers, cookie: cookie() } });
    for (const line of [answer.headers["set-cookie"] ?? []].flat()) {
      const [, name = "", value = ""] = /^([^=]*)=([^;]*)/.exec(line) ?? [];
      if (/;\s*(max-age=0|expires=[^;]* 1970 )/i.test(line)) jar.delete(name);
      else if (keepsSecureCookies || !/;\s*secure/i.test(line)) jar.set(name, value);
    }
    return answer;
  }

  const next = async (url: string) => String((await get(url)).headers["location"]);

  async function open(url: string, hops = 12): Promise<Answer> {
    assert.ok(hops > 0, "too many redirects");
    const answer = await get(url);
    return answer.status === 302 ? open(String(answer.headers["location"]), hops - 1) : answer;
  }

  const forget = (names: RegExp) => {
    for (const name of jar.keys()) if (names.test(name)) jar.delete(name);
  };
  return { jar, cookie, get, next, open, forget, callbackOf: async (url: string) => next(await next(url)) };
}

describe("an HTTPFilter with oidc, at a strict provider", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let provider: StrictProvider;
  let app: EchoBackend;
  let ports: Record<GatewayName | "admin", number>;
  const cache = temporaryFolder("oidc");

  const url = (host: string, path = "/", at: GatewayName = "lists") => `http://${host}.test:${ports[at]}${path}`;
  const login = (name: string, more: object = {}, rest: object = {}) =>
    filter(name, {
      oidc: {
        issuer: provider.issuerOf(name),
        clientID: realms[name]?.clientId ?? "app",
        clientSecretFrom: { name: "client" },
        claimsToHeaders: [{ claim: "sub", header: "x-user" }],
        ...more,
      },
      ...rest,
    });

  async function loggedIn(address: string) {
    const client = createClient();
    const { status, body } = await client.open(address);
    assert.equal(status, 200, `${body} ${gateway.output().slice(-2_000)}`);
    return client;
  }

  const counted = (name: string, cause: string) =>
    eventually({ port: ports.admin, host: "admin" }, "/stats/prometheus?filter=login_failures", ({ body }) =>
      body.split("\n").some((line) => line.includes(`cause="${cause}"`) && line.includes(`filter="team-a/${name}"`)),
    );

  function manifests(): string {
    const own: Record<string, object> = {
      post: { clientAuthentication: "Post" },
      public: { clientSecretFrom: undefined },
      empty: { clientSecretFrom: { name: "client", key: "empty" } },
      long: { clientSecretFrom: { name: "client", key: "long" } },
      brief: { useRefreshToken: false, logoutAtProvider: false, forwardAccessToken: true },
      common: { tenants: ["one", "two"] },
    };
    const simple = Object.keys(realms).filter((name) => !/^(plain|whole|twice|api-|dex-)/.test(name));
    const exceptions = {
      publicPaths: [{ value: "/.well-known/acme-challenge" }, { type: "Exact", value: "/hook" }],
      bearerTokens: { audiences: ["api"] },
    };
    const jwt = (name: string) => ({ jwt: { providers: [{ name: "main", issuer: provider.issuerOf(name) }] } });
    const onService = (name: string) => ({ targetRefs: [{ kind: "Service", name }] });
    const onlyAdmin = { policies: [{ name: "a", principals: [{ claim: { name: "sub", value: "admin" } }] }] };
    const rewrite = { type: "URLRewrite", urlRewrite: { hostname: "inner.test" } };
    const rewriting = { ...rule("/inner", []), filters: [...rule("/", ["plain"]).filters, rewrite] };
    const cors = { type: "CORS", cors: { allowOrigins: ["https://page.test"], allowMethods: ["PUT"] } };
    const sharing = { ...rule("/cors", []), filters: [cors, ...rule("/", ["plain"]).filters] };
    const selector = { matchLabels: { [`${group}/gateway-name`]: "slots" } };
    return joinDocuments(
      gatewayClass,
      ...gateways.map((name) => httpGateway(ports[name], name)),
      ...["app", "behind-login", "behind-jwt"].map((name) => service(name, [app])),
      manifestText("Secret", "client", {
        stringData: { "client-secret": secret, empty: "", long: "/".repeat(60_000) },
      }),
      manifestText(
        "TrafficExtension",
        "first",
        { spec: { phase: "AUTHN", selector, ...onRequest("") } },
        { namespace: "gatewright-system" },
      ),
      ...simple.flatMap((name) => [login(name, own[name]), route(name, rule("/", [name]))]),
      login("plain"),
      route("plain", rule("/", ["plain"]), rule("/open", []), rule("/other", ["public"]), rewriting, sharing),
      login("whole", exceptions, { targetRefs: [{ kind: "Gateway", name: "whole" }] }),
      route("whole", rule("/", []), rule("/again", ["whole"])),
      login("twice", {}, onService("behind-login")),
      filter("token", { ...jwt("twice"), ...onService("behind-jwt") }),
      route("twice", rule("/", ["twice"], "behind-login"), rule("/api", ["token"], "behind-jwt")),
      filter("admins", { rbac: onlyAdmin }),
      ...["lists", "slots"].flatMap((at) => [
        login(`dex-${at}`),
        filter(`api-${at}`, jwt(`api-${at}`)),
        ...[`dex-${at}`, `api-${at}`].map((name) => route(name, rule("/", [name]), rule("/admin", [name, "admins"]))),
      ]),
    );
  }

  before(async () => {
    const [lists, slots, whole, admin] = await Promise.all([freePort(), freePort(), freePort(), freePort()]);
    ports = { lists, slots, whole, admin };
    [app, provider] = await Promise.all([startEchoBackend("app"), startStrictProvider(realms)]);
    gateway = await startStandalone({
      env: { GATEWRIGHT_CACHE: cache },
      workers: 2,
      args: ["--drain-seconds", "0", "--admin-port", String(admin)],
      files: { "all.yaml": manifests() },
    });
    for (const at of gateways)
      for (const name of Object.keys(realms).filter((each) => each !== "whole"))
        await eventually({ port: ports[at], host: `${name}.test` }, "/", ({ status }) => status === 401, {
          withinMs: 90_000,
        }).catch((error: unknown) => assert.fail(`${String(error)}\n${gateway.output().slice(-3_000)}`));
  });
  after(async () => {
    await Promise.all([gateway.close(), app.close()]);
    provider.close();
  });

  for (const [realm, what] of [
    ["plain", "a secret that a form must encode"],
    ["basic", "an ID and a secret by Basic authentication, where the provider offers only that"],
    ["unsaid", "Basic authentication, where the provider offers both methods and the client takes only that"],
    ["public", "no secret"],
    ["empty", "an empty secret"],
    // https://github.com/envoyproxy/gateway/issues/7315
    ["big", "a large ID token"],
  ] as const)
    it(`logs in and refreshes with ${what}`, async () => {
      const client = await loggedIn(url(realm));
      client.forget(sessionCookies);
      assert.equal((await client.get(url(realm), {})).echo?.headers["x-user"], "ann");
    });

  it("sends the secret in no other way than clientAuthentication says", async () => {
    assert.equal((await createClient().open(url("post"))).status, 401);
    assert.equal(provider.count("post/authorization_code"), 1);
  });

  it("redeems a refresh token once for parallel requests, and for one that comes late", async () => {
    const client = await loggedIn(url("plain"));
    client.forget(sessionCookies);
    const late = createClient();
    for (const [name, value] of client.jar) late.jar.set(name, value);
    const gate = Promise.withResolvers<void>();
    realms["plain"] = { ...realms["plain"], gate: gate.promise };
    const before = provider.count("plain/refresh_token");
    const asked = once(provider.events, "token");
    const answers = Array.from({ length: 12 }, () => client.get(url("plain"), {}));
    await asked;
    gate.resolve();
    const statuses = [...(await Promise.all(answers)), await late.get(url("plain"), {})].map(({ status }) => status);
    assert.deepEqual([new Set(statuses), provider.count("plain/refresh_token")], [new Set([200]), before + 1]);
    client.forget(sessionCookies);
    assert.equal((await client.get(url("plain"), {})).status, 200);
  });

  // https://github.com/envoyproxy/envoy/issues/42968
  for (const [realm, path, what] of [
    ["plain", "/inner", "on a rule that rewrites the host"],
    ["quirky", "/", "that brings no refresh token, and its lifetime as text"],
  ] as const)
    it(`keeps the session after a refresh ${what}`, async () => {
      const client = await loggedIn(url(realm, path));
      client.forget(sessionCookies);
      const renews = async () => {
        const { status, headers } = await client.get(url(realm, path), {});
        return [status, headers["set-cookie"] !== undefined];
      };
      assert.deepEqual(
        [await renews(), await renews()],
        [
          [200, true],
          [200, false],
        ],
      );
      assert.ok([...client.jar.keys()].some((name) => name.endsWith("-refresh")));
    });

  /** The answer to a request whose refresh meets these habits. */
  async function refreshAt(habits: Habits, path = "/") {
    realms["odd"] = { secret };
    const client = await loggedIn(url("odd"));
    client.forget(sessionCookies);
    realms["odd"] = { secret, ...habits };
    return client.get(url("odd", path), {});
  }

  // https://github.com/envoyproxy/envoy/issues/14542
  it("takes a lifetime of 0, with a fraction, or none", async () => {
    for (const seconds of [0, -1, 3_599.5, undefined])
      assert.equal((await refreshAt({ onRefresh: { expires_in: seconds } })).status, 200, String(seconds));
  });

  for (const [habits, reason] of [
    [{ onRefresh: { access_token: undefined } }, "returned no access token"],
    [{ onRefresh: { more: "x".repeat(100_000) } }, "returned more than 96 KiB"],
    [{ refusal: { error: "wordy", error_description: `${" ".repeat(90_000)}x` } }, "answered 400 wordy"],
  ] as const)
    it(`logs that the token endpoint ${reason}`, async () => {
      assert.equal((await refreshAt(habits)).status, 401);
      await gateway.outputWhen((text) => text.includes(`team-a/odd failed (refresh): the token endpoint ${reason}`));
    });

  it("lets no cache store the cookies of a refresh", async () => {
    const path = "/app.js?header=cache-control:public&header=cdn-cache-control:public&header=set-cookie:own=1";
    const controls = ({ headers }: Answer) => [headers["cache-control"], headers["cdn-cache-control"]];
    assert.deepEqual(controls(await refreshAt({}, path)), ["no-store", undefined]);
    const client = await loggedIn(url("odd"));
    assert.deepEqual(controls(await client.get(url("odd", path), {})), ["public", "public"]);
  });

  it("finishes a refresh while other token calls are too large for Envoy", async () => {
    const waiting = await loggedIn(url("plain"));
    waiting.forget(sessionCookies);
    const gate = Promise.withResolvers<void>();
    realms["plain"] = { ...realms["plain"], gate: gate.promise };
    const asked = once(provider.events, "token");
    const answer = waiting.get(url("plain"), {});
    await asked;
    const cookie = waiting.cookie().replace(/=.*/, `=${"/".repeat(50_000)}`);
    // Several, so that each worker gets one.
    for (let count = 0; count < 6; count++) {
      const madeUp = await send({ port: ports.lists, host: "plain.test" }, "/", { headers: { cookie } });
      assert.deepEqual([madeUp.status, (await createClient().open(url("long"))).status], [401, 401]);
    }
    gate.resolve();
    assert.equal((await answer).status, 200);
  });

  // https://github.com/envoyproxy/envoy/issues/23007
  it("forwards a large POST that has waited for a refresh", async () => {
    const client = await loggedIn(url("plain"));
    client.forget(sessionCookies);
    const target = { port: ports.lists, host: `plain.test:${ports.lists}` };
    const body = "x".repeat(500_000);
    const { echo } = await send(target, "/", { method: "POST", headers: { cookie: client.cookie() }, body });
    assert.deepEqual([echo?.method, echo?.headers["content-length"]], ["POST", String(body.length)]);
  });

  // https://github.com/oauth2-proxy/oauth2-proxy/issues/3258
  it("brings each of ten tabs that open at once to its page", async () => {
    const client = createClient();
    const paths = Array.from({ length: 10 }, (_, index) => `/${index}`);
    const callbacks: string[] = [];
    for (const path of paths) callbacks.push(await client.callbackOf(url("plain", path)));
    const answers = await Promise.all(callbacks.map((each) => client.open(each)));
    assert.deepEqual(
      answers.map(({ echo }) => echo?.path),
      paths,
    );
  });

  // https://github.com/envoyproxy/envoy/issues/23167
  // https://github.com/kgateway-dev/kgateway/issues/4339
  it("returns to a page with escapes and punctuation, as the browser wrote it", async () => {
    for (const path of ["/%D0%B2%20a?q=%D0%B2%D1%81&r=a%26b+c", "/!page?param=value&next=/a?b=c"])
      assert.equal((await createClient().open(url("plain", path))).echo?.path, path);
  });

  // https://github.com/oauth2-proxy/oauth2-proxy/issues/1736
  it("logs in from a bookmark of the provider's page", async () => {
    const bookmark = await createClient().next(url("plain", "/cart"));
    assert.equal((await createClient().open(bookmark)).echo?.path, "/cart");
  });

  // https://github.com/envoyproxy/gateway/issues/3396
  it("gives the backend the application's own Authorization header", async () => {
    const { echo } = await (await loggedIn(url("plain"))).get(url("plain"), { authorization: "Bearer own" });
    assert.deepEqual([echo?.headers["authorization"], echo?.headers["x-user"]], ["Bearer own", "ann"]);
  });

  // https://github.com/emissary-ingress/emissary/issues/2962
  it("answers a CORS preflight without a session, and lets the page read a refusal", async () => {
    const [target, origin] = [{ port: ports.lists, host: "plain.test" }, "https://page.test"];
    const headers = { origin, "access-control-request-method": "PUT" };
    const answers = [
      await send(target, "/cors", { method: "OPTIONS", headers }),
      await send(target, "/cors", { headers: { origin } }),
    ];
    assert.deepEqual(
      answers.map(({ status, headers: own }) => [status, own["access-control-allow-origin"]]),
      [
        [200, origin],
        [401, origin],
      ],
    );
  });

  it("starts a login at once if a refresh brings no ID token, or is switched off", async () => {
    for (const realm of ["once", "brief"]) {
      const client = await loggedIn(url(realm));
      client.forget(sessionCookies);
      assert.equal((await client.open(url(realm, "/page"))).echo?.path, "/page");
    }
    assert.deepEqual([provider.count("once/refresh_token"), provider.count("brief/refresh_token")], [1, 0]);
  });

  for (const at of ["lists", "slots"] as const) {
    it(`brings a late or repeated callback to its page, with filters in ${at}`, async () => {
      const client = createClient();
      const callback = await client.callbackOf(url("plain", "/cart?a=1&b=<", at));
      client.jar.clear();
      const expired = callback.replace(/code=[^&]*/, "error=temporarily_unavailable");
      for (const each of [callback, callback, callback, callback, expired])
        assert.match((await client.open(each)).echo?.path ?? "", /^\/cart\?a=1&b=(<|%3c)$/i);
    });

    it(`fetches an unknown key at once, and keeps the later guards, with filters in ${at}`, async () => {
      for (const name of [`dex-${at}`, `api-${at}`]) provider.rotateKey(name);
      const client = createClient();
      assert.equal((await client.open(url(`dex-${at}`, "/admin", at))).status, 403);
      assert.equal((await client.get(url(`dex-${at}`, "/", at))).status, 200);
      const api = (path: string, token: string) =>
        createClient().get(url(`api-${at}`, path, at), { authorization: `Bearer ${token}` });
      const token = provider.tokenOf(`api-${at}`, {});
      assert.deepEqual([(await api("/admin", token)).status, (await api("/", token)).status], [403, 200]);

      const before = provider.count(`api-${at}/keys`);
      const forged = await Promise.all(Array.from({ length: 30 }, () => api("/", provider.forge(`api-${at}`, {}))));
      assert.deepEqual(new Set(forged.map(({ status }) => status)), new Set([401]));
      assert.ok(provider.count(`api-${at}/keys`) <= before + 1);
    });

    it(`gives no other rule of the host the cookies of a login, with filters in ${at}`, async () => {
      const client = await loggedIn(url("plain", "/", at));
      client.jar.set("own", "1");
      for (const path of ["/other", "/open", "/"])
        assert.equal((await client.open(url("plain", path, at))).echo?.headers["cookie"], "own=1", path);
    });

    it(`authenticates once with a filter on a rule and on its Service, with filters in ${at}`, async () => {
      const client = await loggedIn(url("twice", "/", at));
      const authorization = `Bearer ${provider.tokenOf("twice", {})}`;
      assert.equal((await client.get(url("twice", "/api", at), { authorization })).status, 200);
      assert.equal((await client.get(url("twice", "/api", at), {})).status, 401);
    });

    it(`explains a failed login on a page, with filters in ${at}`, async () => {
      const { status, body } = await createClient().open(url("wrong", '/cart?q="', at));
      assert.equal(status, 401);
      assert.match(
        body,
        /The gateway got no tokens from the provider.*href="http:\/\/wrong.test:\d+\/[^"]*">Try again/,
      );
    });
  }

  it("authenticates once with a filter on a Gateway and on a rule", async () => {
    await loggedIn(url("whole", "/again", "whole"));
  });

  it("logs and counts the provider's error, without the secret", async () => {
    await createClient().open(url("wrong"));
    const line =
      "HTTPFilter team-a/wrong failed (token_call): the token endpoint answered 401 invalid_client [redacted] is";
    await gateway.outputWhen((text) => text.includes(line));
    await counted("wrong", "token_call");
  });

  it("names a refusal, dropped cookies and tokens that are too large", async () => {
    const client = createClient();
    const refused = (await client.callbackOf(url("plain", "/cart"))).replace(/code=[^&]*/, "error=access_denied");
    assert.match((await client.get(refused)).body, /refused the login: access_denied.*\/cart">Try again/);
    assert.doesNotMatch((await client.get(refused.replace("access_denied", "<b>"))).body, /<b>/);
    assert.match((await createClient(false).open(url("plain"))).body, /did not keep its cookies/);
    assert.match((await client.open(url("huge"))).body, /too large for cookies/);
    await Promise.all([counted("plain", "denied"), counted("plain", "cookies"), counted("huge", "too_large")]);
  });

  it("brings a browser with a session to its page, if the provider refuses to repeat the finished login", async () => {
    const client = createClient();
    const callback = await client.callbackOf(url("plain", "/cart"));
    await client.open(callback);
    assert.equal((await client.open(callback.replace(/code=[^&]*/, "error=access_denied"))).echo?.path, "/cart");
  });

  // https://github.com/oauth2-proxy/oauth2-proxy/issues/1098
  it("lets no browser store its redirects, which Back would repeat", async () => {
    const client = createClient();
    const [start, callback] = [url("plain"), await client.callbackOf(url("plain"))];
    for (const each of [start, callback, callback, url("plain", "/oauth2/plain/logout")]) {
      const { status, headers } = await client.get(each);
      assert.deepEqual([status, headers["cache-control"]], [302, "no-store"], each);
    }
  });

  it("returns only to its own host, whatever the state says", async () => {
    for (const other of ["https://evil.test/", `http://plain.test.evil.test/`, "http://plain.test:1/"]) {
      const client = createClient();
      const callback = new URL(await client.callbackOf(url("plain")));
      const state = JSON.parse(Buffer.from(callback.searchParams.get("state") ?? "", "base64url").toString()) as object;
      callback.searchParams.set("state", Buffer.from(JSON.stringify({ ...state, url: other })).toString("base64url"));
      assert.deepEqual(
        [await client.next(callback.href), await client.next(callback.href)],
        [url("plain"), url("plain")],
      );
    }
  });

  it("keeps few cookies of abandoned logins, and no token that nobody needs", async () => {
    const client = createClient();
    for (let count = 0; count < 20; count++) await client.get(url("plain"));
    assert.ok(client.jar.size <= 10, `${client.jar.size} cookies`);
    await client.open(url("plain"));
    const names = [...client.jar.keys()].map((name) => name.replace(/^oidc-\w+-/, ""));
    assert.deepEqual(names.toSorted(), ["expires", "hmac", "id", "refresh"]);
  });

  it("logs out at an endpoint with a query, with a hint only if it has one, or not at the provider", async () => {
    const logout = url("plain", "/oauth2/plain/logout");
    const queryOf = async (client: ReturnType<typeof createClient>) => new URL(await client.next(logout)).searchParams;
    const client = await loggedIn(url("plain"));
    const [first, second] = [await queryOf(client), await queryOf(client)];
    assert.match(first.get("id_token_hint") ?? "", /^ey/);
    assert.deepEqual(
      [...second],
      [
        ["p", "policy"],
        ["client_id", "app"],
        ["post_logout_redirect_uri", url("plain")],
      ],
    );
    const brief = await loggedIn(url("brief"));
    assert.equal(await brief.next(url("brief", "/oauth2/brief/logout")), url("brief"));
    assert.equal((await brief.get(url("brief"), {})).status, 401);
  });

  for (const realm of ["plain", "big"])
    it(`keeps ${realm === "big" ? "a large" : "the"} ID token for the logout after the session has expired`, async () => {
      const client = createClient();
      const { headers } = await client.get(await client.callbackOf(url(realm)));
      // The tokens last an hour.
      for (const line of [headers["set-cookie"] ?? []].flat())
        if (Number(/Max-Age=(\d+)/.exec(line)?.[1]) <= 3_600) client.jar.delete(line.slice(0, line.indexOf("=")));
      const idle = new Map(client.jar);
      const { status } = await client.get(url(realm), {});
      assert.equal(status, 200, `cookies: ${[...idle.keys()].join(", ")}\n${gateway.output().slice(-2_000)}`);
      client.jar.clear();
      for (const [name, value] of idle) client.jar.set(name, value);
      const { searchParams } = new URL(await client.next(url(realm, `/oauth2/${realm}/logout`)));
      assert.match(searchParams.get("id_token_hint") ?? "", /^ey[\w-]+\.ey[\w-]+\.[\w-]+$/);
      assert.deepEqual([...client.jar.keys()], []);
    });

  it("lets a session expire with its ID token, if the access token lasts longer", async () => {
    const { headers } = await refreshAt({ onRefresh: { expires_in: 86_400 } });
    const signature = [headers["set-cookie"] ?? []].flat().find((line) => /^[^=]*-hmac=/.test(line));
    assert.ok(Number(/Max-Age=(\d+)/.exec(signature ?? "")?.[1]) <= 3_600, signature);
  });

  it("takes only the hint from a made-up cookie to the provider's logout", async () => {
    const client = await loggedIn(url("plain"));
    for (const name of client.jar.keys())
      if (name.endsWith("-id")) client.jar.set(name, `x&other=1&${"a".repeat(50_000)}`);
    const { searchParams } = new URL(await client.next(url("plain", "/oauth2/plain/logout")));
    assert.deepEqual([...searchParams.keys()], ["p", "client_id", "id_token_hint", "post_logout_redirect_uri"]);
  });

  it("lets public paths pass without claims, and no other spelling of them", async () => {
    const statusOf = async (path: string) => {
      const { status, echo } = await createClient().get(url("whole", path, "whole"), { "x-user": "admin" });
      assert.equal(echo?.headers["x-user"], undefined);
      return status;
    };
    const base = "/.well-known/acme-challenge";
    for (const path of [base, `${base}/a%20b?c=;`, "/hook?a=1"]) assert.equal(await statusOf(path), 200, path);
    const others = [
      "x",
      "/../../a",
      "/..;/..;/a",
      "/%2e%2e/%2e%2e/a",
      "/..%2f..%2fa",
      "/%252e%252e/a",
      "/..\\..\\a",
      ";/a",
    ];
    for (const path of [...others.map((rest) => base + rest), "/hook/a", "/Hook", `/a?${base}`])
      assert.notEqual(await statusOf(path), 200, path);
  });

  it("lets API clients in by a token for its audiences, beside browsers", async () => {
    const ask = (authorization: string) => createClient().get(url("whole", "/", "whole"), { authorization });
    const token = provider.tokenOf("whole", { aud: "api", sub: "robot" });
    for (const scheme of ["Bearer", "bearer"]) {
      const { echo } = await ask(`${scheme} ${token}`);
      assert.deepEqual([echo?.headers["x-user"], echo?.headers["authorization"]], ["robot", undefined]);
    }
    const wrong = [provider.tokenOf("whole", { aud: "app" }), provider.forge("whole", { aud: "api" }), "x", ""];
    const answers = await Promise.all(wrong.map((each) => ask(`Bearer ${each}`)));
    assert.deepEqual(
      answers.map(({ status }) => status),
      [403, 401, 401, 401],
    );
    await loggedIn(url("whole", "/", "whole"));
  });

  it("lets in the listed tenants of a provider, and no other", async () => {
    for (const tenant of ["one", "two"]) {
      realms["common"] = { secret, tenant };
      await loggedIn(url("common"));
    }
    realms["common"] = { secret, tenant: "three" };
    const { status, body } = await createClient().open(url("common"));
    assert.deepEqual([status, /ID token is not valid: Jwt issuer/.test(body)], [401, true], body);
    await gateway.write("more.yaml", login("anybody", { issuer: provider.issuerOf("common") }));
    await gateway.statusWhen("HTTPFilter", "team-a", "anybody", ({ status: { conditions } }) =>
      /stands for many tenants/.test(conditions?.[0]?.message ?? ""),
    );
  });
});
