apiVersion: v2
name: windlass-lockmgr
description: "The lock manager of Windlass: locks, semaphores and elections with fencing tokens, replicated with Raft."
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.19.0-0"
dependencies:
  - name: windlass-library
    version: 0.1.0
