// A Helm template that fails a release which would drop the GatewayClass's MeshConfig, or not apply `meshConfig`.
import { chartMeshConfigName } from "../class-settings.ts";
import { formerSettingsDict } from "./stored-settings.ts";

const fail = (message: string, values: string) => `{{- fail (printf ${JSON.stringify(message)} ${values}) }}`;

/** A class may have survived an uninstall, and Helm's client-side apply adopts it without changing it. */
export const settingsGuard = `{{- if and .Values.gatewayClass (.Capabilities.APIVersions.Has "gateway.networking.k8s.io/v1/GatewayClass") }}
{{- with lookup "gateway.networking.k8s.io/v1" "GatewayClass" "" .Values.gatewayClass }}
{{- $class := .metadata.name }}
{{- $name := dig "spec" "parametersRef" "name" "" . }}
{{- if eq $name "${chartMeshConfigName}" }}
{{- if not $.Values.meshConfig }}
${fail("GatewayClass %s has its settings from the value meshConfig. Repeat that value, or first let the class refer to another MeshConfig.", "$class")}
{{- end }}
{{- else if and $.Values.meshConfig $.Release.IsInstall }}
${fail("GatewayClass %s exists with other settings. Install without the value meshConfig, and add it by an upgrade.", "$class")}
{{- else if and $.Values.meshConfig $name }}
{{- $initial := ${formerSettingsDict} }}
{{- range $field, $value := (lookup "config.aether.io/v1" "MeshConfig" $.Release.Namespace $name).spec }}
{{- if not (or (hasKey $.Values.meshConfig $field) (eq (toJson $value) (toJson (get $initial $field)))) }}
${fail("The value meshConfig would replace MeshConfig %s, and lacks its field %s. Copy that field into the value.", "$name $field")}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
`;
