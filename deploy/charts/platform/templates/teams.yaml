{{- /* No pod depends on `teams`, so a change restarts none. The workers read the namespaces. */ -}}
{{- $keys := include "windlass-platform.entryKeys" . | fromJson }}
{{- $keep := dict "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false") }}
{{- $roster := include "windlass-platform.teamMetadata" (list . .Release.Namespace "windlass-teams") }}
---
# A Namespace outlives its entry. Its members only have their roles while it is listed here.
apiVersion: v1
kind: ConfigMap
{{ $roster }}
data: {{ toJson $keys }}
{{- if .Values.worker.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ $roster }}
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [windlass-teams], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ $roster }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: windlass-teams}
{{ include "windlass.subject" .Subcharts.worker }}
{{- end }}
{{- range $namespace, $key := $keys }}
{{- $entry := get $.Values.teams $key }}
{{- /* The boundaries stay as long as the Namespace. So one that is waived can't be deleted, and is left empty. */}}
{{- $metadata := include "windlass-platform.teamMetadata" (list $ $namespace "windlass-team") | fromYaml | merge (dict "metadata" (deepCopy $keep)) | toYaml }}
{{- $waived := include "windlass-platform.waivedBoundaries" (list $ $entry) | splitList "," }}
---
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $namespace | quote }}
  labels:
    {{- include "windlass-platform.namespaceLabels" (list $ $namespace $key) | nindent 4 }}
  annotations:
    # Deleting the namespace would delete the team's databases.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    windlass.dev/roster: {{ $.Release.Namespace }}/windlass-teams
    windlass.dev/hosts: {{ default list $entry.hosts | toJson | quote }}
    windlass.dev/waived-boundaries: {{ join "," $waived | quote }}
    {{- if $entry.backups }}
    windlass.dev/backup-store: windlass-backups
    {{- end }}
    {{- with $entry.databases }}
    {{- $defaults := omit . "serviceAccount" }}
    {{- if hasKey . "serviceAccount" }}
    {{- $_ := set $defaults "serviceAccountName" "windlass-databases" }}
    {{- end }}
    windlass.dev/database-defaults: {{ toJson $defaults | quote }}
    {{- end }}
    {{- with $entry.previews }}
    windlass.dev/preview-hours: {{ default 72 .hours | quote }}
    {{- end }}
    {{- with $entry.reservedSecrets }}
    windlass.dev/reserved-secrets: {{ toJson . | quote }}
    {{- end }}
    {{- with $entry.unreservedSecrets }}
    windlass.dev/unreserved-secrets: {{ toJson . | quote }}
    {{- end }}
    {{- with $entry.reservedServiceAccounts }}
    windlass.dev/reserved-service-accounts: {{ toJson . | quote }}
    {{- end }}
    {{- include "windlass-platform.memberAnnotations" (list $ $entry) | trim | nindent 4 }}

{{- /* The watcher and the reconciler only read, and can do that in all namespaces. */}}
{{- range $app := list $.Subcharts.api $.Subcharts.worker }}
{{- if $app.Values.rbac.create }}
{{- $role := include "windlass.clusterName" $app }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "windlass-platform.teamMetadata" (list $ $namespace (print $role "-team")) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role | quote }}}
{{ include "windlass.subject" $app }}
{{- end }}
{{- end }}

{{- $hard := deepCopy $.Values.teamQuota }}
{{- range $resource, $amount := default dict $entry.quota }}
{{- $_ := set $hard $resource $amount }}
{{- end }}
---
apiVersion: v1
kind: ResourceQuota
{{ $metadata }}
{{- if has "quota" $waived }}
spec: {hard: {}}
{{- else }}
spec:
  hard:
    {{- range $resource, $amount := $hard }}
    {{ $resource | quote }}: {{ toJson $amount | trimAll "\"" | quote }}
    {{- end }}
{{- end }}
---
# The quota rejects containers without requests. A default limit would reject all that request more than it.
apiVersion: v1
kind: LimitRange
{{ $metadata }}
{{- if has "quota" $waived }}
spec: {limits: []}
{{- else }}
spec:
  limits:
    - type: Container
      defaultRequest: {cpu: 50m, memory: 64Mi}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ $metadata }}
{{- if has "network-policy" $waived }}
spec:
  # No pod has this label.
  podSelector: {matchLabels: {windlass.dev/waived: network-policy}}
  policyTypes: [Ingress]
{{- else }}
spec:
  podSelector: {}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            {{- include "windlass-platform.infrastructureSelector" $ | nindent 12 }}
        {{- range $entry.allowFrom }}
        {{- if contains "/" . }}
        - ipBlock: {cidr: {{ quote . }}}
        {{- else }}
        {{- range include "windlass-platform.expandPool" (list $ .) | splitList " " }}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ quote . }}}
        {{- end }}
        {{- end }}
        {{- end }}
{{- end }}
{{- end }}

{{- range include "windlass-platform.accounts" . | splitList " " | compact }}
---
# A login, without permissions in Kubernetes. In the team's namespace, members could run pods as each other.
apiVersion: v1
kind: ServiceAccount
{{ include "windlass-platform.teamMetadata" (list $ $.Release.Namespace .) }}
automountServiceAccountToken: false
{{- end }}
