// XBackends, retry budgets and ServiceImports with a real API server and real pods.
import assert from "node:assert/strict";
import { multiclusterCrds } from "../lab/gateway-api.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import {
  guard,
  hostBackend,
  podBackend,
  serviceImport,
  toImport,
  toService,
  toXBackend,
  trafficPolicy,
} from "../support/backend-objects.ts";
import type { Manifest } from "../support/manifest.ts";
import type { FaultLab } from "./support/fault-lab.ts";
import { backend, route, systemNamespace } from "./support/manifests.ts";
import { useSharedLab } from "./support/shared-lab.ts";

describeInLab("backends of other kinds than Service in a cluster", function () {
  this.timeout(15 * 60_000);
  describeBackends();
});

function routeTo(name: string, backendRef: object) {
  const usual = route(name, { gateway: "steady" });
  return { ...usual, spec: { ...usual.spec, rules: [{ backendRefs: [backendRef] }] } };
}

function describeBackends(): void {
  let faults: FaultLab;

  useSharedLab((lab) => (faults = lab));

  const apply = (...objects: readonly Manifest[]) =>
    faults.apply(...objects.map((each) => ({ ...each, metadata: { ...each.metadata, namespace: "faults" } })));
  const tells = (what: string, pattern: RegExp) => faults.becomes(what, ".status.ancestors", pattern);
  const isAccepted = /"name":"steady".*"reason":"Accepted","status":"True"/;
  const adminAnswers = (host: string, status: string) =>
    poll(`${host}/admin answers ${status}`, async () => {
      const curl = ["curl", "-s", "-m", "10", "-o", "/dev/null", "-w", "%{http_code}", "-H", `host: ${host}`];
      return (await faults.lab.run([...curl, `http://${faults.address}/admin`])).stdout === status || undefined;
    });

  it("attaches a route to a default Gateway that the class allows, and says so on both", async () => {
    const usual = route("homeless", { gateway: "steady" });
    await apply({ ...usual, spec: { ...usual.spec, parentRefs: [], useDefaultGateways: "All" } });
    const scope = (defaultScope: string) =>
      faults.lab.kubectl([
        "patch",
        "gateway/steady",
        "--namespace=faults",
        "--type=merge",
        `--patch=${JSON.stringify({ spec: { defaultScope } })}`,
      ]);
    await scope("All");
    await faults.becomes("gateway/steady", ".status.conditions", /allows no default Gateway in namespace faults/);
    const patch = `--patch=${JSON.stringify({ spec: { defaultGateways: { namespaces: ["faults"] } } })}`;
    await faults.lab.kubectl(["patch", "meshconfig/default", `--namespace=${systemNamespace}`, "--type=merge", patch]);
    await faults.answers("homeless.example", "200");
    await faults.becomes("gateway/steady", ".status.conditions", /"status":"True","type":"DefaultGateway"/);
    await faults.becomes("httproute/homeless", ".status.parents", /"status":"True","type":"Accepted".*"name":"steady"/);
    await scope("None");
    await faults.answers("homeless.example", "404");
    await faults.becomes("httproute/homeless", ".status.parents", /^(\[\])?$/);
  });

  it("follows pods, and keeps the guard of their Service", async () => {
    await apply(
      ...backend("cart", 1),
      podBackend("cart", 3000),
      routeTo("cart", toXBackend("cart")),
      trafficPolicy("cart", toXBackend("cart"), { retryConstraint: {} }),
    );
    await faults.answers("cart.example", "200");
    await tells("xbackend/cart", isAccepted);
    await tells("xbackendtrafficpolicy/cart", isAccepted);
    await apply(guard("cart", [toService("cart")]));
    await tells("xbackend/cart", /would bypass HTTPFilter faults\/cart/);
    await adminAnswers("cart.example", "500");
    await apply(guard("cart", [toService("cart"), toXBackend("cart")]));
    await adminAnswers("cart.example", "403");
    await faults.answers("cart.example", "200");
    await faults.kubectl("scale", "deployment/cart", "--replicas=0");
    await faults.answers("cart.example", "503");
    await faults.remove("httproute/cart");
    await tells("xbackend/cart", /^(\[\])?$/);
  });

  it("reports a name of the cluster", async () => {
    await apply(hostBackend("inside", "echo.faults.svc", 8080), routeTo("inside", toXBackend("inside")));
    await tells("xbackend/inside", /is an in-cluster name.*"reason":"NotAllowed","status":"False"/);
    await faults.answers("inside.example", "500");
  });

  it("finds ServiceImports when their CRD comes, and reaches an imported endpoint through a guard", async () => {
    await apply(
      routeTo("far", { ...toImport("store"), port: 80 }),
      guard("store", [toService("store"), toImport("store")]),
    );
    await faults.answers("far.example", "500");
    await faults.lab.kubectl(["apply", "--server-side", `--filename=${await multiclusterCrds()}`]);
    // `kubectl wait` fails on a CRD so new that its conditions are null.
    await poll("the CRD is established", () =>
      faults.lab.kubectl(["wait", "--for=condition=Established", "crd/serviceimports.multicluster.x-k8s.io"]),
    );
    const address = await faults.kubectl(
      "get",
      "pods",
      "--selector=app=echo",
      "--output=jsonpath={.items[0].status.podIP}",
    );
    await apply(...serviceImport("store", address, 3000));
    await faults.answers("far.example", "200");
    await adminAnswers("far.example", "403");
    await tells("httpfilter/store", isAccepted);
    assert.doesNotMatch(await faults.log(), /forbidden|cannot read/i);
  });
}
