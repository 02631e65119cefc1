// The CRD guard keeps Helm from overwriting the CRDs that we share with others: the Gateway API's and Istio's. Helm 4
// applies `crds/` over existing CRDs before it renders any template, so only the API server can stop it.
//
// All charts share the field manager `helm`, so server-side apply reports no conflict. The guard is a webhook without a
// server: Kubernetes rejects a request if no match condition is false and one fails. It matches only our chart's
// copies, so a leftover blocks nobody else. One condition needs a newer CEL, which stops the installation on an old
// Kubernetes; Helm checks `kubeVersion` only after the CRDs. Helm does not wait for the webhook to take effect, so the
// docs always give `--server-side=false`.
//
// A ValidatingAdmissionPolicy takes effect up to a second later, and Helm won that race in 4 of 5 installations. Hooks
// or a Job in place of `crds/` cannot see `--include-crds` and `--skip-crds`, so pipelines would begin to replace or to
// prune CRDs. A `resourceVersion` that never matches would also fail for identical CRDs.
//
// `helm lint` accepts only CRDs in `crds/`, so the guard is in a subchart; `--with-subcharts` still complains.
import { stringify } from "yaml";
import { versionCondition } from "../version-condition.ts";

const apiVersion = "admissionregistration.k8s.io/v1";
const kind = "ValidatingWebhookConfiguration";
const name = "gatewright-crd-guard";

const message = "The cluster has another version of this CRD. To keep it, repeat the command with --server-side=false.";

/**
 * The annotation on this chart's copy of a shared CRD. The guard rejects only such copies, so if it is left behind in a
 * cluster, it stops no other chart.
 */
const guardAnnotation = "gatewright.dev/install";

export type Manifest = {
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
};

export const withGuardAnnotation = (crd: Manifest): Manifest => ({
  ...crd,
  metadata: { ...crd.metadata, annotations: { ...crd.metadata.annotations, [guardAnnotation]: "if-absent" } },
});

const changesMetadataExpression = (field: string) =>
  `oldObject.metadata.?${field}.orValue({}).exists(key, object.metadata.?${field}[?key] != oldObject.metadata.${field}[?key])`;

const guardMatchConditions = {
  // The guard also checks the version of Kubernetes, because Helm checks `kubeVersion` only after it has installed the
  // CRDs.
  [versionCondition.name]: versionCondition.expression,
  // Matches only Helm's server-side apply: its client-side patches do not set `fieldValidation`.
  "applied-by-helm":
    "request.options.?fieldManager.orValue('') == 'helm' && request.options.?fieldValidation.hasValue()",
  // Helm's field ownership is checked, and not the annotation alone: the annotation can outlast another chart's apply,
  // but Helm's ownership of it cannot.
  "from-this-chart": [
    "object.metadata.?managedFields.orValue([]).exists(entry, entry.manager == 'helm' && entry.operation == 'Apply'",
    `entry.?fieldsV1[?'f:metadata'][?'f:annotations'][?'f:${guardAnnotation}'].hasValue())`,
  ].join(" && "),
  "changes-the-crd": `object.metadata.generation != oldObject.metadata.generation || ${changesMetadataExpression("labels")} || ${changesMetadataExpression("annotations")}`,
  // This expression always fails, because no object has this field. So unless another condition is false, the API
  // server rejects the request and quotes the expression:
  // https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/#matching-requests-matchconditions
  reject: `object.replaceable == true // ${message}`,
};

/**
 * Makes the API server reject this chart's copy of a shared CRD, if that copy would change the CRD that the cluster
 * already has. It takes effect at once, unlike a ValidatingAdmissionPolicy.
 * The conditions decide alone: the API server never calls the Service, which does not exist.
 */
export const crdGuard = {
  apiVersion,
  kind,
  metadata: { name },
  webhooks: [
    {
      name: "crd-guard.gatewright.dev",
      rules: [
        {
          operations: ["UPDATE"],
          apiGroups: ["apiextensions.k8s.io"],
          apiVersions: ["v1"],
          resources: ["customresourcedefinitions"],
          scope: "Cluster",
        },
      ],
      matchConditions: Object.entries(guardMatchConditions).map(([condition, expression]) => ({
        name: condition,
        expression,
      })),
      failurePolicy: "Fail",
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      clientConfig: { service: { namespace: "kube-system", name } },
    },
  ],
};

const annotations = {
  // Flux also applies `crds/` before an upgrade.
  "helm.sh/hook": "pre-install,pre-upgrade",
  "helm.sh/hook-delete-policy": "before-hook-creation,hook-succeeded",
};

/**
 * A template that deletes the guard: Helm replaces it with an empty hook, and deletes that. The template is skipped if
 * `webhook` and `guard` are both off, since such a user may lack the right to look up webhook configurations.
 */
export const crdGuardRemoval = `{{- if or .Values.webhook .Values.guard }}
{{- if lookup "${apiVersion}" "${kind}" "" "${name}" }}
${stringify({ apiVersion, kind, metadata: { name, annotations } })}{{- end }}
{{- end }}
`;
