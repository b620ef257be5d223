apiVersion: v2
name: windlass-lease-consumer
description: "The lease consumer of Windlass: reads a Kinesis stream by leases, and puts every record into NATS JetStream."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
