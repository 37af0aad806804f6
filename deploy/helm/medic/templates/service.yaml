apiVersion: v1
kind: Service
metadata:
  name: {{ include "medic.name" . }}
  labels: {{ include "medic.labels" . }}
spec:
  clusterIP: None
  selector: {{ include "medic.labels" . }}
  ports:
    - { name: metrics, port: 9464, targetPort: metrics }
    {{- with .Values.ports }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
