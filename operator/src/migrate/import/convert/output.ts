// Collects the manifests that `gatewright import` generates, names them, and groups them into YAML files.
import { hash } from "node:crypto";
import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { acknowledgeAnnotation, acknowledgedBy } from "@gatewright/crd-types/internal";
import { dump } from "js-yaml";
import { compareText, deepEqual, type Fields } from "../../../core/lib/index.ts";
import { namespacedName } from "../input/objects.ts";
import type { NamespacedName } from "../nginx/values.ts";

export const gatewayGroup = "gateway.networking.k8s.io";
export const configGroup = "config.aether.io";
export const gatewayFile = "gateway.yaml";
export const sourceAnnotation = "gatewright.dev/imported-from";

type OutputMetadata = {
  readonly name: string;
  readonly namespace?: string;
  readonly annotations?: Readonly<Record<string, string>>;
};
export type OutputManifest = Fields & {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: OutputMetadata;
};

function apiGroupOf(kind: string): string {
  if (["ConfigMap", "Namespace", "Secret", "Service"].includes(kind)) return "";
  if (kind === "EndpointSlice") return "discovery.k8s.io";
  if (kind === "XBackendTrafficPolicy") return "gateway.networking.x-k8s.io";
  if (kind === "TrafficExtension") return "extensions.istio.io";
  return ["HTTPFilter", "MeshConfig", "ServicePolicy"].includes(kind) ? configGroup : gatewayGroup;
}

export const createManifest = (kind: string, metadata: OutputMetadata, spec?: object): OutputManifest => ({
  apiVersion:
    apiGroupOf(kind) === "" ? "v1" : `${apiGroupOf(kind)}/${/^(X|TrafficExtension)/.test(kind) ? "v1alpha1" : "v1"}`,
  kind,
  metadata,
  ...(spec && { spec }),
});

export const shortHash = (value: unknown): string => hash("sha256", JSON.stringify(value)).slice(0, 8);

/** Different parts give different names: a name that is too long or ambiguous ends with a hash. */
export function joinObjectName(...parts: readonly string[]): string {
  const name = parts.join("--");
  if (name.length <= 63 && !parts.some((part) => /--|\*/.test(part))) return name;
  return `${name
    .replaceAll("*", "any")
    .slice(0, 54)
    .replace(/[.-]+$/, "")}-${shortHash(parts)}`;
}

/** The file for the objects of an Ingress. Names of other files in its folder begin with `_`. */
export const ingressFileName = ({ namespace, name }: NamespacedName): string =>
  `${namespace}/${joinObjectName(name)}.yaml`;

/** The annotation of an object that acknowledges these names too. */
export const acknowledging = (object: unknown, names: readonly string[]) => ({
  [acknowledgeAnnotation]: [...new Set([...acknowledgedBy(object), ...names])].join(","),
});

export type ImportOutput = ReturnType<typeof createImportOutput>;

export function createImportOutput() {
  const objects = new Map<string, { readonly file: string; readonly object: OutputManifest }>();
  const specOf = (kind: string, reference: NamespacedName) =>
    objects.get(`${kind} ${namespacedName(reference)}`)?.object["spec"];

  /** Replaces an object of the same name. */
  function add(file: string, object: OutputManifest): void {
    objects.set(`${object.kind} ${namespacedName({ namespace: "", ...object.metadata })}`, { file, object });
  }

  return {
    add,
    specOf,
    get: (kind: string, key: string) => objects.get(`${kind} ${key}`)?.object,
    all: () => [...objects.values()].map(({ object }) => object),
    ofKind: (kind: string) => [...objects.values()].filter(({ object }) => object.kind === kind),
    hasKind: (kind: string) => objects.values().some(({ object }) => object.kind === kind),
    /** Adds a name to the acknowledgements of an object that was added before. */
    acknowledge(kind: string, key: string, name: string): void {
      const found = objects.get(`${kind} ${key}`);
      if (found === undefined) return;
      const { file, object } = found;
      const annotations = { ...object.metadata.annotations, ...acknowledging(object, [name]) };
      add(file, { ...object, metadata: { ...object.metadata, annotations } });
    },
    /** Adds an HTTPFilter, and returns the route's filter that refers to it. */
    addFilter(file: string, metadata: OutputMetadata & NamespacedName, spec: HTTPFilterSpec) {
      const isNameAvailable = deepEqual(specOf("HTTPFilter", metadata) ?? spec, spec);
      const name = isNameAvailable ? metadata.name : joinObjectName(metadata.name, shortHash(spec));
      add(file, createManifest("HTTPFilter", { ...metadata, name }, spec));
      return { type: "ExtensionRef", extensionRef: { group: configGroup, kind: "HTTPFilter", name } } as const;
    },
    /** Returns the fields of a reference, and adds a ReferenceGrant if it leads to another namespace. */
    refer(
      from: { readonly kind: string; readonly namespace: string },
      kind: string,
      { namespace, name }: NamespacedName,
    ) {
      if (from.namespace === namespace) return { name };
      const metadata = {
        name: joinObjectName(name, `${kind}-for-${from.kind}`.toLowerCase(), from.namespace),
        namespace,
      };
      const spec = { from: [{ group: apiGroupOf(from.kind), ...from }], to: [{ group: "", kind, name }] };
      add(`${namespace}/_grants.yaml`, createManifest("ReferenceGrant", metadata, spec));
      return { name, namespace };
    },
    files(): ReadonlyMap<string, string> {
      // Namespaces come first. The rest is sorted by kind and name, which puts HTTPFilters before the HTTPRoutes that
      // need them.
      const rank = (key: string) => (key.startsWith("Namespace ") ? "" : key);
      const sorted = [...objects]
        .toSorted(([left], [right]) => compareText(rank(left), rank(right)))
        .map(([, entry]) => entry);
      const texts = [...Map.groupBy(sorted, ({ file }) => file)].map(([file, all]): [string, string] => [
        file,
        all.map(({ object }) => dump(object, { noRefs: true, lineWidth: -1 })).join("---\n"),
      ]);
      return new Map(texts);
    },
  };
}
