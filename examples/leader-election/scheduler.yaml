# Two replicas, of which one leads. README.md explains how to deploy them.
deployment: scheduler
image: ${IMAGE}
replicas: 2
locks: true
