import { Namespace } from "@gatewright/constructs/api";
import { type KindName, kinds } from "@gatewright/crd-types";
import { keepAnnotations } from "@gatewright/crd-types/internal";
import { Chart } from "cdk8s";
import { ApiResource, ClusterRole, RoleBinding, ServiceAccount } from "cdk8s-plus-28";
import type { Construct } from "constructs";
import {
  classToCreate,
  clusterScopedName,
  labels,
  meshNamespace,
  name,
  type OperatorOptions,
  watchesSomeNamespaces,
} from "./operator-options.ts";
import {
  asBindableRole,
  createRole,
  grantClusterRole,
  rbacResource,
  rbacResourcesOf,
  readVerbs,
  type Rule,
} from "./roles.ts";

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
export const kindsWithWrittenStatus: readonly KindName[] = [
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
export const operatorCreatedKinds: readonly KindName[] = [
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
    {
      verbs: readVerbs,
      resources: rbacResourcesOf([...new Set([...readKinds, ...operatorCreatedKinds])].filter(isIncluded)),
    },
    { verbs: ["patch"], resources: rbacResourcesOf(kindsWithWrittenStatus.filter(isIncluded), "/status") },
    // Server-side apply needs both create and patch.
    { verbs: ["create", "delete", "patch"], resources: rbacResourcesOf(operatorCreatedKinds.filter(isIncluded)) },
  ].filter(({ resources }) => resources.length > 0);
}

const isNamespaced = (kind: KindName) => kinds[kind].scope !== "Cluster";

const namespacedRoleName = (options: OperatorOptions) => `${clusterScopedName(options)}-namespaced`;

/** Gives the operator its rights in one namespace. Only an operator that does not watch all namespaces needs this. */
function addNamespaceBinding(scope: Construct, options: OperatorOptions, namespace: string, suffix = ""): void {
  const id = `${namespace} ${suffix}`;
  new RoleBinding(scope, id, {
    metadata: { name: `${clusterScopedName(options)}${suffix}`, namespace, labels },
    role: ClusterRole.fromClusterRoleName(scope, `${id} role`, namespacedRoleName(options)),
  }).addSubjects(
    ServiceAccount.fromServiceAccountName(scope, `${id} account`, name, { namespaceName: options.namespace }),
  );
}

/** Gives an operator that does not watch all namespaces its rights in the namespace of `MeshNodes`. */
export class MeshRoleBinding extends Chart {
  constructor(scope: Construct, id: string, options: OperatorOptions) {
    super(scope, id);
    addNamespaceBinding(this, options, meshNamespace(options), "-mesh");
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
    grantClusterRole(this, "cluster-role", { metadata: { name: clusterScopedName(options), labels }, subject }, [
      ...rulesFor((kind) => !(isLimited && isNamespaced(kind))),
      // The operator puts a finalizer on each GatewayClass that Gateways use, and restores its lost settings.
      {
        verbs: classToCreate(options) === undefined ? ["patch"] : ["create", "patch"],
        resources: rbacResourcesOf(["GatewayClass"]),
      },
      // Detects an operator with the same controller name in another namespace: they would undo each other's writes.
      { verbs: ["list", "watch"], resources: [ApiResource.LEASES] },
      // Node addresses, for Gateways with a NodePort Service.
      { verbs: readVerbs, resources: [ApiResource.NODES] },
      // Events on objects with problems. A repeated event increments a count.
      { verbs: ["create", "patch"], resources: [rbacResource("events.k8s.io", "events")] },
      // The operator fills in the webhook configuration, which is installed with it.
      {
        verbs: [...readVerbs, "patch"],
        resources: [
          rbacResource("admissionregistration.k8s.io", "validatingwebhookconfigurations", clusterScopedName(options)),
        ],
      },
      // Discovers the installed kinds. Only the names of CRDs are used.
      { verbs: readVerbs, resources: [ApiResource.CUSTOM_RESOURCE_DEFINITIONS] },
    ]);
    const ownNamespaceRole = createRole(this, "role", inNamespace, [
      // Elects the replica that writes.
      { verbs: ["create", "get", "update"], resources: [ApiResource.LEASES] },
      // Creates the settings of a new installation.
      { verbs: ["create"], resources: rbacResourcesOf(["MeshConfig"]) },
      // With many HTTPFilters, the operator writes to this marker to confirm that its watch of them is up to date.
      {
        verbs: ["create", "patch"],
        resources: [rbacResource(kinds.HTTPFilter.group, "httpfilters", "gatewright-marker")],
      },
      // Renews the CA that the operator and proxies trust. The other verbs are granted above.
      { verbs: ["update"], resources: [ApiResource.SECRETS] },
      // Tests a module in a pod before Envoys get it, and reads the pod's log if it fails.
      { verbs: ["create", "delete"], resources: [ApiResource.PODS] },
      { verbs: ["get"], resources: rbacResourcesOf(["Pod"], "/log") },
    ]);
    new RoleBinding(this, "role-binding", {
      metadata: inNamespace,
      role: asBindableRole(ownNamespaceRole),
    }).addSubjects(subject);
    if (!isLimited) return;
    const namespaced = new ClusterRole(this, "namespaced", { metadata: { name: namespacedRoleName(options), labels } });
    for (const { verbs, resources } of rulesFor(isNamespaced)) namespaced.allow([...verbs], ...resources);
    // This binding has a name of its own, because `watchNamespaces` may list this namespace too.
    addNamespaceBinding(this, options, namespace, "-own");
    for (const each of options.watchNamespaces ?? []) addNamespaceBinding(this, options, each);
  }
}
