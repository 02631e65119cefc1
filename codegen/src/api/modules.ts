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

const gateway = (name: string, path: string, channel: "standard" | "experimental" = "standard"): PackageRequest => ({
  name,
  package: `sigs.k8s.io/gateway-api/${path}`,
  source: "gateway",
  kinds: true,
  channel,
});

const kubernetes = (name: string, roots: readonly string[], more: Partial<PackageRequest> = {}): PackageRequest => ({
  name,
  package: `k8s.io/api/${name}`,
  roots,
  source: "kubernetes",
  kinds: true,
  ...more,
});

const multicluster = (version: string): PackageRequest => ({
  name: `multicluster/${version}`,
  package: `sigs.k8s.io/mcs-api/pkg/apis/${version}`,
  roots: ["ServiceImport"],
  source: "multicluster",
  kinds: true,
});

/** All API types that Gatewright uses. Adding a kind here generates everything for it. */
export const modules: readonly PackageRequest[] = [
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
  gateway("gateway/v1", "apis/v1"),
  gateway("gateway/v1beta1", "apis/v1beta1"),
  gateway("gateway/v1alpha3", "apis/v1alpha3"),
  gateway("gateway/v1alpha2", "apis/v1alpha2"),
  gateway("gateway-x/v1alpha1", "apisx/v1alpha1", "experimental"),
  multicluster("v1beta1"),
  multicluster("v1alpha1"),
  {
    name: "inference/v1",
    package: "sigs.k8s.io/gateway-api-inference-extension/api/v1",
    source: "inference",
    kinds: true,
  },
  kubernetes(
    "core/v1",
    ["ConfigMap", "Event", "Namespace", "Node", "PersistentVolumeClaim", "Pod", "Secret", "Service", "ServiceAccount"],
    { schemas: ["ConfigMap", "Namespace", "Secret", "Service"] },
  ),
  kubernetes("apps/v1", ["DaemonSet", "Deployment"], { group: "apps" }),
  kubernetes("autoscaling/v2", ["HorizontalPodAutoscaler"], { group: "autoscaling" }),
  kubernetes("policy/v1", ["PodDisruptionBudget"], { group: "policy" }),
  kubernetes("discovery/v1", ["EndpointSlice"], { schemas: ["EndpointSlice"] }),
  kubernetes("certificates/v1", ["CertificateSigningRequest", "ClusterTrustBundle"], {
    schemas: ["ClusterTrustBundle"],
  }),
  kubernetes("certificates/v1beta1", ["ClusterTrustBundle"]),
  kubernetes("coordination/v1", ["Lease"]),
  kubernetes("admission/v1", ["AdmissionReview"], { kinds: false }),
  kubernetes("authentication/v1", ["UserInfo"], { kinds: false }),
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
 * The name of the overlay: our patch that adds unreleased fields to the Gateway API's Go types (docs/adr/0011). The
 * names of its generated modules start with it, and its CRDs are in a folder of this name.
 */
export const overlayName = "cluster-trust-bundle-ref";

const overlaid = (name: string, path: string, roots: readonly string[]): PackageRequest => ({
  ...gateway(`${overlayName}/${name}`, path),
  roots,
});

/** The kinds that the overlay changes, in all versions, with everything that they refer to. */
export const overlayRequest: ApitypesRequest = {
  modules: [
    ...modules.filter(({ name }) => name === request.scalars),
    overlaid("gateway/v1", "apis/v1", ["BackendTLSPolicy", "Gateway"]),
    overlaid("gateway/v1beta1", "apis/v1beta1", ["Gateway"]),
    overlaid("gateway/v1alpha3", "apis/v1alpha3", ["BackendTLSPolicy"]),
  ],
  bundle: "sigs.k8s.io/gateway-api/pkg/consts",
  overlay: "overlays/clustertrustbundleref",
  scalars: request.scalars,
};
