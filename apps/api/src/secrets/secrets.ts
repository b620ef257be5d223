/**
 * The use cases for secrets. Values go straight to Kubernetes, and are never stored, hashed, logged
 * or returned. Read next: plan-secret.ts.
 */

import { isDeepStrictEqual } from 'node:util';
import { formatNames, required } from '@windlass/base';
import {
  createClusterReader,
  isReservedSecret,
  parseCertificate,
  toReferenced,
} from '@windlass/deployment-cluster';
import { coversHost, type Warning } from '@windlass/deployment-model';
import type { SecretUserRestart, SecretUserStore } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import {
  classifyKubeError,
  fieldManager,
  type KubeClient,
  KubeError,
  secrets,
} from '@windlass/kube';
import { type Secret, secretLabel } from '@windlass/kube-model';
import type { Page, PageInput } from '@windlass/postgres';
import { shortName } from '@windlass/team-model';
import { currentTraceparent } from '@windlass/telemetry';
import {
  clusterFailure,
  clusterDeadlineMs as deadlineMs,
  fromCluster,
  orNull,
  requireKube,
} from '../common/cluster/connection.ts';
import { type Caller, toActor } from '../common/http/caller.ts';
import { countFitting } from '../common/http/page.ts';
import { toPolicyError } from '../common/use-cases/errors.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import { certificateFromName, findCertificateProblem } from '../tenancy/teams/hosts.ts';
import { rejectWorseCertificate, warnAboutCertificate } from './certificate-dates.ts';
import {
  changedAtName,
  changedByName,
  planSecret,
  presentSecret,
  type ShownSecret,
  type Values,
} from './plan-secret.ts';
import { chooseType, withOtherLogins } from './secret-type.ts';

export type SecretDeps = Pick<
  DeploymentDeps,
  | 'kube'
  | 'journal'
  | 'readDatabaseOwners'
  | 'onCommitted'
  | 'openRevisionsMax'
  | 'nowMs'
  | 'reservedHosts'
> & { readonly secretUsers: SecretUserStore };

type Key = { readonly namespace: string; readonly name: string };
type Patch = Readonly<{ values: Values; restart: boolean; onlyNew: boolean; keepLogins: boolean }>;

/** The same limit as for all names in Windlass. A name of this length fits into a list's cursor. */
export const secretNameLengthMax = 63;
/** One of the concurrent writers wins each attempt. Those that never win get 503, and can retry. */
const attemptsMax = 10;
/** Keys that an audit entry names: more than a large .env file has. It only counts the rest. */
const auditedKeysMax = 200;

export async function listSecrets(
  deps: SecretDeps,
  caller: Caller,
  namespace: string,
  { after, limit }: PageInput,
): Promise<Page<ShownSecret & { usedBy: string[]; restarts: string[] }>> {
  const kube = connect(deps, caller, namespace);
  const options = { namespace, labelSelector: `${secretLabel}=true`, deadlineMs };
  const names = (await fromCluster(kube.listMetadata(secrets, options)))
    .map(({ metadata }) => metadata.name ?? '')
    .filter((name) => name > (after?.after ?? '') && name.length <= secretNameLengthMax)
    .sort();
  const getUsers = await deps.secretUsers.list(namespace, names.slice(0, limit));
  const items = [];
  // One at a time, so that the values of a whole page are never in memory.
  for (const name of names.slice(0, limit)) {
    const secret = await orNull(kube.get(secrets, { namespace, name, deadlineMs }));
    if (secret !== null) items.push({ ...presentSecret(secret), ...getUsers(name) });
  }
  const shown = items.slice(0, countFitting(items));
  const last = shown.length < items.length ? shown.at(-1)?.name : names[limit - 1];
  const hasMore = last !== undefined && last !== names.at(-1);
  return { items: shown, next: hasMore ? { after: last, id: '0' } : null };
}

