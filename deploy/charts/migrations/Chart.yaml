apiVersion: v2
name: windlass-migrations
description: "Migrates the Windlass database to the schema of this release. Upgrade this chart first."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
