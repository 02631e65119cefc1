import { kinds } from "@gatewright/crd-types";
import { type Fields, fieldOf, fieldsOf, listOf } from "../../core/lib/index.ts";
import { validatedKinds } from "./validators.ts";
import { reviewPath } from "./server.ts";

/**
 * The name of the ValidatingWebhookConfiguration for the operator in this namespace. The installer creates it empty.
 */
export const webhookConfigurationName = (namespace: string): string => `gatewright-operator-${namespace}`;

/** The installer's Service, through which the API server reaches the operator. */
export const webhookService = { name: "gatewright", port: 9443, portName: "webhook" } as const;

/** The name that clients verify in the server's certificate. */
export const webhookServerName = (namespace: string): string => `${webhookService.name}.${namespace}.svc`;

/** The webhook's name, which users see in each refusal. */
const name = "admission.gatewright.dev";

const namespaceNameSelector = { key: "kubernetes.io/metadata.name", operator: "In" } as const;

export type WebhookSpec = ReturnType<typeof buildWebhookSpec>;

/**
 * The webhook's registration. All fields are set, even to their defaults, so that it can be compared with the stored
 * one. `watched` limits it to some namespaces.
 *
 * The condition `changes-the-spec` skips edits of labels and finalizers, so that those edits, and the deletion of
 * namespaces, work while the operator is down. The rules match neither deletions nor status updates.
 */
export const buildWebhookSpec = (namespace: string, caBundle: string, watched?: readonly string[]) => ({
  name,
  clientConfig: {
    service: { namespace, name: webhookService.name, path: reviewPath, port: webhookService.port },
    caBundle: Buffer.from(caBundle).toString("base64"),
  },
  rules: [...new Set(validatedKinds.map((kind) => kinds[kind].group))].map((group) => ({
    apiGroups: [group],
    apiVersions: ["*"],
    resources: validatedKinds.filter((kind) => kinds[kind].group === group).map((kind) => kinds[kind].plural),
    operations: ["CREATE", "UPDATE"],
    scope: "*",
  })),
  matchConditions: [
    {
      name: "changes-the-spec",
      expression: "request.operation == 'CREATE' || object.?spec != oldObject.?spec",
    },
    // Istio uses the kind TrafficExtension too. Skip those that may be Istio's, so that they can be written while this
    // operator is down.
    {
      name: "is-not-for-istio",
      expression: `request.kind.kind != 'TrafficExtension' || request.namespace == '${namespace}' || has(object.spec.dynamicModule)`,
    },
  ],
  failurePolicy: "Fail",
  matchPolicy: "Equivalent",
  namespaceSelector: watched === undefined ? {} : { matchExpressions: [{ ...namespaceNameSelector, values: watched }] },
  objectSelector: {},
  sideEffects: "None",
  timeoutSeconds: 10,
  admissionReviewVersions: ["v1"],
});

/**
 * Returns our webhook with what others have added to the stored one: selectors, conditions and further fields.
 * Platforms such as AKS exempt their namespaces this way, and would add their selector again at once if we removed it.
 */
export function mergeForeignAdditions(webhook: WebhookSpec, stored: unknown): Fields {
  const { matchExpressions, ...selector } = fieldsOf(fieldOf(stored, "namespaceSelector"));
  const expressions = replaceOwnItems(
    listOf(matchExpressions),
    webhook.namespaceSelector.matchExpressions ?? [],
    (each) =>
      fieldOf(each, "key") === namespaceNameSelector.key &&
      fieldOf(each, "operator") === namespaceNameSelector.operator,
  );
  return {
    ...fieldsOf(stored),
    ...webhook,
    matchConditions: replaceOwnItems(listOf(fieldOf(stored, "matchConditions")), webhook.matchConditions, (each) =>
      webhook.matchConditions.some((condition) => condition.name === fieldOf(each, "name")),
    ),
    namespaceSelector: { ...selector, ...(expressions.length > 0 && { matchExpressions: expressions }) },
    objectSelector: fieldsOf(fieldOf(stored, "objectSelector")),
  };
}

/** Replaces our items of a list. The other items keep their positions, because their writer may insist on them. */
function replaceOwnItems(
  stored: readonly unknown[],
  ours: readonly unknown[],
  isOurs: (item: unknown) => boolean,
): unknown[] {
  const rest = [...ours];
  return [...stored.flatMap((item) => (isOurs(item) ? rest.splice(0, 1) : [item])), ...rest];
}
