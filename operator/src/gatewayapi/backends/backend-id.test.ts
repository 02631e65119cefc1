import assert from "node:assert/strict";
import { formatBackendKey, parseBackendKey } from "./backend-id.ts";
import {
  backendClusterName,
  backendOfCluster,
  calloutClusterName,
  clientCertClusterName,
  weightedClusterName,
} from "./cluster-name.ts";

const backend = { kind: "Service", key: "shop/cart", port: 80 } as const;

describe("the identity of a backend", () => {
  it("is read back from its key", () => {
    assert.equal(formatBackendKey(backend, "grpc"), "shop/cart|80|grpc");
    assert.deepEqual(parseBackendKey("shop/cart|80|grpc"), { ...backend, transport: "grpc" });
  });

  it("is read from the name of each of its clusters", () => {
    const names = [
      backendClusterName(backend, undefined, false),
      clientCertClusterName(backendClusterName(backend, "h2", true), "infra/client"),
      calloutClusterName({ namespace: "shop", name: "cart", port: 80 }),
    ];
    assert.deepEqual(names.map(backendOfCluster), [backend, backend, backend]);
  });

  it("is not read from the cluster of a route", () => {
    assert.equal(backendOfCluster(weightedClusterName("shop", "cart")), undefined);
  });
});
