import { Chart } from "cdk8s";
import { ClusterRole } from "cdk8s-plus-28";
import type { Construct } from "constructs";
import { read, resourcesOf } from "./roles.ts";

/**
 * User permissions for our kinds. An HTTPFilter or ServicePolicy changes what the proxy does with a team's traffic, so
 * whoever may edit a namespace may write one, and whoever may view it may read it. MeshConfig is for administrators:
 * neither role has it. https://kubernetes.io/docs/reference/access-authn-authz/rbac/#aggregated-clusterroles
 */
export class UserRoles extends Chart {
  constructor(scope: Construct, id: string) {
    super(scope, id);
    const write = ["create", "delete", "deletecollection", "patch", "update"];
    clusterRole(this, "gatewright-view", ["view", "edit", "admin"], read);
    clusterRole(this, "gatewright-edit", ["edit", "admin"], write);
  }
}

function clusterRole(scope: Construct, name: string, aggregateTo: readonly string[], verbs: readonly string[]): void {
  const labels = aggregateTo.map((role) => [`rbac.authorization.k8s.io/aggregate-to-${role}`, "true"]);
  const role = new ClusterRole(scope, name, { metadata: { name, labels: Object.fromEntries(labels) } });
  role.allow([...verbs], ...resourcesOf(["HTTPFilter", "ServicePolicy"]));
}
