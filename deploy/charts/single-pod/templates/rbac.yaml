{{- if .Values.rbac.create -}}
# The permissions of the API, the worker, the watcher and the reconciler together.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "windlass.clusterName" . }}
  labels:
    {{- include "windlass.labels" . | nindent 4 }}
rules:
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, create, patch, delete]
  - apiGroups: [""]
    resources: [services]
    verbs: [get, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [get, create, patch, delete]
  - apiGroups: [apps]
    resources: [replicasets]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods, events]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [batch]
    resources: [jobs, cronjobs]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, create]
  {{- if .Values.rbac.databases }}
  - apiGroups: [kubedb.com]
    resources: [postgreses, mysqls, redises]
    verbs: [get, create, patch, delete]
  - apiGroups: [ops.kubedb.com]
    resources: [postgresopsrequests, mysqlopsrequests, redisopsrequests]
    verbs: [get, list, create, delete]
  - apiGroups: [postgresql.cnpg.io]
    resources: [clusters]
    verbs: [get, create, patch, delete]
  - apiGroups: [postgresql.cnpg.io]
    resources: [backups]
    verbs: [get, list, create, delete]
  - apiGroups: [postgresql.cnpg.io]
    resources: [scheduledbackups]
    verbs: [list, create, patch, delete]
  - apiGroups: [barmancloud.cnpg.io]
    resources: [objectstores]
    verbs: [get, list]
  - apiGroups: [core.kubestash.com]
    resources: [backupconfigurations, restoresessions]
    verbs: [get, list, create, patch]
  - apiGroups: [core.kubestash.com]
    resources: [backupsessions]
    verbs: [get, create, delete]
  - apiGroups: [storage.kubestash.com]
    resources: [snapshots]
    verbs: [get, list]
  # The API shows credentials to their owner. The worker deletes them with the data of a database.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list, patch, delete]
  {{- end }}
  {{- if .Values.rbac.secrets }}
  # For /secrets, and for the Secret with the URL of a KubeDB database.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, create, patch, delete]
  {{- end }}
{{- include "windlass.bindings" . }}
{{- include "windlass.lists" . }}
{{- end }}

{{/* The worker, the watcher and the reconciler read these in all namespaces. */}}
{{- define "windlass.listRules" -}}
- apiGroups: [apps]
  resources: [deployments]
  verbs: [list, watch]
# Their labels and annotations define the teams.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [list]
{{- if .Values.rbac.databases }}
- apiGroups: [kubedb.com]
  resources: [postgreses, mysqls, redises]
  verbs: [get, list, watch]
- apiGroups: [ops.kubedb.com]
  resources: [postgresopsrequests, mysqlopsrequests, redisopsrequests]
  verbs: [list, watch]
- apiGroups: [catalog.kubedb.com]
  resources: [postgresversions, mysqlversions, redisversions]
  verbs: [list]
- apiGroups: [postgresql.cnpg.io]
  resources: [clusters]
  verbs: [get, list, watch]
- apiGroups: [postgresql.cnpg.io]
  resources: [clusterimagecatalogs]
  verbs: [list]
- apiGroups: [postgresql.cnpg.io]
  resources: [backups]
  verbs: [list, watch]
- apiGroups: [barmancloud.cnpg.io]
  resources: [objectstores]
  verbs: [list]
- apiGroups: [core.kubestash.com]
  resources: [backupsessions]
  verbs: [list, watch]
- apiGroups: [storage.kubestash.com]
  resources: [snapshots]
  verbs: [list]
{{- end }}
{{- end -}}
