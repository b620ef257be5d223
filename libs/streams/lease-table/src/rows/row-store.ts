/** Reads and writes single rows, and scans tables. All tables of this library use it. */
import {
  DeleteItemCommand,
  GetItemCommand,
  ScanCommand,
  type ScanOutput,
  UpdateItemCommand,
} from '@aws-sdk/client-dynamodb';
import { WindlassError } from '@windlass/errors';
import type { Dynamodb } from '../client/dynamodb.ts';
import type { DynamodbFailure, DynamodbRow } from '../client/failures.ts';
import { pagesMax } from '../client/limits.ts';
import {
  type Condition,
  conditionRequest,
  isDoneBy,
  type RowAddress,
  type RowUpdate,
  updateRequest,
} from './row-update.ts';

export type ReadRow = { readonly kind: 'read'; readonly row: DynamodbRow | null } | DynamodbFailure;

/** A conflict contains the current row. null: the row doesn't exist. */
type RowConflict = {
  readonly kind: 'conflict';
  readonly row: DynamodbRow | null;
  /** An earlier attempt timed out. It may have succeeded, followed by another writer's change. */
  readonly mayHaveHappened?: true;
};

/** Like `RowConflict`, with the decoded row. */
export type Conflict<Value> = Omit<RowConflict, 'row'> & { readonly current: Value | null };

export type WrittenRow =
  { readonly kind: 'done'; readonly row: DynamodbRow } | RowConflict | DynamodbFailure;

/** The result of a write, with the decoded row. */
export type Written<Value> =
  { readonly kind: 'done'; readonly value: Value } | Conflict<Value> | DynamodbFailure;

export type Deleted<Value> = { readonly kind: 'done' } | Conflict<Value> | DynamodbFailure;

export type DeletedRow = { readonly kind: 'done' } | RowConflict | DynamodbFailure;

export type ScannedRows =
  { readonly kind: 'read'; readonly rows: readonly DynamodbRow[] } | DynamodbFailure;

/** Consistent: includes all writes that were acknowledged before. */
export async function readRow(
  dynamodb: Dynamodb,
  operation: string,
  { tableName, keyName, key }: RowAddress,
): Promise<ReadRow> {
  const command = new GetItemCommand({
    TableName: tableName,
    Key: { [keyName]: { S: key } },
    ConsistentRead: true,
    ReturnConsumedCapacity: 'TOTAL',
  });
  const result = await dynamodb.call({ operation, tableName, access: 'read' }, (abortSignal) =>
    dynamodb.client.send(command, { abortSignal }),
  );
  if (result.kind === 'done') return { kind: 'read', row: result.output.Item ?? null };
  return assertNoConflict(result);
}

/** Changes the row if the conditions are true. */
export async function updateRow(
  dynamodb: Dynamodb,
  operation: string,
  address: RowAddress,
  update: RowUpdate,
): Promise<WrittenRow> {
  const command = new UpdateItemCommand({
    ...updateRequest(address, update),
    ReturnValues: 'ALL_NEW',
    ReturnValuesOnConditionCheckFailure: 'ALL_OLD',
    ReturnConsumedCapacity: 'TOTAL',
  });
  const result = await dynamodb.call(
    { operation, tableName: address.tableName, access: 'write' },
    (abortSignal) => dynamodb.client.send(command, { abortSignal }),
  );
  if (result.kind === 'done') {
    const row = result.output.Attributes;
    if (row) return { kind: 'done', row };
    const read = await readRow(dynamodb, `${operation}-result`, address);
    return read.kind === 'read' ? inferOutcome(update, read.row) : read;
  }
  if (result.kind !== 'condition-failed') return assertNoConflict(result);
  const current = await getCurrentRow(dynamodb, operation, address, result.item);
  if (current.kind !== 'read') return current;
  const { row } = current;
  return result.mayHaveHappened ? inferOutcome(update, row) : { kind: 'conflict', row };
}

/** For an update whose response was lost or had no row. Another writer may have changed it since. */
function inferOutcome(update: RowUpdate, row: DynamodbRow | null): WrittenRow {
  const isOwn = row !== null && isDoneBy(update, row);
  return isOwn ? { kind: 'done', row } : { kind: 'conflict', row, mayHaveHappened: true };
}

