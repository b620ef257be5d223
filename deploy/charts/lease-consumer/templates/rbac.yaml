{{- if .Values.rbac.create -}}
# The app watches its StatefulSet to know the number of workers.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "windlass.metadata" . | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "windlass.metadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "windlass.fullname" . | quote }}
{{ include "windlass.subject" . }}
{{- end }}
