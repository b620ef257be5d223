import { formatCases } from '@windlass/diagnosis/testing';
import type { Job, KubeEvent, Pod, PodTemplate } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import { needsJobEvents, readJobResult, toJobSpec, toStopPatch } from './index.ts';
import { jobTypes } from './job-spec.ts';

const options = { main: 'web', requestId: 'r', type: 'run', command: ['migrate'] } as const;
const own = { 'windlass.dev/request': 'r', 'windlass.dev/job-type': 'run' };

describe('toJobSpec', () => {
  it('keeps the environment, drops what serves traffic, and makes other containers sidecars', () => {
    const probe = { tcpSocket: { port: 80 } };
    const web = { name: 'web', image: 'shop:2', env: [{ name: 'A', value: '1' }] };
    const serving = {
      args: ['serve'],
      ports: [{ containerPort: 80 }],
      lifecycle: { preStop: { sleep: { seconds: 5 } } },
      startupProbe: probe,
      livenessProbe: probe,
      readinessProbe: probe,
      terminationMessagePolicy: 'FallbackToLogsOnError',
      resizePolicy: [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }],
    };
    const proxy = { name: 'proxy', startupProbe: probe };
    const template: PodTemplate = {
      metadata: { labels: { app: 'web', tier: 'a', team: 'shop' } },
      spec: {
        initContainers: [{ name: 'prepare' }],
        containers: [proxy, { ...web, ...serving }],
        affinity: { podAntiAffinity: {} },
        serviceAccountName: 'shop',
      },
    };
    const selector = {
      matchLabels: { app: 'web' },
      matchExpressions: [{ key: 'tier', operator: 'Exists' }],
    };
    expect(toJobSpec(template, { ...options, selector, timeoutSeconds: 60 })).toEqual({
      backoffLimit: 0,
      activeDeadlineSeconds: 360,
      ttlSecondsAfterFinished: 604_800,
      template: {
        metadata: { labels: { team: 'shop', ...own } },
        spec: {
          initContainers: [{ name: 'prepare' }, { ...proxy, restartPolicy: 'Always' }],
          containers: [{ ...web, command: ['migrate'] }],
          serviceAccountName: 'shop',
          restartPolicy: 'Never',
          activeDeadlineSeconds: 60,
          readinessGates: [{ conditionType: 'windlass.dev/serves-traffic' }],
        },
      },
    });
  });

  it.each(jobTypes)("drops all of Reloader's annotations from a %s, and no others", (type) => {
    const kept = {
      'instrumentation.opentelemetry.io/inject-java': 'true',
      'forecastle.stakater.com/expose': 'true',
    };
    const annotations = {
      ...kept,
      'reloader.stakater.com/auto': 'true',
      'reloader.stakater.com/search': 'true',
      'reloader.stakater.com/last-reloaded-from': '{}',
      'secret.reloader.stakater.com/reload': 'keys',
      'configmap.reloader.stakater.com/auto': 'true',
      'secrets.exclude.reloader.stakater.com/reload': 'tls',
    };
    const job = toJobSpec({ metadata: { annotations } }, { ...options, type, selector: {} });
    expect(job.template.metadata?.annotations).toEqual(kept);
  });
});

