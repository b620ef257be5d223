{{- if .Values.rbac.create -}}
{{- include "windlass.lists" (list . "reconciler.listRules") }}
{{- end }}

{{/* The reconciler only reads. For repairs, it creates operations, which the worker carries out. */}}
{{- define "reconciler.listRules" -}}
- apiGroups: [kubedb.com]
  resources: [postgreses, mysqls, redises]
  verbs: [get, list]
- apiGroups: [ops.kubedb.com]
  resources: [postgresopsrequests, mysqlopsrequests, redisopsrequests]
  verbs: [list]
- apiGroups: [postgresql.cnpg.io]
  resources: [clusters]
  verbs: [get, list]
- apiGroups: [postgresql.cnpg.io]
  resources: [backups]
  verbs: [list]
- apiGroups: [postgresql.cnpg.io]
  resources: [scheduledbackups]
  verbs: [list]
- apiGroups: [core.kubestash.com]
  resources: [backupconfigurations]
  verbs: [list]
- apiGroups: [barmancloud.cnpg.io]
  resources: [objectstores]
  verbs: [list]
- apiGroups: [storage.kubestash.com]
  resources: [snapshots]
  verbs: [list]
{{- end -}}
