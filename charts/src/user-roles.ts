import type { KindName } from "@gatewright/crd-types";
import { Chart } from "cdk8s";
import { ClusterRole } from "cdk8s-plus-28";
import type { Construct } from "constructs";
import { read, resourcesOf } from "./roles.ts";

const write = ["create", "delete", "deletecollection", "patch", "update"];
const ownKinds: readonly KindName[] = ["HTTPFilter", "ServicePolicy"];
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
    const add = (
      name: string,
      aggregateTo: readonly string[],
      verbs: readonly string[],
      kinds: readonly KindName[],
    ) => {
      const labels = aggregateTo.map((role) => [`rbac.authorization.k8s.io/aggregate-to-${role}`, "true"]);
      const role = new ClusterRole(this, name, { metadata: { name, labels: Object.fromEntries(labels) } });
      role.allow([...verbs], ...resourcesOf(kinds));
    };
    add("gatewright-view", viewers, read, ownKinds);
    add("gatewright-edit", editors, write, ownKinds);
    add("gatewright-routes-view", aggregateRoutes ? viewers : [], read, [...teamKinds, ...platformKinds]);
    add("gatewright-routes-edit", aggregateRoutes ? editors : [], [...read, ...write], teamKinds);
  }
}
