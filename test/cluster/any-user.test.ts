// Pods get their user as from OpenShift's restricted-v2.
import assert from "node:assert/strict";
import path from "node:path";
import { installGatewright } from "../conformance/installation.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { classWithModules } from "../support/module-manifests.ts";
import { assignUser } from "./support/assigned-user.ts";
import { makePlace, patienceMs } from "./support/case-places.ts";
import {
  gateway,
  httpListener,
  httpsListener,
  meshConfig,
  route,
  secret,
  systemNamespace,
} from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { startSteadyLoad, type SteadyLoad } from "./support/steady-load.ts";

describeInLab("a platform that assigns users", function () {
  this.timeout(20 * 60_000);
  describeAnyUser();
});

function describeAnyUser(): void {
  const { lab, folder, startLab, removeLab } = ownLab("any-user");
  const host = "steady.example";
  let load: SteadyLoad | undefined;
  const apply = (items: readonly object[]) =>
    lab.kubectl(
      [
        "apply",
        "--server-side",
        "--force-conflicts",
        "--field-manager=test",
        `--namespace=${systemNamespace}`,
        "--filename=-",
      ],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
  const install = (version: string) =>
    installGatewright(lab, {
      folder: path.join(folder, version),
      replicas: 1,
      version,
    });

  after(async () => {
    await load?.close();
    await removeLab();
  });

  it("runs operator, Envoys and agents, and upgrades them without a failed request", async () => {
    await startLab();
    const user = await assignUser(lab);
    await install("0.1.0");
    await apply(classWithModules({ delivery: "Agent" }));
    const place = await makePlace({ lab }, "shop");
    const certificate = makeCertificate({ dnsNames: [host], authority: true });
    await place.apply(
      // Also with an image whose user is not known.
      meshConfig({ replicas: 1, image: "mirror.example/envoyproxy/envoy:v1" }),
      secret("steady", certificate),
      gateway("steady", [httpListener, httpsListener(host, "steady")]),
      route("steady", { gateway: "steady" }),
    );
    const address = await place.serves("steady");
    await place.kubectl("rollout", "status", "deployment/echo");
    // Envoy and kube-proxy learn of ready pods a moment after the rollouts end.
    const curl = ["curl", "--silent", "--fail", "--max-time", "10", "--header", `host: ${host}`, `http://${address}/`];
    await poll("the Gateway serves", async () => (await lab.run(curl)).code === 0 || undefined, patienceMs);
    load = await startSteadyLoad(lab, { address, host, certificate, folder });
    const agents = "--output=jsonpath={.items[*].spec.initContainers[*].image}";
    await load.steadily(async () => {
      await install("0.2.0");
      const isNew = async () => /^\S+:0\.2\.0\S+$/.test(await place.kubectl("get", "pods", agents)) || undefined;
      await poll("only the new Envoy is left", isNew, patienceMs);
    });
    const users = await lab.kubectl(["get", "pods", "--all-namespaces", "--output=jsonpath={..runAsUser}"]);
    assert.deepEqual(new Set(users.split(" ")), new Set([String(user)]));
  });
}
