{{- /* The repair role adds to the observe role, so that removing it takes away only the right to make changes. */}}
{{- $roles := get (dict "none" (list) "observe" (list "observe") "repair" (list "observe" "repair")) .Values.rbac.role }}
{{- range $extra := list "objects" "claims" }}
{{- if and (get $.Values.rbac $extra) (ne $.Values.rbac.role "repair") }}{{ fail (printf "`rbac.%s` needs `rbac.role: repair`." $extra) }}{{ end }}
{{- end }}
{{- range $extra := list "objects" "claims" "exec" "secretVersions" }}
{{- if and $roles (get $.Values.rbac $extra) }}{{ $roles = append $roles $extra }}{{ end }}
{{- end }}
{{- range $namespace := .Values.rbac.namespaces | default (list .Release.Namespace) }}
{{- range $role := $roles }}
{{- $name := printf "%s%s" (include "medic.name" $) (eq $role "observe" | ternary "" (printf "-%s" (kebabcase $role))) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ quote $namespace }}
  labels: {{ include "medic.labels" $ }}
rules:
  {{- include (printf "medic.rules.%s" $role) $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ quote $namespace }}
  labels: {{ include "medic.labels" $ }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  # `namespace` is the namespace that Medic runs in.
  - { kind: ServiceAccount, name: {{ include "medic.name" $ }}, namespace: {{ quote $.Release.Namespace }} }
{{- end }}
{{- end }}
{{- range $role := list "nodes" "reconcilers" }}
{{- if and $roles (get $.Values.rbac $role) }}
{{- $name := printf "%s-%s-%s" $.Release.Namespace (include "medic.name" $) $role }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{ include "medic.labels" $ }}
rules:
  {{- include (printf "medic.rules.%s" $role) $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{ include "medic.labels" $ }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "medic.name" $ }}, namespace: {{ quote $.Release.Namespace }} }
{{- end }}
{{- end }}
