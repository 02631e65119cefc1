import assert from "node:assert/strict";
import { makeCertificate } from "../../../test/support/certificates.ts";
import { createIdentity, type ObservedSecret } from "../cluster/identity/index.ts";
import { createFakeApiServer, createManualTime, createRecorder, failure } from "../cluster/kubernetes/testing/index.ts";
import { until } from "../../../test/support/wait.ts";
import { isValidAt, silentLogger } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import { createAuthorityKeeper } from "./authority.ts";

const namespace = "gatewright-system";
const secretName = "gatewright-ca";
const key = `${namespace}/${secretName}`;
const path = `/api/v1/namespaces/${namespace}/secrets/${secretName}`;
const ourLabel = { "app.kubernetes.io/managed-by": "gatewright" };

type Api = ReturnType<typeof createFakeApiServer>;

async function replicaOf(api: Api, leads: boolean) {
  const time = createManualTime();
  const recorder = createRecorder();
  const told: string[] = [];
  const state = { leads };
  const identity = await createIdentity({
    api,
    logger: recorder.logger,
    namespace,
    secretName,
    serverNames: ["a.test"],
  });
  const keeper = createAuthorityKeeper({
    identity,
    secret: key,
    isLeader: () => state.leads,
    events: { tell: ({ kind, key: at, uid }, { type, reason }) => told.push(`${type} ${reason} ${kind} ${at} ${uid}`) },
    logger: recorder.logger,
    clock: time,
    onRenewed: () => undefined,
  });
  api.onChange((at, object) => {
    if (at === path) keeper.observe([{ kind: "Secret", key, object } as unknown as Change]);
  });
  return { identity, keeper, state, told, time, log: recorder.lines };
}

const stored = (api: Api) => api.get(path) as unknown as ObservedSecret | undefined;
const isBack = (api: Api, data: ObservedSecret["data"]) => JSON.stringify(stored(api)?.data) === JSON.stringify(data);

