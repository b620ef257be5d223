/** Stands in for the worker: finishes revisions and operations, and records the cluster's state. */

import { required } from '@windlass/base';
import { Operator } from '@windlass/database-model';
import type { DatabaseStore } from '@windlass/database-store';
import { readPod } from '@windlass/deployment-model';
import type { DeploymentStores, ObservedDeployment } from '@windlass/deployment-store';
import { eventually } from '@windlass/testkit';
import type { TestApi } from './test-api.ts';

const leaseDefaults = {
  workerId: 'test',
  leaseMs: 60_000,
  attemptsMax: 5,
  givenUpAfterMs: 3_600_000,
} as const;

export type RevisionResult =
  | { readonly kind: 'success' }
  | { readonly kind: 'failure'; readonly code?: string; readonly deadLetter?: boolean };

/** Leases the oldest open revision of a deployment, and finishes it. */
export async function finishOldestRevision(
  stores: DeploymentStores,
  identifier: string,
  result: RevisionResult = { kind: 'success' },
): Promise<void> {
  const leased = await stores.revisions.leaseRevision({ identifier, ...leaseDefaults });
  if (leased.kind !== 'leased') throw new Error(`${identifier}: the lease is ${leased.kind}`);
  const lease = leased.revision;
  await stores.revisions.finishRevision({
    lease,
    outcome:
      result.kind === 'success'
        ? { kind: 'success' }
        : {
            kind: 'failure',
            error: { code: result.code ?? 'refused-by-kubernetes', message: 'it did not work' },
            isDeadLetter: result.deadLetter === true,
          },
  });
}

/** Finishes the oldest operation of a database. */
export async function finishOldestOperation(
  { databases }: { readonly databases: DatabaseStore },
  resourceName: string,
  status: 'done' | 'failed' = 'done',
  operator: Operator = Operator.KubeDb,
): Promise<void> {
  const key = (await databases.findDue()).find((due) =>
    due.key.startsWith(`${resourceName}.`),
  )?.key;
  if (key === undefined) throw new Error(`${resourceName}: no operation is due`);
  const leased = await databases.leaseDatabase(key, leaseDefaults.leaseMs);
  if (leased.kind !== 'leased') throw new Error(`${resourceName}: the lease is ${leased.kind}`);
  const { database, operation } = leased.lease;
  const deleted = operation?.removesData ? 'gone' : 'deleted';
  await databases.recordAndRelease(leased.lease, {
    reading: null,
    operator,
    operation: { kind: 'settled', status, reason: '' },
    spec: { ...database.spec, ...operation?.change },
    status: operation?.type === 'delete' && status === 'done' ? deleted : database.status,
  });
}

let resourceVersion = 1_000;

/** Records that the cluster shows the newest revision of a request. */
export async function showDeployment(
  stores: DeploymentStores,
  request: { readonly id: string },
  shown: Partial<ObservedDeployment> = {},
): Promise<ObservedDeployment> {
  const record = required(
    await stores.requests.getRequest({ userId: null }, request.id),
    'the request',
  );
  resourceVersion += 1;
  const observed: ObservedDeployment = {
    identifier: record.identifier,
    namespace: record.namespace,
    uid: `uid-${record.id}`,
    resourceVersion: String(resourceVersion),
    healthVersion: String(resourceVersion),
    generation: record.revision,
    observedGeneration: record.revision,
    revision: record.revision,
    userId: record.userId,
    requestId: record.id,
    installation: null,
    image: record.spec.image,
    replicas: record.spec.replicas,
    readyReplicas: record.spec.replicas,
    updatedReplicas: record.spec.replicas,
    availableReplicas: record.spec.replicas,
    paused: false,
    health: 'Healthy',
    healthReason: 'AllReplicasReady',
    healthMessage: 'all replicas are ready',
    conditions: [],
    labels: {},
    outsideChanges: [],
    running: readPod({ spec: { containers: [{ name: 'app', image: record.spec.image }] } }, ''),
    podHash: record.spec.image,
    isSettled: true,
    createdAt: new Date('2026-01-05T10:00:00Z'),
    ...shown,
  };
  await stores.observed.recordObserved(observed);
  return observed;
}

/** Records that the object was deleted. */
export async function hideDeployment(
  stores: DeploymentStores,
  namespace: string,
  identifier: string,
): Promise<void> {
  resourceVersion += 1;
  await stores.observed.recordAbsent(namespace, identifier, String(resourceVersion));
}

/** Confirms each preview that is opened or renewed, until the work has ended. */
export async function confirmPreviewsDuring<Value>(
  api: TestApi,
  work: Promise<Value>,
): Promise<Value> {
  let isDone = false;
  const confirming = eventually(async () => {
    for (const row of await api.previews.listPreviews())
      if (row.id !== null && !row.isConfirmed)
        await api.previews.confirmPreview(row, row.expiresAt);
    return isDone;
  });
  const working = work.finally(() => {
    isDone = true;
  });
  return (await Promise.all([working, confirming]))[0];
}
