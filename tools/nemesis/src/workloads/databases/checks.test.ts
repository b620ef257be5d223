import { type DatabaseSpec, defaultSpec } from '@windlass/database-model';
import { describe, expect, it } from 'vitest';
import type { Violation } from '../workload.ts';
import { checkDatabases } from './check-databases.ts';
import { checkOperations } from './check-operations.ts';
import { createConcurrencyCheck } from './concurrency.ts';
import { createLedger, type Ledger } from './ledger.ts';
import type { DatabaseRow, OperationRow, Snapshot } from './snapshot.ts';

const name = 'orders';
const resourceName = 'orders-x7k2p';
const spec: DatabaseSpec = { ...defaultSpec, version: '17.2', replicas: 3 };
const database: DatabaseRow = {
  id: 'database-1',
  name,
  resourceName,
  status: 'present',
  spec,
  health: 'healthy',
};
const creation: OperationRow = {
  id: '00000000-0000-7000-8000-000000000001',
  key: 'key-1',
  databaseId: database.id,
  type: 'create',
  change: {},
  removesData: false,
  origin: 'user',
  status: 'done',
  reason: '',
  isSettled: true,
  isCancelled: false,
  createdAtMs: 1_000_000,
  endedAtMs: 1_002_000,
  deadlineMs: 1_060_000,
};
const scaling: OperationRow = {
  ...creation,
  id: '00000000-0000-7000-8000-000000000002',
  type: 'scale',
  change: { replicas: 3 },
};
const deletion: OperationRow = {
  ...creation,
  id: '00000000-0000-7000-8000-000000000003',
  type: 'delete',
};
const request = {
  name: `${resourceName}-000000000002`,
  uid: 'uid-1',
  resourceName,
  isOpen: false,
};

/** A database that was created and scaled as requested. */
function valid(): { ledger: Ledger; snapshot: Snapshot } {
  const ledger = createLedger();
  for (const { id: operationId, type } of [creation, scaling]) {
    ledger.accepted.push({ database: name, key: operationId, type, operationId });
  }
  const snapshot: Snapshot = {
    databases: [database],
    operations: [creation, scaling],
    cluster: [{ resourceName, health: 'healthy', spec }],
    requests: [request],
    volumes: new Set([resourceName]),
    credentials: new Set([resourceName]),
  };
  return { ledger, snapshot };
}

function listRules(violations: readonly Violation[]): readonly string[] {
  return violations.map(({ rule }) => rule);
}

function operationsBrokenBy(
  change: Partial<Snapshot>,
  disrupt?: (ledger: Ledger) => void,
): readonly string[] {
  const { ledger, snapshot } = valid();
  disrupt?.(ledger);
  return listRules(checkOperations(ledger, { ...snapshot, ...change }));
}

function databasesBrokenBy(change: Partial<Snapshot>): readonly string[] {
  return listRules(checkDatabases({ ...valid().snapshot, ...change }));
}

