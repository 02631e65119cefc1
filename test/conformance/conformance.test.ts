// A part of the conformance suite against Gatewright in a lab, as `npm run conformance` runs all of it.
import assert from "node:assert/strict";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { parseArguments } from "./arguments.ts";
import { run } from "./run.ts";

/** One of each profile, one whose objects are wrong, and one that changes while traffic flows. */
const upstreamTests = [
  "HTTPRouteSimpleSameNamespace",
  "HTTPRouteHTTPSListener",
  "GRPCExactMethodMatching",
  "TLSRouteSimpleSameNamespace",
  "TCPRouteReferenceGrant",
  "UDPRoute",
  "MeshConsumerRoute",
  "MeshGRPCRouteWeight",
  "GatewayInvalidTLSConfiguration",
  "GatewayModifyListeners",
];

const variants = (name: string, ...of: readonly string[]) => of.map((variant) => `${name}${variant}`);

/** For features without upstream tests. One test runs only in clusters without ClusterTrustBundles. */
const ownTests = [
  ...variants("BackendTLSPolicyClusterTrustBundle", "", "Ref").flatMap((form) =>
    variants(form, "", "Nonexistent", "Malformed", "Update", "Delete"),
  ),
  ...variants("GatewayFrontendClusterTrustBundle", "", "Ref"),
  ...variants("GatewayListenerFilters", "", "Invalid", "Protocol", "HTTPFilter"),
  ...variants("GatewayAddressRoutability", "Validation", "Features", "Sentinel", "Unsupported", "Default"),
  ...variants("GatewayAddressRoutabilityCluster", "", "AndDefault", "Static", "StaticOutside"),
];

describeInLab("the conformance suite", function () {
  this.timeout(60 * 60_000);

  it("passes for a test of each kind, in a lab that is gone afterwards", async () => {
    const output = temporaryFolder("conformance");
    const lines: string[] = [];
    const tests = [...upstreamTests, ...ownTests];
    const argv = [
      "--lab=test-suite",
      "--own-tests",
      `--output=${output}`,
      ...tests.map((name) => `--run-test=${name}`),
    ];
    const parsed = parseArguments(argv, {});
    assert.ok(parsed.kind === "run");
    const code = await run(parsed.options, {
      print: (line) => lines.push(line),
      signal: new AbortController().signal,
      version: "v0.0.0",
    });
    assert.equal(code, 0, lines.join("\n"));
    assert.equal(lines.filter((line) => line.includes(" ok ")).length, tests.length, lines.join("\n"));
    assert.ok(lines.includes(`${tests.length} passed, 0 failed, 0 skipped`), lines.join("\n"));
  });
});
