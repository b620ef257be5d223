{{- /* Like team-checks.yaml, for the entries with `previews`. Read next: docs/operations/preview-pools.md. */ -}}
{{- range $pool, $entry := .Values.teams -}}
{{- if $entry.previews -}}
  {{- /* A namespace's name has up to 63 characters, and the pool can grow to `-100`. */ -}}
  {{- if gt (len $pool) 59 -}}
    {{- fail (printf "teams.%s: the name of a pool can have at most 59 characters" $pool) -}}
  {{- end -}}
  {{- if and $.Values.worker.rbac.create (not $.Values.worker.rbac.databases) -}}
    {{- fail (printf "teams.%s.previews needs worker.rbac.databases, to delete a preview's Secrets and volume claims" $pool) -}}
  {{- end -}}

  {{- $hosts := default list $entry.hosts -}}
  {{- $wildcard := first $hosts | default "" -}}
  {{- if not (and (eq (len $hosts) 1) (hasPrefix "*." $wildcard)) -}}
    {{- fail (printf "teams.%s.hosts: a pool needs exactly one wildcard, such as \"*.%s.example.net\"" $pool $pool) -}}
  {{- end -}}
  {{- /* A host has up to 253 characters, and a preview's name of up to 40 replaces the asterisk. */ -}}
  {{- if gt (len $wildcard) 214 -}}
    {{- fail (printf "teams.%s.hosts: the wildcard of a pool can have at most 214 characters" $pool) -}}
  {{- end -}}
  {{- range $name, $other := omit $.Values.teams $pool -}}
    {{- range $other.hosts -}}
      {{- if eq (regexReplaceAll "^[^.]+" . "*") $wildcard -}}
        {{- fail (printf "teams.%s.hosts: %s overlaps with %s of teams.%s. Give the pool a domain of its own" $pool $wildcard . $name) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}
