// No header of a client or a backend makes the cache's script fail, or changes a body.
import assert from "node:assert/strict";
import fc from "fast-check";
import { fuzzSettings } from "../../support/fuzz.ts";
import { type CachedGateway, startCachedGateway, statusOf } from "../support/cached-gateway.ts";
import { rules, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments } from "../support/manifests.ts";

const tokens = [
  ["max-age", "s-maxage", "min-fresh", "no-cache", "public", "=", "=60", "=0", "9".repeat(30), "-1", "1.5", "nan"],
  [",", ";", " ", '"', '"a"', "W/", "\\", "%", "%1", "*", ":status", "date", "etag", "vary"],
  ["Sun, ", "06 Nov ", "06-Nov-", "Nov  6 ", "2094 ", "94 ", "99:99:99", "08:49:37", " GMT"],
].flat();

const dates = ["Sun, 06 Nov 2094 08:49:37 GMT", "Sunday, 99-Feb-00 99:99:99 GMT", "Sun Nov  6 08:49:37 0000"];

const value = fc.oneof(
  fc.array(fc.constantFrom(...tokens), { maxLength: 8 }).map((parts) => parts.join("").trim()),
  fc.constantFrom("max-age=3600", ...dates),
);

const headersOf = (...names: readonly string[]) => fc.dictionary(fc.constantFrom(...names), value);
const ofRequest = headersOf("cache-control", "pragma", "if-none-match", "if-modified-since", "content-type");
const ofResponse = headersOf(
  "cache-control",
  "cdn-cache-control",
  "expires",
  "date",
  "age",
  "vary",
  "etag",
  "last-modified",
  "connection",
);

describe("cache, with random headers", function () {
  const settings = fuzzSettings(150);
  this.timeout(300_000 + settings.numRuns * 1_000);
  let gateway: CachedGateway;

  before(async () => {
    const route = httpRoute(
      "app",
      "a.example",
      rules({ filters: [filterRef("cache")], backendRefs: [{ name: "app", port: 80 }] }),
    );
    const cache = typedFilter("cache", { cache: { defaultTTL: "1h" } });
    gateway = await startCachedGateway((port) => ({
      "all.yaml": joinDocuments(gatewayClass, httpGateway(port), cache, route),
    }));
  });
  after(() => gateway?.close());

  it("answers with the backend's body, or with 304 if the client has conditions", async () => {
    const seen = new Set<string | undefined>();
    for (const [first, later, asked] of fc.sample(fc.tuple(ofResponse, ofResponse, ofRequest), settings)) {
      const page = gateway.page(({ headers }) =>
        (headers["if-none-match"] ?? headers["if-modified-since"]) === undefined
          ? { headers: first, body: "body" }
          : { status: 304, headers: later },
      );
      for (const headers of [{}, asked, {}]) {
        const answer = await page.ask(headers);
        const mayBeUnmodified = "if-none-match" in headers || "if-modified-since" in headers;
        const expected = mayBeUnmodified && answer.status === 304 ? [304, ""] : [200, "body"];
        assert.deepEqual([answer.status, answer.body], expected, JSON.stringify([first, later, asked]));
        seen.add(statusOf(answer));
      }
    }
    await gateway.assertNoScriptErrors();
    assert.ok(seen.has("hit") && seen.has("fwd=stale; fwd-status=304"), [...seen].join());
  });
});
