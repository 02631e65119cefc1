import assert from "node:assert/strict";
import { changesOf } from "../../../../../test/e2e/support/control-plane.ts";
import { gatewayClass, joinDocuments } from "../../../../../test/e2e/support/manifests.ts";
import { makeCertificate } from "../../../../../test/support/certificates.ts";
import { checkExtension, controllerName, placed, rootNamespace } from "../../../../../test/support/translation.ts";
import type { ApiServer } from "../../../cluster/kubernetes/index.ts";
import { createFakeApiServer, createManualTime } from "../../../cluster/kubernetes/testing/index.ts";
import { readClusterObject } from "../../../cluster/source/kubernetes/index.ts";
import { silentLogger } from "../../../core/lib/index.ts";
import type { Change } from "../../../core/store/index.ts";
import { createReconciler, type Reconciler } from "../../../serve/reconcile/index.ts";
import { createSavedMemory } from "./saved-memory.ts";

const gateway = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: infra}
spec:
  gatewayClassName: gatewright
  tls: {backend: {clientCertificateRef: {name: tls}}}
  listeners: [{name: web, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}]`;

const issued = (daysAgo: number) =>
  makeCertificate({ dnsNames: ["a.test"], notBefore: new Date(Date.now() - daysAgo * 86_400_000) });
const [first, second] = [issued(2), issued(1)];

function secret(certificate: string, privateKey: string, uid = "1"): Change {
  const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
  const metadata = { name: "tls", namespace: "infra", uid };
  return {
    kind: "Secret",
    key: "infra/tls",
    object: { apiVersion: "v1", kind: "Secret", type: "kubernetes.io/tls", metadata, data },
  };
}

/** A cluster whose newest replica leads. */
function openCluster() {
  const clock = createManualTime();
  const objects = new Map(changesOf(joinDocuments(gatewayClass, gateway), 1).map((each) => [each.key, each]));
  const replicas: { readonly reconciler: Reconciler; readonly take: (changes: readonly Change[]) => void }[] = [];
  let hasLeader = true;
  function store(change: Change): void {
    if (change.object === undefined) objects.delete(change.key);
    else objects.set(change.key, change);
    for (const { take } of replicas) take([change]);
  }
  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async ({ path, body }) => {
      await Promise.resolve();
      if (!path.includes("/secrets/")) return { status: 200, body: {} };
      const key = `${rootNamespace}/${path.split("/").at(-1)}`;
      const reading =
        body === undefined ? undefined : readClusterObject("Secret", body as Parameters<typeof readClusterObject>[1]);
      store(reading?.kind === "change" ? reading.change : { kind: "Secret", key, object: undefined });
      return { status: 200, body: {} };
    },
  };
  async function settle(): Promise<void> {
    for (const _ of ["the change", "the copy"]) {
      for (const { reconciler } of replicas) await reconciler.settled();
      await clock.settle();
    }
  }
  return {
    loseLeader: () => void (hasLeader = false),
    showOnlyTo: (replica: number, change: Change) => (replicas[replica]?.take([change]), settle()),
    wait: () => clock.advance(10_000).then(settle),
    start: async () => {
      hasLeader = true;
      const reconciler = createReconciler({
        logger: silentLogger,
        settings: { controllerName, rootNamespace },
        checkExtension,
      });
      const isLeader = () => hasLeader && replicas.at(-1)?.reconciler === reconciler;
      const saved = createSavedMemory({
        guards: () => assert.fail(),
        events: { tell: () => assert.fail() },
        api,
        clock,
        namespace: rootNamespace,
        controllerName,
        logger: silentLogger,
        isLeader,
        reconciler,
      });
      const take = (changes: readonly Change[]) => {
        saved.observe(changes);
        reconciler.apply(changes);
      };
      replicas.push({ reconciler, take });
      reconciler.place("infra/gw", placed("127.0.0.1"));
      take([...objects.values()]);
      reconciler.synced();
      await settle();
    },
    write: (change: Change) => {
      store(change);
      return settle();
    },
    served: () => replicas.map(({ reconciler }) => reconciler.ir.secrets.get("infra/tls")?.certificateChain),
    status: () => JSON.stringify(replicas.at(-1)?.reconciler.statuses.get("Gateway infra/gw")?.status),
    copies: () => [...objects.keys()].filter((key) => key.startsWith(`${rootNamespace}/`)).length,
    close: () => Promise.all(replicas.map(({ reconciler }) => reconciler.close())),
  };
}

describe("the copy of a certificate", () => {
  let cluster: ReturnType<typeof openCluster>;
  beforeEach(async () => {
    cluster = openCluster();
    await cluster.write(secret(first.certificate, first.privateKey));
    await cluster.start();
    assert.equal(cluster.copies(), 0);
    await cluster.write(secret(first.certificate, second.privateKey));
    await cluster.start();
  });
  afterEach(() => cluster.close());

  it("gives a new replica the last usable certificate, and deletes the copy once the Secret is whole", async () => {
    assert.deepEqual([cluster.served(), cluster.copies()], [[first.certificate, first.certificate], 1]);
    assert.match(cluster.status(), /clientCertificateRef: [^"]*its last usable certificate stays in effect/);
    await cluster.write(secret(second.certificate, second.privateKey));
    assert.deepEqual([cluster.served(), cluster.copies()], [[second.certificate, second.certificate], 0]);
  });

  const endings: Record<string, Change> = {
    deleted: { kind: "Secret", key: "infra/tls", object: undefined },
    "created again between two reads": secret("", second.privateKey, "2"),
  };
  for (const [title, change] of Object.entries(endings))
    it(`forgets the certificate of a Secret that is ${title}`, async () => {
      await cluster.write(change);
      assert.deepEqual([cluster.served(), cluster.copies()], [[undefined, undefined], 0]);
    });
});

describe("replicas that remember different certificates", () => {
  const broken = secret("", first.privateKey);
  let cluster: ReturnType<typeof openCluster>;
  beforeEach(async () => {
    cluster = openCluster();
    await cluster.write(secret(first.certificate, first.privateKey));
    await cluster.start();
  });
  afterEach(() => cluster.close());

  it("give a new leader the one that broke before its start", async () => {
    cluster.loseLeader();
    await cluster.write(broken);
    await cluster.start();
    await cluster.wait();
    assert.deepEqual([cluster.served(), cluster.copies()], [[first.certificate, first.certificate], 1]);
  });

  for (const [replica, who] of ["the other replica", "the leader"].entries())
    it(`agree on a renewed one that only ${who} has seen`, async () => {
      await cluster.start();
      await cluster.showOnlyTo(replica, secret(second.certificate, second.privateKey));
      await cluster.write(broken);
      await cluster.wait();
      await cluster.start();
      assert.deepEqual(cluster.served(), Array(3).fill(second.certificate));
    });

  it("serve an earlier one that its owner has put back, and leave no copy", async () => {
    await cluster.start();
    for (const change of [
      secret(second.certificate, second.privateKey),
      broken,
      secret(first.certificate, first.privateKey),
    ]) {
      await cluster.write(change);
      await cluster.wait();
    }
    assert.deepEqual([cluster.served(), cluster.copies()], [[first.certificate, first.certificate], 0]);
  });
});
