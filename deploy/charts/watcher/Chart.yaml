apiVersion: v2
name: windlass-watcher
description: "The watcher of Windlass: publishes the names of Deployments that change."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
