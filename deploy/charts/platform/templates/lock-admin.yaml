{{- /* With this token, the API reads and force-releases locks for the teams' members. */ -}}
{{- if .Values.global.locks -}}
{{- $name := "windlass-lock-admin" -}}
{{- $api := include "windlass.podValues" .Subcharts.api | fromJson -}}
{{- if eq (toString (.Values.lockmgr.secrets.ADMIN_TOKEN).secret) $name -}}
{{- $part := include "windlass-platform.part" (list . $name dict) | fromJson -}}
# Kubernetes creates the token once, so it stays the same with any tool and after upgrades. Its account has no permissions.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "windlass.metadata" $part | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "windlass.metadata" $part | nindent 2 }}
  annotations:
    kubernetes.io/service-account.name: {{ $name }}
type: kubernetes.io/service-account-token
{{- else if eq $api.secrets.LOCKS_TOKEN.secret $name -}}
{{- fail "lockmgr.secrets.ADMIN_TOKEN: set api.secrets.LOCKS_TOKEN to the same Secret" -}}
{{- end -}}
{{- end -}}
