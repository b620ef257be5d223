apiVersion: v2
name: windlass-migrations
description: "Brings Windlass' database to the release's schema, before anything else of an upgrade."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
