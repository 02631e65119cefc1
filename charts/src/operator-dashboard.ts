// The RBAC of the operator's read-only web dashboard: to authenticate its users, and for them to port-forward to it.
import { Chart } from "cdk8s";
import { ApiResource, type ISubject, ServiceAccount } from "cdk8s-plus-28";
import type { Construct } from "constructs";
import { labels, name, type OperatorOptions } from "./operator-options.ts";
import { reportedKinds } from "./operator-roles.ts";
import { grant, resource, resourcesOf, role, type Rule } from "./roles.ts";

const viewer = "gatewright-viewer";

/** The rights that an operator with `dashboard: true` needs, and two Roles that an admin can bind to its users. */
export class OperatorDashboard extends Chart {
  constructor(scope: Construct, id: string, { namespace }: Pick<OperatorOptions, "namespace">) {
    super(scope, id);
    const allow = (subject: ISubject, what: string, rule: Rule) =>
      grant(this, what, { metadata: { name: `${what}-${namespace}`, labels }, subject }, [rule]);
    const offer = (what: string, rules: readonly Rule[]) => role(this, what, { name: what, namespace, labels }, rules);

    const operator = ServiceAccount.fromServiceAccountName(this, "operator", name, { namespaceName: namespace });
    allow(operator, "gatewright-dashboard", {
      verbs: ["create"],
      resources: [ApiResource.TOKEN_REVIEWS, ApiResource.SUBJECT_ACCESS_REVIEWS],
    });
    const metadata = { name: viewer, namespace, labels };
    allow(new ServiceAccount(this, "viewer", { metadata, automountToken: false }), viewer, {
      verbs: ["list"],
      resources: resourcesOf([...reportedKinds, "EndpointSlice", "ReferenceGrant", "Service"]),
    });

    const connect = [
      { verbs: ["list"], resources: [ApiResource.PODS] },
      // Port forwarding needs both verbs: a WebSocket starts as a GET, and newer API servers also ask for `create`.
      { verbs: ["create", "get"], resources: [resource("", "pods/portforward")] },
      { verbs: ["get"], resources: [resource("", "configmaps", "gatewright-dashboard")] },
    ];
    offer("gatewright-dashboard-user", connect);
    offer("gatewright-dashboard-viewer", [
      ...connect,
      { verbs: ["create"], resources: [resource("", "serviceaccounts/token", viewer)] },
    ]);
  }
}
