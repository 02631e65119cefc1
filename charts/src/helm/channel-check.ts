const lookupCrd = (name: string) => `lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "${name}"`;

const message = [
  "Helm has just replaced the experimental CRDs of the Gateway API with the standard ones, so Gatewright was not installed.",
  "Fields such as externalAuth are hidden now, and the next write to an object deletes them.",
  "Restore the CRDs at once, in the version that you had: kubectl apply --server-side --force-conflicts -f gateway-api-experimental-crds.yaml.",
  "Do the same for Istio's CRDs, if you use Istio. Then install with --server-side=false.",
  "If you want the standard channel, install again in ten minutes.",
].join("\n");

/**
 * A template that fails the installation if Helm has just replaced the Gateway API's experimental CRDs with the
 * standard ones, so that the operator does not serve routes that have lost their guards. It cannot prevent the
 * replacement: Helm 4 applies `crds/` before it renders any template. It recognizes a cluster with the experimental
 * channel by the CRD of XMesh. See charts/src/helm/crd-guard.ts.
 */
export const channelCheck = `{{- if eq (toString .Values.sharedCrds) "false" }}
{{- fail "This deprecated chart cannot leave out CRDs. For sharedCrds=false, use gatewright-chart." }}
{{- end }}
{{- if and .Release.IsInstall (${lookupCrd("xmeshes.gateway.networking.x-k8s.io")}) }}
{{- $crd := (${lookupCrd("httproutes.gateway.networking.k8s.io")}).metadata | default dict }}
{{- if and (gt (int $crd.generation) 1) (eq (dig "annotations" "gateway.networking.k8s.io/channel" "" $crd) "standard") }}
{{- range $crd.managedFields }}
{{- if and (eq .manager "helm") (eq .operation "Apply") .time }}
{{- if (toDate "2006-01-02T15:04:05Z07:00" .time).After (dateModify "-10m" now) }}
{{- fail ${JSON.stringify(message)} }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
`;
