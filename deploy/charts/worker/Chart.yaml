apiVersion: v2
name: windlass-worker
description: "The worker of Windlass: applies revisions to Kubernetes, and records the observed state."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
