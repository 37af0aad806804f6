apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "medic.name" . }}
  labels: {{ include "medic.labels" . }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
