// The RBAC of the operator's read-only web dashboard: to authenticate its users, and for them to port-forward to it.
import { Chart } from "cdk8s";
import { ApiResource, type ISubject, ServiceAccount } from "cdk8s-plus-28";
import type { Construct } from "constructs";
import { labels, name, type OperatorOptions } from "./operator-options.ts";
import { kindsWithWrittenStatus } from "./operator-roles.ts";
import { createRole, grantClusterRole, rbacResource, rbacResourcesOf, type Rule } from "./roles.ts";

const viewerName = "gatewright-viewer";

/** The rights that an operator with `dashboard: true` needs, and two Roles that an admin can bind to its users. */
export class OperatorDashboard extends Chart {
  constructor(scope: Construct, id: string, { namespace }: Pick<OperatorOptions, "namespace">) {
    super(scope, id);
    const grantClusterWide = (subject: ISubject, roleName: string, rule: Rule) =>
      grantClusterRole(this, roleName, { metadata: { name: `${roleName}-${namespace}`, labels }, subject }, [rule]);
    const addUnboundRole = (roleName: string, rules: readonly Rule[]) =>
      createRole(this, roleName, { name: roleName, namespace, labels }, rules);

    const operator = ServiceAccount.fromServiceAccountName(this, "operator", name, { namespaceName: namespace });
    grantClusterWide(operator, "gatewright-dashboard", {
      verbs: ["create"],
      resources: [ApiResource.TOKEN_REVIEWS, ApiResource.SUBJECT_ACCESS_REVIEWS],
    });
    const metadata = { name: viewerName, namespace, labels };
    grantClusterWide(new ServiceAccount(this, "viewer", { metadata, automountToken: false }), viewerName, {
      verbs: ["list"],
      resources: rbacResourcesOf([...kindsWithWrittenStatus, "EndpointSlice", "ReferenceGrant", "Service"]),
    });

    const portForwardRules = [
      { verbs: ["list"], resources: [ApiResource.PODS] },
      // Port forwarding needs both verbs: a WebSocket starts as a GET, and newer API servers also ask for `create`.
      { verbs: ["create", "get"], resources: [rbacResource("", "pods/portforward")] },
      { verbs: ["get"], resources: [rbacResource("", "configmaps", "gatewright-dashboard")] },
    ];
    addUnboundRole("gatewright-dashboard-user", portForwardRules);
    addUnboundRole("gatewright-dashboard-viewer", [
      ...portForwardRules,
      { verbs: ["create"], resources: [rbacResource("", "serviceaccounts/token", viewerName)] },
    ]);
  }
}
