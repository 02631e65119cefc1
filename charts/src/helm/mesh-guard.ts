// A Helm template that fails an upgrade which would remove the mesh's DaemonSet while the mesh is in use.

const message = [
  "This upgrade would remove the DaemonSet of the mesh, which %s enables. Pods would bypass the routes and filters of Services, or with failureMode Closed could not reach them.",
  "To keep the mesh, add --set mesh=true or --reset-then-reuse-values. To remove it, first set spec.mesh.enabled to false and delete the XMesh.",
].join("\n");

const failIfAny = (apiVersion: string, kind: string, namespace: string, condition: string) =>
  `{{- if .Capabilities.APIVersions.Has "${apiVersion}/${kind}" }}
{{- range (lookup "${apiVersion}" "${kind}" ${namespace} "").items }}
{{- if ${condition} }}
{{- fail (printf ${JSON.stringify(message)} (print "${kind} " .metadata.name)) }}
{{- end }}
{{- end }}
{{- end }}`;

/**
 * `helm upgrade --set` forgets all earlier values. So the template reads from the arguments of the installed operator
 * whether it has a mesh, and what its controller name is.
 */
export const meshGuard = `{{- if and .Release.IsUpgrade (not .Values.mesh) }}
{{- $operator := toJson (lookup "apps/v1" "Deployment" .Release.Namespace "gatewright").spec }}
{{- if contains "--mesh-namespace=" $operator }}
${failIfAny("config.aether.io/v1", "MeshConfig", ".Release.Namespace", 'dig "spec" "mesh" "enabled" false .')}
${failIfAny("gateway.networking.x-k8s.io/v1alpha1", "XMesh", '""', 'contains (quote (print "--controller-name=" .spec.controllerName)) $operator')}
{{- end }}
{{- end }}
`;
