{{- /* The accounts that can have a cloud role. Read next: docs/reference/teams.md. */ -}}
{{- /* Without their account, databases can't start pods. Without its Role, they can't archive their WAL. */ -}}
{{- $keep := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false" -}}

{{- range $namespace, $key := include "windlass-platform.entryKeys" . | fromJson }}
{{- $entry := get $.Values.teams $key }}

{{- range $name, $account := $entry.serviceAccounts }}
---
apiVersion: v1
kind: ServiceAccount
{{ include "windlass-platform.teamMetadata" (list $ $namespace $name) }}
  {{- with $account.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
# A cloud's webhook adds a token of its own.
automountServiceAccountToken: false
{{- end }}

{{- if hasKey (default dict $entry.databases) "serviceAccount" }}
{{- $metadata := include "windlass-platform.teamMetadata" (list $ $namespace "windlass-databases") }}
---
apiVersion: v1
kind: ServiceAccount
{{ $metadata }}
  annotations: {{ merge dict $keep (default dict $entry.databases.serviceAccount.annotations) | toJson }}
# Each instance reads its Cluster, and reports its status.
automountServiceAccountToken: true
---
# The Barman Cloud plugin binds its own Role to an account with the Cluster's name, which the pods don't use.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ $metadata }}
  annotations: {{ toJson $keep }}
rules:
  - apiGroups: [barmancloud.cnpg.io]
    resources: [objectstores]
    verbs: [get, list, watch]
  - apiGroups: [barmancloud.cnpg.io]
    resources: [objectstores/status]
    verbs: [update]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [windlass-backups]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ $metadata }}
  annotations: {{ toJson $keep }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: windlass-databases}
subjects:
  - {kind: ServiceAccount, name: windlass-databases, namespace: {{ quote $namespace }}}
{{- end }}
{{- end }}
