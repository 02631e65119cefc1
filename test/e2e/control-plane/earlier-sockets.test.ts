// After an upgrade of the operator, running Envoys listen on sockets without TCP keepalive.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { nodeClusterOf } from "../../../operator/src/core/ir/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import { adaptationsForRelease } from "../../../operator/src/xds/index.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { startControlPlane, startDataPlane } from "../support/control-plane.ts";
import { allowingClass, rules } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";

/** The inodes of the sockets that listen on the port. */
const socketsAt = (port: number) =>
  readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local = "", , state]) => state === "0A" && Number.parseInt(local.slice(-4), 16) === port)
    .map((fields) => fields[9]);

describe("an Envoy of a release without TCP keepalive", function () {
  this.timeout(120_000);

  it("is known by its node.cluster", () => {
    const clusters = ["a/b", "a/b@fixed-chains", "nodes", nodeClusterOf("a/b")];
    assert.deepEqual(
      clusters.map((each) => adaptationsForRelease(each).map(({ type }) => type)),
      [["listener"], ["listener"], ["listener"], []],
    );
  });

  (process.platform === "linux" ? it : it.skip)("keeps its sockets when its listeners change", async () => {
    await using started = new AsyncDisposableStack();
    const folder = started.adopt(temporaryFolder("earlier"), (path) => rm(path, { recursive: true }));
    const backend = started.adopt(await startEchoBackend("app"), ({ close }) => close());
    const target = { port: await freePort(), host: "app.test" };
    const objects = (clients: object) =>
      joinDocuments(
        allowingClass([], { clients }),
        httpGateway(target.port),
        service("app", [backend]),
        httpRoute("app", target.host, rules({ backendRefs: [{ name: "app", port: 80 }] })),
      );
    const earlier = await startControlPlane(folder);
    await earlier.apply(objects({ tcpKeepalive: "0s" }));
    started.adopt(await startDataPlane(folder), ({ kill }) => kill());
    await eventually(target, "/", ({ status }) => status === 200).finally(earlier.close);
    const sockets = socketsAt(target.port);
    assert.equal(sockets.length, 1);

    const control = await startControlPlane(folder, {}, { adaptationsOf: adaptationsForRelease });
    await started.adopt(control, ({ close }) => close()).apply(objects({ headersWithUnderscores: "Reject" }));
    await until(() => control.ads.clients().some((client) => client.isCurrent));
    await eventually(target, "/", ({ status }) => status === 400, { headers: { a_b: "1" } });
    assert.deepEqual(socketsAt(target.port), sockets);
  });
});
