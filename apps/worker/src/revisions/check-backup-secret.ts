/**
 * Keeps deployments from reading the Secret that encrypts the database backups. The worker checks
 * this, because the API doesn't know which Secret that is. `backupSecret` is its namespace/name.
 */

import type { DeploymentState } from '@windlass/deployment-cluster';
import { readPod, secretNames } from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import type { PodTemplate } from '@windlass/kube-model';
import { type AttemptOutcome, FailureCode, toPermanent } from './outcome.ts';

/**
 * An existing deployment keeps what it has, so this only checks what the change sets. If nothing
 * was applied yet, that is the whole spec.
 */
export function checkAddedSecrets(
  { applied, namespace, patch, spec }: LeasedRevision,
  backupSecret: string | null,
): AttemptOutcome | null {
  const changed = applied === null ? spec : (patch ?? spec);
  const addsSecret = secretNames(changed).some((name) => `${namespace}/${name}` === backupSecret);
  return addsSecret ? toRejection(backupSecret) : null;
}

/**
 * Adoptions and rollbacks take whole pod templates from the cluster, so the change doesn't show
 * their Secrets.
 */
export function checkTakenOverSecrets(
  { namespace, operation }: LeasedRevision,
  { deployment, formerTemplate }: DeploymentState,
  backupSecret: string | null,
): AttemptOutcome | null {
  const readsSecret = (template: PodTemplate) =>
    secretNames(readPod(template, '')).some((name) => `${namespace}/${name}` === backupSecret);
  const liveTemplate = deployment?.spec?.template ?? {};
  if (operation === 'ADOPT') return readsSecret(liveTemplate) ? toRejection(backupSecret) : null;

  // Only a rollback has a former template.
  if (formerTemplate === null) return null;
  const addsSecret = readsSecret(formerTemplate) && !readsSecret(liveTemplate);
  return addsSecret ? toRejection(backupSecret) : null;
}

function toRejection(backupSecret: string | null): AttemptOutcome {
  const message = `Deployments can't use the Secret ${backupSecret}, because it encrypts the database backups.`;
  return toPermanent(FailureCode.PolicyViolation, message);
}
