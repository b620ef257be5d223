import type { LeasedRevision, LeaseOutcome } from '@windlass/deployment-store';
import { createLog, createMetrics } from '@windlass/telemetry';
import { expect, it, vi } from 'vitest';
import { createWorkerMetrics } from '../metrics.ts';
import { type HandleWakeDeps, handleWake } from './handle-wake.ts';

/** The sixth lease: three attempts, and two workers that crashed while dead-lettering it. */
const revision: LeasedRevision = {
  identifier: 'web',
  namespace: 'default',
  userId: 'ada',
  request: 'r-1',
  revision: 7,
  operation: 'UPDATE',
  spec: { image: 'nginx:1.27', replicas: 1 },
  patch: {},
  applied: null,
  usedFields: [],
  uid: null,
  adopted: null,
  installation: 'i-1',
  attempt: 6,
  createdAt: new Date(0),
  traceparent: null,
};

const notCalled = () => Promise.reject(new Error('not called'));

const deps: HandleWakeDeps = {
  revisions: {
    leaseRevision: notCalled,
    finishRevision: notCalled,
    requeueRevision: notCalled,
    renewLease: notCalled,
  },
  log: createLog({ app: 'test', level: 'error', format: 'json', destination: { write() {} } }),
  metrics: createWorkerMetrics(createMetrics('test')),
  workerId: 'w',
  leaseMs: 1_000,
  attemptsMax: 3,
  backoff: { initialMs: 1, maxMs: 1 },
  attemptRevision: notCalled,
  wake: notCalled,
  recordWritten: notCalled,
  wakeActivity: () => undefined,
};

it('returns the attempt while a release runs, and records when to check it again', async () => {
  const requeueRevision = vi.fn<HandleWakeDeps['revisions']['requeueRevision']>(async () => true);
  const leaseRevision = async (): Promise<LeaseOutcome> => ({
    kind: 'leased',
    revision: { ...revision, attempt: 900 },
  });
  const waiting: HandleWakeDeps = {
    ...deps,
    revisions: { ...deps.revisions, leaseRevision, requeueRevision },
    attemptRevision: async () => ({ kind: 'waiting' }),
  };
  await handleWake(waiting, 'web');
  expect(requeueRevision).toHaveBeenCalledWith(expect.anything(), null, 1_500, false);
});

it('counts attempts in the dead letter, not leases', async () => {
  const lastError = { code: 'kubernetes-unavailable', message: 'connection refused' };
  const exhausted: LeaseOutcome = { kind: 'exhausted', revision, attempts: 3, lastError };
  const leaseRevision = vi.fn<HandleWakeDeps['revisions']['leaseRevision']>();
  leaseRevision.mockResolvedValueOnce(exhausted).mockResolvedValueOnce({ kind: 'idle' });
  const endRevision = vi.fn<HandleWakeDeps['revisions']['finishRevision']>(async () => ({
    kind: 'finished',
    more: false,
  }));
  await handleWake(
    {
      ...deps,
      revisions: { ...deps.revisions, leaseRevision, finishRevision: endRevision },
    },
    'web',
  );
  const reason = 'The change failed after 3 attempts. connection refused';
  expect(endRevision.mock.lastCall?.[0].outcome).toMatchObject({
    kind: 'failure',
    error: { message: reason },
    isDeadLetter: true,
  });
});

it('applies one revision per turn, and queues the next one behind the other namespaces', async () => {
  const attemptRevision = vi.fn<HandleWakeDeps['attemptRevision']>(async () => ({
    kind: 'done',
    written: null,
  }));
  const wake = vi.fn<HandleWakeDeps['wake']>();
  const revisions: HandleWakeDeps['revisions'] = {
    ...deps.revisions,
    leaseRevision: async () => ({ kind: 'leased', revision }),
    finishRevision: async () => ({ kind: 'finished', more: true }),
  };
  await handleWake({ ...deps, revisions, attemptRevision, wake }, 'web');
  expect(attemptRevision).toHaveBeenCalledOnce();
  expect(wake.mock.calls).toEqual([[{ key: 'web', namespace: 'default' }]]);
});
