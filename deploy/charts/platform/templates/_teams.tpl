{{/* What teams.yaml, its checks and the notes share. Read next: docs/operations/teams.md. */}}

{{/* For each role's field in an entry, the start of its annotations, which end with `users` and `groups`. As YAML. */}}
{{- define "windlass-platform.roles" -}}
readers: windlass.dev/reader-
responders: windlass.dev/responder-
deployers: windlass.dev/deployer-
owners: windlass.dev/
{{- end -}}

{{/* Takes: root, name. The namespaces of the pool with this name, separated by spaces. Otherwise, the name itself. */}}
{{- define "windlass-platform.expandPool" -}}
{{- $name := last . -}}
{{- $namespaces := list -}}
{{- range dig $name "previews" "count" 0 (first .).Values.teams | int | until -}}
{{- $namespaces = append $namespaces (printf "%s-%d" $name (add1 .)) -}}
{{- end -}}
{{- join " " $namespaces | default $name -}}
{{- end -}}

{{/* For each namespace that the chart creates, the key of its entry. As JSON. */}}
{{- define "windlass-platform.entryKeys" -}}
{{- $keys := dict -}}
{{- range $key, $_ := .Values.teams -}}
{{- range include "windlass-platform.expandPool" (list $ $key) | splitList " " -}}
{{- if hasKey $keys . -}}
{{- fail (printf "teams.%s: this namespace belongs to the pool teams.%s. Rename one of them" $key (get $keys .)) -}}
{{- end -}}
{{- $_ := set $keys . $key -}}
{{- end -}}
{{- end -}}
{{- toJson $keys -}}
{{- end -}}

{{/* The login accounts of all teams, separated by spaces. */}}
{{- define "windlass-platform.accounts" -}}
{{- $accounts := list -}}
{{- range $entry := .Values.teams -}}
{{- range $role, $_ := include "windlass-platform.roles" $ | fromYaml -}}
{{- $accounts = concat $accounts (dig $role "accounts" list $entry) -}}
{{- end -}}
{{- end -}}
{{- uniq $accounts | join " " -}}
{{- end -}}

{{/* Names and patterns of the namespaces in which all users can deploy, separated by commas. */}}
{{- define "windlass-platform.sharedNamespaces" -}}
{{- $settings := (include "windlass.podValues" .Subcharts.api | fromJson).settings -}}
{{- or $settings.NAMESPACE_ALLOW_LIST $settings.DEFAULT_NAMESPACE "default" | include "windlass.text" | nospace -}}
{{- end -}}

{{/* Takes: root, namespace, the key of its entry. As YAML. */}}
{{- define "windlass-platform.namespaceLabels" -}}
{{- $root := first . -}}
{{- $namespace := index . 1 -}}
{{- $key := last . -}}
{{- $entry := get $root.Values.teams $key -}}
{{- $labels := include "windlass-platform.teamLabels" $root | fromYaml -}}
{{- $_ := set $labels "kubernetes.io/metadata.name" $namespace -}}
{{- $_ := set $labels "windlass.dev/team" (default $key $entry.team) -}}
{{- if $entry.previews -}}
{{- $_ := set $labels "windlass.dev/pool" $key -}}
{{- end -}}
{{- if dig "podSecurity" true $entry -}}
{{- $_ := set $labels "pod-security.kubernetes.io/enforce" (default "baseline" $root.Values.api.settings.POD_SECURITY) -}}
{{- end -}}
{{- range $name, $value := $entry.labels -}}
{{- if or (hasKey $labels $name) (eq $name "windlass.dev/pool") -}}
{{- fail (printf "teams.%s.labels: remove %s, because the chart sets it" $key $name) -}}
{{- end -}}
{{- $_ := set $labels $name $value -}}
{{- end -}}
{{- toYaml $labels -}}
{{- end -}}

{{/* Of all objects of an entry. Without a version, so that an upgrade doesn't write to each namespace. */}}
{{- define "windlass-platform.teamLabels" -}}
app.kubernetes.io/name: windlass-team
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* Takes: root, namespace, name. */}}
{{- define "windlass-platform.teamMetadata" -}}
metadata:
  name: {{ last . | quote }}
  namespace: {{ index . 1 | quote }}
  labels:
    {{- include "windlass-platform.teamLabels" (first .) | nindent 4 }}
{{- end -}}

{{/*
Takes: root, entry. The lists are JSON, because names can contain commas. Empty ones replace what an adopted
namespace has.
*/}}
{{- define "windlass-platform.memberAnnotations" -}}
{{- $root := first . -}}
{{- $entry := last . -}}
{{- range $role, $prefix := include "windlass-platform.roles" $root | fromYaml }}
{{- $users := dig $role "users" list $entry }}
{{- range dig $role "accounts" list $entry }}
{{- $users = append $users (printf "system:serviceaccount:%s:%s" $root.Release.Namespace .) }}
{{- end }}
{{ $prefix }}users: {{ toJson $users | quote }}
{{ $prefix }}groups: {{ dig $role "groups" list $entry | toJson | quote }}
{{- end }}
{{- end -}}

{{/* Takes: root, entry. The boundaries that the admin has turned off, separated by commas. */}}
{{- define "windlass-platform.waivedBoundaries" -}}
{{- $entry := last . -}}
{{- $isPrivileged := eq (toString (first .).Values.api.settings.POD_SECURITY) "privileged" -}}
{{- $waived := list -}}
{{- if not (dig "networkPolicy" true $entry) -}}
{{- $waived = append $waived "network-policy" -}}
{{- end -}}
{{- if or $isPrivileged (not (dig "podSecurity" true $entry)) -}}
{{- $waived = append $waived "pod-security" -}}
{{- end -}}
{{- if eq (toString $entry.quota) "false" -}}
{{- $waived = append $waived "quota" -}}
{{- end -}}
{{- join "," $waived -}}
{{- end -}}

{{/* Selects the namespaces in which no user can run a pod, such as those of operators and the ingress controller. */}}
{{- define "windlass-platform.infrastructureSelector" -}}
{{- $shared := include "windlass-platform.sharedNamespaces" . -}}
{{- $bound := concat (default list .Values.api.rbac.namespaces) (default list .Values.worker.rbac.namespaces) -}}
{{- $hasUnlistedBindings := or (empty $bound) (has "*" $bound) -}}
{{- if and (contains "*" $shared) $hasUnlistedBindings -}}
{{- fail (printf "teams: a NetworkPolicy can't keep out the shared namespaces %s, because it knows no wildcards. List their names in rbac.namespaces of the API and the worker, or set networkPolicy: false for each team" $shared) -}}
{{- end -}}
{{- $names := list -}}
{{- range without (concat $bound (splitList "," $shared)) .Release.Namespace "" | uniq -}}
{{- if not (contains "*" .) -}}
{{- $names = append $names . -}}
{{- end -}}
{{- end -}}
matchExpressions:
  - {key: windlass.dev/team, operator: DoesNotExist}
  {{- /* A team's pods keep running if its namespace loses that label. */}}
  - {key: app.kubernetes.io/name, operator: NotIn, values: [windlass-team]}
  {{- with $names }}
  - {key: kubernetes.io/metadata.name, operator: NotIn, values: {{ toJson . }}}
  {{- end }}
{{- end -}}
