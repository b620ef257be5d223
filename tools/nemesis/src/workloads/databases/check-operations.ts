/** Checks that every accepted operation succeeded, or failed for a valid reason. Pure. */
import { toRequestName } from '@windlass/database-model';
import type { Violation } from '../workload.ts';
import type { Disruption, Ledger } from './ledger.ts';
import type { DatabaseRow, OperationRow, Snapshot } from './snapshot.ts';

/** The effects of direct edits and operator faults can last this much longer. */
const disruptionMarginMs = 5_000;

export function checkOperations(ledger: Ledger, snapshot: Snapshot): readonly Violation[] {
  const { operations } = snapshot;
  const databases = new Map(snapshot.databases.map((row) => [row.id, row]));
  return [
    ...ledger.incidents,
    ...[...ledger.pending].map(([key, { database, type }]) => ({
      rule: 'no-response',
      subject: database,
      detail: `${type} got no response despite retries`,
      fields: { key },
    })),
    ...findLost(ledger, operations),
    ...findDuplicates(ledger, operations, databases),
    ...operations.flatMap((row) =>
      checkOutcome(ledger, snapshot, row, databases.get(row.databaseId)),
    ),
    ...findNeedlessRequests(snapshot, databases),
  ];
}

function findLost({ accepted }: Ledger, operations: readonly OperationRow[]): readonly Violation[] {
  const known = new Map(operations.map((row) => [row.id, row]));
  return accepted.flatMap((entry) => {
    const { database: subject, type, operationId } = entry;
    const found = known.get(operationId);
    // If the data was retained, a creation becomes a recreation.
    const isTakenUp = type === 'create' && found?.type === 'recreate';
    if (found?.type === type || isTakenUp) return [];
    return found === undefined
      ? [{ rule: 'lost', subject, detail: `${type} ${operationId} doesn't exist`, fields: entry }]
      : [{ rule: 'changed', subject, detail: `${type} became ${found.type}`, fields: entry }];
  });
}

/** Finds operations of users that no response has mentioned. */
function findDuplicates(
  { accepted, rejectedLate, pending }: Ledger,
  operations: readonly OperationRow[],
  databases: ReadonlyMap<string, DatabaseRow>,
): readonly Violation[] {
  const acceptedIds = new Set(accepted.map(({ operationId }) => operationId));
  const open = new Set([...pending.values()].map(({ database }) => database));
  const recreations = operations.filter(({ type }) => type === 'recreate');
  return operations.flatMap((row) => {
    const subject = databases.get(row.databaseId)?.name ?? row.databaseId;
    const isKnown = acceptedIds.has(row.id) || open.has(subject) || rejectedLate.has(row.key ?? '');
    // If a creation reuses smaller volumes, the same transaction adds an operation that grows them.
    const isFollowUp =
      row.type === 'grow' &&
      recreations.some(
        (each) => each.databaseId === row.databaseId && each.createdAtMs === row.createdAtMs,
      );
    if (row.origin !== 'user' || isKnown || isFollowUp) return [];
    const detail = `no accepted request matches this ${row.type}`;
    return [{ rule: 'duplicated', subject, detail, fields: { ...row } }];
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
    const disruptions = ledger.disruptions.filter(
      ({ resourceName }) => resourceName === database?.resourceName,
    );
    const subject = database?.name ?? row.databaseId;
    return [{ rule, subject, detail, fields: { ...row, disruptions } }];
  };
  if (!isSettled) return violation('stuck', `${type} is still ${status}: ${reason}`);
  if (status === 'done') return [];
  if (reason === '') return violation('no-reason', `${type} is ${status}, without a reason`);
  const corrects = (other: OperationRow) =>
    other.databaseId === row.databaseId &&
    (other.type === type || other.type === 'delete') &&
    other.createdAtMs > row.createdAtMs;
  const stopsIt = (other: OperationRow) =>
    other.databaseId === row.databaseId &&
    other.status !== 'done' &&
    (other.endedAtMs === endedAtMs || other.status === 'deadline') &&
    reason.includes(`depends on the ${other.type} `);
  const isExplained =
    operations.some(stopsIt) ||
    (status === 'superseded' && operations.some(corrects)) ||
    // A creation is also cancelled if the database is deleted before it exists.
    (status === 'cancelled' && (isCancelled || isCreation(row))) ||
    (status === 'deadline' && (endedAtMs ?? 0) >= deadlineMs) ||
    (status !== 'cancelled' && wasDisrupted(ledger.disruptions, row, database)) ||
    !hasExisted(operations, row);
  return isExplained
    ? []
    : violation('rejected', `${type} is ${status}, although it was valid: ${reason}`);
}

function wasDisrupted(
  disruptions: readonly Disruption[],
  { createdAtMs, endedAtMs }: OperationRow,
  database: DatabaseRow | undefined,
): boolean {
  return disruptions.some(
    ({ resourceName, fromMs, toMs }) =>
      resourceName === database?.resourceName &&
      fromMs <= (endedAtMs ?? Infinity) &&
      (toMs ?? Infinity) + disruptionMarginMs >= createdAtMs,
  );
}

/** If a creation was cancelled or has failed, other operations on the database aren't possible. */
function hasExisted(
  operations: readonly OperationRow[],
  { id, databaseId }: OperationRow,
): boolean {
  const creations = operations.filter(
    (row) => row.databaseId === databaseId && row.id < id && isCreation(row),
  );
  return creations.length === 0 || creations.at(-1)?.status === 'done';
}

export function isCreation({ type }: Pick<OperationRow, 'type'>): boolean {
  return type === 'create' || type === 'recreate';
}

function findNeedlessRequests(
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
      rule: 'duplicated',
      subject: request.resourceName,
      detail: `the request ${request.name} belongs to no operation`,
      fields: request,
    }));
}
