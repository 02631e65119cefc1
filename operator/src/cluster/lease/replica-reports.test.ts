import assert from "node:assert/strict";
import { createFakeApiServer, failure } from "../kubernetes/testing/index.ts";
import { createReportExchange } from "./replica-reports.ts";

const leases = "/apis/coordination.k8s.io/v1/namespaces/root/leases";

describe("createReportExchange()", () => {
  function setUp() {
    const api = createFakeApiServer();
    api.put(`${leases}/gatewright`, { metadata: { name: "gatewright" }, spec: { holderIdentity: "one_1" } });
    const exchangeOf = (replica: string, controllerName = "ours") =>
      createReportExchange({ api, namespace: "root", replica, podUid: `uid-${replica}`, controllerName });
    return { api, exchangeOf };
  }

  it("returns the last report of each replica of this controller", async () => {
    const { exchangeOf } = setUp();
    for (const report of ["first", "second"]) await exchangeOf("one")(report);
    await exchangeOf("foreign", "theirs")("other");
    assert.deepEqual(Object.fromEntries(await exchangeOf("two")("own")), { one: "second", two: "own" });
  });

  it("writes a Lease that ends with the pod, and that no operator takes for an election's", async () => {
    const { api, exchangeOf } = setUp();
    await exchangeOf("one")("report");
    const { labels, ownerReferences } = api.get(`${leases}/gatewright-replica-one`)?.metadata ?? assert.fail();
    assert.deepEqual(labels, { "gatewright.dev/replica": "true" });
    assert.deepEqual(ownerReferences, [{ apiVersion: "v1", kind: "Pod", name: "one", uid: "uid-one" }]);
  });

  it("rejects if the report cannot be stored", async () => {
    const { api, exchangeOf } = setUp();
    api.intercept(({ method }) => (method === "GET" ? undefined : failure(403, "Forbidden", "exceeded quota")));
    await assert.rejects(exchangeOf("one")("report"), /POST .*leases: 403 Forbidden: exceeded quota/);
  });
});
