import assert from "node:assert/strict";
import { type ApiResponse, ApiUnreachableError } from "../../../kubernetes/index.ts";
import { failure, failureOfEndingNamespace } from "../../../kubernetes/testing/index.ts";
import { classifyResponse, isFailedPatchTest } from "./outcome.ts";

describe("outcomeOf()", () => {
  it("classifies responses", async () => {
    const kinds: Record<number, string> = {
      400: "refused",
      401: "unavailable",
      403: "forbidden",
      404: "gone",
      409: "conflict",
      410: "gone",
      413: "refused",
      422: "refused",
      429: "unavailable",
      500: "failed",
      503: "unavailable",
      504: "unavailable",
    };
    for (const [status, kind] of Object.entries(kinds)) {
      const outcome = await classifyResponse(Promise.resolve(failure(Number(status), "Reason", "words")));
      assert.equal(outcome.kind, kind, status);
      if ("message" in outcome) assert.equal(outcome.message, `${status} Reason: words`);
    }
    assert.deepEqual(await classifyResponse(Promise.resolve({ status: 200, body: { a: 1 } })), {
      kind: "done",
      object: { a: 1 },
    });
    assert.deepEqual(
      await classifyResponse(Promise.resolve({ ...failure(429, "TooManyRequests", "slow"), retryAfterMs: 5 })),
      {
        kind: "unavailable",
        message: "429 TooManyRequests: slow",
        retryAfterMs: 5,
      },
    );
  });

  it("distinguishes missing permissions from a namespace that is being deleted", async () => {
    const of = async (response: ApiResponse) => {
      const outcome = await classifyResponse(Promise.resolve(response));
      return outcome.kind === "forbidden" && outcome.ofEndingNamespace;
    };
    assert.equal(await of(failureOfEndingNamespace("shop")), true);
    assert.equal(await of(failure(403, "Forbidden", "exceeded quota")), false);
    for (const body of [undefined, null, "no", { details: null }, { details: { causes: [{}] } }])
      assert.equal(await of({ status: 403, body }), false);
  });

  it("distinguishes a failed test of a patch from a rejected status", async () => {
    const of = (message: string) => classifyResponse(Promise.resolve(failure(422, "Invalid", message)));
    assert.ok(isFailedPatchTest(await of("the server rejected our request due to an error in our request")));
    assert.ok(!isFailedPatchTest(await of('HTTPRoute "r" is invalid: status.parents: Too many: 33')));
  });

  it("is unavailable without a response, and rethrows bugs", async () => {
    const outcome = await classifyResponse(Promise.reject(new ApiUnreachableError("down")));
    assert.deepEqual(outcome, { kind: "unavailable", message: "down" });
    await assert.rejects(classifyResponse(Promise.reject(new TypeError("bug"))), TypeError);
  });
});
