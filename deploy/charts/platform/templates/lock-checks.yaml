{{- /* Pods with `locks: true` get the worker's address and CA. The worker doesn't connect, so it would notice no mistake. */ -}}
{{- if and .Values.api.settings.LOCKS_ADDRESS (not .Values.worker.settings.LOCKS_ADDRESS) -}}
{{- fail "api.settings.LOCKS_ADDRESS: also set worker.settings.LOCKS_ADDRESS, which pods with `locks: true` get" -}}
{{- end -}}
{{- $hasTls := or .Values.api.files.LOCKS_CA_FILE (and .Values.global.locks (.Values.lockmgr.files).GRPC_TLS_CERT_FILE) -}}
{{- if and $hasTls (not .Values.worker.files.LOCKS_CA_FILE) -}}
{{- fail "The lock manager uses TLS: set both api.files.LOCKS_CA_FILE and worker.files.LOCKS_CA_FILE, which pods with `locks: true` get" -}}
{{- end -}}
