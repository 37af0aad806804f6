apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "medic.name" . }}
  labels: {{ include "medic.labels" . }}
data:
  {{- include "medic.files" . | nindent 2 }}
