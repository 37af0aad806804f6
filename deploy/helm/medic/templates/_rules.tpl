{{/* src/kubernetes/permissions.ts lists what Medic needs. The other reads serve the read-only `kubernetes` tool. */}}
{{- define "medic.rules.observe" -}}
# Read-only access. This role does not allow reading Secrets.
- apiGroups: [""]
  resources: [pods, events, services, endpoints, configmaps, persistentvolumeclaims, resourcequotas, limitranges]
  verbs: [get, list]
- apiGroups: [""]
  resources: [pods/log]
  verbs: [get]
- apiGroups: [apps]
  resources: [statefulsets, deployments, daemonsets, replicasets, controllerrevisions]
  verbs: [get, list]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies, ingresses]
  verbs: [get, list]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [get, list]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list]
- apiGroups: [batch]
  resources: [jobs, cronjobs]
  verbs: [get, list]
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

{{- define "medic.rules.objects" -}}
# Changes a Service or ConfigMap, or creates a deleted one again.
- apiGroups: [""]
  resources: [services, configmaps]
  verbs: [patch, create]
- apiGroups: [apps]
  resources: [daemonsets]
  verbs: [patch]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [patch]
# Medic only returns these to their healthy values.
- apiGroups: [""]
  resources: [resourcequotas, limitranges]
  verbs: [patch]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [patch]
{{- end }}

{{- define "medic.rules.claims" -}}
# Medic deletes only a claim that was never bound, but Kubernetes cannot limit a role to that.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [patch, create, delete]
{{- end }}

{{- define "medic.rules.exec" -}}
# A WebSocket needs both verbs.
- apiGroups: [""]
  resources: [pods/exec]
  verbs: [get, create]
{{- end }}

{{- define "medic.rules.secretVersions" -}}
# Medic asks only for a Secret's version, but Kubernetes cannot limit a role to that.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
{{- end }}

{{- define "medic.rules.nodes" -}}
- { apiGroups: [""], resources: [nodes], verbs: [get, list] }
- { apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get, list] }
{{- end }}

{{- define "medic.rules.reconcilers" -}}
# The list finds an Application if Argo CD does not run in the namespace `argocd`.
- { apiGroups: [argoproj.io], resources: [applications], verbs: [get, list] }
- { apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations], verbs: [get] }
- { apiGroups: [helm.toolkit.fluxcd.io], resources: [helmreleases], verbs: [get] }
- { apiGroups: [source.toolkit.fluxcd.io], resources: [gitrepositories, externalartifacts], verbs: [get] }
- { apiGroups: [source.extensions.fluxcd.io], resources: [artifactgenerators], verbs: [get] }
{{- end }}
