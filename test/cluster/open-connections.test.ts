// The guards of a rule on connections that were open before it had one, with Envoys as the operator runs them.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { startAskedProgram } from "./support/asked-program.ts";
import type { FaultLab } from "./support/fault-lab.ts";
import type { KeptCommand, KeptResult } from "./support/kept-client.ts";
import { route } from "./support/manifests.ts";
import { useSharedLab } from "./support/shared-lab.ts";
import path from "node:path";

describeInLab("filters on open connections, in a cluster", function () {
  this.timeout(30 * 60_000);
  describeConnections();
});

const type = "type.googleapis.com/envoy.extensions.filters.http";
const httpFilter = (name: string, filter: string, typedConfig: object) => ({
  apiVersion: "config.aether.io/v1",
  kind: "HTTPFilter",
  metadata: { name },
  spec: { filter: `envoy.filters.http.${filter}`, typedConfig },
});
/** Allows requests with a header that the test never sends. */
const guard = (header: string) =>
  httpFilter("guard", "rbac", {
    "@type": `${type}.rbac.v3.RBACPerRoute`,
    rbac: {
      rules: {
        action: "ALLOW",
        policies: {
          some: {
            permissions: [{ header: { name: header, stringMatch: { exact: "1" } } }],
            principals: [{ any: true }],
          },
        },
      },
    },
  });
const stamp = httpFilter("stamp", "header_mutation", {
  "@type": `${type}.header_mutation.v3.HeaderMutationPerRoute`,
  mutations: { requestMutations: [{ remove: "x-stamp" }] },
});
const ref = (name: string) => ({
  type: "ExtensionRef",
  extensionRef: { group: "config.aether.io", kind: "HTTPFilter", name },
});

function describeConnections(): void {
  let faults: FaultLab;
  useSharedLab((lab) => (faults = lab));

  it("guard a rule from the first request, and close none", () =>
    faults.steadily(async () => {
      const script = path.join(import.meta.dirname, "support/kept-client.ts");
      const options = { address: faults.address, host: "guarded.example", path: "/" };
      const client = await startAskedProgram<KeptCommand, KeptResult>(faults.lab, script, options);
      const refused = async () => {
        await sleep(500);
        const report = await client.ask({});
        assert.ok(report.areKept, "no edit closes a connection");
        return report.refused;
      };
      try {
        await refused();
        await faults.apply(guard("x-none"), route("guarded", { gateway: "steady", filters: [ref("guard")] }));
        while ((await refused()) === 0);
        await faults.apply(stamp, route("guarded", { gateway: "steady", filters: [ref("guard"), ref("stamp")] }));
        for (let edit = 0; edit < 8 || (await refused()) < 10_000; edit++) {
          await faults.apply(guard(`x-none-${edit}`));
          await refused();
        }
        const { statuses } = await client.ask({ isLast: true });
        assert.deepEqual(Object.keys(statuses).toSorted(), ["403", "404"], JSON.stringify(statuses));
      } finally {
        await client.close();
      }
    }));
}
