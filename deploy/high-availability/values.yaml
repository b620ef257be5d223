# The chart windlass-platform, so that it survives the loss of a node. It needs the servers of servers.yaml.
# See docs/operations/high-availability.md.
global:
  databaseSecret: windlass-database
  natsUrl: nats://windlass-nats:4222
  natsSecret: windlass-nats
  natsStreamReplicas: 3
  # Set it to false if you need no locks.
  locks: true
lockmgr:
  antiAffinity: required
