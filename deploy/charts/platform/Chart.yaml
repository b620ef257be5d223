apiVersion: v2
name: windlass-platform
description: "All of Windlass in one release, with PostgreSQL and NATS unless you have your own."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
# These are the charts next to this one, so they always have its version.
dependencies:
  - { name: windlass-migrations, alias: migrations, version: ">=0.0.0-0" }
  - { name: windlass-api, alias: api, version: ">=0.0.0-0" }
  - { name: windlass-worker, alias: worker, version: ">=0.0.0-0" }
  - { name: windlass-watcher, alias: watcher, version: ">=0.0.0-0" }
  - { name: windlass-reconciler, alias: reconciler, version: ">=0.0.0-0" }
  - { name: windlass-lockmgr, alias: lockmgr, version: ">=0.0.0-0", condition: global.locks }
  - {
      name: windlass-lease-consumer,
      alias: lease-consumer,
      version: ">=0.0.0-0",
      condition: global.streams,
    }
