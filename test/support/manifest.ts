// Builds the objects that tests apply.

const kindsByVersion = {
  v1: ["ConfigMap", "Namespace", "Pod", "Secret", "Service", "ServiceAccount"],
  "apps/v1": ["DaemonSet", "Deployment"],
  "certificates.k8s.io/v1": ["ClusterTrustBundle"],
  "config.aether.io/v1": ["HTTPFilter", "MeshConfig", "ServicePolicy"],
  "discovery.k8s.io/v1": ["EndpointSlice"],
  "extensions.istio.io/v1alpha1": ["TrafficExtension"],
  "gateway.networking.x-k8s.io/v1alpha1": ["XBackend", "XBackendTrafficPolicy", "XMesh", "XTelemetryPolicy"],
  "inference.networking.k8s.io/v1": ["InferencePool"],
  "networking.istio.io/v1alpha3": ["EnvoyFilter"],
} as const;

type Versions = typeof kindsByVersion;
type Listed<Kind> = { [V in keyof Versions]: Kind extends Versions[V][number] ? V : never }[keyof Versions];
type VersionOf<Kind> = [Listed<Kind>] extends [never] ? "gateway.networking.k8s.io/v1" : Listed<Kind>;

const versions = new Map<string, string>(
  Object.entries(kindsByVersion).flatMap(([version, kinds]) => kinds.map((kind) => [kind, version] as const)),
);

export type Manifest = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly namespace?: string;
    readonly name: string;
    readonly generation?: number;
    readonly labels?: object;
  };
  readonly [field: string]: unknown;
};

/**
 * An object with the usual `apiVersion` of its kind; a kind that is not listed above belongs to the Gateway API. `rest`
 * has its other fields, such as `spec`, and may state another version. An object that is given by its name is in the
 * namespace team-a, unless `metadata` names another.
 */
export function manifest(kind: string, name: string, rest?: object, metadata?: object): Manifest;
export function manifest<Kind extends string, Metadata extends object, Rest extends object = object>(
  kind: Kind,
  metadata: Metadata,
  rest?: Rest,
): { apiVersion: VersionOf<Kind>; kind: Kind; metadata: Metadata } & Rest;
export function manifest(kind: string, named: string | object, rest?: object, more?: object): object {
  const metadata = typeof named === "string" ? { name: named, namespace: "team-a", ...more } : named;
  return { apiVersion: versions.get(kind) ?? "gateway.networking.k8s.io/v1", kind, metadata, ...rest };
}

/** The same object as a document of a YAML file. */
export const manifestText = (kind: string, named: string | object, rest?: object, metadata?: object): string =>
  JSON.stringify(typeof named === "string" ? manifest(kind, named, rest, metadata) : manifest(kind, named, rest));

/** An object without a namespace, which kubectl's `--namespace` supplies. */
export const bareManifest = <Kind extends string, Spec extends object>(kind: Kind, name: string, spec: Spec) =>
  manifest(kind, { name }, { spec });

/** The filter of a rule that refers to an HTTPFilter. */
export const filterRef = (name: string) => ({
  type: "ExtensionRef" as const,
  extensionRef: { group: "config.aether.io", kind: "HTTPFilter", name },
});

/** The filter of a rule that replaces the matched prefix. */
export const prefixRewrite = (replacePrefixMatch: string) => ({
  type: "URLRewrite",
  urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch } },
});

/** The spec of an HTTPFilter that configures Envoy's filter `name` with its message `type`. */
export const opaque = (name: string, type: string, config: object) => ({
  filter: `envoy.filters.http.${name}`,
  typedConfig: { "@type": `type.googleapis.com/envoy.extensions.filters.http.${name}.v3.${type}`, ...config },
});
