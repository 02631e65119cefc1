import { Namespace } from "@gatewright/constructs/api";
import { type KindName, kinds } from "@gatewright/crd-types";
import { keepAnnotations } from "@gatewright/crd-types/internal";
import { Chart } from "cdk8s";
import { ApiResource, ClusterRole, RoleBinding, ServiceAccount } from "cdk8s-plus-28";
import type { Construct } from "constructs";
import {
  classToCreate,
  clusterName,
  labels,
  meshNamespace,
  name,
  type OperatorOptions,
  watchesSomeNamespaces,
} from "./operator-options.ts";
import { grant, read, referenceTo, resource, resourcesOf, role, type Rule } from "./roles.ts";

/** What the operator reads: Gateways, and whatever they and their routes may refer to. */
export const readKinds: readonly KindName[] = [
  "BackendTLSPolicy",
  "ClusterTrustBundle",
  "ConfigMap",
  "EndpointSlice",
  "EnvoyFilter",
  "Gateway",
  "GatewayClass",
  "GRPCRoute",
  "HTTPFilter",
  "HTTPRoute",
  "InferencePool",
  "ListenerSet",
  "MeshConfig",
  "Namespace",
  "Pod",
  "ReferenceGrant",
  "Secret",
  "Service",
  "ServiceImport",
  "ServicePolicy",
  "TCPRoute",
  "TLSRoute",
  "TrafficExtension",
  "UDPRoute",
  "XBackend",
  "XBackendTrafficPolicy",
  "XMesh",
  "XTelemetryPolicy",
];

/** The kinds whose status the operator writes. */
export const reportedKinds: readonly KindName[] = [
  "BackendTLSPolicy",
  "EnvoyFilter",
  "Gateway",
  "GatewayClass",
  "GRPCRoute",
  "HTTPFilter",
  "HTTPRoute",
  "InferencePool",
  "ListenerSet",
  "MeshConfig",
  "ServicePolicy",
  "TCPRoute",
  "TLSRoute",
  "TrafficExtension",
  "UDPRoute",
  "XBackend",
  "XBackendTrafficPolicy",
  "XMesh",
  "XTelemetryPolicy",
];

/** The kinds that the operator creates in a Gateway's namespace. `OperatorGuard` limits which objects it may change. */
export const madeKinds: readonly KindName[] = [
  "ConfigMap",
  "DaemonSet",
  "Deployment",
  "HorizontalPodAutoscaler",
  "PodDisruptionBudget",
  "Secret",
  "Service",
  "ServiceAccount",
];

/** The rights for the kinds that the operator reads, reports on and creates. */
function rulesFor(isIncluded: (kind: KindName) => boolean): readonly Rule[] {
  return [
    { verbs: read, resources: resourcesOf([...new Set([...readKinds, ...madeKinds])].filter(isIncluded)) },
    { verbs: ["patch"], resources: resourcesOf(reportedKinds.filter(isIncluded), "/status") },
    // Server-side apply needs both create and patch.
    { verbs: ["create", "delete", "patch"], resources: resourcesOf(madeKinds.filter(isIncluded)) },
  ].filter(({ resources }) => resources.length > 0);
}

const isNamespaced = (kind: KindName) => kinds[kind].scope !== "Cluster";

const namespacedRole = (options: OperatorOptions) => `${clusterName(options)}-namespaced`;

/** Gives the operator its rights in one namespace. Only an operator that does not watch all namespaces needs this. */
function bindIn(scope: Construct, options: OperatorOptions, namespace: string, suffix = ""): void {
  const id = `${namespace} ${suffix}`;
  new RoleBinding(scope, id, {
    metadata: { name: `${clusterName(options)}${suffix}`, namespace, labels },
    role: ClusterRole.fromClusterRoleName(scope, `${id} role`, namespacedRole(options)),
  }).addSubjects(
    ServiceAccount.fromServiceAccountName(scope, `${id} account`, name, { namespaceName: options.namespace }),
  );
}

