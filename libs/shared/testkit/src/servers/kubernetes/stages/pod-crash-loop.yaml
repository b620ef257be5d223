# A container that exits right after each start, as a kubelet reports it:
#
#   running -> terminated -> waiting in CrashLoopBackOff, except the first time -> running
#
# Without a readiness probe, it is ready while it runs. The count goes up with each new start.
# For pods with the label pod-crash-loop.stage.kwok.x-k8s.io: "true", or with an image tag that ends in -crash.
# The first match expression selects these pods, and must be the same in all three stages. YAML anchors can't span documents.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-crash-loop
spec:
  resourceRef:
    apiGroup: v1
    kind: Pod
  selector:
    matchExpressions:
      - key: '.metadata.labels["pod-crash-loop.stage.kwok.x-k8s.io"] == "true" or (.spec.containers[0].image | endswith("-crash"))'
        operator: "In"
        values: ["true"]
      - key: ".metadata.deletionTimestamp"
        operator: "DoesNotExist"
      - key: ".spec.restartPolicy"
        operator: "NotIn"
        values: ["Never"]
      - key: ".status.containerStatuses.[].state.running.startedAt"
        operator: "Exists"
  weight: 10000
  delay:
    durationMilliseconds: 500
  next:
    statusTemplate: |
      {{ $now := Now }}
      conditions:
      {{ range list "Ready" "ContainersReady" }}
      - lastTransitionTime: {{ $now | Quote }}
        reason: ContainersNotReady
        status: "False"
        type: {{ . }}
      {{ end }}
      containerStatuses:
      {{ range .status.containerStatuses }}
      - image: {{ .image | Quote }}
        name: {{ .name | Quote }}
        ready: false
        started: false
        restartCount: {{ .restartCount }}
        lastState: {{ toJson .lastState }}
        state:
          terminated:
            exitCode: 1
            reason: Error
            startedAt: {{ .state.running.startedAt | Quote }}
            finishedAt: {{ $now | Quote }}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-crash-loop-back-off
spec:
  resourceRef:
    apiGroup: v1
    kind: Pod
  selector:
    matchExpressions:
      - key: '.metadata.labels["pod-crash-loop.stage.kwok.x-k8s.io"] == "true" or (.spec.containers[0].image | endswith("-crash"))'
        operator: "In"
        values: ["true"]
      - key: ".metadata.deletionTimestamp"
        operator: "DoesNotExist"
      - key: ".spec.restartPolicy"
        operator: "NotIn"
        values: ["Never"]
      - key: ".status.containerStatuses.[] | select(.restartCount > 0) | .state.terminated.reason"
        operator: "Exists"
  weight: 10000
  delay:
    durationMilliseconds: 500
  next:
    event:
      type: Warning
      reason: BackOff
      message: Back-off restarting failed container
    statusTemplate: |
      {{ $pod := .metadata.name }}
      containerStatuses:
      {{ range .status.containerStatuses }}
      - image: {{ .image | Quote }}
        name: {{ .name | Quote }}
        ready: false
        started: false
        restartCount: {{ .restartCount }}
        lastState: {{ toJson .state }}
        state:
          waiting:
            reason: CrashLoopBackOff
            message: 'back-off 10s restarting failed container={{ .name }} pod={{ $pod }}'
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-crash-loop-restart
spec:
  resourceRef:
    apiGroup: v1
    kind: Pod
  selector:
    matchExpressions:
      - key: '.metadata.labels["pod-crash-loop.stage.kwok.x-k8s.io"] == "true" or (.spec.containers[0].image | endswith("-crash"))'
        operator: "In"
        values: ["true"]
      - key: ".metadata.deletionTimestamp"
        operator: "DoesNotExist"
      - key: ".spec.restartPolicy"
        operator: "NotIn"
        values: ["Never"]
      - key: ".status.containerStatuses.[] | if .restartCount > 0 then .state.waiting.reason else .state.terminated.reason end"
        operator: "Exists"
  weight: 10000
  delay:
    durationFrom:
      expressionFrom: 'if .status.containerStatuses[0].restartCount > 0 then "10s" else "500ms" end'
  next:
    statusTemplate: |
      {{ $now := Now }}
      {{ $ready := true }}
      {{ range .spec.containers }}{{ if .readinessProbe }}{{ $ready = false }}{{ end }}{{ end }}
      {{ if $ready }}
      conditions:
      {{ range list "Ready" "ContainersReady" }}
      - lastTransitionTime: {{ $now | Quote }}
        reason: ""
        status: "True"
        type: {{ . }}
      {{ end }}
      {{ end }}
      containerStatuses:
      {{ range .status.containerStatuses }}
      - image: {{ .image | Quote }}
        name: {{ .name | Quote }}
        ready: {{ $ready }}
        started: true
        restartCount: {{ add1 .restartCount }}
        lastState: {{ if .state.terminated }}{{ toJson .state }}{{ else }}{{ toJson .lastState }}{{ end }}
        state:
          running:
            startedAt: {{ $now | Quote }}
      {{ end }}
