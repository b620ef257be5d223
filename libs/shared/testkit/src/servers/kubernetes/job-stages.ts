/**
 * KWOK's stages for the pods of Jobs. No command runs, but the first container acts on these words
 * in its image, command or arguments:
 *
 *   exit 3, or a tag such as 2.0-exit-3   exits with this code, instead of 0
 *   sleep 30, or a tag such as sleep-30   runs for 30 seconds, instead of 0.3
 *   echo 7 > /dev/termination-log         leaves this termination message
 *
 * Further containers never exit, like injected sidecars. As on a kubelet, all are killed at the
 * pod's deadline, or when it is deleted.
 */

/** A jq expression: whether the pod belongs to a Job. */
export const isJobPod = 'any(.metadata.ownerReferences[]?; .kind == "Job")';

const words = '([.spec.containers[0] | .image, .command[]?, .args[]?] | join(" "))';
const runSeconds = `((${words} | capture("sleep[ -](?<n>[0-9]+)").n | tonumber) // 0.3)`;
const isLive = '.metadata.deletionTimestamp == null';
const mainIsRunning = '.status.containerStatuses[0].state.running != null';
const willExit = `(${mainIsRunning} and ${runSeconds} < (.spec.activeDeadlineSeconds // infinite))`;
const canStart = `all(.metadata.labels["pod-never-ready.stage.kwok.x-k8s.io", "pod-image-pull-failure.stage.kwok.x-k8s.io"]; . == null)`;

/** @param isReady a Go template that prints True or False */
const toConditions = (isReady: string) => `
conditions:
- {type: Ready, status: "${isReady}", lastTransitionTime: {{ Now | Quote }}, reason: "", message: ""}`;

// Nobody opens a readiness gate here.
const started = `
phase: Running
startTime: {{ Now | Quote }}
${toConditions('{{ if .spec.readinessGates }}False{{ else }}True{{ end }}')}
containerStatuses:
{{ range .spec.containers }}
- name: {{ .name | Quote }}
  image: {{ .image | Quote }}
  ready: true
  restartCount: 0
  state: {running: {startedAt: {{ Now | Quote }} }}
{{ end }}`;

const exited = `
{{ $main := index .spec.containers 0 }}
{{ $words := concat (list $main.image) (or $main.command list) (or $main.args list) | join " " }}
{{ $code := regexFind "exit[ -][0-9]+" $words | regexFind "[0-9]+" | default "0" }}
{{ $echo := regexFind "echo [^ ]+ *> */dev/termination-log" $words }}
{{ if eq (len .spec.containers) 1 }}
phase: {{ if eq $code "0" }}Succeeded{{ else }}Failed{{ end }}
{{ end }}
${toConditions('False')}
containerStatuses:
- name: {{ $main.name | Quote }}
  image: {{ $main.image | Quote }}
  ready: false
  restartCount: 0
  state:
    terminated:
      exitCode: {{ $code }}
      reason: {{ if eq $code "0" }}Completed{{ else }}Error{{ end }}
      {{ if $echo }}
      message: "{{ trimPrefix "echo " $echo | regexFind "[^ >]+" }}\\n"
      {{ end }}
      startedAt: {{ (index .status.containerStatuses 0).state.running.startedAt | Quote }}
      finishedAt: {{ Now | Quote }}
{{ range rest .status.containerStatuses }}
- {{ toJson . }}
{{ end }}`;

const killed = `
phase: Failed
${toConditions('False')}
containerStatuses:
{{ range .status.containerStatuses }}
{{ if .state.running }}
- name: {{ .name | Quote }}
  image: {{ .image | Quote }}
  ready: false
  restartCount: 0
  state:
    terminated:
      exitCode: 137
      reason: Error
      startedAt: {{ .state.running.startedAt | Quote }}
      finishedAt: {{ Now | Quote }}
{{ else }}
- {{ toJson . }}
{{ end }}
{{ end }}`;

const timedOut = `${killed}
reason: DeadlineExceeded
message: Pod was active on the node longer than the specified deadline`;

/** Returns the stages as JSON. At most one of them matches a pod. */
export function buildJobStages(podStepMs: number): string[] {
  const step = `"${podStepMs}ms"`;
  const isInitialized = 'any(.status.conditions[]?; .type == "Initialized" and .status == "True")';
  const isRunning = '.status.phase == "Running"';
  const hasDeadline = '.spec.activeDeadlineSeconds != null';
  const deadline = '(.status.startTime | fromdate) + .spec.activeDeadlineSeconds | todate';
  return [
    toStage(
      'start',
      [isLive, '.status.phase == "Pending"', isInitialized, canStart],
      step,
      started,
    ),
    toStage('exit', [isLive, isRunning, willExit], `"\\(${runSeconds})s"`, exited),
    toStage('timeout', [isLive, isRunning, hasDeadline, `${willExit} | not`], deadline, timedOut),
    // Without the Job's finalizer, KWOK's own stage deletes the pod.
    toStage(
      'kill',
      [
        `${isLive} | not`,
        '.metadata.finalizers != null',
        '.status.phase | IN("Pending", "Running")',
      ],
      step,
      killed,
    ),
  ];
}

/** `conditions` and `delay` are jq expressions. The delay is a duration or a time. */
function toStage(name: string, conditions: string[], delay: string, statusTemplate: string) {
  const key = [isJobPod, ...conditions].map((each) => `(${each})`).join(' and ');
  return JSON.stringify({
    apiVersion: 'kwok.x-k8s.io/v1alpha1',
    kind: 'Stage',
    metadata: { name: `job-pod-${name}` },
    spec: {
      resourceRef: { apiGroup: 'v1', kind: 'Pod' },
      selector: { matchExpressions: [{ key, operator: 'In', values: ['true'] }] },
      weight: 1,
      delay: { durationFrom: { expressionFrom: delay } },
      next: { statusTemplate },
    },
  });
}
