// Finds the fields that refer to other objects, and the kinds of those objects. Go types do not mark references, so
// this follows the conventions for the names of Kubernetes' fields.
import { CodegenError } from "../step.ts";

const backends = ["Service", "ServiceImport", "XBackend"];
const routes = ["HTTPRoute", "GRPCRoute", "TCPRoute", "TLSRoute", "UDPRoute"];
const allBackends = [...backends, "InferencePool"];

/**
 * The kinds for fields whose names do not show them, by `Type.field`. The first kind is the default if a reference
 * names none. A reference that has a field `kind` needs no row: it accepts every kind, and the checks at synthesis
 * validate it.
 */
const kindsByField: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^HTTPRouteRule\.backendRefs$/, allBackends],
  [/\.(backendRefs?|failover)$/, backends],
  [/\.endpointPickerRef$/, ["Service"]],
  [/\.parentRefs$/, ["Gateway", "ListenerSet", "Service"]],
  [/\.parentRef$/, ["Gateway"]],
  [/\.(certificateRefs|clientCertificateRef)$/, ["Secret"]],
  [/\.caCertificateRefs$/, ["ConfigMap", "Secret", "ClusterTrustBundle"]],
  [/\.extensionRef$/, ["HTTPFilter"]],
  [/\.parametersRef$/, ["MeshConfig"]],
  [/\.moduleOverride$/, ["TrafficExtension"]],
  [/^HTTPFilterSpec\.targetRefs$/, [...allBackends, "Gateway", "ListenerSet", ...routes]],
  [/^(ServicePolicy|BackendTLSPolicy|BackendTrafficPolicy)Spec\.targetRefs$/, allBackends],
  [/^(TrafficExtension|EnvoyFilter)Spec\.targetRefs$/, ["Gateway", "GatewayClass", "Service"]],
  [/^TelemetryPolicySpec\.targetRefs$/, ["Gateway"]],
];

/** A field whose type is a struct. */
export type StructField = {
  readonly owner: string;
  readonly name: string;
  /** The name of the struct. */
  readonly type: string;
  /** The names of the struct's fields. */
  readonly members: readonly string[];
  /** The values that the struct's field `kind` can have, if they are an enum. */
  readonly listedKinds: readonly string[] | undefined;
};

/** The longest kind that a name ends with, so that `serviceAccount` is not mistaken for a Service. */
const kindAtEnd = (name: string, knownKinds: readonly string[]): string | undefined =>
  knownKinds
    .filter((kind) => name.endsWith(kind) || name.toLowerCase() === kind.toLowerCase())
    .toSorted((left, right) => right.length - left.length)[0];

/** The kinds that a field refers to: `"any"` if it can name every kind, and undefined if it is not a reference. */
export function referencedKindsOf(
  field: StructField,
  knownKinds: readonly string[],
): readonly string[] | "any" | undefined {
  const { owner, name, type, members, listedKinds } = field;
  const [hasKind, hasName, hasNamespace] = ["kind", "name", "namespace"].map((member) => members.includes(member));
  if (!hasName && !(hasKind && hasNamespace)) return undefined;
  const listed = listedKinds ?? kindsByField.find(([pattern]) => pattern.test(`${owner}.${name}`))?.[1];
  if (listed !== undefined) return hasKind ? listed : listed.slice(0, 1);
  if (hasKind) return "any";
  const named =
    kindAtEnd(name.replace(/(Key)?Refs?$/, ""), knownKinds) ??
    (type.endsWith("Reference") ? kindAtEnd(type.replace(/(Key|Entry)?Reference$/, ""), knownKinds) : undefined);
  if (named !== undefined) return [named];
  if (!hasNamespace && !/(Refs?|From)$/.test(name)) return undefined;
  throw new CodegenError(
    `${owner}.${name} looks like a reference, but to which kind? Give ${type} a field kind, name it after the kind as in SecretReference, or add a row to codegen/src/api/reference-kinds.ts`,
  );
}

/** The kind of the object whose bare name a string field holds, as `gatewayClassName` does. */
export function kindNamedByField(field: string): string | undefined {
  if (/Secrets?$|^secretName$/.test(field)) return "Secret";
  if (/^(root)?namespace$|namespaces$/i.test(field)) return "Namespace";
  return { gatewayClassName: "GatewayClass", claimName: "PersistentVolumeClaim" }[field];
}
