# A hook: Helm waits for it, and stops if it fails.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "windlass.metadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    # Keeps the Job and its log until the next run, or until job.keepSeconds have passed.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: {{ .Values.job.retriesMax }}
  activeDeadlineSeconds: {{ .Values.job.deadlineSeconds }}
  ttlSecondsAfterFinished: {{ .Values.job.keepSeconds }}
  podFailurePolicy:
    rules:
      # 1: invalid settings, 3: rejected or failed. A retry would fail again.
      - action: FailJob
        onExitCodes:
          operator: In
          values: [1, 3]
      # An eviction, for example when a node is drained, doesn't count as a failure.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
  template:
    metadata:
      labels:
        {{- include "windlass.podLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- include "windlass.placement" . | trim | nindent 6 }}
      containers:
        - name: migrations
          image: {{ include "windlass.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if .Values.allowDestructive }}
          args: [--allow-destructive]
          {{- end }}
          env:
            {{- include "windlass.env" . | trim | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- toYaml .Values.containerSecurityContext | nindent 12 }}
          volumeMounts:
            {{- include "windlass.volumeMounts" . | trim | nindent 12 }}
      volumes:
        {{- include "windlass.volumes" . | trim | nindent 8 }}
