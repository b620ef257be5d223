{{- if eq (include "lockmgr.ownsPeerToken" .) "true" -}}
{{- /*
Kubernetes creates the token once, so it stays the same with any tool and after upgrades. It belongs to the pods' service
account, which has no permissions. Kubernetes deletes the token if the annotation names another account.
*/ -}}
{{- $account := include "windlass.serviceAccountName" . -}}
{{- $live := lookup "v1" "Secret" .Release.Namespace (include "lockmgr.peerSecret" .) -}}
{{- if ne $account (dig "metadata" "annotations" "kubernetes.io/service-account.name" $account $live) -}}
{{- fail "serviceAccount: with another account, Kubernetes would delete the nodes' token. First copy the token into your own Secret, and set secrets.PEER_TOKEN" -}}
{{- end -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "lockmgr.peerSecret" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "windlass.labels" . | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: {{ $account | quote }}
type: kubernetes.io/service-account-token
{{- else if not (or .Values.secrets.PEER_TOKEN (include "lockmgr.hasNodeCertificates" .)) -}}
{{- fail "peerToken.create: if this is false, set secrets.PEER_TOKEN, or use mutual TLS with settings.PEER_CERTIFICATE_NAMES. Otherwise, any client could act as a node" -}}
{{- end -}}
