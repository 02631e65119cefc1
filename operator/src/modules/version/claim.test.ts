import assert from "node:assert/strict";
import { claimBuiltFor, claimForAbi, claimForRange, versionClaimProblem } from "./claim.ts";

const envoy140 = { major: 1, minor: 40 };
const isAccepted = (claim: Parameters<typeof versionClaimProblem>[0]) =>
  versionClaimProblem(claim, envoy140) === undefined;

describe("The Envoy versions that a module supports", () => {
  it("are the one that it was built for, and the next", () => {
    const verdicts = ["1.38", "1.39", "1.40", "1.41", "2.40", "v1.40", "1.40.2", "1.40.0-dev"].map((text) => [
      text,
      isAccepted(claimBuiltFor(text)),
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
      versionClaimProblem(claimBuiltFor("1.38"), envoy140),
      "the module requires Envoy 1.38 to 1.39, but the proxy runs 1.40",
    );
  });

  it("must be versions", () => {
    for (const text of ["", "1", "latest", "1.x", "99999.1", "1.40.2.1"])
      assert.match(versionClaimProblem(claimBuiltFor(text), envoy140) ?? "", /is not an Envoy version/, text);
    assert.match(versionClaimProblem(undefined, envoy140) ?? "", /nothing says which Envoy/);
  });

  it("may be given as a range with open ends", () => {
    assert.ok(isAccepted(claimForRange("1.37.0", undefined)));
    assert.ok(isAccepted(claimForRange(undefined, "1.40.9")));
    assert.ok(isAccepted(claimForRange("1.40.1", "1.40.1")));
    assert.equal(
      versionClaimProblem(claimForRange("1.41", undefined), envoy140),
      "the module requires Envoy 1.41 or newer, but the proxy runs 1.40",
    );
    assert.equal(
      versionClaimProblem(claimForRange(undefined, "1.39.5"), envoy140),
      "the module requires Envoy 1.39 or older, but the proxy runs 1.40",
    );
    assert.match(versionClaimProblem(claimForRange("soon", "1.41"), envoy140) ?? "", /"soon" is not an Envoy version/);
    assert.equal(claimForRange(undefined, undefined), undefined);
  });

  it("follow from the version of the ABI", () => {
    assert.ok(isAccepted(claimForAbi("v0.1.3")));
    assert.ok(isAccepted(claimForAbi("v0.2.0")));
    assert.notEqual(versionClaimProblem(claimForAbi("v0.1.0"), { major: 1, minor: 41 }), undefined);
    assert.equal(claimForAbi("v0.9.0"), undefined);
  });
});
