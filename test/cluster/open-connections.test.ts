// What happens to open connections when their rule gets a guard, or their pod vanishes, with Envoys as the operator runs them.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { bareManifest, filterRef } from "../support/manifest.ts";
import { startAskedProgram } from "./support/asked-program.ts";
import { makePlace, patienceMs } from "./support/case-places.ts";
import type { FaultLab } from "./support/fault-lab.ts";
import type { KeptCommand, KeptResult } from "./support/kept-client.ts";
import { gateway, route } from "./support/manifests.ts";
import { useSharedLab } from "./support/shared-lab.ts";
import path from "node:path";

describeInLab("filters on open connections, in a cluster", function () {
  this.timeout(30 * 60_000);
  describeConnections();
});

describeInLab("a TCP connection to a pod that vanishes, in a cluster", function () {
  this.timeout(30 * 60_000);
  let faults: FaultLab;
  useSharedLab((lab) => (faults = lab));

  it("is closed after tcpWriteTimeout, although the client has written since", async () => {
    const place = await makePlace(faults, "vanishing");
    try {
      await place.apply(
        bareManifest("ServicePolicy", "echo", { targetRefs: [{ name: "echo" }], tcpWriteTimeout: "5s" }),
      );
      await place.apply(
        gateway("tcp", [{ name: "tcp", port: 80, protocol: "TCP" }]),
        bareManifest("TCPRoute", "tcp", {
          parentRefs: [{ name: "tcp" }],
          rules: [{ backendRefs: [{ name: "echo", port: 8080 }] }],
        }),
      );
      const address = await place.serves("tcp");
      await faults.answers("any.example", "200", { address });
      const pod = await place.kubectl("get", "pods", "--selector=app=echo", "--output=jsonpath={..status.podIP}");
      const request = String.raw`printf 'HEAD / HTTP/1.1\r\nHost: any.example\r\n\r\n' >&3`;
      const script = [
        `exec 3<>/dev/tcp/${address}/80`,
        request,
        "read -r status <&3",
        `nft 'table ip vanished { chain c { type filter hook prerouting priority -300; ip daddr ${pod} drop; }; }'`,
        request,
        // `timeout` exits with 124 if the connection is still open.
        `timeout ${patienceMs / 1000} cat <&3 >/dev/null; echo "$status $?"`,
      ];
      const { stdout } = await faults.lab.run(["bash", "-c", script.join(" && ")]);
      assert.match(stdout, /^HTTP\/1\.1 200 OK\s+[01]\n$/);
    } finally {
      await faults.lab.run(["nft", "delete table ip vanished"]);
      await place.delete();
    }
  });
});

const type = "type.googleapis.com/envoy.extensions.filters.http";
const httpFilter = (name: string, filter: string, typedConfig: object) =>
  bareManifest("HTTPFilter", name, { filter: `envoy.filters.http.${filter}`, typedConfig });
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
        await faults.apply(guard("x-none"), route("guarded", { gateway: "steady", filters: [filterRef("guard")] }));
        while ((await refused()) === 0);
        await faults.apply(
          stamp,
          route("guarded", { gateway: "steady", filters: [filterRef("guard"), filterRef("stamp")] }),
        );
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
