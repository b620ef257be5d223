/** Finds the reserved Secrets and service accounts of a pod. The rules are in deployment-model. */
import {
  describeHolder,
  explainReservation,
  findHolderByName,
  listCredentials,
  matchesAny,
  mayBeLogin,
  type ReservedUse,
  type SecretHolder,
  toLoginName,
} from '@windlass/deployment-model';
import type { PodTemplate } from '@windlass/kube-model';
import type { ClusterReader } from './cluster-reader.ts';

export type FoundDatabase = {
  readonly status: string;
  readonly isLoginOff?: boolean;
  /** Set for the copy of a restore test. */
  readonly testOf?: string | null;
};

/** Returns the database whose login is in this Secret, or null. */
type FindDatabase = (secret: string) => Promise<FoundDatabase | null>;

/** A pod can have hundreds of references, and the result is stored with its revision. */
const usesMax = 10;

/**
 * Reads nothing for a pod that has no Secrets, and the default account.
 *
 * @throws KubeError if the cluster is unavailable, or Windlass may not list namespaces
 */
export async function readReservedUses(
  cluster: ClusterReader,
  pod: PodTemplate,
  findDatabase: FindDatabase,
): Promise<readonly ReservedUse[]> {
  const uses: ReservedUse[] = [];
  for (const { kind, name, isVariable, isCaOnly } of listCredentials(pod)) {
    let reason = await findReason(cluster, { kind, name });
    if (reason === null && kind === 'Secret' && !isCaOnly) {
      const holder = await readHolder(cluster, name, findDatabase);
      if (holder !== undefined) reason = describeHolder(holder);
    }
    if (reason === null) continue;
    // This is what `env.database` fills in. A name with a dot could match a database's host.
    const database = isVariable && !name.includes('.') ? await findDatabase(name) : null;
    if (database === null || !hasUsableLogin(database)) uses.push({ kind, name, reason });
    if (uses.length === usesMax) break;
  }
  return uses;
}

function hasUsableLogin({ status, isLoginOff, testOf }: FoundDatabase): boolean {
  return status !== 'gone' && !isLoginOff && !testOf;
}

/**
 * Whether only an admin may write this Secret. Doesn't check for the names of databases, which
 * nobody may write.
 *
 * @throws KubeError
 */
export async function isReservedSecret(cluster: ClusterReader, name: string): Promise<boolean> {
  const { secrets } = await cluster.readReservations();
  return (
    matchesAny(secrets, name) || (await readHolder(cluster, name, async () => null)) !== undefined
  );
}

/** Undefined unless the Secret is reserved without an admin's list. The cheapest rules come first. */
async function readHolder(
  cluster: ClusterReader,
  name: string,
  findDatabase: FindDatabase,
): Promise<SecretHolder | undefined> {
  const { unreservedSecrets, isPool } = await cluster.readReservations();
  if (matchesAny(unreservedSecrets, name)) return undefined;
  const found = (await cluster.readObjects([{ kind: 'Secret', name }])).get(`Secret/${name}`);
  const holder = findHolderByName(name) ?? found?.holder;
  if (holder !== undefined) return holder;
  // What can't be read counts as reserved.
  if (isPool && (found === undefined || found?.isPoolCredential)) return 'pool';
  if (mayBeLogin(name) && (await findDatabase(name))?.testOf) return 'restore-test';
  const login = toLoginName(name);
  if (login !== null && (await findDatabase(login)) !== null) return 'operator';
  const storeSecrets = await cluster.listStoreSecrets();
  return storeSecrets?.includes(name) ? 'backups' : undefined;
}

async function findReason(
  cluster: ClusterReader,
  object: Omit<ReservedUse, 'reason'>,
): Promise<string | null> {
  const reservations = await cluster.readReservations();
  const found = (await cluster.readObjects([object])).get(`${object.kind}/${object.name}`);
  const reason = explainReservation(object, found, reservations);
  if (reason !== null) return reason;
  if (object.kind === 'ServiceAccount') {
    // The Barman Cloud plugin binds its Role to this name, even if the Cluster has another account.
    const clusterNames = await cluster.listDatabaseClusters();
    return clusterNames?.includes(object.name) ? 'is reserved for databases' : null;
  }
  const account = found?.tokenAccount;
  if (account === undefined) return null;
  const ofAccount = await findReason(cluster, { kind: 'ServiceAccount', name: account });
  return ofAccount === null ? null : `is a token of the account ${account}, which ${ofAccount}`;
}
