{{ include "windlass.apiServiceMonitor" . }}
