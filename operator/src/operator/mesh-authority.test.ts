import assert from "node:assert/strict";
import { createFakeApiServer } from "../cluster/kubernetes/testing/index.ts";
import { until } from "../../../test/support/wait.ts";
import { fieldOf, silentLogger } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import { keepMeshAuthority } from "./mesh-authority.ts";

const secretPath = "/api/v1/namespaces/root/secrets/gatewright-mesh-ca";
const kind = { group: "certificates.k8s.io", version: "v1", plural: "clustertrustbundles" };
const gone = (of: "Secret" | "ClusterTrustBundle", key: string): Change => ({ kind: of, key, object: undefined });

function start(api = createFakeApiServer()) {
  const timers = new Map<() => void, number>();
  const published: unknown[] = [];
  api.intercept(({ path, body }) => {
    if (!path.includes(kind.plural)) return undefined;
    published.push(fieldOf(fieldOf(body, "spec"), "trustBundle"));
    return { status: 200, body };
  });
  const authority = keepMeshAuthority({
    api,
    namespace: "root",
    controllerName: "ours",
    discovery: { served: () => new Map([["ClusterTrustBundle", kind]]), onChange: () => () => undefined },
    election: { isLeader: () => true, onChange: () => () => undefined },
    events: { tell: () => undefined },
    logger: silentLogger,
    clock: { after: (delayMs, action) => (timers.set(action, delayMs), () => void timers.delete(action)) },
  });
  return { api, authority, published, timers };
}

describe("keepMeshAuthority()", () => {
  it("shares one CA between replicas, and restores its Secret", async () => {
    const { api, authority } = start();
    await authority.synced();
    const other = start(api).authority;
    await other.synced();
    assert.match(authority.current()?.bundle ?? "", /BEGIN CERTIFICATE/);
    assert.equal(other.current()?.bundle, authority.current()?.bundle);
    const data = api.get(secretPath)?.["data"];
    api.delete(secretPath);
    authority.observe([gone("Secret", "root/gatewright-mesh-ca")]);
    await until(() => api.get(secretPath) !== undefined);
    assert.deepEqual(api.get(secretPath)?.["data"], data);
  });

  it("publishes the roots while they are wanted, and again after a deletion", async () => {
    const { authority, published } = start();
    authority.publishRoots(true);
    await until(() => published.length === 1);
    authority.observe([gone("ClusterTrustBundle", "gatewright.dev:mesh:roots")]);
    await until(() => published.length === 2);
    authority.publishRoots(false);
    await until(() => published.length === 3);
    const roots = authority.current()?.bundle;
    assert.deepEqual(published, [roots, roots, undefined]);
  });

  it("has no CA while its Secret is damaged at the start, and tries again", async () => {
    const api = createFakeApiServer();
    api.put(secretPath, { data: {} });
    const { authority, timers } = start(api);
    let changes = 0;
    authority.onChange(() => changes++);
    await authority.synced();
    assert.equal(authority.current(), undefined);
    api.delete(secretPath);
    for (const retry of Array.from(timers.keys())) retry();
    await until(() => changes === 1);
    assert.notEqual(authority.current(), undefined);
  });
});
