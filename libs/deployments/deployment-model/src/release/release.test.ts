import type { Job, Pod } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import { readOwnSpec } from '../adoption/index.ts';
import type { DesiredChange } from '../changes/index.ts';
import { toMergedDeployment } from '../changes/plan-dependents.ts';
import { planRevision } from '../changes/plan-revision.ts';
import { type JobResult, readJobResult } from '../jobs/index.ts';
import { type DeploymentSpec, dependencyProblems, rebaseSpec } from '../spec/index.ts';
import { nextReleaseCommandStep, type ReleaseCommandState } from './next-step.ts';
import {
  needsReleaseCommand,
  planReleaseCommand,
  toReleaseCommandName,
  toReleaseCommandRecord,
} from './plan-release.ts';

const plain = { image: 'shop:1', replicas: 1 };
const release = { command: ['migrate'] };
const spec: DeploymentSpec = { ...plain, release };
const applied = { revision: 1, spec };
const env = [{ name: 'URL', database: { name: 'orders', key: 'url' } }] as const;

it.each<[string, boolean, Partial<DesiredChange>]>([
  ['a new image', true, { spec: { ...spec, image: 'shop:2' } }],
  ['another command', true, { spec: { ...spec, release: { command: ['other'] } } }],
  ['a new database', true, { spec: { ...spec, env } }],
  ['a scale after a failed creation', true, { operation: 'SCALE', applied: null }],
  ['other changes', false, { spec: { ...spec, replicas: 2, env: [{ name: 'A', value: '1' }] } }],
  ['a new image without the release', false, { spec: { ...plain, image: 'shop:2' } }],
  ['a rollback', false, { operation: 'ROLLBACK', spec: { ...spec, image: 'shop:0' } }],
  ['its replay', false, { spec: { ...spec, image: 'shop:0' }, patch: { restores: {} } }],
  ['a patch that only removes that mark', true, { applied: null, patch: { restores: null } }],
  ['a takeover', false, { operation: 'ADOPT', applied: null }],
])('%s needs a release: %s', (_name, expected, change) => {
  expect(
    needsReleaseCommand({ operation: 'UPDATE', spec, patch: {}, applied, ...change }, 'shop'),
  ).toBe(expected);
});

it.each([
  ['the same database', 'orders-aaaaa-app', false],
  ['a database that was created again', 'orders-bbbbb-app', true],
])('compares databases by ID: %s', (_name, secret, expected) => {
  const host = {
    name: 'DB',
    database: { name: 'orders.shop', key: 'host' },
    value: 'orders-aaaaa-rw.shop.svc',
  } as const;
  const url = { ...env[0], secretKeyRef: { name: secret, key: 'uri' } };
  const change = {
    spec: { ...spec, env: [url] },
    applied: { revision: 1, spec: { ...spec, env: [host] } },
  };
  expect(needsReleaseCommand({ operation: 'UPDATE', patch: {}, ...change }, 'shop')).toBe(expected);
});

it('keeps the release of a queued image, if the change that added it fails', () => {
  const rebase = (patch: object) => rebaseSpec(plain, 'UPDATE', { spec, patch });
  expect(rebase({ image: 'shop:3' })).toEqual({ ...spec, image: 'shop:3' });
  expect(rebase({ replicas: 2 })).toEqual({ ...plain, replicas: 2 });
  expect(dependencyProblems(rebase({ release: { timeoutSeconds: 5 } }))).toHaveLength(1);
});

it('replays a rollback as a rollback, however often it fails', () => {
  const patch = { ...plain, release: null, restores: { podHash: null, isNamed: false } };
  expect(rebaseSpec(spec, 'REPLAY', { spec: plain, patch })).toEqual(plain);
});

describe('a creation', () => {
  const owner = { userId: 'ada', userLabel: 'ada', requestId: 'r', installation: 'i' };
  const identity = { ...owner, identifier: 'web.shop', namespace: 'shop', revision: 1 };
  const state = {
    deployment: null,
    dependents: {},
    isRevisionOurs: true,
    autoscaler: null,
    formerTemplate: null,
  };
  const plan = (desired: DeploymentSpec) => {
    const change = {
      identity,
      operation: 'CREATE' as const,
      spec: desired,
      patch: null,
      uid: null,
      applied: null,
    };
    const planned = planRevision(change, state);
    const calls = planned.kind === 'calls' ? planned.calls : [];
    return { calls, job: planReleaseCommand(change, state, calls, 'job') };
  };

  it('has a suspended Job, unless it is paused', () => {
    expect(plan(spec).job).toMatchObject({ value: { spec: { suspend: true } } });
    expect(plan({ ...spec, paused: true }).job).toMatchObject({
      error: { code: 'release-paused' },
    });
  });

  it("gives Reloader's annotation to the Deployment and its pods, but not to the Job", () => {
    const annotations = { 'reloader.stakater.com/auto': 'true' };
    const { calls, job } = plan({ ...spec, annotations });
    expect(toMergedDeployment(null, calls)).toMatchObject({
      metadata: { annotations },
      spec: { template: { metadata: { annotations } } },
    });
    expect(job.ok).toBe(true);
    expect(JSON.stringify(job)).not.toContain('reloader');
  });

  it('keeps the release in the cluster, for restores and takeovers', () => {
    const live = toMergedDeployment(null, plan(spec).calls);
    expect(readOwnSpec(live, 'web', {}).release).toEqual(release);
  });

  it('has a name that fits in a label', () => {
    const longest = { identifier: `${'a'.repeat(63)}.shop`, revision: 10 ** 15 - 1 };
    expect(toReleaseCommandName(longest, '01234567')).toHaveLength(63);
  });
});

