import type { KindName } from "@gatewright/crd-types";
import { Chart } from "cdk8s";
import { ClusterRole } from "cdk8s-plus-28";
import type { Construct } from "constructs";
import { rbacResourcesOf, readVerbs } from "./roles.ts";

const writeVerbs = ["create", "delete", "deletecollection", "patch", "update"];
const gatewrightKinds: readonly KindName[] = ["HTTPFilter", "ServicePolicy"];
const teamKinds: readonly KindName[] = [
  "HTTPRoute",
  "GRPCRoute",
  "TLSRoute",
  "TCPRoute",
  "UDPRoute",
  "ListenerSet",
  "ReferenceGrant",
  "BackendTLSPolicy",
];
/** With those of teams, these kinds decide which route gets a request. */
const platformKinds: readonly KindName[] = ["Gateway", "GatewayClass", "MeshConfig", "Namespace"];

/**
 * User permissions. An HTTPFilter or ServicePolicy changes what the proxy does with a team's traffic, so whoever may
 * edit a namespace may write one, and whoever may view it may read it. Routes also reach the Gateways of other
 * controllers, so their roles need a binding, or `aggregateRoutes`. No role may write a Gateway or a MeshConfig.
 * https://kubernetes.io/docs/reference/access-authn-authz/rbac/#aggregated-clusterroles
 */
export class UserRoles extends Chart {
  constructor(scope: Construct, id: string, { aggregateRoutes }: { readonly aggregateRoutes?: boolean } = {}) {
    super(scope, id);
    const [viewers, editors] = [
      ["view", "edit", "admin"],
      ["edit", "admin"],
    ];
    const addClusterRole = (
      name: string,
      aggregateTo: readonly string[],
      verbs: readonly string[],
      kinds: readonly KindName[],
    ) => {
      const labels = aggregateTo.map((role) => [`rbac.authorization.k8s.io/aggregate-to-${role}`, "true"]);
      const role = new ClusterRole(this, name, { metadata: { name, labels: Object.fromEntries(labels) } });
      role.allow([...verbs], ...rbacResourcesOf(kinds));
    };
    addClusterRole("gatewright-view", viewers, readVerbs, gatewrightKinds);
    addClusterRole("gatewright-edit", editors, writeVerbs, gatewrightKinds);
    addClusterRole("gatewright-routes-view", aggregateRoutes ? viewers : [], readVerbs, [
      ...teamKinds,
      ...platformKinds,
    ]);
    addClusterRole("gatewright-routes-edit", aggregateRoutes ? editors : [], [...readVerbs, ...writeVerbs], teamKinds);
  }
}
