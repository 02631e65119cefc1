import assert from "node:assert/strict";
import { type ApiResponse, ApiUnreachableError } from "../cluster/kubernetes/index.ts";
import { createFakeApiServer, createRecorder, failure } from "../cluster/kubernetes/testing/index.ts";
import { loadOperatorIdentity } from "./authority.ts";
import { retryAtStart } from "./retry-at-start.ts";

const path = "/api/v1/namespaces/system/secrets/ca";
const forbidden = failure(403, "Forbidden", "secrets is forbidden");

function failing(answer: ApiResponse | Error, times: number) {
  const api = createFakeApiServer();
  api.intercept(() => (api.requests.length <= times ? answer : undefined));
  const { logger, lines } = createRecorder();
  const stop = new AbortController();
  const delays: number[] = [];
  const clock = {
    after: (delayMs: number, action: () => void) => {
      delays.push(delayMs);
      const timer = setImmediate(action);
      return () => clearImmediate(timer);
    },
  };
  const get = () => retryAtStart(api, { logger, signal: stop.signal, clock }).request({ method: "GET", path });
  return { api, logger, lines, stop, delays, get };
}

describe("requests of a starting operator", () => {
  for (const [state, answer, times] of [
    ["is down", new ApiUnreachableError("connection refused"), 100],
    ["is busy", failure(429, "TooManyRequests", "try again later"), 100],
    ["has no storage", failure(500, "InternalError", "etcdserver: leader changed"), 100],
    ["is shutting down", failure(503, "ServiceUnavailable", "shutting down"), 100],
    ["has not loaded its roles", forbidden, 5],
    ["has not loaded its service accounts", failure(401, "Unauthorized", "Unauthorized"), 5],
  ] as const)
    it(`are repeated, with one warning, while the API server ${state}`, async () => {
      const { api, get, lines } = failing(answer, times);
      api.put(path, {});
      assert.equal((await get()).status, 200);
      assert.equal(lines.length, 1);
    });

  it("fail when they are still denied after 15 seconds", async () => {
    const { get, delays } = failing(forbidden, Infinity);
    assert.equal((await get()).status, 403);
    const waitedMs = delays.reduce((sum, each) => sum + each);
    assert.ok(waitedMs >= 15_000 && waitedMs < 20_000, `${waitedMs} ms`);
  });

  it("end when the operator is stopped", async () => {
    const { get, stop } = failing(new ApiUnreachableError("connection refused"), Infinity);
    const pending = get();
    stop.abort();
    await assert.rejects(pending, { name: "AbortError" });
  });

  it("create the CA although the first one is denied", async () => {
    const { api, logger, stop } = failing(forbidden, 1);
    await loadOperatorIdentity(
      { logger, identitySecret: "ca" },
      api,
      { namespace: "system", serverNames: ["a.test"] },
      stop.signal,
    );
    assert.deepEqual(api.paths(), [path]);
  });
});
