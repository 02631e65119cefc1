import assert from "node:assert/strict";
import { fromBinary } from "@bufbuild/protobuf";
import { Cluster_DiscoveryType, ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { HttpProtocolOptionsSchema } from "@gatewright/crd-types/proto/envoy/extensions/upstreams/http/v3/http_protocol_options_pb";
import type { Cluster } from "../../core/ir/index.ts";
import { buildCluster, withBackendSettings } from "./cluster.ts";
import { validateMessage } from "../validate/index.ts";

const cluster = (more: Partial<Cluster>): Cluster => ({
  name: "team-a/app|80",
  origin: { kind: "Service", namespace: "team-a", name: "app" },
  endpoints: { kind: "eds" },
  protocol: "http1",
  connectTimeoutMs: 10_000,
  ...more,
});

const context = { hasSecret: () => true };
const dns = { kind: "dns", hostname: "db.example.org", port: 443 } as const;

const discovery = { eds: Cluster_DiscoveryType.EDS, dns: "envoy.cluster.dns" } as const;

describe("buildCluster()", () => {
  for (const protocol of ["http1", "http2", "websocket"] as const) {
    for (const endpoints of [{ kind: "eds" } as const, dns]) {
      it(`makes one valid message of what is its own and what clusters share (${endpoints.kind}, ${protocol})`, () => {
        const { encoded, problems } = buildCluster(cluster({ endpoints, protocol }), context);
        assert.ok(encoded !== undefined);
        const message = fromBinary(ClusterSchema, encoded.body);
        assert.deepEqual([problems, validateMessage(ClusterSchema, message)], [[], { kind: "valid" }]);
        assert.equal(message.name, "team-a/app|80");
        assert.equal(message.ignoreHealthOnHostRemoval, true);
        const { clusterDiscoveryType: type } = message;
        assert.equal(type.case === "clusterType" ? type.value.name : type.value, discovery[endpoints.kind]);
        assert.equal(message.edsClusterConfig !== undefined, endpoints.kind === "eds");
      });
    }
  }

  it("has the default retry policy unless rules have their own, whatever the idle timeout", () => {
    const ruleRetries = { statsName: "team-a/app|80" };
    for (const [own, policies, statsName] of [
      [cluster({}), 1, ""],
      [cluster({ name: "team-a/app|80|rule-retries", ruleRetries }), 0, "team-a/app|80"],
    ] as const) {
      const { encoded } = buildCluster(own, context);
      assert.ok(encoded !== undefined);
      for (const { body } of [encoded, withBackendSettings(encoded, own, { idleTimeoutMs: 5_000 })]) {
        const { altStatName, typedExtensionProtocolOptions } = fromBinary(ClusterSchema, body);
        const [options] = Object.values(typedExtensionProtocolOptions);
        const { retryPolicy } = fromBinary(HttpProtocolOptionsSchema, options?.value ?? new Uint8Array());
        assert.deepEqual([retryPolicy?.retryHostPredicate.length ?? 0, altStatName], [policies, statsName]);
      }
    }
  });

  it("renews the connections that may carry a processor's calls, and keeps the name of the statistics", () => {
    const pod = { kind: "pod", port: 8080 } as const;
    const resetsCalls = { statsName: "team-a/app|80|h2c" };
    for (const [own, ...expected] of [
      [cluster({ protocol: "http2" }), undefined, ""],
      [cluster({ name: "team-a/app|80|h2c+processor", protocol: "http2", resetsCalls }), 900, "team-a/app|80|h2c"],
      [cluster({ endpoints: pod }), 900, ""],
      [cluster({ endpoints: pod, isPerClient: true }), undefined, ""],
    ] as const) {
      const encoded = buildCluster(own, context).encoded ?? assert.fail();
      for (const { body } of [encoded, withBackendSettings(encoded, own, { idleTimeoutMs: 5_000 })]) {
        const { altStatName, typedExtensionProtocolOptions } = fromBinary(ClusterSchema, body);
        const [options] = Object.values(typedExtensionProtocolOptions);
        const { commonHttpProtocolOptions } = fromBinary(HttpProtocolOptionsSchema, options?.value ?? new Uint8Array());
        assert.deepEqual([commonHttpProtocolOptions?.maxRequestsPerConnection, altStatName], expected);
      }
    }
  });

  it("omits a cluster that Envoy would reject, and reports its origin", () => {
    const { encoded, problems } = buildCluster(
      cluster({ tls: { serverName: "a\0", authorities: { kind: "system" }, subjectAltNames: [] } }),
      context,
    );
    assert.equal(encoded, undefined);
    const [problem] = problems;
    assert.deepEqual(problem?.origin, { kind: "Service", namespace: "team-a", name: "app" });
    const paths = problem?.violations.map(({ path }) => path).sort();
    assert.deepEqual(paths, ["transport_socket"]);
  });
});
