/** Finds settings of the server, or of our login, that break a promise of Windlass. */
import type { Postgres } from './connect.ts';

/** The names of the risks, as in risks.ts of @windlass/diagnosis. Needs no privileges. */
export async function listServerRisks({ prisma }: Postgres): Promise<readonly string[]> {
  // pg_stat_replication hides a standby's state from ordinary users, so we read the settings.
  // It also lists backups and logical subscribers, which are never promoted.
  const [row] = await prisma.$queryRaw<[Readonly<Record<string, boolean>>]>`
    SELECT 'off' IN (current_setting('fsync'), current_setting('synchronous_commit'))
             AS "unflushed-commits",
           (current_setting('synchronous_standby_names') = ''
              OR current_setting('synchronous_commit') IN ('off', 'local'))
             AND EXISTS (SELECT FROM pg_stat_replication sender
                          WHERE application_name NOT IN ('pg_basebackup', 'pg_receivewal')
                            AND NOT EXISTS (SELECT FROM pg_replication_slots
                                             WHERE active_pid = sender.pid AND slot_type = 'logical'))
             AS "asynchronous-standbys",
           pg_has_role(relowner, 'MEMBER') AS "table-owner"
      FROM pg_class WHERE oid = 'audit_log'::regclass`;
  return Object.keys(row).filter((name) => row[name]);
}
