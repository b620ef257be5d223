/** For the integration tests here: a store with its own database, and functions to fill it. */

import { newUuid, required } from '@windlass/base';
import {
  type DeploymentSpec,
  operationChange,
  readPod,
  type SpecChange,
} from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { alice, openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import type { Actor, Scope } from '@windlass/team-model';
import { createJournal, type Journal } from '@windlass/team-store';
import { expect } from 'vitest';
import { addReplay, lockDeadLetter } from '../dead-letters/replay-dead-letter.ts';
import type { ObservedDeployment } from '../observed/observed.ts';
import { addRevision, checkRequestState, findRetry } from '../requests/change-request.ts';
import { findRollbackSpec } from '../requests/find-rollback-spec.ts';
import { lockRequest } from '../requests/locked-request.ts';
import type {
  AcceptInput,
  ChangeInput,
  RequestRecord,
  RequestTarget,
} from '../requests/requests.ts';
import type { LeasedRevision, LeaseInput } from '../revisions/revisions.ts';
import { createDeploymentStores } from '../stores.ts';

const noQuota = { deploymentsMax: 0, replicasMax: 0 } as const;

export type TestChange = ChangeInput & {
  readonly target: RequestTarget;
  /** For a rollback. `plan` then gets the spec to restore, instead of the current one. */
  readonly rollbackTo?: number | null;
  readonly plan: (spec: DeploymentSpec) => SpecChange;
};

/** All four stores in one object, and the API's transactions without its checks. */
export function allStores(postgres: Postgres) {
  const { requests, revisions, observed, deadLetters } = createDeploymentStores(postgres);
  const changeRequest = ({ target, rollbackTo, plan, ...input }: TestChange) =>
    requests.transaction(async (tx) => {
      const locked = await lockRequest(tx, input.scope, target);
      if (locked === null) return { kind: 'not-found' } as const;
      const early = (await findRetry(tx, locked, input)) ?? checkRequestState(locked, input);
      if (early !== null) return early;
      const { current } = locked;
      const base =
        rollbackTo === undefined ? current : await findRollbackSpec(tx, current, rollbackTo);
      if (base === null || typeof base === 'string') return { kind: 'no-rollback-target' } as const;
      return addRevision(tx, locked, input, plan(base.spec));
    });
  const replayDeadLetter = (scope: Scope, id: string, actor: Actor) =>
    requests.transaction(async (tx) => {
      const replay = await lockDeadLetter(tx, scope, id);
      return replay.kind === 'replayable' ? addReplay(tx, replay, actor) : replay;
    });
  const stores = { ...requests, ...revisions, ...observed, ...deadLetters };
  return { ...stores, changeRequest, replayDeadLetter };
}
export type AllStores = ReturnType<typeof allStores>;

export type TestStore = TestDatabase & {
  readonly store: AllStores;
  readonly journal: Journal;
  /** Simulates another process: its own pool and batches on the same database. */
  readonly another: () => Promise<AllStores>;
};

/** The item at this index, wrapping around. Distributes work among a few items. */
export function nth<Item>(items: readonly Item[], index: number): Item {
  return required(items[index % items.length], 'item');
}

/** Its `close` also fails if the usage of a user was miscounted, or an event has no namespace. */
export async function openTestStore(): Promise<TestStore> {
  const database = await openTestDatabase();
  return {
    ...database,
    store: allStores(database.postgres),
    journal: createJournal(database.postgres),
    another: async () => allStores(await database.connectAgain()),
    close: async () => {
      const miscounted = await database.rows(usageDifferences);
      const unplaced = await database.rows('SELECT type FROM activity WHERE namespace IS NULL');
      await database.close();
      expect({ miscounted, unplaced }).toEqual({ miscounted: [], unplaced: [] });
    },
  };
}

/** Users whose recorded usage doesn't match their identifiers. */
const usageDifferences = `
SELECT u.id, u.deployments, u.replicas, count(x.identifier) AS held, sum(x.replicas) AS held_replicas
  FROM users u
  LEFT JOIN identifiers x ON x.quota_holder = u.id AND x.released_at IS NULL AND x.counted
 GROUP BY u.id
HAVING (u.deployments, u.replicas) <> (count(x.identifier), coalesce(sum(x.replicas), 0))`;

export function accepting(identifier: string, more: Partial<AcceptInput> = {}): AcceptInput {
  return {
    id: newUuid(),
    idempotencyKey: `request-${identifier}`,
    scope: { userId: (more.actor ?? alice).userId },
    actor: alice,
    payloadHash: 'a'.repeat(64),
    identifier,
    namespace: 'default',
    spec: { image: 'nginx:1.27', replicas: 1 },
    quota: noQuota,
    traceparent: null,
    ...more,
  };
}

export function changing(identifier: string, more: Partial<TestChange> = {}): TestChange {
  return {
    target: { identifier },
    scope: { userId: 'alice' },
    actor: alice,
    key: null,
    payloadHash: 'b'.repeat(64),
    operation: 'UPDATE',
    isDryRun: false,
    quota: noQuota,
    openRevisionsMax: 10,
    traceparent: null,
    plan: (spec) => ({ spec, patch: {} }),
    ...more,
  };
}

export function scaling(identifier: string, replicas: number, more: Partial<TestChange> = {}) {
  return changing(identifier, {
    operation: 'SCALE',
    plan: (spec) => operationChange('SCALE', spec, { replicas }),
    ...more,
  });
}

/** The same change as a PATCH. */
export function updating(identifier: string, patch: object, more: Partial<TestChange> = {}) {
  return changing(identifier, {
    plan: (spec) => ({ spec: { ...spec, ...patch }, patch }),
    ...more,
  });
}

export async function accept(
  store: AllStores,
  identifier: string,
  more: Partial<AcceptInput> = {},
): Promise<RequestRecord> {
  const outcome = await store.acceptRequest(accepting(identifier, more));
  if (outcome.kind !== 'accepted') throw new Error(`not accepted: ${JSON.stringify(outcome)}`);
  return outcome.request;
}

export async function change(store: AllStores, input: TestChange): Promise<RequestRecord> {
  const outcome = await store.changeRequest(input);
  if (outcome.kind !== 'accepted') throw new Error(`not accepted: ${JSON.stringify(outcome)}`);
  return outcome.request;
}

export function leasing(identifier: string, workerId = 'worker') {
  return { identifier, workerId, leaseMs: 30_000, attemptsMax: 3, givenUpAfterMs: 3_600_000 };
}

export async function lease(
  store: AllStores,
  identifier: string,
  more: Partial<LeaseInput> = {},
): Promise<LeasedRevision> {
  const outcome = await store.leaseRevision({ ...leasing(identifier), ...more });
  if (outcome.kind !== 'leased') throw new Error(`not leased: ${JSON.stringify(outcome)}`);
  return outcome.revision;
}

export const broken = { code: 'forbidden', message: 'no' } as const;

/** Leases and finishes the oldest open revision. */
export async function finish(
  store: AllStores,
  identifier: string,
  how: 'success' | 'failure' | 'dead' = 'success',
): Promise<void> {
  const revision = await lease(store, identifier);
  const finished = await store.finishRevision({
    lease: revision,
    outcome:
      how === 'success'
        ? { kind: 'success' }
        : { kind: 'failure', error: broken, isDeadLetter: how === 'dead' },
  });
  expect(finished.kind).toBe('finished');
}

export function observing(
  identifier: string,
  resourceVersion: number | string,
  more: Partial<ObservedDeployment> = {},
): ObservedDeployment {
  return {
    identifier,
    namespace: 'default',
    uid: 'uid-1',
    resourceVersion: String(resourceVersion),
    healthVersion: String(resourceVersion),
    generation: 1,
    observedGeneration: 1,
    revision: 1,
    userId: 'alice',
    requestId: `request-${identifier}`,
    installation: null,
    image: 'nginx:1.27',
    replicas: 1,
    readyReplicas: 0,
    updatedReplicas: 0,
    availableReplicas: 0,
    paused: false,
    health: 'Progressing',
    healthReason: 'Starting',
    healthMessage: '',
    conditions: [],
    labels: {},
    outsideChanges: [],
    running: readPod({ spec: { containers: [{ name: 'app', image: 'nginx:1.27' }] } }, ''),
    podHash: 'nginx:1.27',
    isSettled: false,
    createdAt: new Date('2026-01-01T00:00:00Z'),
    ...more,
  };
}

/** Does the same as the worker when the cluster keeps showing the older revision. */
export async function reopen(
  store: AllStores,
  namespace: string,
  identifier: string,
  observedRevision: number,
): Promise<boolean> {
  const observed = { namespace, identifier, revision: observedRevision, installation: null };
  const comparison = await store.compareRevision({ ...observed, requestId: '' });
  return (
    comparison.kind === 'older' &&
    store.reopenRevision(identifier, comparison.finishedRevision, observedRevision)
  );
}