describe('readJobResult', () => {
  const at = (seconds: number) => new Date(seconds * 1_000).toISOString();
  const metadata = { uid: 'job', creationTimestamp: at(0) };
  const job: Job = { metadata, spec: { template: { spec: { containers: [{ name: 'web' }] } } } };
  const ended = (type: string, more: object = {}): Job => ({
    ...job,
    metadata: { ...metadata, ...more },
    status: { conditions: [{ type, status: 'True' }] },
  });
  const container = (name: string, state: object) => ({
    name,
    state,
    ready: false,
    restartCount: 0,
    image: '',
    imageID: '',
  });
  const exit = (exitCode: number, seconds = 5, more: object = {}) => ({
    terminated: { exitCode, startedAt: at(1), finishedAt: at(seconds), ...more },
  });
  const toPod = (state: object, status: object = {}, more: object = {}): Pod => ({
    metadata: {
      ...metadata,
      uid: 'pod',
      ownerReferences: [{ apiVersion: '', kind: '', name: '', uid: 'job' }],
      ...more,
    },
    spec: { containers: [], activeDeadlineSeconds: 60 },
    status: {
      phase: 'Running',
      startTime: at(0),
      containerStatuses: [container('injected', { running: {} }), container('web', state)],
      ...status,
    },
  });
  const timedOut = { phase: 'Failed', reason: 'DeadlineExceeded' };
  const deleted = { deletionTimestamp: at(34), deletionGracePeriodSeconds: 30 };
  const noImage = toPod({ waiting: { reason: 'ErrImagePull' } }, { phase: 'Pending' });
  const badInit = {
    phase: 'Failed',
    containerStatuses: [],
    initContainerStatuses: [container('prepare', exit(2, 5, { message: 'password=hunter2' }))],
  };

  const cases: [name: string, pod: Pod, expected: string][] = [
    ['running', toPod({ running: {} }), 'running, active'],
    ['a sidecar outlives it', toPod(exit(0)), 'succeeded'],
    ['a sidecar reaches the deadline', toPod(exit(0), timedOut), 'succeeded'],
    ['an error', toPod(exit(3)), 'failed, Error, 3'],
    ['out of memory', toPod(exit(137, 5, { reason: 'OOMKilled' })), 'failed, OOMKilled, 137'],
    [
      'no such program',
      toPod(exit(128, 5, { reason: 'StartError', message: 'not found' })),
      'failed, StartError, 128',
    ],
    [
      'exit 0 before the phase',
      toPod({}, { containerStatuses: [container('web', exit(0))] }),
      'running, active',
    ],
    ['exit 0 at the deadline', toPod(exit(0, 60)), 'failed, DeadlineExceeded'],
    ['exit 0 in a drain', toPod(exit(0), {}, deleted), 'failed, PodDeleted'],
    ['exit 0 before a drain', toPod(exit(0, 3), {}, deleted), 'succeeded'],
    ['no image', noImage, 'failed, active, ErrImagePull'],
    ['a log as the message', toPod({}, badInit), 'failed, ContainerExited'],
    ["another Job's pod", toPod(exit(0), {}, { ownerReferences: [] }), 'pending, active'],
  ];

  it.each(cases)('%s', (_name, pod, expected) => {
    const { state, active, reason, exitCode } = readJobResult(job, [pod], 100_000);
    expect([state, active && 'active', reason, exitCode].filter(Boolean).join(', ')).toBe(expected);
  });

  it('words each case as in the snapshot', async () => {
    const texts = cases.flatMap(([name, pod]) => {
      const { message } = readJobResult(job, [pod], 100_000);
      return message ? [[name, message]] : [];
    });
    await expect(formatCases(texts)).toMatchFileSnapshot('testdata/job-result.txt');
  });

  it('gives a pod that cannot start a grace period, also if only events report it', () => {
    expect(readJobResult(job, [noImage], 29_000).state).toBe('pending');
    const rejected: KubeEvent = {
      metadata,
      type: 'Warning',
      reason: 'FailedCreate',
      involvedObject: { uid: 'job' },
    };
    const states = [29_000, 30_000].map((nowMs) => readJobResult(job, [], nowMs, [rejected]).state);
    expect(states).toEqual(['pending', 'failed']);
  });

  it('only needs events after the controller or the kubelet has tried to start the pod', () => {
    const withStatus = (status: NonNullable<Job['status']>): Job => ({ ...job, status });
    expect({
      unseen: needsJobEvents(job, undefined),
      rejected: needsJobEvents(withStatus({ startTime: at(0) }), undefined),
      created: needsJobEvents(withStatus({ startTime: at(0), active: 1 }), undefined),
      unscheduled: needsJobEvents(job, { metadata, status: { phase: 'Pending' } }),
      reported: needsJobEvents(job, noImage),
    }).toEqual({
      unseen: false,
      rejected: true,
      created: false,
      unscheduled: false,
      reported: true,
    });
  });

  it('outlasts the pod', () => {
    expect(readJobResult(ended('Complete'), [], 0)).toMatchObject({
      state: 'succeeded',
      exitCode: 0,
    });
    expect(readJobResult(ended('Failed'), [], 0)).toMatchObject({ state: 'failed', active: false });
    const stopped = ended('FailureTarget', toStopPatch('was stopped').metadata);
    expect(readJobResult(stopped, [], 0)).toMatchObject({
      reason: 'Stopped',
      message: 'was stopped',
    });
  });
});

it("names the Secret without which a Job's pod can't start", () => {
  const waiting = { reason: 'CreateContainerConfigError', message: 'secret "keys" not found' };
  const status = { name: 'web', image: '', imageID: '', ready: false, restartCount: 0 };
  const owner = { apiVersion: 'batch/v1', kind: 'Job', name: 'a', uid: 'a' };
  const pod = {
    metadata: { ownerReferences: [owner] },
    status: { containerStatuses: [{ ...status, state: { waiting } }] },
  };
  expect(readJobResult({ metadata: { uid: 'a' } }, [pod], 60_000)).toMatchObject({
    state: 'failed',
    missingSecret: 'keys',
  });
});
