{{/* src/kubernetes/permissions.ts lists what Medic needs. The other reads serve the read-only `kubernetes` tool. */}}
{{- define "medic.rules.observe" -}}
# Read-only access. This role does not allow reading Secrets.
- apiGroups: [""]
  resources: [pods, events, services, endpoints, persistentvolumeclaims]
  verbs: [get, list]
- apiGroups: [""]
  resources: [pods/log, configmaps]
  verbs: [get]
- apiGroups: [apps]
  resources: [statefulsets, deployments, replicasets]
  verbs: [get, list]
- apiGroups: [apps]
  resources: [controllerrevisions]
  verbs: [list]
{{- if .Values.rbac.tidbOperator }}
- apiGroups: [pingcap.com]
  resources: [tidbclusters]
  verbs: [get, list]
- apiGroups: [core.pingcap.com]
  resources: [clusters, pdgroups, tikvgroups]
  verbs: [get, list]
{{- end }}
{{- end }}

{{- define "medic.rules.repair" -}}
# Restarts a pod. Unlike a deletion, an eviction respects disruption budgets.
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
# Restores a ConfigMap.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [patch]
# Rolls back a revision or raises a memory limit.
- apiGroups: [apps]
  resources: [statefulsets, deployments]
  verbs: [patch]
{{- if .Values.rbac.tidbOperator }}
# Sets TiDB Operator's annotations and changes its custom resource.
- apiGroups: [""]
  resources: [pods]
  verbs: [patch]
- apiGroups: [pingcap.com]
  resources: [tidbclusters]
  verbs: [patch]
{{- end }}
{{- end }}
