{{/* The name of every object: the release's name, with "-medic" added unless it already contains "medic". */}}
{{- define "medic.name" -}}
{{- contains "medic" .Release.Name | ternary .Release.Name (printf "%s-medic" .Release.Name) | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{/* These labels are also the StatefulSet's selector, which Kubernetes does not allow to change. */}}
{{- define "medic.labels" -}}
{ app.kubernetes.io/name: {{ include "medic.name" . }} }
{{- end }}

{{- define "medic.files" -}}
{{- $config := .Values.config }}
{{- if not $config }}{{ fail "The value `config` is empty. Pass `--set-file config=medic.yaml`." }}{{ end }}
{{- $text := kindIs "string" $config | ternary $config (toYaml $config) }}
{{- merge (dict "medic.yaml" $text) .Values.files | toYaml }}
{{- end }}
