# Values of the migrations. values.schema.json rejects all others.

# Shared with a parent chart. The notes of a release list the global values that this chart ignores.
global:
  # The registry with the images of Windlass, such as registry.example.com.
  imageRegistry: ""
  # The images are already on all nodes, as with `make deploy`. Otherwise, windlass/* needs a registry.
  localImages: false
  # For all pods, in addition to their own: [registry-login] or [{name: registry-login}]
  imagePullSecrets: []
  # Leave out runAsUser, runAsGroup and fsGroup in all pods. Set it on OpenShift, which assigns these IDs itself.
  omitUserIds: false

nameOverride: ""
fullnameOverride: ""
# The region of this release. All objects get it as a label.
region: ""
# Additional labels for all objects.
commonLabels: {}

image:
  repository: windlass/migrations
  # Default: the chart's appVersion.
  tag: ""
  # If set, it is used instead of the tag: sha256:…
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Also apply migrations that lose data. Set it for one upgrade only, after a backup.
allowDestructive: false

# LOG_LEVEL, LOG_FORMAT, and AUDIT_RETENTION_DAYS: how long the audit trail keeps an entry, by default 365.
settings: {}

# A key of a Secret that you create. The user needs permission to create tables. If the apps have a user of their own,
# add their Secret as APPS_DATABASE_URL, and the migrations grant it access to the rows.
secrets:
  DATABASE_URL: { secret: windlass-database, key: url }

# DATABASE_TLS_CA_FILE, DATABASE_TLS_CERT_FILE and DATABASE_TLS_KEY_FILE:
#   DATABASE_TLS_CA_FILE: {configMap: postgresql-ca, key: ca.crt}
files: {}

# Environment variables for the runtime, such as NODE_OPTIONS, in the format of a container's env.
extraEnv: []

job:
  # Helm runs the Job first, and stops if it fails. False is for a parent chart that also installs PostgreSQL.
  hook: true
  # Retries after exit code 4: the server isn't available, or a lock stays taken.
  retriesMax: 6
  # For all retries together. `helm upgrade` waits for 5 minutes, unless you set --timeout.
  deadlineSeconds: 1800
  # How long a finished Job and its log are kept.
  keepSeconds: 86400

resources:
  requests: { cpu: 100m, memory: 192Mi }
  limits: { memory: 512Mi }

# For the pod and its container. On OpenShift, set global.omitUserIds.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile: { type: RuntimeDefault }
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

# These have the same format as in a pod.
extraVolumes: []
extraVolumeMounts: []

podLabels: {}
podAnnotations: {}
nodeSelector: {}
affinity: {}
tolerations: []
priorityClassName: ""
