apiVersion: v2
name: windlass
description: "API, worker, watcher and reconciler of Windlass in one process: deployments and databases."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
