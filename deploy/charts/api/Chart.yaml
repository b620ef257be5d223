apiVersion: v2
name: windlass-api
description: "The REST API of Windlass: takes requests, keeps them, hands them to the worker."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
