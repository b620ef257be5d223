# PostgreSQL for a test cluster: one server, without replicas or backups.
#   kubectl apply -f deploy/kubernetes/postgres/
apiVersion: v1
kind: Namespace
metadata:
  name: dep-manager
---
# This password is public. PostgreSQL only reads it when it creates its data. To change it later, change it in PostgreSQL too.
apiVersion: v1
kind: Secret
metadata:
  name: windlass-database-owner
  namespace: dep-manager
  labels:
    app.kubernetes.io/name: postgres
    app.kubernetes.io/part-of: windlass
stringData:
  password: windlass
  url: postgres://windlass:windlass@postgres:5432/windlass?sslmode=disable
---
# For the apps. The migrations create this user, and set its password.
apiVersion: v1
kind: Secret
metadata:
  name: windlass-database
  namespace: dep-manager
  labels:
    app.kubernetes.io/name: postgres
    app.kubernetes.io/part-of: windlass
stringData:
  url: postgres://windlass_apps:windlass-apps@postgres:5432/windlass?sslmode=disable
---
apiVersion: v1
kind: Service
metadata:
  name: postgres
  namespace: dep-manager
  labels:
    app.kubernetes.io/name: postgres
    app.kubernetes.io/part-of: windlass
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: postgres
  ports:
    - name: postgres
      port: 5432
---
# Only pods of this namespace can connect, because the password is public. Your cluster's network plugin must support this.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: postgres
  namespace: dep-manager
  labels:
    app.kubernetes.io/name: postgres
    app.kubernetes.io/part-of: windlass
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: postgres
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgres
  namespace: dep-manager
  labels:
    app.kubernetes.io/name: postgres
    app.kubernetes.io/part-of: windlass
spec:
  serviceName: postgres
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: postgres
  template:
    metadata:
      labels:
        app.kubernetes.io/name: postgres
        app.kubernetes.io/part-of: windlass
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Time for a checkpoint. Without it, PostgreSQL must replay its log at the next start.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        # The user postgres in the image.
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: postgres
          image: postgres:17.6-bookworm
          # 2 APIs and 2 workers with 10 connections each, twice as many during an upgrade, and a reserve.
          args: [-c, max_connections=120]
          env:
            - name: POSTGRES_USER
              value: windlass
            - name: POSTGRES_DB
              value: windlass
            - name: POSTGRES_PASSWORD_FILE
              value: /etc/postgres-secret/password
            # A subfolder, because the volume itself may contain lost+found.
            - name: PGDATA
              value: /var/lib/postgresql/data/pgdata
          ports:
            - name: postgres
              containerPort: 5432
          startupProbe:
            exec:
              command: [pg_isready, -h, 127.0.0.1, -U, windlass, -d, windlass]
            periodSeconds: 2
            # Up to two minutes: the first start creates the data, and later ones may have to replay the log.
            failureThreshold: 60
          livenessProbe:
            exec:
              command: [pg_isready, -h, 127.0.0.1, -U, windlass, -d, windlass]
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            exec:
              command: [pg_isready, -h, 127.0.0.1, -U, windlass, -d, windlass]
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 256Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/postgresql/data
            - name: run
              mountPath: /var/run/postgresql
            - name: tmp
              mountPath: /tmp
            - name: shared-memory
              mountPath: /dev/shm
            - name: password
              mountPath: /etc/postgres-secret
              readOnly: true
      volumes:
        - name: run
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: shared-memory
          emptyDir:
            medium: Memory
            sizeLimit: 128Mi
        - name: password
          secret:
            secretName: windlass-database-owner
            defaultMode: 288
            items:
              - key: password
                path: password
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
