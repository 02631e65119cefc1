import { isIP } from "node:net";
import { create } from "@bufbuild/protobuf";
import { HealthStatus } from "@gatewright/crd-types/proto/envoy/config/core/v3/health_check_pb";
import {
  type ClusterLoadAssignment,
  ClusterLoadAssignmentSchema,
} from "@gatewright/crd-types/proto/envoy/config/endpoint/v3/endpoint_pb";
import type { LbEndpointSchema } from "@gatewright/crd-types/proto/envoy/config/endpoint/v3/endpoint_components_pb";
import type { Cluster, EndpointAddress, Endpoints } from "../../core/ir/index.ts";
import { noSpilloverFactor } from "./failover.ts";
import { type EncodedResource, encodeResource, type ResourceBuild } from "../resource.ts";
import { labelMetadata } from "../upstream-filters/index.ts";
import { contentVersion } from "../version.ts";
import type { Init } from "../../core/proto/index.ts";
import { socketAddress } from "../socket.ts";

/** The settings of a cluster that Envoy expects in its endpoints resource. */
type EndpointSettings = Partial<Pick<Cluster, "label" | "traffic" | "protocol" | "priorities">>;

/** The endpoints of a cluster. Omits invalid IP addresses, for which Envoy would reject the whole cluster. */
export function buildEndpoints({ cluster, addresses }: Endpoints, settings: EndpointSettings = {}): ResourceBuild {
  const encoded = encodeWithTopologyHints(cluster, addresses.filter(isUsable), settings);
  const unusable = addresses.filter((address) => !isUsable(address));
  if (unusable.length === 0) return { encoded, problems: [] };
  const violations = unusable.map(({ address, port }) => ({
    path: "",
    message: `${address}:${port} is not an IP address and port`,
  }));
  return { encoded, problems: [{ type: "endpoint", resource: cluster, effect: "left-out", violations }] };
}

/**
 * Builds a cluster's endpoints with a variant for each location that topology hints name. It reads hints as kube-proxy
 * does: those for nodes before those for zones, and each kind only if all ready endpoints have it. The other endpoints
 * stay at a lower priority, for sessions and for when health checks fail. https://kep.k8s.io/3015
 */
function encodeWithTopologyHints(
  cluster: string,
  addresses: readonly EndpointAddress[],
  settings: EndpointSettings,
): EncodedResource {
  const shared = encodeResource(ClusterLoadAssignmentSchema, loadAssignment(cluster, addresses, settings));
  const ready = addresses.filter(({ isDraining }) => !isDraining);
  const hintKinds = (["forNodes", "forZones"] as const).filter(
    (kind) => ready.length > 0 && ready.every((each) => each[kind]),
  );
  if (hintKinds.length === 0 || addresses.length < 2) return shared;
  const variants = new Map<string, EncodedResource>();
  const hints = JSON.stringify(addresses.map((each) => hintKinds.map((kind) => each[kind])));
  return {
    ...shared,
    version: contentVersion(Buffer.from(shared.version + hints)),
    variantAt: ({ node = "", zone = "" }) => {
      for (const kind of hintKinds) {
        const name = kind === "forNodes" ? node : zone;
        const cachedVariant = variants.get(`${kind} ${name}`);
        if (cachedVariant !== undefined) return cachedVariant;
        const { near, far = [] } = Object.groupBy(addresses, (each) => (each[kind]?.includes(name) ? "near" : "far"));
        if (near === undefined) continue;
        const message = loadAssignment(cluster, near, settings);
        message.endpoints.push(
          ...loadAssignment(cluster, far, settings).endpoints.map((each) => ({ ...each, priority: 1 })),
        );
        const variant = encodeResource(ClusterLoadAssignmentSchema, message);
        variants.set(`${kind} ${name}`, variant);
        return variant;
      }
      return undefined;
    },
  };
}

const isUsable = ({ address, port }: EndpointAddress) => isIP(address) !== 0 && port > 0 && port < 65_536;

export function loadAssignment(
  cluster: string,
  addresses: readonly EndpointAddress[],
  settings: EndpointSettings = {},
): ClusterLoadAssignment {
  const { priorities, protocol, label } = settings;
  const endpoints =
    priorities?.flatMap((_, priority) =>
      localityEndpointsOf(
        addresses.filter((each) => each.priority === priority),
        settings,
      ).map((zone) => ({ ...zone, priority })),
    ) ?? localityEndpointsOf(addresses, settings);
  const hasFailover = priorities !== undefined || (protocol === "tcp" && label !== undefined);
  const policy = hasFailover && { policy: { overprovisioningFactor: noSpilloverFactor } };
  return create(ClusterLoadAssignmentSchema, { clusterName: cluster, endpoints, ...policy });
}

function localityEndpointsOf(addresses: readonly EndpointAddress[], { label, traffic }: EndpointSettings) {
  const checkedPort = traffic?.healthCheck?.port;
  function endpointOf({ address, port, weight, isDraining }: EndpointAddress): Init<typeof LbEndpointSchema> {
    return {
      hostIdentifier: {
        case: "endpoint",
        value: {
          address: socketAddress({ address, port }),
          ...(checkedPort !== undefined && { healthCheckConfig: { portValue: checkedPort } }),
        },
      },
      ...(label !== undefined && { metadata: labelMetadata(label) }),
      ...(weight !== undefined && { loadBalancingWeight: weight }),
      ...(isDraining && { healthStatus: HealthStatus.DRAINING }),
    };
  }
  const zones = Map.groupBy(addresses, ({ zone = "" }) => zone);
  return [...zones.keys()].toSorted().map((zone) => ({
    ...(zone === "" ? {} : { locality: { zone } }),
    lbEndpoints: zones.get(zone)?.map(endpointOf) ?? [],
  }));
}
