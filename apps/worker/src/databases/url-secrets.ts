/**
 * Keeps the Secrets for variables with `key: url`, if the operator has no such key. Kubernetes could
 * join the parts with `$(PASSWORD)`, but it doesn't escape them.
 *
 * They are written before each revision that uses them. So a restart gets the current password, and
 * other specs need no access to Secrets.
 */
import { shortName, toNameArguments } from '@windlass/base';
import { type ConnectionInfo, getDriver, toUrl } from '@windlass/database-model';
import type { DatabaseRecord, DatabaseStore } from '@windlass/database-store';
import { listUrlSecrets } from '@windlass/deployment-model';
import type { ClaimedRevision } from '@windlass/deployment-store';
import { fieldManager, findObject, secrets } from '@windlass/kube';
import { type AttemptOutcome, FailureCode } from '../revisions/outcome.ts';
import type { Cluster } from './observe.ts';

export type UrlSecretDeps = Cluster & {
  readonly databases: Pick<DatabaseStore, 'resolveDatabase'>;
};

/** Returns null if the revision can continue. @throws KubeError */
export async function writeUrlSecrets(
  deps: UrlSecretDeps,
  { namespace, spec }: ClaimedRevision,
): Promise<AttemptOutcome | null> {
  for (const [secretName, name] of listUrlSecrets(spec)) {
    const database = await deps.databases.resolveDatabase({ userId: null }, name, namespace);
    if (database?.namespace !== namespace || database.operator === null) continue;
    const connection = getDriver(database.engine, database.operator).connection(database);
    // The name may belong to a newer database by now, which the API hasn't checked.
    if (connection.urlSecret.name !== secretName) continue;
    if (await writeUrlSecret(deps, database, connection)) continue;
    const message = `The database ${shortName(name)} has no credentials yet. Run \`windlass why ${toNameArguments(database.name)}\`.`;
    const error = { code: FailureCode.DatabaseNotReady, message };
    return { kind: 'transient', error, retryAfterMs: null, counts: true };
  }
  return null;
}

/** Returns whether the Secret exists now. */
async function writeUrlSecret(
  { kube, signal }: Cluster,
  { engine, namespace, resourceName }: DatabaseRecord,
  connection: ConnectionInfo,
): Promise<boolean> {
  const { secret, urlSecret } = connection;
  const key = { namespace, name: urlSecret.name };
  // Read first: its version keeps a slow worker from bringing back an old password.
  const live = await findObject(kube, secrets, { ...key, signal });
  const source = await findObject(kube, secrets, { namespace, name: secret.name, signal });
  const [username, password] = [secret.usernameKey, secret.passwordKey].map((name) =>
    Buffer.from(source?.data?.[name] ?? '', 'base64').toString(),
  );
  if (username === undefined || !password) return live !== null;
  const url = Buffer.from(toUrl(engine, connection, username, password)).toString('base64');
  const data = { [urlSecret.key]: url };
  const options = { fieldManager, signal };
  if (live === null) {
    // With this label, it is deleted together with the database's data.
    const labels = { 'app.kubernetes.io/instance': resourceName };
    await kube.create(secrets, { metadata: { ...key, labels }, data }, options);
  } else if (live.data?.[urlSecret.key] !== url) {
    const metadata = { resourceVersion: live.metadata.resourceVersion };
    await kube.mergePatch(secrets, key, { metadata, data }, options);
  }
  return true;
}
