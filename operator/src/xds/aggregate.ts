import { fromJson } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import type { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { type Init, protoRegistry } from "../core/proto/index.ts";

/** An aggregate cluster. It sends traffic to the first of `clusters` that exists in this Envoy and is healthy. */
export function aggregate(clusters: readonly string[]): Init<typeof ClusterSchema> {
  const json = {
    "@type": "type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig",
    clusters: [...clusters],
  };
  const typedConfig = fromJson(AnySchema, json, { registry: protoRegistry() });
  return { clusterDiscoveryType: { case: "clusterType", value: { name: "envoy.clusters.aggregate", typedConfig } } };
}
