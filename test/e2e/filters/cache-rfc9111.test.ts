// What https://www.rfc-editor.org/rfc/rfc9111 demands of a shared cache, by section, on a real Envoy.
import assert from "node:assert/strict";
import type { ServerResponse } from "node:http";
import {
  type CachedGateway,
  fresh,
  type ReplyHeaders,
  shared,
  startCachedGateway,
  statusOf,
} from "../support/cached-gateway.ts";
import { atPath, rules, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments } from "../support/manifests.ts";

const backendRefs = [{ name: "app", port: 80 }];
const control = (value: string | string[]) => ({ "cache-control": value });
const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toUTCString();
const stale = { ...control("max-age=60"), age: "90", etag: '"a"' };
const bearer = { authorization: "Bearer a" };

describe("cache, by RFC 9111", function () {
  this.timeout(300_000);
  let gateway: CachedGateway;

  before(async () => {
    const all = rules(
      { ...atPath("/default"), filters: [filterRef("default")], backendRefs },
      { filters: [filterRef("cache")], backendRefs },
    );
    gateway = await startCachedGateway((port) => ({
      "all.yaml": joinDocuments(
        gatewayClass,
        httpGateway(port),
        typedFilter("cache", { cache: {} }),
        typedFilter("default", { cache: { defaultTTL: "1h" } }),
        httpRoute("app", "a.example", all),
      ),
    }));
  });
  after(() => gateway?.close());

  afterEach(() => gateway.assertNoScriptErrors());

  type Case = readonly [title: string, headers: ReplyHeaders, status?: number];

  function reuses(cases: readonly Case[], prefix = "") {
    for (const [title, headers, status = 200] of cases)
      it(`reuses ${title}`, async () => {
        const page = gateway.page({ status, headers }, prefix);
        const [first, second] = [await page.ask(), await page.ask()];
        assert.deepEqual(
          [statusOf(first), statusOf(second), second.status, second.body, page.requests.length],
          ["fwd=miss", "hit", status, first.body, 1],
        );
      });
  }

  function asksAgain(cases: readonly Case[], prefix = "") {
    for (const [title, headers, status = 200] of cases)
      it(`does not reuse ${title}`, async () =>
        assert.equal(await gateway.page({ status, headers }, prefix).bodies({}, {}), "1 2"));
  }

  /** The backend answers a first GET with `old`, but only after `meanwhile`. Returns what the next request gets. */
  async function afterSlowResponse(meanwhile: { readonly method: string }): Promise<string> {
    const { promise: held, resolve } = Promise.withResolvers<ServerResponse>();
    const page = gateway.page((_, response, count) => {
      if (count === 1) resolve(response);
      return count === 1 ? undefined : { headers: fresh };
    });
    const slow = page.ask();
    const response = await held;
    await page.ask({}, meanwhile);
    response.writeHead(200, fresh).end("old");
    assert.equal((await slow).body, "old");
    return page.bodies({}, {});
  }

  describe("2: the key", () => {
    it("has the query, the host and its port", async () => {
      const page = gateway.page({ headers: fresh });
      assert.equal(await page.bodies({}, {}, { host: `a.example:${gateway.port}` }), "1 1 2");
      const bodyWith = async (query: string) => (await page.ask({}, { query })).body;
      assert.deepEqual([await bodyWith("?a"), await bodyWith("?b"), await bodyWith("?a")], ["3", "4", "3"]);
    });

    for (const name of ["origin", "x-rewrite-url", "x-original-url", "x_original-url", "x-http-method-override"])
      it(`has ${name}, by which a client could change the response of others`, async () =>
        assert.equal(await gateway.page({ headers: fresh }).bodies({ [name]: "/a" }, {}), "1 2"));

    it("is not used for a GET with a body", async () => {
      const page = gateway.page({ headers: fresh });
      const withBody = async (headers: Record<string, string>) => (await page.ask(headers, { body: "a" })).body;
      assert.equal(await withBody({ "content-length": "1" }), "1");
      assert.equal(await withBody({ "transfer-encoding": "chunked" }), "2");
      assert.equal(await page.bodies({}, {}), "3 3");
      assert.equal(await withBody({ "transfer-encoding": "chunked" }), "4");
    });
  });

  describe("3: storing", () => {
    reuses([203, 204, 300, 301, 302, 307, 308, 404, 410].map((status) => [`a fresh ${status}`, fresh, status]));
    asksAgain([
      ...[201, 206, 299, 401, 500, 503].map((status): Case => [`a ${status}`, fresh, status]),
      ["a response without a lifetime", { "last-modified": inHours(-1000) }],
      ["a response with Set-Cookie", { ...shared, "set-cookie": "session=a" }],
    ]);

    it("stores no response to POST", async () => {
      const page = gateway.page({ headers: fresh });
      assert.equal(statusOf(await page.ask({}, { method: "POST" })), "fwd=method");
      assert.equal(await page.bodies({}), "2");
    });

    it("3.1: keeps all fields, but not those of the connection or the proxy", async () => {
      const kept = { "x-unknown": "a, b", "content-type": "image/png", link: ["<a>", "<b>"], server: "mine" };
      const omitted = { connection: "x-hop", "x-hop": "1", "proxy-authenticate": "Basic" };
      const page = gateway.page({ headers: { ...fresh, ...kept, ...omitted } });
      const [first, { headers }] = [await page.ask(), await page.ask()];
      for (const name of [...Object.keys(kept), "date"]) assert.equal(headers[name], first.headers[name], name);
      assert.deepEqual(
        [headers["x-hop"], headers["proxy-authenticate"], page.requests.length],
        [undefined, undefined, 1],
      );
    });

    it("3.1: adds no content type, and keeps a body of any bytes that comes in pieces", async () => {
      const page = gateway.page((_, response) => {
        response.writeHead(200, fresh).write("a\0é", () => response.end("\0b"));
        return undefined;
      });
      await page.ask();
      const { body, headers } = await page.ask();
      assert.deepEqual(
        [body, headers["content-length"], headers["content-type"], page.requests.length],
        ["a\0é\0b", "6", undefined, 1],
      );
    });

    for (const [kind, headers] of Object.entries({ "with a length": { "content-length": 9 }, chunked: {} }))
      it(`3.3: stores no incomplete response, ${kind}`, async () => {
        const page = gateway.page((_, response, count) => {
          if (count > 1) return { headers: fresh };
          response.writeHead(200, { ...fresh, ...headers }).write("part", () => response.destroy());
          return undefined;
        });
        await page.ask().catch(() => undefined);
        assert.equal(await page.bodies({}, {}), "2 2");
      });

    it("3.3, 3.4: leaves ranges to the backend", async () => {
      const page = gateway.page(({ headers }) => ({ status: headers.range ? 206 : 200, headers: fresh }));
      assert.equal(await page.bodies({ range: "bytes=0-0" }, {}, { range: "bytes=0-0" }, {}), "1 2 3 2");
    });

    for (const [name, credentials] of Object.entries({ Authorization: bearer, Cookie: { cookie: "a=1" } })) {
      it(`3.5: neither stores nor reuses a response for a request with ${name}`, async () =>
        assert.equal(
          await gateway.page({ headers: fresh }).bodies(credentials, credentials, {}, credentials),
          "1 2 3 4",
        ));

      for (const directive of ["public, max-age=3600", "s-maxage=3600"])
        it(`3.5: does so for ${name} if it has ${directive}`, async () =>
          assert.equal(
            await gateway.page({ headers: control(directive) }).bodies(credentials, {}, credentials),
            "1 1 1",
          ));
    }
  });

  describe("4: reusing", () => {
    it("answers HEAD with the response to GET, and never GET with that to HEAD", async () => {
      const page = gateway.page({ headers: fresh, body: "text" });
      await page.ask({}, { method: "HEAD" });
      assert.equal(await page.bodies({}), "text");
      const head = await page.ask({}, { method: "HEAD" });
      assert.deepEqual([statusOf(head), head.body, head.headers["content-length"]], ["hit", "", "4"]);
    });

    it("uses the most recent response", async () =>
      assert.equal(await gateway.page({ headers: fresh }).bodies({}, { "cache-control": "no-cache" }, {}), "1 2 2"));

    it("keeps the most recent response when an earlier one arrives later", async () =>
      assert.equal(await afterSlowResponse({ method: "GET" }), "2 2"));

    it("4.1: gives a compressed response without Vary only to clients that accept the same", async () => {
      const page = gateway.page(({ headers }) => ({
        headers: { ...fresh, ...(headers["accept-encoding"] && { "content-encoding": "gzip" }) },
      }));
      const gzip = { "accept-encoding": "gzip" };
      assert.equal(await page.bodies(gzip, gzip, {}, {}), "1 1 2 2");
    });

    it("4.1: compares the headers in Vary, also those that are absent", async () => {
      const page = gateway.page({ headers: { ...fresh, vary: ["X-A, x-b", "x-c"] } });
      const all = [{ "x-a": "1" }, { "x-a": "2" }, {}, { "x-b": "1" }, { "x-c": "1" }, { "x-a": "" }];
      assert.equal(await page.bodies(...all, ...all, { "x-d": "1" }), "1 2 3 4 5 6 1 2 3 4 5 6 3");
    });

    it("4.1: compares their spellings with underscores too", async () =>
      assert.equal(
        await gateway.page({ headers: { ...fresh, vary: "x-a" } }).bodies({ x_a: "1" }, {}, { "x-a": "1" }),
        "1 2 3",
      ));

    asksAgain(["*", "x-a, *"].map((vary) => [`Vary: ${vary}`, { ...fresh, vary }]));
  });

  describe("RFC 9213: CDN-Cache-Control", () => {
    const targeted = (value: string) => ({ "cdn-cache-control": value });
    reuses([
      [
        "by its max-age, in spite of no-store in Cache-Control",
        { ...targeted("max-age=3600"), ...control("no-store") },
      ],
      ["by its max-age, in spite of Expires", { ...targeted("max-age=3600"), expires: inHours(-5) }],
      ["beside unknown directives", targeted('a, b="c, private";d=1,max-age=3600')],
      ["by the last of its two max-age", targeted("max-age=0, max-age=3600")],
      ["by Cache-Control if it is empty", { ...targeted(""), ...fresh }],
      ["by Cache-Control if a key has capitals", { ...targeted("Max-Age=0"), ...fresh }],
      ["beside a list, a parameter and bytes", targeted("a=(b c);d, e=:YQ==:, private=?0, max-age=3600;f=1")],
    ]);
    asksAgain([
      ...["private", "Private", "no-store", "no-cache", "max-age=0", 'max-age="3600"'].map(
        (value): Case => [`with ${value}, whatever Cache-Control says`, { ...targeted(value), ...fresh }],
      ),
      ["by Expires beside it", { ...targeted("public"), expires: inHours(5) }],
      ["a response that is too old by Age", { ...targeted("max-age=3600"), age: "7200" }],
      ...["max-age=3600, &", "Max-Age=3600", "max-age=3600 a", "max-age =3600", "max-age=3600;A", "max-age=3600,"].map(
        (value): Case => [`by ${value}, which is no dictionary`, { ...targeted(value), ...control("private") }],
      ),
    ]);
  });

  describe("4.2: freshness", () => {
    reuses([
      ["by Expires", { expires: inHours(5) }],
      ["by Expires in the form of RFC 850", { expires: "Thursday, 18-Aug-60 02:01:18 GMT" }],
      ["by Expires in the form of asctime", { expires: "Sun Aug  8 02:01:18 2060" }],
      ["by Expires in lower case", { expires: inHours(5).toLowerCase() }],
      ["by max-age before Expires", { ...fresh, expires: inHours(-5) }],
      ["by s-maxage before max-age", control("max-age=0, s-maxage=3600")],
      ["by a lifetime that overflows", control(`max-age=${"9".repeat(400)}`)],
      ["a response whose Age is invalid", { ...fresh, age: "old" }],
    ]);
    asksAgain([
      ["after Expires", { expires: inHours(-5) }],
      ["with Expires: 0", { expires: "0" }],
      ["with Expires in another zone", { expires: inHours(50).replace("GMT", "PST") }],
      ["with a short year in a date with spaces", { expires: "Thu, 18 Aug 60 02:01:18 GMT" }],
      ["with a long year in a date with dashes", { expires: "Thu, 18-Aug-2060 02:01:18 GMT" }],
      ["after max-age, before Expires", { ...control("max-age=0"), expires: inHours(5) }],
      ["after s-maxage, before max-age", control("max-age=3600, s-maxage=0")],
      ...["-1", "1e9", "0x100", ""].map((value): Case => [`with max-age=${value}`, control(`max-age=${value}`)]),
      ["by the second of two max-age", control(["max-age=0", "max-age=3600"])],
      ["a response that is too old by Age", { ...fresh, age: "3600" }],
      ["a response that is too old by the first Age", { ...fresh, age: "7200, 0" }],
      ["a response that is too old by Date", { ...fresh, date: inHours(-2) }],
    ]);

    it("4.2.1: reads dates exactly", async () => {
      for (const [date, expires] of [
        ["2096-02-28T23:59:59Z", "2096-03-01T00:00:01Z"],
        ["2099-12-31T12:00:00Z", "2100-03-01T12:00:00Z"],
      ].map((pair) => pair.map((text) => new Date(text)))) {
        const page = gateway.page({ headers: { date: date?.toUTCString(), expires: expires?.toUTCString() } });
        await page.ask();
        const { headers } = await page.ask();
        const ttl = Number(/ttl=(\d+)/.exec(String(headers["cache-status"]))?.[1]);
        const missing = (Number(expires) - Number(date)) / 1000 - ttl - Number(headers["age"]);
        assert.ok(missing === 0 || missing === 1, `${missing} s`);
      }
    });

    describe("4.2.2: with defaultTTL", () => {
      reuses([["a response without a lifetime", {}]], "/default");
      asksAgain(
        [
          ["a response whose own lifetime is over", control("max-age=0")],
          ["a response whose Expires is invalid", { expires: "-1" }],
          ["a 302", {}, 302],
        ],
        "/default",
      );
    });

    it("4.2.3: sends Age, which goes on from the backend's", async () => {
      const page = gateway.page({ headers: { ...fresh, age: "1000" } });
      await page.ask();
      await gateway.when("a.example", page.path, ({ headers }) => Number(headers["age"]) > 1000);
      assert.equal(page.requests.length, 1);
    });

    it("4.2.3: asks again once a response has grown stale in the cache", async () => {
      const page = gateway.page({ headers: { ...control("max-age=2"), etag: '"a"' } });
      await page.ask();
      assert.equal(statusOf(await gateway.when("a.example", page.path, ({ body }) => body !== "1")), "fwd=stale");
    });

    it("4.2.4: sends no stale response, whether the client accepts one or the backend fails", async () => {
      const page = gateway.page((_, __, count) => (count === 1 ? { headers: stale } : { status: 503 }));
      assert.equal(await page.bodies({}, { "cache-control": "max-stale" }, {}), "1 2 3");
    });
  });

  describe("4.3: validation", () => {
    const modified = inHours(-9);
    const validating = (first: ReplyHeaders, later: ReplyHeaders, body = "body") =>
      gateway.page(({ headers }) =>
        (headers["if-none-match"] ?? headers["if-modified-since"])
          ? { status: 304, headers: later }
          : { headers: first, body },
      );

    it("4.3.1, 4.3.4, 3.2: sends both validators, and updates the stored fields by the 304", async () => {
      const first = { ...stale, "last-modified": modified, "x-kept": "1", "x-new": "1" };
      const page = validating(first, { ...fresh, "x-new": "2", "content-length": "0" });
      await page.ask();
      const answers = [await page.ask(), await page.ask()];
      assert.deepEqual(
        answers.map((each) => [statusOf(each), each.status, each.body, each.headers["x-kept"], each.headers["x-new"]]),
        ["fwd=stale; fwd-status=304", "hit"].map((status) => [status, 200, "body", "1", "2"]),
      );
      const { headers } = page.requests[1] ?? {};
      assert.deepEqual([headers?.["if-none-match"], headers?.["if-modified-since"]], ['"a"', modified]);
    });

    for (const [size, status] of [
      [0, "fwd=stale; fwd-status=304"],
      [262_144, "fwd=stale; fwd-status=304"],
      [262_145, "fwd=stale"],
    ] as const)
      it(`4.3.1: delivers a stale body of ${size} bytes by ${status}`, async () => {
        const page = validating(stale, {}, "a".repeat(size));
        await page.ask();
        const answer = await page.ask();
        assert.deepEqual([answer.status, answer.body.length, statusOf(answer)], [200, size, status]);
      });

    it("4.3.2: evaluates the client's conditions, If-None-Match first", async () => {
      const page = gateway.page({ headers: { ...fresh, etag: 'W/"a"', "last-modified": modified } });
      await page.ask();
      for (const [headers, status] of [
        [{ "if-none-match": '"b", "a"' }, 304],
        [{ "if-none-match": "*" }, 304],
        [{ "if-none-match": '"b"', "if-modified-since": modified }, 200],
        [{ "if-modified-since": modified }, 304],
        [{ "if-modified-since": inHours(-10) }, 200],
        [{ "if-modified-since": "now" }, 200],
      ] as const) {
        const answer = await page.ask(headers);
        assert.deepEqual([answer.status, answer.headers["etag"]], [status, 'W/"a"'], JSON.stringify(headers));
      }
      assert.equal(page.requests.length, 1);
    });

    it("4.3.2: evaluates them after a validation too", async () => {
      const page = validating(stale, stale);
      await page.ask();
      const [same, other] = [await page.ask({ "if-none-match": '"a"' }), await page.ask({ "if-none-match": '"b"' })];
      assert.deepEqual([same.status, other.status, other.body], [304, 200, "body"]);
    });

    it("4.3.2: leaves If-Match and If-Unmodified-Since to the backend", async () =>
      assert.equal(
        await gateway
          .page({ headers: fresh })
          .bodies({}, { "if-match": '"b"' }, { "if-unmodified-since": modified }, {}),
        "1 2 3 1",
      ));

    it("4.3.2: passes on a 304 for a response that only the client has", async () => {
      const page = validating(fresh, fresh);
      assert.equal((await page.ask({ "if-none-match": '"a"' })).status, 304);
      assert.equal(await page.bodies({}), "body");
    });

    it("4.3.3: replaces the stored response by a full one", async () => {
      const page = gateway.page((_, __, count) => ({ headers: count === 1 ? stale : fresh }));
      assert.equal(await page.bodies({}, {}, {}), "1 2 2");
    });

    for (const [title, later] of Object.entries({
      "another ETag": { ...fresh, etag: '"b"' },
      private: control("private, max-age=3600"),
      "Set-Cookie": { ...fresh, "set-cookie": "session=a" },
    }))
      it(`4.3.4: forgets a response whose 304 has ${title}`, async () => {
        const page = validating(stale, later);
        assert.equal(await page.bodies({}, {}), "body body");
        const { headers } = await page.ask();
        assert.deepEqual([statusOf({ headers }), headers["set-cookie"]], ["fwd=miss", undefined]);
      });

    it("4.3.5: forgets a response once the backend has answered HEAD", async () => {
      const page = gateway.page((_, __, count) => ({ headers: { ...fresh, etag: `"${count}"` } }));
      await page.ask();
      await page.ask({ "cache-control": "no-cache" }, { method: "HEAD" });
      assert.equal(await page.bodies({}), "3");
    });
  });

  describe("4.4: invalidation", () => {
    for (const [method, status, bodies] of [
      ["POST", 200, "4 5"],
      ["PUT", 303, "4 5"],
      ["DELETE", 204, "4 5"],
      ["PROPPATCH", 200, "4 5"],
      ["POST", 403, "1 2"],
      ["OPTIONS", 200, "1 2"],
    ] as const)
      it(`${bodies === "1 2" ? "keeps" : "removes"} all variants after a ${status} for ${method}`, async () => {
        const page = gateway.page((request) =>
          request.method === "GET" ? { headers: { ...fresh, vary: "x-a" } } : { status },
        );
        await page.bodies({}, { "x-a": "1" });
        assert.equal((await page.ask(bearer, { method })).status, status);
        assert.equal(await page.bodies({}, { "x-a": "1" }), bodies);
      });

    it("does not store a response that was on its way during the change", async () =>
      assert.equal(await afterSlowResponse({ method: "PUT" }), "3 3"));

    it("removes nothing for the Location of a response", async () => {
      const stored = gateway.page({ headers: fresh });
      await stored.ask();
      await gateway.page({ headers: { location: `http://b.example${stored.path}` } }).ask({}, { method: "POST" });
      assert.equal(await stored.bodies({}), "1");
    });
  });

  describe("5.2.1, 5.4: directives of requests", () => {
    for (const [headers, body] of [
      [{ "cache-control": "no-cache" }, "2"],
      [{ pragma: "no-cache" }, "2"],
      [{ pragma: "no-cache", "cache-control": "other" }, "1"],
      [{ "cache-control": "max-age=50" }, "2"],
      [{ "cache-control": "max-age=3000" }, "1"],
      [{ "cache-control": "min-fresh=3550" }, "2"],
      [{ "cache-control": "min-fresh=50" }, "1"],
      [{ "cache-control": "only-if-cached" }, "1"],
    ] as const)
      it(`${body === "1" ? "reuses" : "does not reuse"} a response for ${JSON.stringify(headers)}`, async () =>
        assert.equal(await gateway.page({ headers: { ...fresh, age: "100" } }).bodies({}, headers), `1 ${body}`));

    it("stores no response for no-store", async () =>
      assert.equal(await gateway.page({ headers: fresh }).bodies({ "cache-control": "no-store" }, {}), "1 2"));

    it("returns 504 for only-if-cached without a response", async () => {
      const page = gateway.page({ headers: fresh });
      assert.deepEqual(
        [(await page.ask({ "cache-control": "only-if-cached" })).status, page.requests.length],
        [504, 0],
      );
    });
  });

  describe("5.2.2, 5.2.3: directives of responses", () => {
    const cases = (...values: readonly (string | string[])[]) =>
      values.map((value): Case => [JSON.stringify(value), control(value)]);
    reuses(
      cases(
        "MAX-AGE=3600",
        'max-age="3600"',
        "must-revalidate, proxy-revalidate, no-transform, max-age=3600",
        'other="no-store, \\"private", max-age=3600',
      ),
    );
    asksAgain(
      cases(
        ...["no-store", "No-Store", "no-cache", 'no-cache="x-a"', "private", 'private="x-a"', "public, private"].map(
          (directive) => `max-age=3600, ${directive}`,
        ),
        ["max-age=3600", "no-store"],
        'other="a, max-age=3600"',
      ),
    );
    asksAgain([["must-understand with an unknown status", control("must-understand, max-age=3600"), 299]]);

    it("validates a response with no-cache each time", async () => {
      const headers = { ...control("no-cache, max-age=3600"), etag: '"a"' };
      const page = gateway.page((_, __, count) => ({ status: count === 1 ? 200 : 304, headers }));
      assert.deepEqual([await page.bodies({}, {}, {}), page.requests.length], ["1 1 1", 3]);
    });

    it("answers with an error for must-revalidate if the backend is gone", async () => {
      const page = gateway.page(({ socket }, _, count) =>
        count === 1 ? { headers: { ...stale, ...control("max-age=60, must-revalidate") } } : void socket.destroy(),
      );
      await page.ask();
      assert.equal((await page.ask()).status, 503);
    });
  });
});
