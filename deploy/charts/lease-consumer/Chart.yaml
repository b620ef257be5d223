apiVersion: v2
name: windlass-lease-consumer
description: "The lease consumer of Windlass: reads a Kinesis stream, and writes every record to NATS JetStream."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