/** Gives an operator that does not watch all namespaces its rights in the namespace of `MeshNodes`. */
export class MeshRoleBinding extends Chart {
  constructor(scope: Construct, id: string, options: OperatorOptions) {
    super(scope, id);
    bindIn(this, options, meshNamespace(options), "-mesh");
  }
}

/** The operator's namespace, ServiceAccount and least-privilege roles. */
export class OperatorRoles extends Chart {
  constructor(scope: Construct, id: string, options: OperatorOptions) {
    super(scope, id);
    const { namespace } = options;
    const inNamespace = { name, namespace, labels };
    new Namespace(this, "namespace", {
      metadata: {
        name: namespace,
        labels: { ...labels, "pod-security.kubernetes.io/enforce": "restricted" },
        // The namespace holds the CA, the classes' settings and the operator's saved state.
        annotations: keepAnnotations,
      },
    });
    const subject = new ServiceAccount(this, "account", { metadata: inNamespace, automountToken: true });
    const isLimited = watchesSomeNamespaces(options);
    grant(this, "cluster-role", { metadata: { name: clusterName(options), labels }, subject }, [
      ...rulesFor((kind) => !(isLimited && isNamespaced(kind))),
      // The operator puts a finalizer on each GatewayClass that Gateways use, and restores its lost settings.
      {
        verbs: classToCreate(options) === undefined ? ["patch"] : ["create", "patch"],
        resources: resourcesOf(["GatewayClass"]),
      },
      // Detects an operator with the same controller name in another namespace: they would undo each other's writes.
      { verbs: ["list", "watch"], resources: [ApiResource.LEASES] },
      // Node addresses, for Gateways with a NodePort Service.
      { verbs: read, resources: [ApiResource.NODES] },
      // Events on objects with problems. A repeated event increments a count.
      { verbs: ["create", "patch"], resources: [resource("events.k8s.io", "events")] },
      // The operator fills in the webhook configuration, which is installed with it.
      {
        verbs: [...read, "patch"],
        resources: [resource("admissionregistration.k8s.io", "validatingwebhookconfigurations", clusterName(options))],
      },
      // Discovers the installed kinds. Only the names of CRDs are used.
      { verbs: read, resources: [ApiResource.CUSTOM_RESOURCE_DEFINITIONS] },
    ]);
    const own = role(this, "role", inNamespace, [
      // Elects the replica that writes.
      { verbs: ["create", "get", "update"], resources: [ApiResource.LEASES] },
      // Creates the settings of a new installation.
      { verbs: ["create"], resources: resourcesOf(["MeshConfig"]) },
      // With many HTTPFilters, the operator writes to this marker to confirm that its watch of them is up to date.
      { verbs: ["create", "patch"], resources: [resource(kinds.HTTPFilter.group, "httpfilters", "gatewright-marker")] },
      // Renews the CA that the operator and proxies trust. The other verbs are granted above.
      { verbs: ["update"], resources: [ApiResource.SECRETS] },
      // Tests a module in a pod before Envoys get it, and reads the pod's log if it fails.
      { verbs: ["create", "delete"], resources: [ApiResource.PODS] },
      { verbs: ["get"], resources: resourcesOf(["Pod"], "/log") },
    ]);
    new RoleBinding(this, "role-binding", { metadata: inNamespace, role: referenceTo(own) }).addSubjects(subject);
    if (!isLimited) return;
    const namespaced = new ClusterRole(this, "namespaced", { metadata: { name: namespacedRole(options), labels } });
    for (const { verbs, resources } of rulesFor(isNamespaced)) namespaced.allow([...verbs], ...resources);
    // This binding has a name of its own, because `watchNamespaces` may list this namespace too.
    bindIn(this, options, namespace, "-own");
    for (const each of options.watchNamespaces ?? []) bindIn(this, options, each);
  }
}
