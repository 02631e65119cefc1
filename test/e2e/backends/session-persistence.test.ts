// Session persistence (GEP-1619): a returning client reaches the same endpoint, whatever happens to the others.
import assert from "node:assert/strict";
import { type AuthServer, startHttpAuth } from "../../support/auth-server.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send } from "../../support/http-client.ts";
import { until } from "../../support/wait.ts";
import { gatewayClass, httpGateway, httpRoute, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const rule = (path: string, sessionPersistence: object, filters: readonly object[] = []) =>
  `  - ${JSON.stringify({ matches: [{ path: { value: path } }], filters, sessionPersistence, backendRefs: [{ name: "app", port: 80 }] })}`;

const auth = {
  type: "ExternalAuth",
  externalAuth: { protocol: "HTTP", http: {}, backendRef: { name: "who", port: 80 } },
};

const weigh = (old: number, next: number, more: readonly object[] = []) => [
  { name: "app", port: 80, weight: old },
  { name: "next", port: 80, weight: next },
  ...more,
];

const split = (backendRefs: readonly object[]) =>
  httpRoute(
    "split",
    "split.example.com",
    `  rules:\n${[
      { type: "Cookie", cookie: { name: "session" } },
      { type: "Header", header: { name: "x-session" } },
    ]
      .map((sessionPersistence) => ({
        matches: [{ path: { value: `/${sessionPersistence.type}` } }],
        sessionPersistence,
        backendRefs,
      }))
      .map((each) => `  - ${JSON.stringify(each)}`)
      .join("\n")}`,
  );

describe("sessions of rules, with real traffic", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let port: number;
  let backends: readonly EchoBackend[];
  let who: AuthServer;

  const get = (
    path: string,
    headers: Readonly<Record<string, string>> = {},
    host = "app.example.com",
  ): Promise<Answer> => send({ port, host }, path, { headers });
  const setCookie = ({ headers }: Answer): string | undefined => [headers["set-cookie"] ?? []].flat()[0];
  const cookieOf = (answer: Answer): string => setCookie(answer)?.split(";")[0] ?? assert.fail("no cookie is set");
  const serve = (names: readonly string[]) =>
    gateway.write(
      "app.yaml",
      service(
        "app",
        backends.filter(({ name }) => names.includes(name)),
      ),
    );
  /** The backends that answer some requests. */
  async function reached(path: string, headers: Readonly<Record<string, string>> = {}): Promise<readonly string[]> {
    const answers = await Promise.all(Array.from({ length: 40 }, () => get(path, headers)));
    return [...new Set(answers.map(({ echo }) => echo?.backend ?? assert.fail("no backend has answered")))].toSorted();
  }

  before(async () => {
    backends = await Promise.all(["a", "b", "c", "d"].map((name) => startEchoBackend(name)));
    who = await startHttpAuth({});
    port = await freePort();
    gateway = await startStandalone({
      workers: 2,
      files: {
        "class.yaml": gatewayClass,
        "gateway.yaml": httpGateway(port),
        "app.yaml": service("app", backends),
        "who.yaml": service("who", [who]),
        "route.yaml": httpRoute(
          "app",
          "app.example.com",
          `  rules:\n${[
            rule("/cookie", { type: "Cookie", cookie: { name: "session" } }),
            rule("/permanent", {
              type: "Cookie",
              absoluteTimeout: "1h",
              cookie: { name: "kept", path: "/permanent", lifetimeType: "Permanent" },
            }),
            rule("/unnamed", { type: "Cookie", cookie: {} }),
            rule("/other", { type: "Cookie", cookie: {} }),
            rule("/header", { type: "Header", header: { name: "X-Session" } }),
            rule("/guarded", { type: "Cookie", cookie: { name: "guarded" } }, [auth]),
          ].join("\n")}`,
        ),
      },
    });
    await eventually({ port, host: "app.example.com" }, "/cookie", ({ status }) => status === 200, {
      withinMs: 60_000,
    });
  });

  after(async () => {
    await gateway?.close();
    await Promise.all([...backends, who].map((each) => each?.close()));
  });

  it("stick to an endpoint by a cookie, and balance clients without one", async () => {
    const first = await get("/cookie");
    assert.match(setCookie(first) ?? "", /^session="?[^;]+; Path=\/; HttpOnly$/);
    assert.deepEqual(await reached("/cookie", { cookie: cookieOf(first) }), [first.echo?.backend]);
    assert.ok((await reached("/cookie")).length > 1);
  });

  it("last as long as a permanent cookie, under its path", async () => {
    const first = await get("/permanent");
    assert.match(setCookie(first) ?? "", /^kept="?[^;]+; Max-Age=3600; Path=\/permanent; HttpOnly$/);
    assert.deepEqual(await reached("/permanent/more", { cookie: cookieOf(first) }), [first.echo?.backend]);
  });

  it("are each rule's own where the cookie has no name", async () => {
    const [one, other] = [cookieOf(await get("/unnamed")), cookieOf(await get("/other"))];
    assert.notEqual(one.split("=")[0], other.split("=")[0]);
    assert.ok((await reached("/other", { cookie: one })).length > 1);
  });

  it("stick to an endpoint by a header", async () => {
    const { echo, headers } = await get("/header");
    const session = String(headers["x-session"]);
    assert.deepEqual(await reached("/header", { "x-session": session }), [echo?.backend]);
  });

  it("start after an authorization server has allowed the request", async () => {
    const first = await get("/guarded");
    const cookie = cookieOf(first);
    assert.deepEqual(await reached("/guarded", { cookie }), [first.echo?.backend]);
    const denied = await get("/guarded", { cookie, authorization: "no" });
    assert.deepEqual([denied.status, setCookie(denied)], [401, undefined]);
  });

  it("survive a change of endpoints, and go on elsewhere when theirs is gone", async () => {
    await serve(["a", "b"]);
    const untilCookieReaches = (accept: (names: readonly string[]) => boolean) =>
      until(async () => accept(await reached("/cookie")));
    await untilCookieReaches((names) => names.join() === "a,b");
    const first = await get("/cookie");
    const mine = first.echo?.backend ?? "";
    const cookie = cookieOf(first);
    await serve([mine, "c", "d"]);
    await untilCookieReaches((names) => names.includes("c") && names.includes("d"));
    assert.deepEqual(await reached("/cookie", { cookie }), [mine]);
    await serve(["c", "d"]);
    await untilCookieReaches((names) => !names.includes(mine));
    const next = await get("/cookie", { cookie });
    assert.ok(["c", "d"].includes(next.echo?.backend ?? ""));
    assert.deepEqual(await reached("/cookie", { cookie: cookieOf(next) }), [next.echo?.backend]);
  });

  it("stay on an endpoint that terminates and still serves, which gets no new ones", async () => {
    const ofBoth = httpRoute(
      "both",
      "app.example.com",
      `  rules: [${JSON.stringify({ matches: [{ path: { value: "/both" } }], sessionPersistence: { type: "Header", header: { name: "x-session" } }, backendRefs: weigh(1, 1) })}]`,
    );
    const withFirst = (conditions: string, others: readonly EchoBackend[]) =>
      gateway.write(
        "app.yaml",
        service("app", [...backends.slice(0, 1), ...others]).replace("ready: true", conditions),
      );
    const untilNew = async (expected: string) => {
      for (const path of ["/cookie", "/header", "/both"])
        await until(async () => (await reached(path)).filter((name) => name !== "d").join() === expected);
    };
    await gateway.write("next.yaml", service("next", backends.slice(3)));
    await gateway.write("both.yaml", ofBoth);
    await eventually({ port, host: "app.example.com" }, "/both", ({ status }) => status === 200);
    await withFirst("ready: true", []);
    await untilNew("a");
    const cookie = cookieOf(await get("/cookie"));
    const session = { cookie, "x-session": String((await get("/header")).headers["x-session"]) };
    await withFirst("ready: false, serving: true, terminating: true", backends.slice(1, 2));
    await untilNew("b");
    for (const path of ["/cookie", "/header", "/both"]) assert.deepEqual(await reached(path, session), ["a"], path);
    await withFirst("ready: false, serving: false, terminating: true", backends.slice(2, 3));
    await untilNew("c");
    assert.deepEqual(await reached("/cookie", session), ["c"]);
  });

  describe("with several backends", () => {
    const host = "split.example.com";
    const carriers = ["Cookie", "Header"] as const;
    const begin = async (carrier: (typeof carriers)[number]) => {
      const first = await get(`/${carrier}`, {}, host);
      const headers: Readonly<Record<string, string>> =
        carrier === "Cookie" ? { cookie: cookieOf(first) } : { "x-session": String(first.headers["x-session"]) };
      return { backend: first.echo?.backend ?? assert.fail(`no backend has answered: ${first.status}`), headers };
    };
    /** How often each answer came: by backend, or by status where none has answered. */
    async function answers(path: string, headers: Readonly<Record<string, string>> = {}, count = 40) {
      const counts = new Map<string, number>();
      for (const { echo, status } of await Promise.all(Array.from({ length: count }, () => get(path, headers, host))))
        counts.set(echo?.backend ?? String(status), (counts.get(echo?.backend ?? String(status)) ?? 0) + 1);
      return counts;
    }
    const namesOf = (counts: ReadonlyMap<string, number>) => [...counts.keys()].toSorted().join();
    async function route(backendRefs: readonly object[], expected: string): Promise<void> {
      await gateway.write("split.yaml", split(backendRefs));
      for (const carrier of carriers)
        await until(async () => [...(await answers(`/${carrier}`)).keys()].toSorted().join() === expected);
    }

    before(async () => {
      await gateway.write("app.yaml", service("app", backends.slice(0, 1)));
      await gateway.write("next.yaml", service("next", backends.slice(1)));
    });

    for (const carrier of carriers)
      it(`begin by weight and stay, whatever the weights become (${carrier})`, async () => {
        await route(weigh(3, 1), "a,b,c,d");
        const shares = await answers(`/${carrier}`, {}, 400);
        assert.ok(Math.abs((shares.get("a") ?? 0) - 300) < 30, JSON.stringify([...shares]));
        const sessions = await Promise.all(Array.from({ length: 40 }, () => begin(carrier)));
        assert.ok(new Set(sessions.map(({ backend }) => backend)).size > 1);
        for (const [old, next, expected] of [
          [1, 3, "a,b,c,d"],
          [0, 1, "b,c,d"],
          [1, 0, "a"],
        ] as const) {
          await route(weigh(old, next), expected);
          for (const { backend, headers } of sessions)
            assert.equal(namesOf(await answers(`/${carrier}`, headers, 5)), backend);
        }
      });

    for (const carrier of carriers)
      it(`stay where all new requests fail, or some (${carrier})`, async () => {
        await route(weigh(1, 1), "a,b,c,d");
        const { backend, headers } = await begin(carrier);
        await route(weigh(0, 0), "500");
        assert.equal(namesOf(await answers(`/${carrier}`, headers)), backend);
        await route(weigh(1, 1, [{ name: "missing", port: 80 }]), "500,a,b,c,d");
        assert.equal(namesOf(await answers(`/${carrier}`, headers)), backend);
      });
  });
});
