// Generates the Helm templates that patch the chart's values, such as `extraEnv`, into the rendered manifests, by the
// table in ../adjustments.ts. A template cannot return a value, so these change mappings in place.
import { unsetValueJsons } from "../adjust.ts";
import { adjustments } from "../adjustments.ts";

/** The functions that the templates share. Sprig's own `mergeOverwrite` cannot remove a key. */
const helperTemplates = `{{- define "gatewright.value" }}
  {{- $at := toJson (first .) | fromJson }}
  {{- range splitList "." (last .) }}
    {{- if kindIs "map" $at }}{{ $at = get $at . }}{{ else }}{{ $at = "" }}{{ end }}
  {{- end }}
  {{- if not (has (toJson $at) (list ${unsetValueJsons.map((each) => JSON.stringify(each)).join(" ")})) }}{{ toJson (list $at) }}{{ end }}
{{- end }}

{{- define "gatewright.put" }}
  {{- $key := first .path }}
  {{- $before := get .in $key }}
  {{- if eq (rest .path | first | default "") "*" }}
    {{- range $before | default list }}
      {{- include "gatewright.put" (dict "in" . "path" (slice $.path 2) "how" $.how "value" $.value) }}
    {{- end }}
  {{- else if rest .path }}
    {{- include "gatewright.put" (dict "in" $before "path" (rest .path) "how" .how "value" .value "nulls" .nulls) }}
  {{- else if kindIs "map" .value }}
    {{- $mapping := $before | default dict }}
    {{- $_ := set .in $key $mapping }}
    {{- $nulls := ternary .nulls (dict) (kindIs "map" .nulls) }}
    {{- range $name, $value := .value }}
      {{- if not (and (eq $.how "fill") (hasKey $mapping $name)) }}
        {{- include "gatewright.put" (dict "in" $mapping "path" (list $name) "how" "merge" "value" $value "nulls" (get $nulls $name)) }}
      {{- end }}
    {{- end }}
  {{- else if kindIs "invalid" .value }}
    {{- $_ := unset .in $key }}
    {{- if ne (toString .nulls) "" }}{{ $_ := set .in $key .nulls }}{{ end }}
  {{- else if eq .how "merge" }}
    {{- $_ := set .in $key .value }}
  {{- else if eq .how "registry" }}
    {{- if ne (first (splitList "/" $before)) (first (splitList "/" .value)) }}
      {{- $_ := set .in $key (print .value "/" (regexReplaceAll "^(localhost|[^/.:]*[.:][^/]*)/" $before "")) }}
    {{- end }}
  {{- else }}
    {{- $kept := $before | default list }}
    {{- if eq .how "name" }}
      {{- range $new := .value }}
        {{- range $kept }}{{ if eq .name $new.name }}{{ $kept = without $kept . }}{{ end }}{{ end }}
      {{- end }}
    {{- end }}
    {{- $_ := set .in $key (concat $kept .value) }}
  {{- end }}
{{- end }}

{{- define "gatewright.adjusted" }}
  {{- $root := first . }}
  {{- range $text := regexSplit "(?m)^---$" (include (last .) $root) -1 }}
    {{- with $object := fromYaml $text }}
      {{- if .Error }}{{ fail .Error }}{{ end }}
      {{- include "gatewright.keepStored" (list $root $object) }}
      {{- range $root.Files.Get "adjustments.json" | fromJsonArray }}
        {{- if regexMatch (print "^" .objects "$") (print $object.kind "/" $object.metadata.name) }}
          {{- $value := include "gatewright.value" (list $root.Values .value) }}
          {{- if and $value (not (include "gatewright.value" (list $root.Values (get . "unless")))) }}
            {{- $put := .put | default (first (fromJsonArray $value)) }}
            {{- include "gatewright.put" (dict "in" $object "path" (splitList "." .field) "how" .how "value" $put "nulls" .nulls) }}
          {{- end }}
        {{- end }}
      {{- end }}
      {{- print "\\n---\\n" (toYaml $object) "\\n" }}
    {{- end }}
  {{- end }}
{{- end }}
`;

export const adjustmentFiles = [
  ["templates/_adjust.tpl", helperTemplates],
  ["adjustments.json", `[\n${adjustments.map((each) => JSON.stringify(each)).join(",\n")}\n]\n`],
] as const;

/** A template that renders the objects of `text` with the `adjustments`. */
export const wrapWithAdjustments = (name: string, text: string): string =>
  `{{- define "gatewright.${name}" }}\n${text}{{ end }}\n{{- include "gatewright.adjusted" (list . "gatewright.${name}") }}\n`;