describe('nextReleaseCommandStep', () => {
  const nowMs = Date.parse('2026-01-01T01:00:00Z');
  const running = { ...toReleaseCommandRecord('job', spec, 0), uid: 'u' };
  const failed = { ...running, status: 'failed' } as const;
  const stoppedBy = { revision: 3, operation: 'ROLLBACK' } as const;
  const ownerReferences = [{ uid: 'u', name: 'job', kind: 'Job', apiVersion: 'batch/v1' }];
  const lostPod: Pod = { metadata: { deletionTimestamp: '2026-01-01T00:58:00Z', ownerReferences } };
  type Found = {
    uid?: string;
    generation?: number;
    spec?: object;
    meta?: object;
    pod?: Pod;
  } & Partial<JobResult>;
  const step = (state: Partial<ReleaseCommandState>, found: Found) => {
    const { uid = 'u', generation = 1, spec: fields, meta, pod, ...result } = found;
    const job: Job = { metadata: { uid, generation, ...meta }, spec: { template: {}, ...fields } };
    const observed = {
      job,
      pod,
      result: { ...readJobResult(job, pod ? [pod] : [], nowMs), ...result },
    };
    return nextReleaseCommandStep({ record: running, stoppedBy: null, nowMs, ...state }, observed);
  };
  const suspended = { spec: { suspend: true } };
  const recorded = (record: object) => ({ kind: 'record', record });

  it.each<[string, Partial<ReleaseCommandState>, Found, object]>([
    [
      'starts again until the UID is recorded',
      { record: { ...running, uid: null } },
      suspended,
      { kind: 'start' },
    ],
    ['does not start before a rollback', { record: null, stoppedBy }, {}, { kind: 'fail' }],
    ['resumes its Job', {}, suspended, { patch: { spec: { suspend: false } } }],
    [
      'does not resume it twice',
      {},
      { ...suspended, generation: 3 },
      recorded({ reason: 'Suspended' }),
    ],
    [
      'does not resume a namesake',
      {},
      { ...suspended, uid: 'late' },
      recorded({ reason: 'JobDeleted' }),
    ],
    [
      'holds a Job that would expire early',
      {},
      { spec: { suspend: true, ttlSecondsAfterFinished: 0 }, meta: { finalizers: ['other'] } },
      { patch: { metadata: { finalizers: ['other', 'windlass.dev/result'] } } },
    ],
    [
      'lets it go once the result is stored',
      { record: failed },
      { meta: { finalizers: ['other', 'windlass.dev/result'] } },
      { patch: { metadata: { finalizers: ['other'] } } },
    ],
    [
      'does not wait for a deleted Job',
      {},
      { meta: { deletionTimestamp: 'now' } },
      recorded({ reason: 'JobDeleted' }),
    ],
    ['gives up a lost pod', {}, { pod: lostPod }, recorded({ reason: 'PodLost' })],
    [
      'stores no arbitrary text',
      {},
      { state: 'succeeded', terminationMessage: 'pg://a:b@c' },
      recorded({ schemaVersion: null }),
    ],
    [
      'records the cause first',
      {},
      { state: 'failed', reason: 'ErrImagePull' },
      recorded({ reason: 'ErrImagePull' }),
    ],
    [
      'then stops a pod that may still start',
      { record: failed },
      {},
      { patch: { spec: { activeDeadlineSeconds: 1 } } },
    ],
    [
      'waits for its end',
      { record: failed },
      { spec: { activeDeadlineSeconds: 1 } },
      { kind: 'wait' },
    ],
    ['but not for a lost node', { record: failed }, { pod: lostPod }, { kind: 'fail' }],
    ['deletes a Job that has no deadline yet', { record: failed }, suspended, { kind: 'delete' }],
    ['keeps the log of a failure', { record: failed }, { active: false }, { kind: 'fail' }],
  ])('%s', (_name, state, found, expected) => {
    expect(step(state, found)).toMatchObject(expected);
  });
});
