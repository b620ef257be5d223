{{- if .Values.rbac.create -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "windlass.clusterName" . }}
  labels:
    {{- include "windlass.labels" . | nindent 4 }}
rules:
  - apiGroups: [apps]
    resources: [deployments]
    # `apply` compares these objects with its file. A dry run needs the permissions of the real request.
    {{- $write := ternary ", create, patch, delete" "" .Values.rbac.dryRun }}
    verbs: [get, list{{ $write }}]
  - apiGroups: [""]
    resources: [services]
    verbs: [get{{ $write }}]
  # To say why a certificate isn't issued. These kinds contain no private keys.
  - apiGroups: [cert-manager.io]
    resources: [certificates, certificaterequests]
    verbs: [list]
  - apiGroups: [acme.cert-manager.io]
    resources: [challenges]
    verbs: [list]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [get{{ $write }}]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [httproutes]
    verbs: [get{{ $write }}]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [get, list{{ $write }}]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list{{ $write }}]
  - apiGroups: [batch]
    resources: [jobs, cronjobs]
    verbs: [get, list{{ $write }}]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list{{ $write }}]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get{{ if $write }}, create{{ end }}]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list{{ if $write }}, create, patch{{ end }}]
  # For `windlass run`.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, create, patch]
  - apiGroups: [apps]
    resources: [replicasets]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods, events]
    verbs: [list]
  - apiGroups: [metrics.k8s.io]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  {{- include "windlass.accessRules" . }}
  {{- if .Values.rbac.databases }}
  # A dry run lets the operator's webhook check the change. It is skipped without these writes.
  - apiGroups: [kubedb.com]
    resources: [postgreses, mysqls, redises]
    verbs: [get{{ if $write }}, create, patch{{ end }}]
  - apiGroups: [ops.kubedb.com]
    resources: [postgresopsrequests, mysqlopsrequests, redisopsrequests]
    verbs: [list{{ if $write }}, create{{ end }}]
  - apiGroups: [postgresql.cnpg.io]
    resources: [clusters]
    verbs: [get{{ if $write }}, create, patch{{ end }}]
  - apiGroups: [postgresql.cnpg.io]
    resources: [backups]
    verbs: [get, list]
  - apiGroups: [barmancloud.cnpg.io]
    resources: [objectstores]
    verbs: [get, list]
  # To adopt a database with its schedule.
  - apiGroups: [postgresql.cnpg.io]
    resources: [scheduledbackups]
    verbs: [list]
  - apiGroups: [core.kubestash.com]
    resources: [backupconfigurations]
    verbs: [list]
  - apiGroups: [storage.kubestash.com]
    resources: [snapshots]
    verbs: [get, list]
  # To reserve the Secrets that a store names.
  - apiGroups: [storage.kubestash.com]
    resources: [backupstorages]
    verbs: [list]
  # Only for /credentials. The audit trail records each read.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
  - apiGroups: [""]
    resources: [services]
    verbs: [get]
  {{- end }}
  {{- if .Values.rbac.secrets }}
  # For /secrets. Windlass only changes those with its own label.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, create, patch, delete]
  {{- end }}
{{- include "windlass.bindings" . }}
{{- include "windlass.lists" (list . "api.listRules") }}
{{- end }}

{{/* These are listed in the whole cluster. */}}
{{- define "api.listRules" -}}
# To report an HTTPRoute or an Ingress that nothing serves.
- apiGroups: [gateway.networking.k8s.io]
  resources: [gateways]
  verbs: [get]
- apiGroups: [networking.k8s.io]
  resources: [ingressclasses]
  verbs: [list]
# The preflight check finds a misspelt storage class with these.
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [list]
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [list]
# For their Pod Security labels, and the Secrets and accounts that they reserve.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [list]
# `windlass status` reports the teams that lack these.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list]
{{- if .Values.rbac.databases }}
# Databases, and the versions that the operators offer.
- apiGroups: [kubedb.com]
  resources: [postgreses, mysqls, redises]
  verbs: [list]
- apiGroups: [catalog.kubedb.com]
  resources: [postgresversions, mysqlversions, redisversions]
  verbs: [list]
- apiGroups: [postgresql.cnpg.io]
  resources: [clusters, clusterimagecatalogs]
  verbs: [list]
{{- end }}
{{- end -}}
