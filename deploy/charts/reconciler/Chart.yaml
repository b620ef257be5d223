apiVersion: v2
name: windlass-reconciler
description: "The reconciler of Windlass: finds databases that were edited directly, and repairs them."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
