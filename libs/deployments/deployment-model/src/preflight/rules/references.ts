/** Whether the objects and databases that the pods need exist. */
import { formatNames } from '@windlass/base';
import type { Comparison, Finding } from '../comparison.ts';
import type { UsedObject } from '../usage/references.ts';

/** While the old pods keep running, this only warns: another tool may be about to create it. */
export function findMissingObjects({ after, stopsAllPods }: Comparison): Finding[] {
  const required = after.objects.filter(({ purpose }) => purpose === 'start');
  return required.flatMap((object) => {
    const problem = describeProblem(object);
    if (problem === null) return [];
    const { kind, name } = object;
    const message = `The ${kind} ${name} ${problem}, so new pods can't start.`;
    return {
      code: 'object-missing',
      field: `${kind}/${name}`,
      parameters: { keys: listMissingKeys(object) },
      message,
      risk: stopsAllPods ? 'outage' : undefined,
    };
  });
}

function listMissingKeys({ keys, found }: UsedObject): string[] {
  return keys.filter((key) => !found?.keys.includes(key));
}

function describeProblem(object: UsedObject): string | null {
  const { kind, found } = object;
  if (found === undefined) return null;
  if (found === null) return "doesn't exist";
  if (kind === 'PersistentVolumeClaim' && found.isDeleting) return 'is being deleted';
  const missingKeys = listMissingKeys(object);
  return missingKeys.length > 0 ? `has no key ${formatNames(missingKeys)}` : null;
}

/** This only warns, because the image may be public, or the node may have its own login. */
export function findBadPullSecrets({ after }: Comparison): Finding[] {
  const pullSecrets = after.objects.filter(({ purpose }) => purpose === 'pull');
  return pullSecrets.flatMap(({ name, found }) => {
    const hasLogin = found?.keys.some((key) => key.startsWith('.docker'));
    if (found === undefined || hasLogin) return [];
    const problem = found === null ? "doesn't exist" : 'has no registry login';
    const message = `The Secret ${name} ${problem}, so private images can't be pulled.`;
    return { code: 'pull-secret-invalid', field: `Secret/${name}`, message };
  });
}

/** An unmanaged database may still run, so only a deleted one is a risk. */
export function findDeletedDatabases({ after, stopsAllPods }: Comparison): Finding[] {
  const gone = after.databases.filter(({ state }) => state === 'deleted' || state === 'unmanaged');
  return gone.map(({ name, state }) => ({
    code: 'database-missing',
    field: `Database/${name}`,
    message: `The variables still lead to the database ${name}, which was deleted or unadopted. Apply the deployment's file with a database that exists.`,
    risk: stopsAllPods && state === 'deleted' ? 'outage' : undefined,
  }));
}

/** The API rejects such variables, but a rollback can bring them back. */
export function findDisabledLogins({ after, stopsAllPods }: Comparison): Finding[] {
  const disabled = after.databases.filter(({ state }) => state === 'login-off');
  return disabled.map(({ name }) => ({
    code: 'database-login-off',
    field: `Database/${name}`,
    message: `The variables use the read-only login of the database ${name}, which is off. New pods can't start until you set readOnlyLogin: true.`,
    risk: stopsAllPods ? 'outage' : undefined,
  }));
}
