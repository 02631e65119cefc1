import assert from "node:assert/strict";
import { fromJson } from "@bufbuild/protobuf";
import { anyUnpack, durationMs } from "@bufbuild/protobuf/wkt";
import { type Bootstrap, BootstrapSchema } from "@gatewright/crd-types/proto/envoy/config/bootstrap/v3/bootstrap_pb";
import { Cluster_DiscoveryType } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { ApiConfigSource_ApiType } from "@gatewright/crd-types/proto/envoy/config/core/v3/config_source_pb";
import { FixedHeapConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/resource_monitors/fixed_heap/v3/fixed_heap_pb";
import { type BootstrapOptions, buildBootstrap } from "./bootstrap.ts";
import { protoRegistry } from "../core/proto/index.ts";
import { validateMessage } from "./validate/index.ts";

const bootstrap = (more: Partial<BootstrapOptions> = {}): Bootstrap =>
  fromJson(
    BootstrapSchema,
    buildBootstrap({
      nodeId: "pod-1",
      nodeCluster: "infra/gw",
      ads: { path: "/run/ads.sock" },
      admin: { path: "/run/admin.sock" },
      ...more,
    }),
    { registry: protoRegistry() },
  );

const adsType = (ads: BootstrapOptions["ads"]) =>
  bootstrap({ ads }).staticResources?.clusters[0]?.clusterDiscoveryType.value;

describe("buildBootstrap()", () => {
  it("passes Envoy's validation rules", () => {
    for (const more of [
      {},
      { probePort: 19_001, drain: { path: "/drain", seconds: 30 } },
      { maxHeapBytes: 2 ** 30, maxConnections: 10, ads: { address: "gatewright", port: 18_000 } },
      { probePort: 19_001, identity: { secretFolder: "/s", configFolder: "/c", serverName: "gatewright.test" } },
    ]) {
      assert.deepEqual(validateMessage(BootstrapSchema, bootstrap(more)), { kind: "valid" });
    }
  });

  it("identifies the Envoy, and uses delta xDS from a single source", () => {
    const { node, dynamicResources, staticResources } = bootstrap();
    assert.deepEqual([node?.id, node?.cluster], ["pod-1", "infra/gw"]);
    const { adsConfig, cdsConfig, ldsConfig } = dynamicResources ?? {};
    assert.equal(adsConfig?.apiType, ApiConfigSource_ApiType.DELTA_GRPC);
    const target = adsConfig.grpcServices[0]?.targetSpecifier;
    assert.ok(target?.case === "envoyGrpc");
    assert.deepEqual(
      staticResources?.clusters.map(({ name }) => name),
      [target.value.clusterName, "gatewright-providers"],
    );
    for (const source of [cdsConfig, ldsConfig]) {
      assert.equal(source?.configSourceSpecifier.case, "ads");
      assert.equal(source.initialFetchTimeout?.seconds, 0n);
    }
  });

  it("reconnects quickly after an outage, and waits for a busy operator", () => {
    const { dynamicResources, staticResources } = bootstrap();
    const target = dynamicResources?.adsConfig?.grpcServices[0]?.targetSpecifier;
    assert.ok(target?.case === "envoyGrpc");
    const { baseInterval, maxInterval } = target.value.retryPolicy?.retryBackOff ?? {};
    assert.ok(baseInterval !== undefined && durationMs(baseInterval) < 1_000);
    assert.ok(maxInterval !== undefined && durationMs(maxInterval) <= 5_000);
    const timeout = staticResources?.clusters[0]?.connectTimeout;
    assert.ok(timeout !== undefined && durationMs(timeout) >= 5_000);
  });

  it("serves readiness probes on the pod's primary IP family", () => {
    const addressOf = (options: Partial<BootstrapOptions>) => {
      const [listener] = bootstrap({ probePort: 19_001, ...options }).staticResources?.listeners ?? [];
      const address = listener?.address?.address;
      return address?.case === "socketAddress" ? `${address.value.address} ${address.value.ipv4Compat}` : undefined;
    };
    assert.equal(addressOf({}), "0.0.0.0 false");
    assert.equal(addressOf({ prefersIPv6: true }), ":: true");
  });

  it("resolves a name of the operator, and takes an address as it is", () => {
    assert.equal(
      adsType({ address: "gatewright.gatewright-system.svc", port: 18_000 }),
      Cluster_DiscoveryType.STRICT_DNS,
    );
    for (const address of ["192.0.2.1", "2001:db8::1"]) {
      assert.equal(adsType({ address, port: 18_000 }), Cluster_DiscoveryType.STATIC);
    }
    assert.equal(adsType({ path: "/run/ads.sock" }), Cluster_DiscoveryType.STATIC);
  });

  it("monitors the heap, by default with the size from Envoy's edge example", () => {
    const sizeOf = (more: Partial<BootstrapOptions>) => {
      const config = bootstrap(more).overloadManager?.resourceMonitors.at(-1)?.configType;
      assert.ok(config?.case === "typedConfig");
      return anyUnpack(config.value, FixedHeapConfigSchema)?.maxHeapSizeBytes;
    };
    assert.equal(sizeOf({}), 2n ** 31n);
    assert.equal(sizeOf({ maxHeapBytes: 2 ** 30 }), 2n ** 30n);
  });
});
