import assert from "node:assert/strict";
import type { Pod } from "@gatewright/crd-types/core/v1";
import { guard, httpFilter } from "../../e2e/support/filters.ts";
import { send, type Target } from "../../support/http-client.ts";
import { manifest } from "../../support/manifest.ts";
import { apply, get, guest, kubectl, waitFor } from "../clients.ts";
import { replacePods, restartsOf } from "../installation.ts";
import { outcomesDuring } from "../load.ts";
import { headers, meshNamespace, nodes, openMesh } from "../mesh.ts";
import { busyboxPod, shop, webService } from "../shop.ts";

const metadata = { name: "vault" };

const policy = manifest("ServicePolicy", metadata, {
  spec: { targetRefs: [metadata], mtls: { callers: [{ type: "ServiceAccount", serviceAccount: { name: "listed" } }] } },
});

/** One failed probe restarts it. */
function probedBackend() {
  const pod = busyboxPod("vault", "httpd -f -p 8080 -h /www");
  const livenessProbe = {
    httpGet: { port: 8080 },
    initialDelaySeconds: 20,
    periodSeconds: 5,
    timeoutSeconds: 60,
    failureThreshold: 1,
  };
  return { ...pod, spec: { ...pod.spec, containers: pod.spec.containers.map((each) => ({ ...each, livenessProbe })) } };
}

const addressOf = (pod: string) =>
  waitFor(`the pod ${pod}`, async () => {
    const { status } = await get<Pod>(shop, `pod/${pod}`);
    return status?.phase === "Running" && status.podIP;
  });

/** Starts a pod with a ServiceAccount of its name, which passes each connection on as its own. */
async function relay(name: string, to: string): Promise<Target> {
  const pod = busyboxPod(name, `nc -ll -p 8080 -e nc ${to}`);
  const account = manifest("ServiceAccount", { name });
  await apply(shop, account, { ...pod, spec: { ...pod.spec, serviceAccountName: name } });
  return { address: await addressOf(name), port: 8080, host: "vault" };
}

const outcomeOf = (target: Target): Promise<number | "failed"> =>
  send(target, "/", { headers, timeoutMs: 30_000 }).then(
    ({ status }) => status,
    () => "failed",
  );

describe("mtls", () => {
  let listed: Target;
  /** The backend's address as the control plane dials it, and a pod on its bridge that dials it. */
  let direct: readonly Target[];

  before(async () => {
    await openMesh();
    const filter: object = JSON.parse(httpFilter("vault", guard("x-owner"), { targets: ["vault"] }));
    const service = webService("vault");
    const selecting = { ...service, spec: { ...service.spec, selector: { app: "vault" } } };
    await waitFor("the Service", () => apply(shop, probedBackend(), selecting, { ...filter, metadata }));
    const address = await addressOf("vault");
    listed = await relay("listed", "vault 80");
    direct = [{ address, port: 8080, host: "vault" }, await relay("neighbour", `${address} 8080`)];
    await waitFor("the guard", async () => (await send(listed, "/")).status === 403);
    for (const target of [listed, ...direct]) await waitFor("a request", async () => (await outcomeOf(target)) === 200);
  });

  // Other scenarios must not wait for the steps in which the port would leave.
  after(() => kubectl(["delete", `--namespace=${shop}`, "--ignore-not-found", "service/vault", "servicepolicy/vault"]));

  const outcomes = (work: Promise<unknown>) =>
    Promise.all([{}, { headers }].map((options) => outcomesDuring(() => work, listed, options)));

  it("enrols a Service, without a lost request or one past the guard", async () => {
    const wait = ["wait", `--namespace=${shop}`, "--for=condition=Programmed", "servicepolicy/vault", "--timeout=600s"];
    const enrolled = waitFor("the policy", () => apply(shop, policy)).then(() => kubectl(wait));
    assert.deepEqual(await outcomes(enrolled), [["403"], ["200"]]);
  });

  it("refuses a new pod that is not listed, and direct connections", async () => {
    const unlisted = await relay("unlisted", "vault 80");
    await waitFor("the refusal", async () => (await outcomeOf(unlisted)) === 403);
    for (const target of direct) assert.equal(await outcomeOf(target), "failed");
  });

  it("hands over to a new pod of the mesh, without a lost request or one past the guard", async () => {
    assert.deepEqual(await outcomes(replacePods(meshNamespace, nodes)), [["403"], ["200"]]);
  });

  it("stays closed when the mesh's container is killed, and serves again after the restart", async () => {
    await guest("kill -KILL $(pgrep -f 'gatewright [n]ode')");
    await waitFor("a failed request", async () => (await outcomeOf(listed)) !== 200, 2);
    const served = waitFor("a request", async () => (await outcomeOf(listed)) === 200);
    for (const seen of await Promise.all(direct.map((target) => outcomesDuring(() => served, target))))
      assert.ok(!seen.includes("200"), seen.join());
  });

  it("has let all of the kubelet's probes pass", async () =>
    assert.deepEqual(restartsOf([await get<Pod>(shop, "pod/vault")]), [0]));
});
