import { kinds } from "@gatewright/crd-types";
import { validatedKinds } from "./validators.ts";
import { reviewPath } from "./server.ts";

/** The ValidatingWebhookConfiguration that the installer makes, without webhooks, for the operator in a namespace. */
export const configurationName = (namespace: string): string => `gatewright-operator-${namespace}`;

/** The installer's Service, through which the API server reaches the operator. */
export const service = { name: "gatewright", port: 9443, portName: "webhook" } as const;

/** The name that clients verify in the server's certificate. */
export const serverNameIn = (namespace: string): string => `${service.name}.${namespace}.svc`;

/** Users see it in each refusal. */
const name = "admission.gatewright.dev";

export type Webhook = ReturnType<typeof webhookFor>;

/**
 * The webhook's registration. All fields are set, so that it can be compared with the stored one.
 *
 * The condition skips changes of labels and finalizers, so that they and namespace deletion work while the operator is down. Deletions and
 * statuses match no rule.
 */
export const webhookFor = (namespace: string, caBundle: string) => ({
  name,
  clientConfig: {
    service: { namespace, name: service.name, path: reviewPath, port: service.port },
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
    // Istio's TrafficExtensions must not depend on this operator.
    {
      name: "is-not-for-istio",
      expression: `request.kind.kind != 'TrafficExtension' || request.namespace == '${namespace}' || has(object.spec.dynamicModule)`,
    },
  ],
  failurePolicy: "Fail",
  matchPolicy: "Equivalent",
  namespaceSelector: {},
  objectSelector: {},
  sideEffects: "None",
  timeoutSeconds: 10,
  admissionReviewVersions: ["v1"],
});
