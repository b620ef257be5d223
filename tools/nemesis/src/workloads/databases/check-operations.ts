/** Checks that every accepted operation has ended, with a valid reason if it wasn't done. Pure. */
import { toRequestName } from '@windlass/database-model';
import type { Violation } from '../workload.ts';
import type { Ledger, Meddling } from './ledger.ts';
import type { DatabaseRow, OperationRow, Snapshot } from './snapshot.ts';

/** The effects of direct edits and operator faults can last this much longer. */
const meddlingEchoMs = 5_000;

export function checkOperations(ledger: Ledger, snapshot: Snapshot): readonly Violation[] {
  const { operations, unsentOutbox } = snapshot;
  const databases = new Map(snapshot.databases.map((row) => [row.id, row]));
  const detail = `${unsentOutbox} rows were not sent`;
  return [
    ...ledger.incidents,
    ...[...ledger.pending].map(([key, { database, type }]) => ({
      rule: 'unanswered',
      subject: database,
      detail: `${type} got no answer, although it was repeated`,
      fields: { key },
    })),
    ...lost(ledger, operations),
    ...doubled(ledger, operations, databases),
    ...operations.flatMap((row) =>
      checkOutcome(ledger, snapshot, row, databases.get(row.databaseId)),
    ),
    ...needlessRequests(snapshot, databases),
    ...(unsentOutbox === 0 ? [] : [{ rule: 'outbox', subject: 'outbox', detail, fields: {} }]),
  ];
}

function lost({ promised }: Ledger, operations: readonly OperationRow[]): readonly Violation[] {
  const known = new Map(operations.map((row) => [row.id, row]));
  return promised.flatMap((promise) => {
    const { database: subject, type, operationId } = promise;
    const found = known.get(operationId);
    // If the data was kept, a creation becomes a recreation.
    const isTakenUp = type === 'create' && found?.type === 'recreate';
    if (found?.type === type || isTakenUp) return [];
    return found === undefined
      ? [{ rule: 'lost', subject, detail: `${type} ${operationId} isn't there`, fields: promise }]
      : [{ rule: 'changed', subject, detail: `${type} became ${found.type}`, fields: promise }];
  });
}

/** Finds operations of users that no answer has mentioned. */
function doubled(
  { promised, rejectedLate, pending }: Ledger,
  operations: readonly OperationRow[],
  databases: ReadonlyMap<string, DatabaseRow>,
): readonly Violation[] {
  const acceptedIds = new Set(promised.map(({ operationId }) => operationId));
  const open = new Set([...pending.values()].map(({ database }) => database));
  return operations.flatMap((row) => {
    const subject = databases.get(row.databaseId)?.name ?? row.databaseId;
    const isKnown = acceptedIds.has(row.id) || open.has(subject) || rejectedLate.has(row.key ?? '');
    if (row.origin !== 'user' || isKnown) return [];
    const detail = `no accepted call requested this ${row.type}`;
    return [{ rule: 'doubled', subject, detail, fields: { ...row } }];
  });
}

function checkOutcome(
  ledger: Ledger,
  { operations }: Snapshot,
  row: OperationRow,
  database: DatabaseRow | undefined,
): readonly Violation[] {
  const { type, status, reason, isSettled, isCancelled, endedAtMs, deadlineMs } = row;
  const violation = (rule: string, detail: string): readonly Violation[] => {
    const meddlings = ledger.meddlings.filter(
      ({ resourceName }) => resourceName === database?.resourceName,
    );
    const subject = database?.name ?? row.databaseId;
    return [{ rule, subject, detail, fields: { ...row, meddlings } }];
  };
  if (!isSettled) return violation('stuck', `${type} is still ${status}: ${reason}`);
  if (status === 'done') return [];
  if (reason === '') return violation('no-reason', `${type} is ${status}, without a reason`);
  const isExplained =
    // A creation is also cancelled if the database is deleted before it exists.
    (status === 'cancelled' && (isCancelled || isMaker(row))) ||
    (status === 'deadline' && (endedAtMs ?? 0) >= deadlineMs) ||
    (status !== 'cancelled' && wasMeddledWith(ledger.meddlings, row, database)) ||
    !wasThere(operations, row);
  return isExplained
    ? []
    : violation('refused', `${type} is ${status}, although it was valid: ${reason}`);
}

function wasMeddledWith(
  meddlings: readonly Meddling[],
  { createdAtMs, endedAtMs }: OperationRow,
  database: DatabaseRow | undefined,
): boolean {
  return meddlings.some(
    ({ resourceName, fromMs, toMs }) =>
      resourceName === database?.resourceName &&
      fromMs <= (endedAtMs ?? Infinity) &&
      (toMs ?? Infinity) + meddlingEchoMs >= createdAtMs,
  );
}

/** If a creation was cancelled or has failed, other operations on the database aren't possible. */
function wasThere(operations: readonly OperationRow[], { id, databaseId }: OperationRow): boolean {
  const makers = operations.filter(
    (row) => row.databaseId === databaseId && row.id < id && isMaker(row),
  );
  return makers.length === 0 || makers.at(-1)?.status === 'done';
}

export function isMaker({ type }: Pick<OperationRow, 'type'>): boolean {
  return type === 'create' || type === 'recreate';
}

function needlessRequests(
  { requests, operations }: Snapshot,
  databases: ReadonlyMap<string, DatabaseRow>,
): readonly Violation[] {
  const requested = new Set(
    operations.map((row) =>
      toRequestName(databases.get(row.databaseId)?.resourceName ?? '', row.id),
    ),
  );
  return requests
    .filter(({ name }) => !requested.has(name))
    .map((request) => ({
      rule: 'doubled',
      subject: request.resourceName,
      detail: `the request ${request.name} belongs to no operation`,
      fields: request,
    }));
}
