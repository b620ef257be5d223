# The chart windlass-platform, so that it survives the loss of a node. It needs the servers of servers.yaml.
# See docs/operations/high-availability.md.
global:
  databaseSecret: windlass-database
  natsUrl: nats://windlass-nats:4222
  natsSecret: windlass-nats
  natsStreamReplicas: 3
  # Set it to false if you need no locks.
  locks: true
migrations:
  # Only the migrations own the tables, so the apps can't rewrite the audit trail.
  secrets:
    DATABASE_URL: { secret: windlass-database-owner, key: url }
    APPS_DATABASE_URL: { secret: windlass-database, key: url }
lockmgr:
  antiAffinity: required
