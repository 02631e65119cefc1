// A ValidatingAdmissionPolicy (the Helm value `guard`) that lets the operator write only its own objects.
import { kinds } from "@gatewright/crd-types";
import { ApiObject, Chart } from "cdk8s";
import type { Construct } from "constructs";
import { clusterScopedName, labels, name, type OperatorOptions } from "./operator-options.ts";
import { operatorCreatedKinds } from "./operator-roles.ts";
import { versionCondition } from "./version-condition.ts";

const managedByLabel = "app.kubernetes.io/managed-by";

/** A CEL expression for whether an object has our label, which RBAC cannot test. */
const hasOurLabel = (object: string) => `${object}.metadata.?labels['${managedByLabel}'].orValue('') == 'gatewright'`;
/**
 * A CEL expression for whether an object belongs to this controller. One without the annotation does, since release 0.1
 * did not write it.
 */
const hasController = (object: string, controllerName: string) =>
  `${object}.metadata.?annotations['gatewright.dev/controller'].orValue('${controllerName}') == '${controllerName}'`;
const hasOurFieldManager = (object: string) =>
  `${object}.metadata.?managedFields.orValue([]).exists(entry, entry.?manager.orValue('') == 'gatewright')`;

/**
 * Keeps the operator's account, even if it is stolen, from changing objects that the operator did not create, above all Secrets.
 * https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/
 */
export class OperatorGuard extends Chart {
  constructor(scope: Construct, id: string, options: OperatorOptions) {
    super(scope, id);
    const { namespace, controllerName } = options;
    const metadata = { name: clusterScopedName(options), labels };
    const resourceRules = [...operatorCreatedKinds, "Pod" as const].map((each) => ({
      apiGroups: [kinds[each].group],
      apiVersions: ["*"],
      resources: [kinds[each].plural],
      operations: ["CREATE", "UPDATE", "DELETE"],
    }));
    new ApiObject(this, "policy", {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingAdmissionPolicy",
      metadata,
      spec: {
        failurePolicy: "Fail",
        matchConstraints: { resourceRules },
        matchConditions: [
          {
            name: "is-the-operator",
            expression: `request.userInfo.username == 'system:serviceaccount:${namespace}:${name}'`,
          },
          versionCondition,
        ],
        validations: [
          {
            expression: `request.operation == 'DELETE' || ${hasOurLabel("object")}`,
            message: `Gatewright may only write objects with the label ${managedByLabel}: gatewright`,
          },
          {
            // An object that the operator has applied passes even without our label, so that the operator can restore a
            // label that someone removed.
            expression: `request.operation == 'CREATE' || ${hasOurLabel("oldObject")} || ${hasOurFieldManager("oldObject")}`,
            message: "Gatewright may only change objects that it has created",
          },
          {
            // The operator may update an object of another controller to make it its own, as it does when a Gateway
            // moves to one of our classes. It may never delete such an object.
            expression: `request.operation == 'DELETE' ? ${hasController("oldObject", controllerName)} : ${hasController("object", controllerName)}`,
            message: `this operator may only write objects for the controller ${controllerName}, and only delete those`,
          },
        ],
      },
    });
    new ApiObject(this, "binding", {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingAdmissionPolicyBinding",
      metadata,
      spec: { policyName: metadata.name, validationActions: ["Deny"] },
    });
  }
}
