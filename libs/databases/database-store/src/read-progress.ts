/** Reads several databases with some of their operations, for the progress of a file. */
import type { Postgres } from '@windlass/postgres';
import type { DatabaseWithOperations } from './contract.ts';
import {
  type DatabaseRow,
  databaseColumns,
  type OperationRow,
  operationColumns,
  toDatabaseRecord,
  toOperationRecord,
} from './records.ts';

type Wanted = { readonly id: string; readonly operations: readonly { readonly id: string }[] };

/** By the database's ID, with the oldest operation first. It ignores scopes. */
export async function readProgress(
  { prisma }: Postgres,
  wanted: readonly Wanted[],
): Promise<ReadonlyMap<string, DatabaseWithOperations>> {
  if (wanted.length === 0) return new Map();
  const operationIds = wanted.flatMap(({ operations }) => operations.map(({ id }) => id));
  // The databases come second, so that their health is at least as new as their operations.
  const operationRows = await prisma.$queryRaw<OperationRow[]>`
    SELECT ${operationColumns} FROM database_operations o JOIN databases d ON d.id = o.database_id
     WHERE o.id = ANY(${operationIds}::uuid[]) ORDER BY o.id`;
  const rows = await prisma.$queryRaw<DatabaseRow[]>`
    SELECT ${databaseColumns} FROM databases d WHERE d.id = ANY(${wanted.map(({ id }) => id)}::uuid[])`;
  const byDatabase = Map.groupBy(operationRows.map(toOperationRecord), (each) => each.databaseId);
  return new Map(
    rows.map((row) => {
      const operations = byDatabase.get(row.id) ?? [];
      return [row.id, { database: toDatabaseRecord(row), operations }];
    }),
  );
}