describe('the checks of the databases workload', () => {
  it('find nothing if everything is as requested', () => {
    expect(operationsBrokenBy({})).toEqual([]);
    expect(databasesBrokenBy({})).toEqual([]);
  });

  it('find an operation that is lost, changed or without a response', () => {
    expect(operationsBrokenBy({ operations: [scaling] })).toEqual(['lost']);
    const changed = [creation, { ...scaling, type: 'restart' as const }];
    expect(operationsBrokenBy({ operations: changed })).toEqual(['changed']);
    const forget = ({ pending }: Ledger) =>
      void pending.set('key-9', { database: name, type: 'restart' });
    expect(operationsBrokenBy({}, forget)).toEqual(['no-response']);
  });

  it('find an operation and an OpsRequest that were never requested', () => {
    const again = { ...scaling, id: deletion.id };
    expect(operationsBrokenBy({ operations: [creation, scaling, again] })).toEqual(['duplicated']);
    const repair = { ...again, origin: 'drift' };
    expect(operationsBrokenBy({ operations: [creation, scaling, repair] })).toEqual([]);
    const rejectLate = (ledger: Ledger) => ledger.rejectedLate.add('key-2');
    const late = { ...again, key: 'key-2' };
    expect(operationsBrokenBy({ operations: [creation, scaling, late] }, rejectLate)).toEqual([]);
    const other = { ...request, name: `${resourceName}-0000000000ff` };
    expect(operationsBrokenBy({ requests: [request, other] })).toEqual(['duplicated']);
  });

  it('accept a growth only if it was added together with a recreation', () => {
    const recreation = { ...creation, type: 'recreate' } as const;
    const growth = { ...recreation, id: deletion.id, type: 'grow', key: null } as const;
    expect(operationsBrokenBy({ operations: [recreation, scaling, growth] })).toEqual([]);
    const later = { ...growth, createdAtMs: growth.createdAtMs + 1 };
    expect(operationsBrokenBy({ operations: [recreation, scaling, later] })).toEqual([
      'duplicated',
    ]);
  });

  it('find unfinished operations', () => {
    const open = { ...scaling, status: 'running', isSettled: false, endedAtMs: null };
    expect(operationsBrokenBy({ operations: [creation, open] })).toEqual(['stuck']);
  });

  it('find failures without a reason or a valid cause', () => {
    const checkOutcome = (outcome: Partial<OperationRow>, disrupt?: (ledger: Ledger) => void) =>
      operationsBrokenBy({ operations: [creation, { ...scaling, ...outcome }] }, disrupt);
    const failed = { status: 'failed', reason: 'The operator failed.' };
    expect(checkOutcome({ ...failed, reason: '' })).toEqual(['no-reason']);
    expect(checkOutcome(failed)).toEqual(['rejected']);
    const disrupt =
      (fromMs: number, whose = resourceName) =>
      ({ disruptions }: Ledger) =>
        void disruptions.push({ resourceName: whose, what: 'failed', fromMs, toMs: fromMs });
    expect(checkOutcome(failed, disrupt(creation.createdAtMs))).toEqual([]);
    expect(checkOutcome(failed, disrupt(creation.deadlineMs))).toEqual(['rejected']);
    expect(checkOutcome(failed, disrupt(creation.createdAtMs, 'other'))).toEqual(['rejected']);
    const cancelled = {
      status: 'cancelled',
      reason: 'The operation was cancelled before it started.',
    };
    expect(checkOutcome(cancelled)).toEqual(['rejected']);
    expect(checkOutcome({ ...cancelled, isCancelled: true })).toEqual([]);
    const late = { status: 'deadline', reason: 'The deadline passed.' };
    expect(checkOutcome(late)).toEqual(['rejected']);
    expect(checkOutcome({ ...late, endedAtMs: creation.deadlineMs })).toEqual([]);
  });

  it('find a row that differs from its resource', () => {
    const shows = (change: object) =>
      databasesBrokenBy({ cluster: [{ resourceName, health: 'healthy', spec, ...change }] });
    expect(shows({ spec: { ...spec, memory: '1024Mi' } })).toEqual([]);
    expect(shows({ spec: { ...spec, replicas: 1 } })).toEqual(['differs']);
    expect(shows({ health: 'degraded' })).toEqual(['health']);
  });

  it('find a change that succeeded but was lost', () => {
    const again = { ...scaling, id: deletion.id, change: { replicas: 5 } };
    expect(databasesBrokenBy({ operations: [creation, scaling, again] })).toEqual(['forgotten']);
  });

  it('find a row without a resource, unless its creation failed', () => {
    expect(databasesBrokenBy({ cluster: [] })).toEqual(['absent']);
    const missing = { cluster: [], databases: [{ ...database, health: 'missing' }] };
    expect(databasesBrokenBy(missing)).toEqual(['absent']);
    const operations = [{ ...creation, status: 'failed' }];
    expect(databasesBrokenBy({ ...missing, operations })).toEqual([]);
  });

  it('find a resource without a row, and one that should be gone', () => {
    expect(databasesBrokenBy({ databases: [] })).toEqual(['orphan']);
    const databases = [{ ...database, status: 'deleted' }];
    const operations = [creation, deletion];
    expect(databasesBrokenBy({ databases, operations })).toEqual(['not-deleted']);
    expect(databasesBrokenBy({ databases, operations, cluster: [] })).toEqual([]);
    expect(databasesBrokenBy({ databases, cluster: [] })).toEqual(['wrongly-deleted']);
  });

  it('find lost data and leftover data', () => {
    const nothing: ReadonlySet<string> = new Set();
    const empty = { volumes: nothing, credentials: nothing };
    expect(databasesBrokenBy(empty)).toEqual(['data-lost']);
    expect(databasesBrokenBy({ credentials: nothing })).toEqual(['data-lost']);
    const deleted = (status: string, removesData: boolean) => ({
      databases: [{ ...database, status }],
      operations: [creation, { ...deletion, removesData }],
      cluster: [],
    });
    expect(databasesBrokenBy({ ...deleted('deleted', false), ...empty })).toEqual(['data-lost']);
    expect(databasesBrokenBy({ ...deleted('gone', true), ...empty })).toEqual([]);
    expect(databasesBrokenBy(deleted('gone', true))).toEqual(['data-left']);
    expect(databasesBrokenBy({ ...deleted('deleted', true), ...empty })).toEqual(['data-gone']);
  });
});

describe('the check for parallel operations', () => {
  const setUp = () => {
    const violations: Violation[] = [];
    const check = createConcurrencyCheck((violation) => violations.push(violation));
    return { check, rules: () => listRules(violations) };
  };

  it('finds concurrent operations or repairs, and reports them once', () => {
    const { check, rules } = setUp();
    check.operations([{ database: name, running: 1, repairs: 1 }]);
    expect(rules()).toEqual([]);
    const crowd = [{ database: name, running: 2, repairs: 2 }];
    check.operations(crowd);
    check.operations(crowd);
    expect(rules()).toEqual(['two-running', 'two-repairs']);
  });

  it('finds two open requests of one database, and one that was made twice', () => {
    const { check, rules } = setUp();
    const other = { ...request, name: `${resourceName}-000000000003`, isOpen: true };
    check.requests([request, other]);
    expect(rules()).toEqual([]);
    check.requests([{ ...request, isOpen: true }, other]);
    expect(rules()).toEqual(['two-running']);
    check.requests([{ ...request, uid: 'uid-2' }]);
    expect(rules()).toEqual(['two-running', 'done-twice']);
  });
});
