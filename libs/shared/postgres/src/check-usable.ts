/** Checks that Windlass can work with its database. A server that responds isn't enough. */
import { required } from '@windlass/base';
import { toUnavailable } from './errors.ts';
import { problems } from './problems.ts';
import { type Queryable, queryOne } from './query.ts';

/** The last folder in prisma/migrations. A test compares them. */
export const newestMigration = '20261228080000_failed_restores';

/** Without one of these privileges, changes can't be accepted or applied. */
const appended = ['activity', 'audit_log', 'idempotency_keys'];
const changed = [
  'users',
  'outbox',
  'identifiers',
  'deployment_requests',
  'revisions',
  'dead_letters',
  'deployments',
  'working_specs',
  'databases',
  'database_operations',
  'cluster_readings',
  'recovery',
];
const privileges = [
  ...[...appended, ...changed].flatMap((table) => [`'${table}', 'SELECT'`, `'${table}', 'INSERT'`]),
  ...changed.map((table) => `'${table}', 'UPDATE'`),
];

const checkStatement = `
SELECT current_setting('transaction_read_only')::bool AS "isReadOnly",
       EXISTS (SELECT FROM _prisma_migrations
                WHERE migration_name = '${newestMigration}' AND finished_at IS NOT NULL) AS "isMigrated",
       ${privileges.map((each) => `has_table_privilege(${each})`).join(' AND ')} AS "isPermitted"`;

type Row = Readonly<Record<'isReadOnly' | 'isMigrated' | 'isPermitted', boolean>>;

/** @throws `unavailable` with the reason, or an error of `pg` */
export async function checkUsable(prisma: Queryable): Promise<void> {
  const row = required(await queryOne<Row>(prisma, checkStatement), 'the result of the check');
  if (row.isReadOnly) throw toUnavailable(problems.readOnly);
  if (!row.isMigrated) throw toUnavailable(problems.notMigrated);
  if (!row.isPermitted) throw toUnavailable(problems.notPermitted);
}
