import assert from "node:assert/strict";
import { healthy, openHealthyCluster } from "../support/healthy-cluster.ts";
import { withValue } from "../support/fields.ts";

describe("a name with a separator", () => {
  it("does not lead past the guard of a Service", () => {
    const cluster = openHealthyCluster();
    const rule = ["spec", "rules", 2, "backendRefs", 0, "name"];
    assert.ok(cluster.reaches("http://a.test/guarded"));
    assert.ok(!cluster.reaches("http://a.test/guarded/no"));
    cluster.write(withValue(healthy("HTTPRoute shop/app"), rule, "guarded|80"));
    assert.ok(!cluster.reaches("http://a.test/guarded/no"));
    assert.match(JSON.stringify(cluster.statuses.get("HTTPRoute shop/app")), /BackendNotFound/);
  });
});
