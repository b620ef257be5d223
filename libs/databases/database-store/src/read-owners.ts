/**
 * Reads who owns a database. Each new deployment needs this, so concurrent calls share a statement.
 */
import type { Postgres } from '@windlass/postgres';
import {
  createStatementBatcher,
  type RawQueryable,
  withErrorConversion,
} from '@windlass/postgres/sql';
import type { DatabaseRecord, DatabaseStore, ResourceOwner } from './contract.ts';

type Call = { readonly namespace: string; readonly names: readonly string[] };
type Owners = ReadonlyMap<string, ResourceOwner>;
type Row = ResourceOwner & Pick<DatabaseRecord, 'resourceName' | 'namespace'>;

export function createReadResourceOwners(postgres: Postgres): DatabaseStore['readResourceOwners'] {
  const batcher = createStatementBatcher<Call, Owners>({
    name: 'owners',
    metrics: postgres.metrics,
    run: async (calls) => {
      const rows = await readRows(
        postgres.hotPath,
        calls.flatMap(({ names }) => names),
      );
      return calls.map((call) => pickOwners(call, rows));
    },
  });
  const readTogether = withErrorConversion(batcher.add);
  return async (namespace, names, transaction) => {
    if (names.length === 0) return new Map();
    if (transaction === undefined) return readTogether({ namespace, names });
    return pickOwners({ namespace, names }, await readRows(transaction, names));
  };
}

function readRows(target: RawQueryable, names: readonly string[]): Promise<Row[]> {
  return target.$queryRawUnsafe<Row[]>(ownersStatement, names);
}

function pickOwners({ namespace, names }: Call, rows: readonly Row[]): Owners {
  const own = rows.filter((row) => row.namespace === namespace && names.includes(row.resourceName));
  return new Map(own.map((row) => [row.resourceName, row]));
}

const ownersStatement = `
SELECT resource_name AS "resourceName", namespace, user_id AS "userId", engine, operator, adopted
  FROM databases
 WHERE resource_name = ANY($1::text[])`;
