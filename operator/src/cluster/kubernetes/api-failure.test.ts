import assert from "node:assert/strict";
import { apiFailure, isSuccess } from "./api-failure.ts";

describe("apiFailure()", () => {
  it("shows reason and message of a Status", () => {
    const body = { kind: "Status", status: "Failure", reason: "AlreadyExists", message: 'pods "a" already exists' };
    assert.equal(apiFailure({ status: 409, body }), '409 AlreadyExists: pods "a" already exists');
  });

  it("names the HTTP status if the response has no reason", () => {
    assert.equal(apiFailure({ status: 404, body: undefined }), "404 Not Found");
    assert.equal(apiFailure({ status: 404, body: { reason: "", message: "" } }), "404 Not Found");
    assert.equal(apiFailure({ status: 499, body: null }), "499");
  });

  it("quotes other responses on one line", () => {
    assert.equal(
      apiFailure({ status: 502, body: "<h1>no\n  upstream</h1>\n" }),
      "502 Bad Gateway: <h1>no upstream</h1>",
    );
  });

  it("truncates long messages", () => {
    assert.ok(apiFailure({ status: 422, body: { reason: "Invalid", message: "x".repeat(100_000) } }).length < 2_100);
  });
});

describe("isSuccess()", () => {
  it("accepts every 2xx status", () => {
    assert.deepEqual(
      [199, 200, 201, 299, 300, 409].map((status) => isSuccess({ status, body: undefined })),
      [false, true, true, true, false, false],
    );
  });
});