describe("the authority's Secret in a cluster", () => {
  const damages: readonly (readonly [string, (api: Api) => void])[] = [
    ["deleted", (api) => api.delete(path)],
    ["emptied", (api) => api.put(path, { metadata: { name: secretName, namespace, labels: ourLabel }, data: {} })],
    [
      "given a key that is not its own",
      (api) => {
        const { certificate } = makeCertificate({ dnsNames: ["x"], authority: true });
        const data = { ...stored(api)?.data, "tls.crt": Buffer.from(certificate).toString("base64") };
        api.put(path, { metadata: { name: secretName, namespace, labels: ourLabel }, type: "Opaque", data });
      },
    ],
  ];
  for (const [what, damage] of damages)
    it(`is made again as it was when it is ${what}, by the leader, who says so`, async () => {
      const api = createFakeApiServer();
      const leader = await replicaOf(api, true);
      const other = await replicaOf(api, false);
      const before = stored(api)?.data;
      const bundle = leader.identity.bundle();
      const asked = api.requests.length;
      damage(api);
      await until(() => isBack(api, before));
      await until(() => leader.told.length > 0 && other.identity.damage() === undefined);
      assert.equal(api.requests.length, asked + 1, "one replica writes, once");
      assert.deepEqual(leader.told, [`Warning AuthorityRestored Secret ${key} ${stored(api)?.metadata.uid}`]);
      assert.deepEqual(other.told, []);
      assert.deepEqual(
        leader.log("info").filter((line) => line.includes("restored")),
        ["restored the CA's Secret with its last content"],
      );
      for (const { identity } of [leader, other]) assert.equal(identity.bundle(), bundle);
      const next = await createIdentity({ api, logger: silentLogger, namespace, secretName, serverNames: ["a.test"] });
      assert.equal(next.bundle(), bundle, "a replica that starts later trusts the same");
    });

  it("is recreated by the next leader as soon as the API server accepts it", async () => {
    const api = createFakeApiServer();
    const replica = await replicaOf(api, false);
    const before = stored(api)?.data;
    api.delete(path);
    await until(() => replica.identity.damage() !== undefined);
    const restore = api.intercept(({ method }) =>
      method === "POST" ? failure(503, "ServiceUnavailable", "not now") : undefined,
    );
    const asked = api.requests.length;
    replica.state.leads = true;
    replica.keeper.update();
    await until(() => replica.log("error").length > 0);
    assert.equal(api.requests.length, asked + 1);
    restore();
    await replica.time.advance(5_000);
    await until(() => isBack(api, before));
  });

  it("is not restored if it is an admin's, and its CA stays in use", async () => {
    for (const damage of [
      (api: Api) => api.delete(path),
      (api: Api) => api.put(path, { metadata: { name: secretName, namespace }, data: {} }),
    ]) {
      const api = createFakeApiServer();
      const { certificate, privateKey } = makeCertificate({ dnsNames: ["corporate CA"], authority: true });
      const data = {
        "tls.crt": Buffer.from(certificate).toString("base64"),
        "tls.key": Buffer.from(privateKey).toString("base64"),
      };
      api.put(path, { metadata: { name: secretName, namespace }, data });
      const leader = await replicaOf(api, true);
      const bundle = leader.identity.bundle();
      const asked = api.requests.length;
      damage(api);
      await until(() => leader.identity.damage() !== undefined);
      await leader.time.advance(60_000);
      assert.equal(api.requests.length, asked);
      assert.equal(leader.identity.bundle(), bundle);
      assert.match(leader.log("warn").join(), /its owner must fix it/);
      api.put(path, { metadata: { name: secretName, namespace }, data });
      await until(() => leader.identity.damage() === undefined);
    }
  });

  const expired = () => {
    const pair = makeCertificate({ dnsNames: ["old CA"], authority: true, notAfter: new Date(Date.now() - 1_000) });
    return { "tls.crt": btoa(pair.certificate), "tls.key": btoa(pair.privateKey) };
  };

  it("gets a new CA before anything is issued, if ours has expired", async () => {
    const api = createFakeApiServer();
    api.put(path, { metadata: { name: secretName, namespace, labels: ourLabel }, data: expired() });
    const [first, second] = await Promise.all([replicaOf(api, false), replicaOf(api, false)]);
    assert.equal(first.identity.bundle(), second.identity.bundle());
    assert.ok(isValidAt(first.identity.credentials.material().certificate, Date.now()));
    assert.deepEqual([...first.log("warn"), ...second.log("warn")], ["replaced the CA for operator and proxies"]);
  });

  it("keeps a valid CA if an old backup overwrites it", async () => {
    const api = createFakeApiServer();
    await replicaOf(api, true);
    const before = stored(api)?.data;
    api.put(path, { metadata: { name: secretName, namespace, labels: ourLabel }, data: expired() });
    await until(() => isBack(api, before));
  });

  it("is named once in the log if an admin's CA has expired, and nothing is issued in vain", async () => {
    const api = createFakeApiServer();
    api.put(path, { metadata: { name: secretName, namespace }, data: expired() });
    const { identity, time, log } = await replicaOf(api, true);
    const [own, proof] = [identity.credentials.material(), await identity.proxySecretData("a/gw", undefined)];
    await identity.renew(true);
    await time.advance(60_000);
    assert.deepEqual(log("warn"), ["the owner of the CA for operator and proxies must renew it"]);
    assert.equal(identity.credentials.material(), own);
    assert.deepEqual(await identity.proxySecretData("a/gw", proof), proof);
  });

  it("may be replaced by another CA, which is then trusted", async () => {
    const api = createFakeApiServer();
    const leader = await replicaOf(api, true);
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["new CA"], authority: true });
    const data = {
      "tls.crt": Buffer.from(certificate).toString("base64"),
      "tls.key": Buffer.from(privateKey).toString("base64"),
    };
    const asked = api.requests.length;
    api.put(path, { metadata: { name: secretName, namespace, labels: ourLabel }, data });
    await until(() => leader.identity.bundle() === certificate);
    await leader.time.settle();
    assert.equal(api.requests.length, asked);
  });
});
