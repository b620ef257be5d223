/**
 * Keeps the ConfigMap from which pods with `locks: true` get the lock manager's address and CA. It is
 * written before each revision that uses it, and by each drift check, which passes on a new CA. It is
 * never deleted, because jobs and old replica sets may still need it. See ADR 0101.
 */
import { readFile } from 'node:fs/promises';
import { canonicalJson, fail, getErrorMessage, ok, type Result } from '@windlass/base';
import { locksName, toLocksData } from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import { configMaps, fieldManager, findObject, type KubeClient, KubeError } from '@windlass/kube';
import { isManaged, labelNames, managerName } from '@windlass/kube-model';
import type { Log } from '@windlass/telemetry';
import type { WorkerSettings } from '../config.ts';
import { type AttemptOutcome, FailureCode, toPermanent } from '../revisions/outcome.ts';

type LockSettings = Pick<WorkerSettings, 'locksAddress' | 'locksCaFile' | 'ownNamespace'>;

export type LocksDeps = {
  readonly kube: KubeClient;
  readonly signal: AbortSignal;
  readonly log: Pick<Log, 'warn'>;
  readonly lockSettings: LockSettings;
};

const certificatePattern = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * Returns null if the revision can continue. Only one that turns locks on depends on the result, so
 * that a deployment can still be scaled after the lock manager was removed.
 *
 * @throws KubeError
 */
export async function prepareLocks(
  deps: LocksDeps,
  { namespace, operation, spec, applied }: LeasedRevision,
): Promise<AttemptOutcome | null> {
  if (spec.locks !== true) return null;
  const hadLocks = applied?.spec.locks === true || operation === 'ADOPT';
  if (hadLocks) {
    await refreshLocks(deps, namespace);
    return null;
  }
  const problem = await writeConfigMap(deps, namespace);
  if (problem === null) return null;
  return toPermanent(FailureCode.LocksUnavailable, `The pods can't use locks. ${problem}`);
}

/** Only logs a failure. The pods then keep the last address and CA. */
export async function refreshLocks(deps: LocksDeps, namespace: string): Promise<void> {
  const reason = await writeConfigMap(deps, namespace).catch((error: unknown) => {
    if (deps.signal.aborted || !(error instanceof KubeError)) throw error;
    return error.message;
  });
  if (reason !== null) deps.log.warn('locks_not_refreshed', { namespace, reason });
}

/** Returns why it can't be written, or null. @throws KubeError */
async function writeConfigMap(
  { kube, signal, lockSettings }: LocksDeps,
  namespace: string,
): Promise<string | null> {
  const key = { namespace, name: locksName };
  // Read first: its version keeps a slow worker from bringing back an old CA.
  const live = await findObject(kube, configMaps, { ...key, signal });
  const data = await readLocksData(lockSettings);
  if (!data.ok) return data.error;

  const options = { fieldManager, signal };
  if (live === null) {
    const metadata = { ...key, labels: { [labelNames.managedBy]: managerName } };
    await kube.create(configMaps, { metadata, data: data.value }, options);
    return null;
  }
  if (!isManaged(live.metadata)) {
    return `The ConfigMap ${locksName} exists, but Windlass didn't create it. Rename it.`;
  }
  if (canonicalJson(live.data ?? {}) === canonicalJson(data.value)) return null;
  const removals = Object.fromEntries(Object.keys(live.data ?? {}).map((name) => [name, null]));
  const metadata = { resourceVersion: live.metadata.resourceVersion };
  await kube.mergePatch(
    configMaps,
    key,
    { metadata, data: { ...removals, ...data.value } },
    options,
  );
  return null;
}

/** The data of the ConfigMap, or what is wrong with the settings. Reads the CA's file each time. */
async function readLocksData({
  locksAddress,
  locksCaFile,
  ownNamespace,
}: LockSettings): Promise<Result<Record<string, string>, string>> {
  if (locksAddress.length === 0) {
    return fail(
      "The worker has no LOCKS_ADDRESS. Ask an admin to set it to the same value as the API's.",
    );
  }
  const addresses = locksAddress.map((address) => qualify(address, ownNamespace));
  if (locksCaFile === null) return ok(toLocksData(addresses, null));
  const ca = await readCertificates(locksCaFile);
  if (!ca.ok) return fail(`Ask an admin to check the worker's LOCKS_CA_FILE: ${ca.error}.`);
  return ok(toLocksData(addresses, ca.value));
}

/** In a pod of another namespace, `lockmgr:9090` would be a Service of that namespace. */
function qualify(address: string, ownNamespace: string | null): string {
  if (ownNamespace === null) return address;
  return address.replace(/^([\w-]+):/, `$1.${ownNamespace}.svc:`);
}

/** Leaves out the rest of the file, which may be a private key. */
async function readCertificates(path: string): Promise<Result<string, string>> {
  try {
    const certificates = (await readFile(path, 'utf8')).match(certificatePattern);
    if (certificates === null) return fail('it contains no certificate');
    return ok(`${certificates.join('\n')}\n`);
  } catch (error) {
    return fail(getErrorMessage(error));
  }
}
