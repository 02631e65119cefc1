// Lists the Go API packages for which `npm run generate` writes TypeScript: the input of the Go program `apitypes`.

/** A Go package that becomes a TypeScript module. */
export type PackageRequest = {
  /** The path under `@gatewright/crd-types/`. */
  readonly name: string;
  readonly package: string;
  /** The API group, if the Go sources do not name it. */
  readonly group?: string;
  /** The types to generate, with everything that they refer to. Default: all exported types. */
  readonly roots?: readonly string[];
  /** Where the kinds come from: the Gateway API's CRDs, our own CRDs, Istio's, the API server itself, the Multi-Cluster Services API, or the Inference Extension. */
  readonly source: "gateway" | "gatewright" | "istio" | "kubernetes" | "multicluster" | "inference";
  /** Whether the module's kinds are listed in the generated `kinds.ts`. */
  readonly kinds: boolean;
  /** The lowest release channel of the Gateway API that has the kinds of the module. */
  readonly channel?: "standard" | "experimental";
  /** Built-in kinds that need a schema because they are read from files. Kinds with a CRD always have one. */
  readonly schemas?: readonly string[];
};

const gatewayApiPackage = (
  name: string,
  path: string,
  channel: "standard" | "experimental" = "standard",
): PackageRequest => ({
  name,
  package: `sigs.k8s.io/gateway-api/${path}`,
  source: "gateway",
  kinds: true,
  channel,
});

const kubernetesPackage = (
  name: string,
  roots: readonly string[],
  more: Partial<PackageRequest> = {},
): PackageRequest => ({
  name,
  package: `k8s.io/api/${name}`,
  roots,
  source: "kubernetes",
  kinds: true,
  ...more,
});

const multiclusterPackage = (version: string): PackageRequest => ({
  name: `multicluster/${version}`,
  package: `sigs.k8s.io/mcs-api/pkg/apis/${version}`,
  roots: ["ServiceImport"],
  source: "multicluster",
  kinds: true,
});

/** All API types that Gatewright uses. Adding a kind here generates everything for it. */
const modules: readonly PackageRequest[] = [
  {
    name: "meta/v1",
    package: "k8s.io/apimachinery/pkg/apis/meta/v1",
    roots: [
      "TypeMeta",
      "ObjectMeta",
      "ListMeta",
      "Condition",
      "LabelSelector",
      "Status",
      "OwnerReference",
      "WatchEvent",
    ],
    source: "kubernetes",
    kinds: false,
  },
  { name: "config/v1", package: "gatewright.dev/crd-types/config/v1", source: "gatewright", kinds: true },
  {
    name: "extensions/v1alpha1",
    package: "gatewright.dev/crd-types/extensions/v1alpha1",
    source: "istio",
    kinds: true,
  },
  {
    name: "networking/v1alpha3",
    package: "gatewright.dev/crd-types/networking/v1alpha3",
    source: "istio",
    kinds: true,
  },
  gatewayApiPackage("gateway/v1", "apis/v1"),
  gatewayApiPackage("gateway/v1beta1", "apis/v1beta1"),
  gatewayApiPackage("gateway/v1alpha3", "apis/v1alpha3"),
  gatewayApiPackage("gateway/v1alpha2", "apis/v1alpha2"),
  gatewayApiPackage("gateway-x/v1alpha1", "apisx/v1alpha1", "experimental"),
  multiclusterPackage("v1beta1"),
  multiclusterPackage("v1alpha1"),
  {
    name: "inference/v1",
    package: "sigs.k8s.io/gateway-api-inference-extension/api/v1",
    source: "inference",
    kinds: true,
  },
  kubernetesPackage(
    "core/v1",
    ["ConfigMap", "Event", "Namespace", "Node", "PersistentVolumeClaim", "Pod", "Secret", "Service", "ServiceAccount"],
    { schemas: ["ConfigMap", "Namespace", "Secret", "Service"] },
  ),
  kubernetesPackage("apps/v1", ["DaemonSet", "Deployment"], { group: "apps" }),
  kubernetesPackage("autoscaling/v2", ["HorizontalPodAutoscaler"], { group: "autoscaling" }),
  kubernetesPackage("policy/v1", ["PodDisruptionBudget"], { group: "policy" }),
  kubernetesPackage("discovery/v1", ["EndpointSlice"], { schemas: ["EndpointSlice"] }),
  kubernetesPackage("certificates/v1", ["CertificateSigningRequest", "ClusterTrustBundle"], {
    schemas: ["ClusterTrustBundle"],
  }),
  kubernetesPackage("certificates/v1beta1", ["ClusterTrustBundle"]),
  kubernetesPackage("coordination/v1", ["Lease"]),
  kubernetesPackage("admission/v1", ["AdmissionReview"], { kinds: false }),
  kubernetesPackage("authentication/v1", ["UserInfo"], { kinds: false }),
];

export type ApitypesRequest = {
  readonly modules: readonly PackageRequest[];
  /** The package that lists the Gateway API's features. */
  readonly features?: string;
  /** The package that names the release of the Gateway API. */
  readonly bundle?: string;
  /** A folder in crd-types/go with additional types for the Gateway API. */
  readonly overlay?: string;
  /** The TypeScript module that gets the Go types with a custom JSON format, such as Time and Quantity. */
  readonly scalars: string;
};

export const request: ApitypesRequest = {
  modules,
  features: "sigs.k8s.io/gateway-api/pkg/features",
  bundle: "sigs.k8s.io/gateway-api/pkg/consts",
  scalars: "meta/v1",
};

/**
 * The name of the overlay: our patch that adds unreleased fields to the Gateway API's Go types (codegen/overlay.md). The
 * names of its generated modules start with it, and its CRDs are in a folder of this name.
 */
export const overlayName = "cluster-trust-bundle-ref";

const overlayPackage = (name: string, path: string, roots: readonly string[]): PackageRequest => ({
  ...gatewayApiPackage(`${overlayName}/${name}`, path),
  roots,
});

/** The kinds that the overlay changes, in all versions, with everything that they refer to. */
export const overlayRequest: ApitypesRequest = {
  modules: [
    ...modules.filter(({ name }) => name === request.scalars),
    overlayPackage("gateway/v1", "apis/v1", ["BackendTLSPolicy", "Gateway"]),
    overlayPackage("gateway/v1beta1", "apis/v1beta1", ["Gateway"]),
    overlayPackage("gateway/v1alpha3", "apis/v1alpha3", ["BackendTLSPolicy"]),
  ],
  bundle: "sigs.k8s.io/gateway-api/pkg/consts",
  overlay: "overlays/clustertrustbundleref",
  scalars: request.scalars,
};
