import assert from "node:assert/strict";
import fc from "fast-check";
import { qualifiedName } from "./event-recorder.ts";

describe("qualifiedName()", () => {
  it("keeps a name with one slash, and joins the parts of a longer path", () => {
    assert.equal(qualifiedName("gatewright.dev/gateway-controller"), "gatewright.dev/gateway-controller");
    assert.equal(qualifiedName("example.com/team/gateway"), "example.com/team-gateway");
    assert.equal(qualifiedName("example.com/team/gateway/"), "example.com/team-gateway");
  });

  it("returns a name that the API server accepts for every valid controller name", () => {
    // The pattern in the CRD of GatewayClass.
    const path = fc.stringMatching(/^[A-Za-z0-9/\-._~%!$&'()*+,;=:]{1,241}$/);
    fc.assert(
      fc.property(path, (text) => {
        assert.match(
          qualifiedName(`example.com/${text}`),
          /^example\.com\/(?=.{1,63}$)([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$/,
        );
      }),
      { seed: 5, numRuns: 2_000 },
    );
  });

  it("keeps long names distinct", () => {
    const long = `example.com/${"a".repeat(200)}`;
    assert.notEqual(qualifiedName(long), qualifiedName(`${long}b`));
  });
});
