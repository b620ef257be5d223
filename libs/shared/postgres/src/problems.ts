/**
 * What can be wrong with the server or with our settings, and what to do about it. Callers of the
 * API see these messages, so they contain no host, user or database names.
 */

export const problems = {
  readOnly:
    'PostgreSQL is read-only: it is a standby, or default_transaction_read_only is on. DATABASE_URL must point to the primary.',
  notMigrated:
    'PostgreSQL lacks tables or columns that this version needs. Run the migrations with the same DATABASE_URL.',
  notPermitted:
    "PostgreSQL denies access to Windlass's database, schema or tables. Make the user in DATABASE_URL their owner, or grant it the privileges.",
  tooManyConnections:
    "PostgreSQL has too many connections. Raise its limit or its pooler's, or lower DATABASE_POOL_MAX.",
  diskFull: "PostgreSQL's disk is full. Free some space, or enlarge the volume.",
  wrongPassword: 'PostgreSQL rejected the login. Check the user and password in DATABASE_URL.',
  loginDenied:
    'PostgreSQL denies this login. Check the user in DATABASE_URL, pg_hba.conf, and DATABASE_TLS_CERT_FILE if it requires a client certificate.',
  noDatabase: "The database in DATABASE_URL doesn't exist. Create it, or correct its name.",
  tlsRequired:
    "PostgreSQL rejects unencrypted connections from this host. Set DATABASE_TLS_CA_FILE, or add sslmode=verify-full to DATABASE_URL if its CA is public. If it doesn't use TLS, check pg_hba.conf.",
  tlsUnsupported:
    "PostgreSQL doesn't support TLS. Enable it on the server, or remove DATABASE_TLS_CA_FILE, and set sslmode=disable in DATABASE_URL.",
  unknownCa:
    "PostgreSQL's certificate is signed by an unknown CA. Set DATABASE_TLS_CA_FILE to the certificate of that CA. Unlike psql, Windlass also verifies it with sslmode=require.",
  wrongHost:
    "PostgreSQL's certificate isn't valid for the host in DATABASE_URL. Use a host name that the certificate lists.",
  expired: "PostgreSQL's certificate has expired or isn't valid yet. Renew it, or check the clock.",
  clientCertificate:
    'PostgreSQL rejected the client certificate. Check DATABASE_TLS_CERT_FILE and DATABASE_TLS_KEY_FILE.',
  startupParameter:
    "PostgreSQL's pooler rejects a parameter of DATABASE_URL, such as options. Remove it, and use ALTER ROLE … SET instead.",
  statementMode:
    "PostgreSQL's pooler does not support transactions. Set its pool_mode to transaction or session.",
} as const;

export type Problem = (typeof problems)[keyof typeof problems];

/**
 * The first match counts. The text is the SQLSTATE or Node's code, and then the message. PgBouncer
 * uses 08P01 for everything, and `pg` has no codes.
 */
const patterns: readonly (readonly [RegExp, Problem])[] = [
  [/^25006 /, problems.readOnly],
  [/^(42P01|42703) /, problems.notMigrated],
  [/^42501 /, problems.notPermitted],
  [/^53300 |^08P01 no more connections/, problems.tooManyConnections],
  [/^53100 /, problems.diskFull],
  [/^28P01 |^08P01 .*authentication failed|^ SASL: .*password/, problems.wrongPassword],
  [/^28000 .*(no encryption|SSL off)|^08P01 SSL required/, problems.tlsRequired],
  [/^28000 /, problems.loginDenied],
  [/^3D000 |^08P01 no such database/, problems.noDatabase],
  [/^ The server does not support SSL/, problems.tlsUnsupported],
  [/^(\w*SELF_SIGNED_CERT|UNABLE_TO_(GET_ISSUER|VERIFY)|CERT_SIGNATURE)/, problems.unknownCa],
  [/^ERR_TLS_CERT_ALTNAME_INVALID /, problems.wrongHost],
  [/^CERT_(HAS_EXPIRED|NOT_YET_VALID) /, problems.expired],
  [/^ERR_SSL_\w*ALERT_\w*(CERTIFICATE|UNKNOWN_CA)/, problems.clientCertificate],
  [/^08P01 unsupported startup parameter/, problems.startupParameter],
  [/^08P01 .*statement pooling mode/, problems.statementMode],
];

/** Null if the error has another cause. */
export function findProblem(error: unknown): Problem | null {
  if (!(error instanceof Error)) return null;
  // Prisma puts the name of the call into the first lines.
  const message = error.message.trim().split('\n').at(-1);
  const text = `${'code' in error ? String(error.code) : ''} ${message}`;
  return patterns.find(([pattern]) => pattern.test(text))?.[1] ?? null;
}