type ChangedSecret = ShownSecret & {
  readonly usedBy: string[];
  readonly changedKeys: string[];
  readonly warnings?: Warning[];
  /** Empty unless the patch requests restarts. */
  readonly deployments: SecretUserRestart[];
};

/** Merges the values, then restarts the deployments whose pods are older than the last change. */
export async function patchSecret(
  deps: SecretDeps,
  caller: Caller,
  key: Key,
  patch: Patch,
): Promise<ChangedSecret> {
  const { secretUsers, openRevisionsMax } = deps;
  const { secret, changedKeys } = await writeSecret(deps, caller, key, patch);
  const getUsers = await secretUsers.list(key.namespace, [key.name]);
  const warnings = warnAboutCertificate(secret, deps.nowMs());
  const shown = {
    ...presentSecret(secret),
    usedBy: getUsers(key.name).usedBy,
    ...(warnings.length > 0 && { warnings }),
  };
  if (!patch.restart) return { ...shown, changedKeys, deployments: [] };
  // The annotation is dated before the write. A restart in between may have read the old values.
  const since = changedKeys.length > 0 ? await secretUsers.readTime() : new Date(shown.changedAt);
  const deployments = await secretUsers.restart({
    namespace: key.namespace,
    secrets: [key.name],
    cause: { kind: 'secret', name: key.name },
    unless: { since },
    actor: toActor(caller),
    openRevisionsMax,
    nowMs: deps.nowMs(),
    traceparent: currentTraceparent(),
  });
  for (const { identifier, outcome } of deployments) {
    if (outcome === 'restarted') deps.onCommitted({ identifier, namespace: key.namespace });
  }
  return { ...shown, changedKeys, deployments: [...deployments] };
}

/**
 * Reads the Secret, checks the patch against it, and writes on the condition that the Secret hasn't
 * changed since. If it has, all of this is repeated.
 */
async function writeSecret(
  deps: SecretDeps,
  caller: Caller,
  key: Key,
  patch: Patch,
): Promise<{ readonly secret: Secret; readonly changedKeys: string[] }> {
  const kube = connect(deps, caller, key.namespace);
  /** A further attempt is only audited if it changes other keys. */
  let auditedKeys: readonly string[] | null = null;
  for (let attempt = 1; ; attempt += 1) {
    const live = await readWritableSecret(deps, kube, caller, key);
    const write = await prepareWrite(deps, caller, key, live, patch);
    const { changedKeys } = write;
    // Also audited if nothing changes, because the response confirms a guessed value.
    const detail = `Changed keys: ${formatNames(changedKeys, auditedKeysMax)}`;
    try {
      if (!isDeepStrictEqual(changedKeys, auditedKeys)) {
        await sendWrite(kube, write, { dryRun: true });
        await audit(deps, caller, key, { action: 'secret.update', detail });
        auditedKeys = changedKeys;
      }
      return { secret: await sendWrite(kube, write, { dryRun: false }), changedKeys };
    } catch (error) {
      if (!isStaleWrite(error) || attempt === attemptsMax) throw clusterFailure(error);
    }
  }
}

/** @throws WindlassError if the patch is not allowed for this Secret, or for this caller */
async function prepareWrite(
  deps: SecretDeps,
  caller: Caller,
  key: Key,
  live: Secret | null,
  { values, onlyNew, keepLogins }: Patch,
) {
  if (onlyNew && live !== null) {
    throw new WindlassError('version-mismatch', `The secret ${key.name} already exists.`);
  }
  const changes = planSecret(live, keepLogins ? withOtherLogins(live, values) : values);
  if (live === null && changes.size === 0) throw notFound(key);
  const changedKeys = [...changes.keys()].sort();
  const removedKeys = changedKeys.filter((each) => changes.get(each) === null);
  if (removedKeys.length > 0) await rejectIfUsed(deps, key, removedKeys);
  const type = chooseType(live, changes);
  const data = Object.fromEntries(changes);
  const setsCertificate = changes.has('tls.crt') || changes.has('tls.key');
  if (setsCertificate) await checkCertificate(deps, caller, key, live, data);

  const changedAt = await deps.secretUsers.readTime();
  const metadata = {
    ...key,
    labels: { [secretLabel]: 'true' },
    annotations: {
      [changedAtName]: changedAt.toISOString(),
      [changedByName]: caller.userId,
      ...(setsCertificate && { [certificateFromName]: caller.role }),
    },
    // With this, Kubernetes rejects the write if the Secret has changed since it was read.
    ...(live !== null && { resourceVersion: live.metadata.resourceVersion ?? '' }),
  };
  return { key, live, changedKeys, object: { metadata, type, data } };
}