/** Deletes the row if the conditions are true. */
export async function deleteRow(
  dynamodb: Dynamodb,
  operation: string,
  address: RowAddress,
  when: readonly Condition[],
): Promise<DeletedRow> {
  const command = new DeleteItemCommand({
    TableName: address.tableName,
    Key: { [address.keyName]: { S: address.key } },
    ...conditionRequest(when),
    ReturnValuesOnConditionCheckFailure: 'ALL_OLD',
    ReturnConsumedCapacity: 'TOTAL',
  });
  const result = await dynamodb.call(
    { operation, tableName: address.tableName, access: 'write' },
    (abortSignal) => dynamodb.client.send(command, { abortSignal }),
  );
  if (result.kind === 'done') return { kind: 'done' };
  if (result.kind !== 'condition-failed') return assertNoConflict(result);
  const current = await getCurrentRow(dynamodb, operation, address, result.item);
  if (current.kind !== 'read') return current;
  return current.row === null && result.mayHaveHappened
    ? { kind: 'done' }
    : { kind: 'conflict', row: current.row };
}

/** Reads all rows, sorted by key. Each page includes all writes acknowledged before it. */
export async function scanRows(
  dynamodb: Dynamodb,
  operation: string,
  { keyName, tableName }: Omit<RowAddress, 'key'>,
): Promise<ScannedRows> {
  const rows: DynamodbRow[] = [];
  let start: DynamodbRow | undefined;
  for (let page = 0; page < pagesMax; page += 1) {
    const command = new ScanCommand({
      TableName: tableName,
      ConsistentRead: true,
      ReturnConsumedCapacity: 'TOTAL',
      ExclusiveStartKey: start,
    });
    const result = await dynamodb.call({ operation, tableName, access: 'read' }, (abortSignal) =>
      dynamodb.client.send(command, { abortSignal }),
    );
    if (result.kind !== 'done') return assertNoConflict(result);
    rows.push(...getItems(result.output, tableName));
    start = result.output.LastEvaluatedKey;
    const isLastPage = Object.keys(start ?? {}).length === 0;
    if (isLastPage) {
      const getKey = (row: DynamodbRow) => row[keyName]?.S ?? '';
      return { kind: 'read', rows: rows.toSorted((a, b) => (getKey(a) < getKey(b) ? -1 : 1)) };
    }
  }
  throw new WindlassError('internal', `the table ${tableName} has more than ${pagesMax} pages`);
}

/** A missing list only counts as empty if the count confirms it. Otherwise, leases would look deleted. */
function getItems({ Count, Items }: ScanOutput, tableName: string): readonly DynamodbRow[] {
  if (Array.isArray(Items)) return Items;
  if (Count === 0) return [];
  throw new WindlassError('unavailable', `DynamoDB returned a scan of ${tableName} without Items`);
}

async function getCurrentRow(
  dynamodb: Dynamodb,
  operation: string,
  address: RowAddress,
  item: DynamodbRow | null,
): Promise<ReadRow> {
  if (item !== null) return { kind: 'read', row: item };
  // dynalite doesn't return the row, and neither does DynamoDB if the row doesn't exist.
  return readRow(dynamodb, `${operation}-conflict`, address);
}

type Unexpected = { readonly kind: 'condition-failed' } | { readonly kind: 'table-busy' };

function assertNoConflict(result: Unexpected | DynamodbFailure): DynamodbFailure {
  if (result.kind === 'condition-failed' || result.kind === 'table-busy') {
    throw new WindlassError('internal', `DynamoDB returned an unexpected result (${result.kind})`);
  }
  return result;
}

/** @param decode may throw if the row can't be read */
export function decodeWritten<Value>(
  result: WrittenRow,
  decode: (row: DynamodbRow) => Value,
): Written<Value> {
  if (result.kind === 'done') return { kind: 'done', value: decode(result.row) };
  return result.kind === 'conflict' ? decodeConflict(result, decode) : result;
}

export function decodeConflict<Value>(
  { row, ...conflict }: RowConflict,
  decode: (row: DynamodbRow) => Value,
): Conflict<Value> {
  return { ...conflict, current: row === null ? null : decode(row) };
}
