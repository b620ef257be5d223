{{- /* With its namespace, the worker completes a short LOCKS_ADDRESS for the pods of other namespaces. */ -}}
{{- $own := dict "name" "POD_NAMESPACE" "valueFrom" (dict "fieldRef" (dict "fieldPath" "metadata.namespace")) -}}
{{- $values := set (deepCopy .Values) "extraEnv" (prepend .Values.extraEnv $own) -}}
{{- $_ := merge $values.settings (include "windlass.databaseWait" . | fromJson) -}}
{{ include "windlass.deployment" (dict "Values" $values "Chart" .Chart "Release" .Release "Capabilities" .Capabilities) }}
