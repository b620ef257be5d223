/**
 * Reads who owns a database. Each new deployment needs this, so concurrent calls share a statement.
 */
import type { Postgres } from '@windlass/postgres';
import {
  createStatementBatcher,
  type Model,
  type RawQueryable,
  withErrorConversion,
} from '@windlass/postgres/sql';
import type { DatabaseStore } from './contract.ts';

type Names = readonly string[];
type Owners = ReadonlyMap<string, string>;
type Row = Pick<Model.Database, 'resourceName' | 'userId'>;

export function createReadResourceOwners(postgres: Postgres): DatabaseStore['readResourceOwners'] {
  const batcher = createStatementBatcher<Names, Owners>({
    name: 'owners',
    metrics: postgres.metrics,
    run: async (calls) => {
      const owners = await readOwners(postgres.hotPath, calls.flat());
      return calls.map((names) => pickOwners(names, owners));
    },
  });
  const readTogether = withErrorConversion(batcher.add);
  return async (names, transaction) => {
    if (names.length === 0) return new Map();
    return transaction === undefined ? readTogether(names) : readOwners(transaction, names);
  };
}

async function readOwners(target: RawQueryable, names: Names): Promise<Owners> {
  const rows = await target.$queryRawUnsafe<Row[]>(ownersStatement, names);
  return new Map(rows.map(({ resourceName, userId }) => [resourceName, userId]));
}

function pickOwners(names: Names, owners: Owners): Owners {
  return new Map(
    names.flatMap((name) => {
      const owner = owners.get(name);
      return owner === undefined ? [] : [[name, owner]];
    }),
  );
}

const ownersStatement = `
SELECT resource_name AS "resourceName", user_id AS "userId"
  FROM databases
 WHERE resource_name = ANY($1::text[])`;
