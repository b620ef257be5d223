/** The rules of `readOnlyLogin` that don't depend on the operator. */
import { isOlder, parseVersion } from './choose-version.ts';

/**
 * PostgreSQL 14 has `pg_read_all_data`, but lets every role create tables and functions in the schema
 * `public`. The database's owner can't revoke that.
 */
const majorVersionMin = '15';

/** Returns an error such as `needs PostgreSQL 15…`. Null if the version fits, or its name doesn't show it. */
export function checkLoginVersion(name: string | null): string | null {
  const version = parseVersion(name ?? '');
  if (version === null || !isOlder(version, majorVersionMin)) return null;
  return `needs PostgreSQL ${majorVersionMin} or newer, not ${version}: older versions let every login create tables`;
}
