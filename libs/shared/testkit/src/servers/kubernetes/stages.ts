/**
 * How KWOK simulates nodes and pods: with the stages of its own module, and ours.
 * job-stages.ts describes the pods of Jobs.
 *
 * A label with the value "true" makes a pod fail:
 *
 *   pod-container-running-failed.stage.kwok.x-k8s.io       exits with an error; the pod is Failed,
 *                                                          so its replica set creates another one
 *   pod-init-container-running-failed.stage.kwok.x-k8s.io  the same in an init container
 *   pod-crash-loop.stage.kwok.x-k8s.io                     CrashLoopBackOff; the restarts count up
 *   pod-image-pull-failure.stage.kwok.x-k8s.io             ImagePullBackOff
 *   pod-never-ready.stage.kwok.x-k8s.io                    stays in ContainerCreating
 *
 * The first two are KWOK's own, and support its annotations for delay, reason, message and exit
 * code. An image tag that ends in -crash, such as 1.1-crash, also causes a crash loop.
 *
 * KWOK ignores instances of CloudNativePG: tools/cloudnative-pg simulates these pods.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { assert } from '@windlass/base';
import { buildJobStages, isJobPod } from './job-stages.ts';

const ownStagesDir = fileURLToPath(new URL('stages/', import.meta.url));

export type StagesOptions = {
  /** KWOK's stages, as tools/infra copied them. */
  readonly stagesDir: string;
  /** Minimum time for each step of a pod. The maximum is twice as long. */
  readonly podStepMs: number;
  /** The log of every container, in the format of container runtimes (CRI). */
  readonly podLogFile: string;
  readonly objects?: readonly object[];
};

/** Writes KWOK's configuration: its stages and the log of the containers. */
export function writeKwokConfig(file: string, options: StagesOptions): void {
  const now = new Date().toISOString();
  writeFileSync(
    options.podLogFile,
    `${now} stdout F KWOK simulates this pod: it runs no containers, and has no other log lines\n`,
  );
  const logs = {
    apiVersion: 'kwok.x-k8s.io/v1alpha1',
    kind: 'ClusterLogs',
    metadata: { name: 'every-container' },
    spec: {
      logs: [
        { logsFile: options.podLogFile, previousLogsFile: options.podLogFile },
        // A test writes this file, in the format of CRI. Only one test at a time can use it.
        { containers: ['scripted-log'], logsFile: `${options.podLogFile}.scripted` },
      ],
    },
  };
  const documents = [
    ...kwokStages(options),
    ...ownStages(),
    ...buildJobStages(options.podStepMs),
    ...[logs, ...(options.objects ?? [])].map((each) => JSON.stringify(each)),
  ];
  writeFileSync(file, documents.map((text) => `${text.trim()}\n`).join('---\n'));
}

function kwokStages(options: StagesOptions): string[] {
  const files = readdirSync(options.stagesDir, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.yaml') && !file.endsWith('pod-complete.yaml'))
    .sort();
  return files.map((file) => {
    const text = readFileSync(join(options.stagesDir, file), 'utf8');
    if (!file.includes('pod/general/')) return text;
    return adaptPodStage(
      file.endsWith('pod-ready.yaml') ? adaptStart(text) : text,
      options.podStepMs,
    );
  });
}

function ownStages(): string[] {
  const files = readdirSync(ownStagesDir).sort();
  return files.map((file) => readFileSync(join(ownStagesDir, file), 'utf8'));
}

/** KWOK's general stages take seconds per step, and don't know our labels. */
function adaptPodStage(text: string, podStepMs: number): string {
  const jitter = `jitterDurationMilliseconds: ${2 * podStepMs}`;
  const quick = text
    .replace(/\bdurationMilliseconds: 1000\b/, `durationMilliseconds: ${podStepMs}`)
    .replace(/\bjitterDurationMilliseconds: 5000\b/, jitter)
    // Otherwise, a deleted pod would use its full grace period.
    .replace(/jitterDurationFrom:\s+expressionFrom: '\.metadata\.deletionTimestamp'/, jitter);
  assert(quick.includes(jitter), 'a stage of kwok has other delays than those known here');
  const exclusions = listExclusions(/^ {2}name: (\S+)$/m.exec(quick)?.[1]);
  if (exclusions.length === 0) return quick;
  const start = '    matchExpressions:\n';
  assert(quick.includes(start), "kwok's stages of pods have no match expressions any more");
  return quick.replace(start, `${start}${exclusions.join('\n')}\n`);
}

/** Adapts KWOK's stage pod-ready, which starts the containers. */
function adaptStart(text: string): string {
  const hasLabel = `hasKey (or .metadata.labels dict) "pod-crash-loop.stage.kwok.x-k8s.io"`;
  const hasTag = `hasSuffix "-crash" (index .spec.containers 0).image`;
  const crashes = `{{ $crashes := or (${hasLabel}) (${hasTag}) }}`;
  // Windlass watches a container without a readiness probe for up to 45 s after its start (ADR 0048).
  // The simulation skips this time, as it skips pulls: a pod that won't crash reports an earlier start.
  const earlier = `dateInZone "2006-01-02T15:04:05Z" (now | dateModify "-45s") "UTC"`;
  const startedAt = `{{ $now := ternary Now (${earlier}) $crashes }}`;
  // A container that crashes on startup never passes its readiness probe.
  const isReady = '{{ $isReady := not (and $crashes (index .spec.containers 0).readinessProbe) }}';
  const replacements = [
    ['{{ $now := Now }}', `${crashes}${startedAt}${isReady}`],
    ['status: "True"', 'status: "{{ if $isReady }}True{{ else }}False{{ end }}"'],
    ['ready: true', 'ready: {{ $isReady }}'],
  ] as const;
  let adapted = text;
  for (const [original, replacement] of replacements) {
    assert(adapted.includes(original), `KWOK's stage pod-ready no longer contains ${original}`);
    adapted = adapted.replaceAll(original, () => replacement);
  }
  return adapted;
}

/** Additional conditions for one of KWOK's stages. */
function listExclusions(stage: string | undefined): string[] {
  if (stage === 'pod-create') {
    return [
      `    - key: '.metadata.labels["cnpg.io/podRole"]'`,
      `      operator: 'NotIn'`,
      `      values: ['instance']`,
    ];
  }
  if (stage !== 'pod-ready') return [];
  return [
    ...['pod-never-ready', 'pod-image-pull-failure'].flatMap((name) => [
      `    - key: '.metadata.labels["${name}.stage.kwok.x-k8s.io"]'`,
      `      operator: 'DoesNotExist'`,
    ]),
    `    - key: '${isJobPod}'`,
    `      operator: 'In'`,
    `      values: ['false']`,
  ];
}
