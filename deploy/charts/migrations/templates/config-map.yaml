{{- if .Values.job.hook -}}
# Argo CD leaves hooks out when it compares a release with the cluster (argoproj/argo-cd#7237 and #9774). This object
# changes whenever the Job does, and so starts a sync. It is applied only after the Job has succeeded.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "windlass.metadata" . | nindent 2 }}
data:
  version: {{ default .Chart.AppVersion .Values.image.tag | quote }}
  jobChecksum: {{ include (print .Template.BasePath "/job.yaml") . | sha256sum | quote }}
{{- end }}
