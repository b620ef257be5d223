import { required } from '@windlass/base';
import type { DeploymentRecord, RequestRecord, RequestStore } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { createLog } from '@windlass/telemetry';
import { afterAll, describe, expect, it } from 'vitest';
import type { Wait } from '../common/use-cases/command.ts';
import { createWaitSlots } from '../common/use-cases/wait-slots.ts';
import { createActivityFeed } from '../events/activity-feed.ts';
import { memoryFeed } from '../testing/memory-feed.ts';
import { memoryPreview } from '../testing/previews.ts';
import { testCaller } from '../testing/teams.ts';
import { waitForRollout } from './wait-for-rollout.ts';

const log = createLog({
  app: 'test',
  level: 'error',
  format: 'json',
  destination: { write: () => undefined },
});

const accepted: RequestRecord = {
  id: '01930f0e-8c5a-7d2b-9d6e-0a4f5b1c2d3e',
  idempotencyKey: 'create-web-1',
  userId: 'alice',
  identifier: 'web',
  namespace: 'default',
  type: 'CREATE',
  operation: 'CREATE',
  status: 'CREATED',
  revision: 1,
  spec: { image: 'nginx:1.27', replicas: 1 },
  error: null,
  deadLettered: false,
  attempts: 0,
  version: 1,
  createdAt: new Date(0),
  updatedAt: new Date(0),
  completedAt: null,
};

const feed = createActivityFeed({ journal: memoryFeed(), log });
afterAll(() => feed.stop());

function waitOn(
  requests: Pick<RequestStore, 'getRequest' | 'getDeployment'>,
  until: Wait['until'],
  expiresAtMs: number | null = null,
) {
  const { signal } = new AbortController();
  const monotonicMs = () => performance.now();
  const timeoutMaxMs = 20_000;
  const waits = createWaitSlots({
    previews: memoryPreview(),
    feed,
    waitsMax: 1,
    timeoutMaxMs,
    stopping: signal,
    monotonicMs,
    nowMs: Date.now,
  });
  const caller = { ...testCaller('alice'), expiresAtMs };
  const slot = required(
    waits.reserve({
      caller,
      wait: {
        until,
        timeoutSeconds: 20,
        signal,
        namespace: null,
        idleDuring: (idle: Promise<void>) => idle,
      },
    }),
    'a slot',
  );
  const wait = { caller, record: accepted, revision: 1, isOwn: true };
  const own = {
    ...accepted,
    status: 'SUCCESS',
    requestId: accepted.id,
    patch: null,
    previousSpec: null,
    wasHealthy: false,
    degraded: null,
    restartCause: null,
    release: null,
    restoredRevision: null,
    seen: null,
    warnings: [],
    acceptedRisk: null,
    waitsFor: null,
  } as const;
  const getAwaited = async () => ({ ...own, healthy: false, createdBy: 'alice', endedAt: null });
  return waitForRollout({ ...requests, getAwaited, readWarnings: async () => [] }, slot, wait);
}

