/** The role of the apps. It doesn't own the tables, so it can't disable the audit trail's triggers. */
import { escapeIdentifier, escapeLiteral, type Pool } from 'pg';

/** Without `id` and `at`, with which an entry could block later ones, or be backdated. */
const auditColumns =
  'user_id, role, action, target, revision, outcome, remote_address, namespace, detail, data, resources';

/**
 * Grants access to the rows of all present and future tables. A superuser also creates the role, and
 * sets its password. For other users, it must exist.
 */
export async function grantToApps(pool: Pool, schema: string, url: URL): Promise<void> {
  const [user = '', password = ''] = [url.username, url.password].map(decodeURIComponent);
  const [role, place] = [user, schema].map(escapeIdentifier);
  const { rows } = await pool.query<{ verb: string }>(
    `SELECT CASE WHEN to_regrole($1) IS NULL THEN 'CREATE' ELSE 'ALTER' END AS verb
      WHERE current_setting('is_superuser')::bool`,
    [role],
  );
  if (rows[0])
    await pool.query(`${rows[0].verb} ROLE ${role} LOGIN PASSWORD ${escapeLiteral(password)}`);
  const grant = 'GRANT SELECT, INSERT, UPDATE, DELETE';
  await pool.query(`GRANT USAGE ON SCHEMA ${place} TO ${role};
    ${grant} ON ALL TABLES IN SCHEMA ${place} TO ${role};
    ALTER DEFAULT PRIVILEGES IN SCHEMA ${place} ${grant} ON TABLES TO ${role};
    REVOKE INSERT, UPDATE, DELETE ON _prisma_migrations FROM ${role};
    REVOKE INSERT, UPDATE ON audit_log FROM ${role};
    GRANT INSERT (${auditColumns}) ON audit_log TO ${role}`);
}
