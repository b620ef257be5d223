{{- /* Variables about the pod, followed by extraEnv. */ -}}
{{- $own := list
  (dict "name" "WORKER_ID" "valueFrom" (dict "fieldRef" (dict "fieldPath" "metadata.name")))
  (dict "name" "STATEFULSET_NAME" "value" (include "windlass.fullname" .))
  (dict "name" "STATEFULSET_NAMESPACE" "valueFrom" (dict "fieldRef" (dict "fieldPath" "metadata.namespace")))
-}}
{{- $values := set (deepCopy .Values) "extraEnv" (concat $own .Values.extraEnv) -}}
{{- with .Values.aws.credentials -}}
{{- $values = set $values "files" (set (deepCopy $values.files) "AWS_SHARED_CREDENTIALS_FILE" .) -}}
{{- end -}}
{{- with .Values.consumer -}}
{{- $own := dict
  "STREAM_NAME" .stream.name
  "INITIAL_SHARD_COUNT" .stream.initialShardCount
  "ENABLE_DYNAMIC_MAX_LEASES" .app.enableDynamicMaxLeases
-}}
{{- $values = set $values "settings" (merge $own $values.settings (dict "APPLICATION_NAME" $.Release.Name)) -}}
{{- end -}}
{{- $pod := dict "Values" $values "Chart" .Chart "Release" .Release "Capabilities" .Capabilities -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "windlass.statefulSetMetadata" . | nindent 2 }}
  annotations:
    windlass.dev/replicas: {{ .Values.consumer.replicaCount | quote }}
spec:
  serviceName: {{ include "windlass.fullname" . | quote }}
  replicas: {{ include "windlass.replicas" (dict "root" . "kind" "StatefulSet" "desired" .Values.consumer.replicaCount) }}
  # Workers can start at the same time. They divide the leases among themselves.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # Gives an updated pod time to get its leases before the next one stops.
  minReadySeconds: {{ .Values.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "windlass.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "windlass.podLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "windlass.podSpec" $pod | nindent 6 }}
