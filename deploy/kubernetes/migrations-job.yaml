# Runs the migrations without Helm. Apply it before the apps of each release, and wait until it is complete:
#   kubectl -n windlass delete job windlass-migrations --ignore-not-found
#   kubectl -n windlass apply -f deploy/kubernetes/migrations-job.yaml
#   kubectl -n windlass wait --for=condition=complete --timeout=30m job/windlass-migrations
# It needs two Secrets, each with a URL in the key url: windlass-database-owner for the owner of the tables, and
# windlass-database for another user, which the apps connect as.
apiVersion: batch/v1
kind: Job
metadata:
  name: windlass-migrations
  labels:
    app.kubernetes.io/name: windlass-migrations
    app.kubernetes.io/part-of: windlass
spec:
  backoffLimit: 6
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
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
        app.kubernetes.io/name: windlass-migrations
        app.kubernetes.io/part-of: windlass
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: migrations
          image: windlass/migrations:0.1.0
          env:
            - name: APPS_DATABASE_URL_FILE
              value: /etc/windlass/APPS_DATABASE_URL
            - name: DATABASE_URL_FILE
              value: /etc/windlass/DATABASE_URL
          resources:
            requests:
              cpu: 100m
              memory: 192Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: files
              mountPath: /etc/windlass
              readOnly: true
      volumes:
        - name: files
          projected:
            # 0440: only readable for the owner and the group (fsGroup).
            defaultMode: 288
            sources:
              - secret:
                  name: windlass-database
                  items:
                    - key: url
                      path: APPS_DATABASE_URL
              - secret:
                  name: windlass-database-owner
                  items:
                    - key: url
                      path: DATABASE_URL