describe('a wait', () => {
  it("times out when the caller's token expires", async () => {
    const readings: RequestRecord[] = [accepted, { ...accepted, status: 'SUCCESS' }];
    const getRequest = async () => readings.shift() ?? null;
    const finished = await waitOn({ getRequest, getDeployment: async () => null }, 'applied', 0);
    expect(finished.waited).toEqual({ outcome: 'timeout' });
  });

  it('survives a failover of PostgreSQL: an accepted request never gets a 503', async () => {
    let checks = 0;
    const getRequest = async (): Promise<RequestRecord> => {
      checks += 1;
      if (checks === 1) throw new WindlassError('unavailable', 'a failover');
      return { ...accepted, status: 'SUCCESS' };
    };
    const finished = await waitOn({ getRequest, getDeployment: async () => null }, 'applied');
    expect(finished).toMatchObject({
      record: { status: 'SUCCESS' },
      waited: { outcome: 'applied' },
    });
  });

  it('reports when another change supersedes the awaited one', async () => {
    const getRequest = async (): Promise<RequestRecord> => ({
      ...accepted,
      revision: 2,
      type: 'DELETE',
    });
    const finished = await waitOn({ getRequest, getDeployment: async () => null }, 'rollout');
    expect(finished.waited).toMatchObject({ outcome: 'superseded' });
  });

  it("doesn't report stale health from before a cluster outage", async () => {
    const current = {
      requestId: accepted.id,
      revision: 1,
      generation: 1,
      drift: [] as DeploymentRecord['drift'],
      warnings: [] as DeploymentRecord['warnings'],
      observedGeneration: 1,
    };
    const readings = [
      { ...current, health: 'Healthy', unreadSince: new Date(0) },
      { ...current, health: 'Degraded', healthSince: new Date(0), unreadSince: null },
    ];
    const requests = {
      getRequest: async (): Promise<RequestRecord> => ({ ...accepted, status: 'SUCCESS' }),
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is read
      getDeployment: async () => readings.shift() as DeploymentRecord,
    };
    expect((await waitOn(requests, 'rollout')).waited.outcome).toBe('degraded');
  });

  it.each([
    ['FailedCreate', 0, 'healthy'],
    ['FailedMount', 0, 'healthy'],
    ['FailedCreate', 30, 'degraded'],
    ['CrashLoopBackOff', 0, 'degraded'],
  ])(
    'sees %s %i s after the change, then a recovery, and reports %s',
    async (healthReason, seconds, outcome) => {
      const current = {
        requestId: accepted.id,
        revision: 1,
        generation: 1,
        observedGeneration: 1,
        drift: [] as DeploymentRecord['drift'],
        warnings: [] as DeploymentRecord['warnings'],
        healthSince: new Date(0),
        unreadSince: null,
      };
      const readings = [
        { ...current, health: 'Degraded', healthReason },
        { ...current, health: 'Healthy', healthReason: 'RolloutComplete' },
      ];
      const completedAt = new Date(Date.now() - seconds * 1_000);
      const requests = {
        getRequest: async (): Promise<RequestRecord> => ({
          ...accepted,
          status: 'SUCCESS',
          completedAt,
        }),
        // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is read
        getDeployment: async () => readings.shift() as DeploymentRecord,
      };
      expect((await waitOn(requests, 'rollout')).waited.outcome).toBe(outcome);
    },
  );

  it.each([
    ['not-served', 'critical', { outcome: 'drifted', message: 'Text' }],
    ['route-pending', undefined, { outcome: 'healthy' }],
    ['still-pending', undefined, { outcome: 'healthy', pending: ['Text.'] }],
  ])('for ready pods with the warning %s', async (code, severity, waited) => {
    const ready = { requestId: accepted.id, revision: 1, generation: 1, observedGeneration: 1 };
    const health = { replicas: 1, health: 'Healthy', healthSince: new Date(0), unreadSince: null };
    const readings = [[{ code, severity, message: 'Text.' }], []];
    const requests = {
      getRequest: async (): Promise<RequestRecord> => ({ ...accepted, status: 'SUCCESS' }),
      getDeployment: async () =>
        ({
          ...ready,
          ...health,
          drift: [],
          warnings: readings.shift(),
        }) as unknown as DeploymentRecord,
    };
    expect((await waitOn(requests, 'rollout')).waited).toMatchObject(waited);
    expect(readings).toHaveLength(code === 'route-pending' ? 0 : 1);
  });

  it('for a deletion completes even if the identifier is reused immediately', async () => {
    const successor = { userId: 'alice', requestId: 'another', health: 'Healthy' };
    const requests = {
      getRequest: async (): Promise<RequestRecord> => ({
        ...accepted,
        type: 'DELETE',
        status: 'SUCCESS',
      }),
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is read
      getDeployment: async () => successor as DeploymentRecord,
    };
    const finished = await waitOn(requests, 'rollout');
    expect(finished.waited).toEqual({ outcome: 'deleted' });
  });
});
