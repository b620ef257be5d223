/** Helpers that request databases and operations like the API does, and wait for them. */

import { required } from '@windlass/base';
import {
  type DatabaseSpec,
  defaultSpec,
  type OperationType,
  type SpecChange,
  toResourceKey,
  toResourceName,
} from '@windlass/database-model';
import {
  type DatabaseOperation,
  type DatabaseRecord,
  enqueueOperation,
  lockDatabase,
  readQueue,
  updateByPut,
} from '@windlass/database-store';
import { createWorkQueues } from '@windlass/nats';
import type { Scope } from '@windlass/team-model';
import { eventually } from '@windlass/testkit';
import type { WorkerFixture } from './worker-fixture.ts';

const alice = { userId: 'alice', role: 'user', remoteAddress: null } as const;
const scope = { userId: 'alice' } as const;
/** On an overloaded machine, an operation takes ten times as long. */
const longWait = { deadlineMs: 90_000 };

const usual: DatabaseSpec = { ...defaultSpec, storage: '1Gi' };
const accepting = {
  scope: { userId: null },
  actor: alice,
  key: null,
  payloadHash: 'a'.repeat(64),
  quota: { databasesMax: 0, storageBytesMax: 0 },
  deadlineMs: 80_000,
  traceparent: null,
};

export type DatabaseFixture = {
  readonly scope: Scope;
  /** Requests a database, and wakes a worker. */
  readonly create: (name: string, spec?: Partial<DatabaseSpec>) => Promise<DatabaseRecord>;
  /** Requests a database, and waits until it is healthy. */
  readonly healthy: (name: string, spec?: Partial<DatabaseSpec>) => Promise<DatabaseRecord>;
  readonly start: (
    target: string,
    type: OperationType,
    change?: SpecChange,
    more?: { readonly removesData?: boolean; readonly deadlineMs?: number },
  ) => Promise<DatabaseOperation>;
  readonly finished: (operation: Pick<DatabaseOperation, 'id'>) => Promise<DatabaseOperation>;
  readonly lastOperation: (database: DatabaseRecord) => Promise<DatabaseOperation>;
};

export function databaseFixture(fixture: WorkerFixture): DatabaseFixture {
  const { databases, bus, prefix, namespace } = fixture;
  const wake = ({ resourceName: name }: DatabaseRecord) =>
    createWorkQueues(bus, prefix).databases.wake({
      key: toResourceKey({ name, namespace }),
      namespace,
    });
  const createAgain = (kept: DatabaseRecord) =>
    databases.transaction(async (tx) => {
      const plan = {
        spec: { ...kept.spec, halted: false },
        operations: [{ type: 'recreate', change: {} }],
      } as const;
      return updateByPut(
        tx,
        { ...accepting, openOperationsMax: 10 },
        await readQueue(tx, kept),
        plan,
      );
    });
  const create: DatabaseFixture['create'] = async (name, spec = {}) => {
    const kept = await databases.getDatabase(scope, name);
    const outcome = kept
      ? await createAgain(kept)
      : await databases.createDatabase({
          ...accepting,
          name,
          namespace,
          resourceName: toResourceName(name, 'abc12'),
          engine: 'postgres',
          operator: null,
          spec: { ...usual, ...spec },
          deletionProtection: false,
        });
    if (outcome.kind !== 'accepted') throw new Error(outcome.kind);
    await wake(outcome.database);
    return outcome.database;
  };
  const finished: DatabaseFixture['finished'] = ({ id }) =>
    eventually(async () => {
      const operation = await databases.getOperation(scope, id);
      if (operation === null || operation.endedAt === null) {
        throw new Error(`still ${operation?.status}, ${operation?.step}: ${operation?.reason}`);
      }
      return operation;
    }, longWait);
  const lastOperation: DatabaseFixture['lastOperation'] = async ({ id }) => {
    const { items } = await databases.listOperations(scope, id, {}, { limit: 1, after: null });
    const [operation] = items;
    if (operation === undefined) throw new Error('no operation');
    return operation;
  };
  return {
    scope,
    create,
    finished,
    lastOperation,
    healthy: async (name, spec) => {
      const database = await create(name, spec);
      const { status, reason } = await finished(await lastOperation(database));
      if (status !== 'done') throw new Error(`${name}: ${status} ${reason}`);
      return database;
    },
    start: async (target, type, change = {}, { removesData = false, deadlineMs } = {}) => {
      const limits = { deadlineMs: deadlineMs ?? accepting.deadlineMs, openOperationsMax: 10 };
      const outcome = await databases.transaction(async (tx) => {
        const queue = await readQueue(tx, required(await lockDatabase(tx, scope, target), target));
        return enqueueOperation(tx, { ...accepting, ...limits }, queue, {
          type,
          change,
          removesData,
        });
      });
      if (outcome.kind !== 'accepted') throw new Error(outcome.kind);
      await wake(outcome.database);
      return outcome.operation;
    },
  };
}
