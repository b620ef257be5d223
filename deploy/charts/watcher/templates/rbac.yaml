{{- if .Values.rbac.create -}}
{{- $namespace := .Values.settings.WATCH_NAMESPACE -}}
{{- $name := include "windlass.clusterName" . -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ ternary "Role" "ClusterRole" (not (empty $namespace)) }}
metadata:
  name: {{ $name }}
  {{- with $namespace }}
  namespace: {{ . | quote }}
  {{- end }}
  labels:
    {{- include "windlass.labels" . | nindent 4 }}
rules:
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [list, watch]
  {{- if .Values.rbac.databases }}
  - apiGroups: [kubedb.com]
    resources: [postgreses, mysqls, redises]
    verbs: [list, watch]
  - apiGroups: [ops.kubedb.com]
    resources: [postgresopsrequests, mysqlopsrequests, redisopsrequests]
    verbs: [list, watch]
  - apiGroups: [core.kubestash.com]
    resources: [backupsessions]
    verbs: [list, watch]
  - apiGroups: [postgresql.cnpg.io]
    resources: [clusters, backups]
    verbs: [list, watch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ ternary "RoleBinding" "ClusterRoleBinding" (not (empty $namespace)) }}
metadata:
  name: {{ $name }}
  {{- with $namespace }}
  namespace: {{ . | quote }}
  {{- end }}
  labels:
    {{- include "windlass.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ ternary "Role" "ClusterRole" (not (empty $namespace)) }}
  name: {{ $name }}
{{ include "windlass.subject" . }}
{{- end }}