async function sendWrite(
  kube: KubeClient,
  { key, live, changedKeys, object }: Awaited<ReturnType<typeof prepareWrite>>,
  { dryRun }: { readonly dryRun: boolean },
): Promise<Secret> {
  const options = { fieldManager, deadlineMs, dryRun };
  if (live === null) return kube.create(secrets, object, options);
  if (changedKeys.length === 0) return live;
  return kube.mergePatch(secrets, key, object, options);
}

/** Whether somebody else has changed, created or deleted the Secret since it was read. */
function isStaleWrite(error: unknown): boolean {
  if (!(error instanceof KubeError)) return false;
  const kind = classifyKubeError(error);
  return kind === 'conflict' || kind === 'already-exists' || kind === 'not-found';
}

/** The certificate must be for hosts that the caller may use, and work wherever it is served. */
async function checkCertificate(
  deps: SecretDeps,
  caller: Caller,
  key: Key,
  live: Secret | null,
  changes: Readonly<Record<string, string | null>>,
): Promise<void> {
  // The hosts are checked even if no Ingress uses the Secret yet. One could start to use it at the
  // same moment, or without Windlass.
  if (caller.role !== 'admin') {
    const data = { ...live?.data, ...changes };
    const message = findCertificateProblem(caller, key.namespace, deps.reservedHosts, data);
    if (message !== null)
      throw required(toPolicyError([{ field: 'values.tls.crt', message }]), 'a violation');
  }
  const newCertificate = changes['tls.crt'];
  if (newCertificate) await rejectIfUncovered(deps, key, newCertificate);
  rejectWorseCertificate(live, changes, deps.nowMs());
}

/** @throws `not-found`; `conflict` while a deployment needs it */
export async function deleteSecret(deps: SecretDeps, caller: Caller, key: Key): Promise<void> {
  const kube = connect(deps, caller, key.namespace);
  const live = await readWritableSecret(deps, kube, caller, key);
  if (live === null) throw notFound(key);
  await rejectIfUsed(deps, key, null);
  const options = { preconditions: { uid: live.metadata.uid ?? '' }, deadlineMs };
  await orNull(kube.delete(secrets, key, { ...options, dryRun: true }));
  await audit(deps, caller, key, { action: 'secret.delete' });
  await orNull(kube.delete(secrets, key, options));
}

/** @throws WindlassError `not-found`, the same for every namespace that the caller has no access to */
function connect({ kube }: SecretDeps, { role, teams }: Caller, namespace: string): KubeClient {
  if ((role === 'user' ? teams.own : teams.all).includes(namespace)) return requireKube(kube);
  const detail = `Secrets are only available in the namespaces of your teams, and ${namespace} is not one of them.`;
  throw new WindlassError('not-found', detail);
}

/** Also if the Secret doesn't exist yet: a member must not choose what an admin's tools will read. */
async function rejectIfReserved(kube: KubeClient, caller: Caller, { namespace, name }: Key) {
  if (caller.role === 'admin') return;
  const cluster = createClusterReader(kube, { namespace, deadlineMs });
  if (!(await fromCluster(isReservedSecret(cluster, name)))) return;
  const detail = `The Secret ${name} is reserved, so only an admin can change or delete it.`;
  throw new WindlassError('forbidden', detail);
}

