import { ApiObject, Chart } from "cdk8s";
import type { Construct } from "constructs";
import { clusterScopedName, labels, type OperatorOptions } from "./operator-options.ts";

/**
 * The webhook configuration for HTTPFilters and MeshConfigs, which the operator fills in. It stays empty until the
 * operator can answer, so that HTTPFilters can be applied together with the installation. Uninstalling deletes this
 * object and its webhooks.
 */
export class OperatorWebhook extends Chart {
  constructor(scope: Construct, id: string, options: Pick<OperatorOptions, "namespace">) {
    super(scope, id);
    new ApiObject(this, "configuration", {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingWebhookConfiguration",
      metadata: { name: clusterScopedName(options), labels },
    });
  }
}
