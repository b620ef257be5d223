# For `make deploy`: the servers of deploy/kubernetes, and X-User-ID through `kubectl port-forward`.
global:
  localImages: true
  databaseSecret: windlass-database
  natsUrl: nats://nats:4222
migrations:
  # Only the migrations own the tables, so the apps can't rewrite the audit trail.
  secrets:
    DATABASE_URL: { secret: windlass-database-owner, key: url }
    APPS_DATABASE_URL: { secret: windlass-database, key: url }
api:
  settings:
    AUTH_MODE: header
    JWT_ISSUERS: []
    TRUSTED_PROXIES: [127.0.0.1/32, "::1/128"]
    ADMIN_USERS: [admin]
  rbac: { namespaces: [default] }
worker:
  rbac: { namespaces: [default] }
