import type { ClusterTrustBundle } from "@gatewright/crd-types/certificates/v1";
import type { HTTPFilter, MeshConfig, ServicePolicy } from "@gatewright/crd-types/config/v1";
import type { ConfigMap, Namespace, Pod, Secret, Service } from "@gatewright/crd-types/core/v1";
import type { EndpointSlice } from "@gatewright/crd-types/discovery/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import type {
  BackendTLSPolicy,
  Gateway,
  GatewayClass,
  GRPCRoute,
  HTTPRoute,
  ListenerSet,
  TCPRoute,
  TLSRoute,
  UDPRoute,
} from "@gatewright/crd-types/gateway/v1";
import type { ReferenceGrant } from "@gatewright/crd-types/gateway/v1beta1";
import type { InferencePool } from "@gatewright/crd-types/inference/v1";
import type { EnvoyFilter } from "@gatewright/crd-types/networking/v1alpha3";
import type { ServiceImport } from "@gatewright/crd-types/multicluster/v1beta1";
import type {
  XBackend,
  XBackendTrafficPolicy,
  XMesh,
  XTelemetryPolicy,
} from "@gatewright/crd-types/gateway-x/v1alpha1";

/** The kinds that translation reads. */
export type StoredKinds = {
  readonly BackendTLSPolicy: BackendTLSPolicy;
  readonly ClusterTrustBundle: ClusterTrustBundle;
  readonly ConfigMap: ConfigMap;
  readonly EndpointSlice: EndpointSlice;
  readonly EnvoyFilter: EnvoyFilter;
  readonly Gateway: Gateway;
  readonly GatewayClass: GatewayClass;
  readonly GRPCRoute: GRPCRoute;
  readonly HTTPFilter: HTTPFilter;
  readonly HTTPRoute: HTTPRoute;
  readonly InferencePool: InferencePool;
  readonly ListenerSet: ListenerSet;
  readonly MeshConfig: MeshConfig;
  readonly Namespace: Namespace;
  /** Only pods with an address are stored, and only the fields that mTLS and the selectors of backends need. */
  readonly Pod: Pod;
  readonly ReferenceGrant: ReferenceGrant;
  readonly Secret: Secret;
  readonly Service: Service;
  readonly ServiceImport: ServiceImport;
  readonly ServicePolicy: ServicePolicy;
  readonly TCPRoute: TCPRoute;
  readonly TLSRoute: TLSRoute;
  readonly TrafficExtension: TrafficExtension;
  readonly UDPRoute: UDPRoute;
  readonly XBackend: XBackend;
  readonly XBackendTrafficPolicy: XBackendTrafficPolicy;
  readonly XMesh: XMesh;
  readonly XTelemetryPolicy: XTelemetryPolicy;
};

export type StoredKind = keyof StoredKinds;

/** API group and scope of each kind. The source chooses the version. */
export const storedKinds: Readonly<Record<StoredKind, { readonly group: string; readonly namespaced: boolean }>> = {
  BackendTLSPolicy: { group: "gateway.networking.k8s.io", namespaced: true },
  ClusterTrustBundle: { group: "certificates.k8s.io", namespaced: false },
  ConfigMap: { group: "", namespaced: true },
  EndpointSlice: { group: "discovery.k8s.io", namespaced: true },
  EnvoyFilter: { group: "networking.istio.io", namespaced: true },
  Gateway: { group: "gateway.networking.k8s.io", namespaced: true },
  GatewayClass: { group: "gateway.networking.k8s.io", namespaced: false },
  GRPCRoute: { group: "gateway.networking.k8s.io", namespaced: true },
  HTTPFilter: { group: "config.aether.io", namespaced: true },
  HTTPRoute: { group: "gateway.networking.k8s.io", namespaced: true },
  InferencePool: { group: "inference.networking.k8s.io", namespaced: true },
  ListenerSet: { group: "gateway.networking.k8s.io", namespaced: true },
  MeshConfig: { group: "config.aether.io", namespaced: true },
  Namespace: { group: "", namespaced: false },
  Pod: { group: "", namespaced: true },
  ReferenceGrant: { group: "gateway.networking.k8s.io", namespaced: true },
  Secret: { group: "", namespaced: true },
  Service: { group: "", namespaced: true },
  ServiceImport: { group: "multicluster.x-k8s.io", namespaced: true },
  ServicePolicy: { group: "config.aether.io", namespaced: true },
  TCPRoute: { group: "gateway.networking.k8s.io", namespaced: true },
  TLSRoute: { group: "gateway.networking.k8s.io", namespaced: true },
  TrafficExtension: { group: "extensions.istio.io", namespaced: true },
  UDPRoute: { group: "gateway.networking.k8s.io", namespaced: true },
  XBackend: { group: "gateway.networking.x-k8s.io", namespaced: true },
  XBackendTrafficPolicy: { group: "gateway.networking.x-k8s.io", namespaced: true },
  XMesh: { group: "gateway.networking.x-k8s.io", namespaced: false },
  XTelemetryPolicy: { group: "gateway.networking.x-k8s.io", namespaced: true },
};

/** The kinds that references can name as backends. Each has a folder in `gatewayapi/backends/kinds`. */
export const backendKinds = [
  "Service",
  "ServiceImport",
  "XBackend",
  "InferencePool",
] as const satisfies readonly StoredKind[];

export type BackendKind = (typeof backendKinds)[number];

export const isBackendKind = (kind: string): kind is BackendKind => backendKinds.some((each) => each === kind);

export const isBackend = (object: StoredKinds[StoredKind] | undefined): object is StoredKinds[BackendKind] =>
  object !== undefined && isBackendKind(object.kind);

/** The labels by which a backend selects pods in its namespace; undefined if it selects none. */
export function podLabelsOf(object: StoredKinds[StoredKind] | undefined): Readonly<Record<string, string>> | undefined {
  if (object?.kind === "InferencePool") return object.spec.selector.matchLabels;
  return object?.kind === "XBackend" ? object.spec.endpointSelector?.matchLabels : undefined;
}

/** Whether an object depends on pods. The operator reads pods only once there is such an object. */
export const needsPods = (object: StoredKinds[StoredKind] | undefined): boolean =>
  object?.kind === "ServicePolicy" ? object.spec.mtls !== undefined : podLabelsOf(object) !== undefined;

export const isStoredKind = (kind: string): kind is StoredKind => Object.hasOwn(storedKinds, kind);

const kindsByGroup = new Map(
  Object.entries(storedKinds).map(([kind, { group }]) => [`${group}/${kind}`, kind as StoredKind]),
);

/** The stored kind of an `apiVersion` and `kind`; undefined if translation does not read it. */
export function storedKindOf(apiVersion: string, kind: string): StoredKind | undefined {
  const slash = apiVersion.indexOf("/");
  return kindsByGroup.get(`${slash === -1 ? "" : apiVersion.slice(0, slash)}/${kind}`);
}

/**
 * The annotations by which a pod says on which target ports of its InferencePool it serves: that of llm-d's endpoint
 * picker, which takes precedence there, and that of the Inference Extension.
 */
export const activePortsAnnotations = ["llm-d.ai/active-ports", "inference.networking.k8s.io/active-ports"] as const;

/** The kinds that the `targetSelectors` of an HTTPFilter can choose. */
export const selectableKinds: readonly string[] = [
  "Gateway",
  "ListenerSet",
  "HTTPRoute",
  "GRPCRoute",
  "TCPRoute",
  "TLSRoute",
  "UDPRoute",
  "Service",
];
