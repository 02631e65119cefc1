import assert from "node:assert/strict";
import { changesOf } from "../../../../test/e2e/support/control-plane.ts";
import { gatewayClass, joinDocuments } from "../../../../test/e2e/support/manifests.ts";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import type { Change } from "../../core/store/index.ts";
import { createFakeCluster } from "./testing/cluster.ts";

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

let revision = 0;

function secret(certificate: string, privateKey: string, uid = "1"): Change {
  const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
  const metadata = { name: "tls", namespace: "infra", uid, resourceVersion: String(++revision) };
  return {
    kind: "Secret",
    key: "infra/tls",
    object: { apiVersion: "v1", kind: "Secret", type: "kubernetes.io/tls", metadata, data },
  };
}

const withoutGuards = { guards: () => assert.fail(), events: { tell: () => assert.fail() } };

let cluster: ReturnType<typeof createFakeCluster>;
const served = () => cluster.replicas().map(({ ir }) => ir.secrets.get("infra/tls")?.certificateChain);
const status = () => JSON.stringify(cluster.replicas().at(-1)?.statuses.get("Gateway infra/gw")?.status);
const copies = () => cluster.copies("certificates").length;

describe("the copy of a certificate", () => {
  beforeEach(async () => {
    cluster = createFakeCluster(changesOf(joinDocuments(gatewayClass, gateway), 1), withoutGuards);
    await cluster.write(secret(first.certificate, first.privateKey));
    await cluster.start();
    assert.equal(copies(), 0);
    await cluster.write(secret(first.certificate, second.privateKey));
    await cluster.start();
  });
  afterEach(() => cluster.close());

  it("gives a new replica the last usable certificate, and deletes the copy once the Secret is whole", async () => {
    assert.deepEqual([served(), copies()], [[first.certificate, first.certificate], 1]);
    assert.match(status(), /clientCertificateRef: [^"]*its last usable certificate stays in effect/);
    await cluster.write(secret(second.certificate, second.privateKey));
    assert.deepEqual([served(), copies()], [[second.certificate, second.certificate], 0]);
  });

  const endings: Record<string, Change> = {
    deleted: { kind: "Secret", key: "infra/tls", object: undefined },
    "created again between two reads": secret("", second.privateKey, "2"),
  };
  for (const [title, change] of Object.entries(endings))
    it(`forgets the certificate of a Secret that is ${title}`, async () => {
      await cluster.write(change);
      assert.deepEqual([served(), copies()], [[undefined, undefined], 0]);
    });
});

describe("replicas that remember different certificates", () => {
  const broken = secret("", first.privateKey);
  beforeEach(async () => {
    cluster = createFakeCluster(changesOf(joinDocuments(gatewayClass, gateway), 1), withoutGuards);
    await cluster.write(secret(first.certificate, first.privateKey));
    await cluster.start();
  });
  afterEach(() => cluster.close());

  it("give a new leader the one that broke before its start", async () => {
    cluster.loseLeader();
    await cluster.write(broken);
    await cluster.start();
    await cluster.wait();
    assert.deepEqual([served(), copies()], [[first.certificate, first.certificate], 1]);
  });

  for (const [edit, before, last] of [
    ["a renewal", first, second],
    ["a rollback", second, first],
  ] as const)
    for (const [replica, who] of ["the other replica", "the leader"].entries())
      it(`serve the last written certificate if only ${who} has seen ${edit}`, async () => {
        await cluster.start();
        await cluster.write(secret(before.certificate, before.privateKey));
        const witness = cluster.replicas()[replica] ?? assert.fail();
        await cluster.showOnlyTo(witness, secret(last.certificate, last.privateKey));
        await cluster.write(broken);
        await cluster.wait();
        await cluster.start();
        assert.deepEqual(served(), Array(3).fill(last.certificate));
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
    assert.deepEqual([served(), copies()], [[first.certificate, first.certificate], 0]);
  });
});
