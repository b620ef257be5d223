apiVersion: v2
name: windlass-api
description: "The REST API of Windlass: accepts requests, stores them, and passes them to the worker."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
