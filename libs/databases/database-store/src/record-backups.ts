/** Records what the reconciler has read about backups. */
import type { Operator } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';

/** The newest good backup of a resource. */
export type LastBackup = {
  readonly namespace: string;
  readonly resourceName: string;
  readonly at: Date;
};

/**
 * Covers all databases of these operators: any that aren't in `backups` have no backup.
 *
 * @param stores all backup stores, as `namespace/name`; null: unknown
 */
export async function recordBackups(
  { prisma }: Postgres,
  term: string,
  operators: readonly Operator[],
  backups: readonly LastBackup[],
  stores: readonly string[] | null,
): Promise<void> {
  const times = backups
    // Anyone can create a backup. Text that PostgreSQL can't store would fail the statement.
    .filter(({ resourceName }) => /^[\w.-]+$/.test(resourceName))
    .map(({ namespace, resourceName, at }) => [`${namespace}/${resourceName}`, at]);
  const byResource = JSON.stringify(Object.fromEntries(times));
  // The subquery locks the rows of almost all databases. It skips a row that is already locked,
  // because everybody who needs one of the other rows would have to wait too. A skipped row keeps
  // its previous values. The term is checked but not locked: its renewal would otherwise wait until
  // all rows are written.
  await prisma.$executeRaw`
    UPDATE databases
       SET last_backup_at = (${byResource}::jsonb ->> (namespace || '/' || resource_name))::timestamptz,
           backup_store_missing = backup_store IS NOT NULL AND coalesce(
             namespace || '/' || backup_store <> ALL(${stores}::text[]), backup_store_missing),
           backups_read_at = now()
     WHERE id = ANY(ARRAY(
       SELECT id FROM databases
        WHERE status <> 'gone' AND operator = ANY(${operators}::text[])
          AND EXISTS (SELECT FROM reconciler_leadership WHERE term = ${term}::bigint)
          FOR NO KEY UPDATE SKIP LOCKED))`;
}
