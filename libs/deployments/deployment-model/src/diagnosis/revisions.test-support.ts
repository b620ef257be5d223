import type { ReleaseCommandRecord } from '../release/index.ts';
import type { DeploymentDetails, Observed, Revision } from './types.ts';

export const nowMs = Date.parse('2026-12-26T03:12:00Z');
export const ago = (minutes: number) => new Date(nowMs - minutes * 60_000);

export const good = { image: 'shop/co:1.9.2', replicas: 3 };
export const bad = { ...good, image: 'shop/co:1.9.3' };
export const revision = (number: number, minutes: number, fields: Partial<Revision>): Revision => ({
  revision: number,
  operation: 'UPDATE',
  status: 'SUCCESS',
  createdBy: 'alice',
  createdAt: ago(minutes),
  spec: bad,
  previousSpec: good,
  healthy: false,
  wasHealthy: fields.healthy ?? false,
  degraded: null,
  restartCause: null,
  error: null,
  release: null,
  restoredRevision: null,
  ...fields,
});
export const worked = revision(40, 9_000, { spec: good, previousSpec: null, healthy: true });
export const broke = revision(41, 15, {});

/** A revision with its own image and release. */
export const released = (
  number: number,
  record: Partial<ReleaseCommandRecord> = {},
  fields: Partial<Revision> = {},
) =>
  revision(number, 15, {
    spec: { ...good, image: `shop:${number}` },
    status: record.status === 'failed' ? 'FAILURE' : 'SUCCESS',
    release: {
      job: `web-release-${number}`,
      startedAt: ago(15).toISOString(),
      databases: ['orders.shop'],
      uid: 'uid',
      status: 'succeeded',
      exitCode: 0,
      reason: null,
      schemaVersion: null,
      ...record,
    },
    ...fields,
  });
export const exited = {
  status: 'failed',
  exitCode: 3,
  reason: 'Error',
  message: 'exited with code 3',
} as const;
export const at = (number: number, schemaVersion: string) => released(number, { schemaVersion });
export const back = (number: number, to: number) =>
  revision(number, 5, { operation: 'ROLLBACK', spec: released(to).spec, restoredRevision: to });

/** By default, a deployment whose new pods crash. */
export const createDetails = (
  revisions: readonly Revision[],
  observed: Partial<Observed> = {},
  request: Partial<DeploymentDetails['request']> = {},
): DeploymentDetails => ({
  request: {
    identifier: 'web',
    namespace: 'shop',
    userId: 'alice',
    type: 'UPDATE',
    status: 'SUCCESS',
    deadLettered: false,
    error: null,
    createdAt: ago(9_000),
    updatedAt: ago(15),
    ...request,
  },
  deployment: {
    health: 'Degraded',
    healthSince: ago(14),
    downSince: null,
    rolloutSince: observed.downSince ?? ago(15),
    healthReason: 'CrashLoopBackOff',
    healthMessage: 'Pod web-7f9: container app keeps exiting',
    revision: 41,
    replicas: 3,
    readyReplicas: 3,
    unreadSince: null,
    outsideChanges: [],
    jobs: [],
    ...observed,
  },
  revisions,
  deadLetter: null,
  adopted: null,
  exitCode: 1,
  pods: null,
});
