import assert from "node:assert/strict";
import { builtFor, fromAbi, claimProblem, supports } from "./claim.ts";

const envoy140 = { major: 1, minor: 40 };
const isAccepted = (claim: Parameters<typeof claimProblem>[0]) => claimProblem(claim, envoy140) === undefined;

describe("The Envoy versions that a module supports", () => {
  it("are the one that it was built for, and the next", () => {
    const verdicts = ["1.38", "1.39", "1.40", "1.41", "2.40", "v1.40", "1.40.2", "1.40.0-dev"].map((text) => [
      text,
      isAccepted(builtFor(text)),
    ]);
    assert.deepEqual(Object.fromEntries(verdicts), {
      "1.38": false,
      "1.39": true,
      "1.40": true,
      "1.41": false,
      "2.40": false,
      "v1.40": true,
      "1.40.2": true,
      "1.40.0-dev": true,
    });
    assert.equal(
      claimProblem(builtFor("1.38"), envoy140),
      "the module requires Envoy 1.38 to 1.39, but the proxy runs 1.40",
    );
  });

  it("must be versions", () => {
    for (const text of ["", "1", "latest", "1.x", "99999.1", "1.40.2.1"])
      assert.match(claimProblem(builtFor(text), envoy140) ?? "", /is not an Envoy version/, text);
    assert.match(claimProblem(undefined, envoy140) ?? "", /nothing says which Envoy/);
  });

  it("may be given as a range with open ends", () => {
    assert.ok(isAccepted(supports("1.37.0", undefined)));
    assert.ok(isAccepted(supports(undefined, "1.40.9")));
    assert.ok(isAccepted(supports("1.40.1", "1.40.1")));
    assert.equal(
      claimProblem(supports("1.41", undefined), envoy140),
      "the module requires Envoy 1.41 or newer, but the proxy runs 1.40",
    );
    assert.equal(
      claimProblem(supports(undefined, "1.39.5"), envoy140),
      "the module requires Envoy 1.39 or older, but the proxy runs 1.40",
    );
    assert.match(claimProblem(supports("soon", "1.41"), envoy140) ?? "", /"soon" is not an Envoy version/);
    assert.equal(supports(undefined, undefined), undefined);
  });

  it("follow from the version of the ABI", () => {
    assert.ok(isAccepted(fromAbi("v0.1.3")));
    assert.ok(isAccepted(fromAbi("v0.2.0")));
    assert.notEqual(claimProblem(fromAbi("v0.1.0"), { major: 1, minor: 41 }), undefined);
    assert.equal(fromAbi("v0.9.0"), undefined);
  });
});
