import assert from "node:assert/strict";
import { assertCrdsReplaceable } from "./cluster.ts";

const crdOf = (release: string) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: {
    name: "gateways.gateway.networking.k8s.io",
    annotations: { "gateway.networking.k8s.io/bundle-version": release },
  },
});

/** Asks a cluster that has this release, and that may deny the change. */
const replace = (present: string, denial?: string) =>
  assertCrdsReplaceable(
    async (args) => {
      if (args[0] === "get") return JSON.stringify(crdOf(present));
      assert.ok(args.includes("--dry-run=server"));
      if (denial !== undefined) throw new Error(`kubectl apply failed:\n${denial}`);
      return "";
    },
    [crdOf("v1.7.1")],
  );

describe("the CRDs of an overlay", () => {
  it("may replace those of the same or an older release", async () => {
    await replace("v1.7.1");
    await replace("v1.3.0");
  });

  it("may not replace newer ones", () => assert.rejects(replace("v1.10.0"), /v1\.10\.0 by the older v1\.7\.1/));

  it("name the policy that protects the cluster's own", () =>
    assert.rejects(replace("v1.7.1", "'safe-upgrades' denied request"), /'safe-upgrades' denied[^]*caCertificateRefs/));
});