/** Null if the name is free. @throws WindlassError if it belongs to something else */
async function readWritableSecret(
  deps: SecretDeps,
  kube: KubeClient,
  caller: Caller,
  key: Key,
): Promise<Secret | null> {
  const owners = await deps.readDatabaseOwners(key.namespace, [key.name]);
  const database = owners.get(key.name)?.at(-1);
  if (database !== undefined) {
    const isReadOnly = key.name.endsWith('-reader');
    const step = {
      action: isReadOnly ? 'rotate-read-only-credentials' : 'rotate-credentials',
      label: 'Change the password',
      target: { kind: 'database', name: database.name, namespace: key.namespace },
    } as const;
    const detail = `The name ${key.name} belongs to a database. To change its password, rotate its credentials.`;
    throw new WindlassError('conflict', detail, { next: [step] });
  }
  const live = await orNull(kube.get(secrets, { ...key, deadlineMs }));
  const isForeign = live !== null && live.metadata.labels?.[secretLabel] !== 'true';
  if (isForeign && toReferenced(live).certificateName !== undefined)
    throw belongsToCertManager(key);
  await rejectIfReserved(kube, caller, key);
  if (!isForeign) return live;
  const detail = `The Secret ${key.name} is not managed by Windlass. To hand it over, run \`kubectl label secret ${key.name} -n ${key.namespace} ${secretLabel}=true\`.`;
  throw new WindlassError('foreign-object', detail);
}

/**
 * Rejects the removal of a secret or key without which new pods couldn't start.
 *
 * @param removedKeys null: the whole secret
 */
async function rejectIfUsed(
  { secretUsers }: SecretDeps,
  { namespace, name }: Key,
  removedKeys: readonly string[] | null,
): Promise<void> {
  const users = await secretUsers.find(namespace, name);
  for (const key of removedKeys ?? [null]) {
    const using = users.filter(({ requiredKeys }) => key === null || requiredKeys.includes(key));
    if (using.length === 0) continue;
    const what = key === null ? `The secret ${name}` : `The key ${key}`;
    const names = formatNames(using.map(({ identifier }) => shortName(identifier)));
    throw new WindlassError(
      'conflict',
      `${what} is used by ${names}. Remove it from these deployments first.`,
    );
  }
}

async function rejectIfUncovered({ secretUsers }: SecretDeps, key: Key, base64: string) {
  const certificate = parseCertificate(atob(base64));
  for (const { identifier, hosts } of await secretUsers.find(key.namespace, key.name)) {
    const host = hosts.find((each) => certificate === undefined || !coversHost(certificate, each));
    if (host === undefined) continue;
    const detail = `The certificate doesn't cover ${host}, which ${shortName(identifier)} serves with this secret. To move to other hosts, save it in a new secret, and name that in ingress.tlsSecret.`;
    throw new WindlassError('conflict', detail);
  }
}

/**
 * Call this after a dry run, so that a rejected write isn't audited as `accepted`. Call it before
 * the real write, so that a crash hides no change.
 */
function audit(
  { journal }: SecretDeps,
  caller: Caller,
  { namespace, name }: Key,
  entry: { readonly action: string; readonly detail?: string },
) {
  const target = `${namespace}/${name}`;
  return journal.audit({
    ...toActor(caller),
    ...entry,
    target,
    namespace,
    revision: null,
    outcome: 'accepted',
  });
}

function belongsToCertManager({ namespace, name }: Key): WindlassError {
  const detail = `The Secret ${name} belongs to cert-manager, so Windlass doesn't change or delete it. If nothing uses it any more, an admin can run \`kubectl delete secret ${name} -n ${namespace}\`. To have such Secrets deleted with their deployments, set enableCertificateOwnerRef=true in cert-manager's chart.`;
  return new WindlassError('foreign-object', detail);
}

function notFound({ namespace, name }: Key): WindlassError {
  return new WindlassError(
    'not-found',
    `There is no secret ${name} in the namespace ${namespace}.`,
  );
}
