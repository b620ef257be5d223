/**
 * Checks that several types of operations make before a write. If one fails, the operation fails
 * with its reason. The API makes most of them too, but it accepts operations during a cluster
 * outage, and the cluster may have changed since.
 */
import { toNameArguments } from '@windlass/base';
import { isManaged } from '@windlass/kube-model';
import { resourceQuotas, volumeClaims } from '../../cluster/kinds.ts';
import { attempt } from '../../cluster/snapshot.ts';
import type { BackupRequirement } from '../../drivers/driver.ts';
import { checkResourceQuotas, checkSynchronous } from '../../spec/index.ts';
import { getSelectors, type OperationContext } from './context.ts';
import { hasVolumes } from './observe.ts';

/** Returns the reason for the user; null if the write may happen. */
export type Check = (context: OperationContext) => string | null;

/** The reason of the first check that fails. Later checks aren't made, and read nothing. */
export function findProblem(context: OperationContext, checks: readonly Check[]): string | null {
  for (const check of checks) {
    const problem = check(context);
    if (problem !== null) return problem;
  }
  return null;
}

/** For a check that needs an optional permission. An operation that waited for it would block all later ones. */
export function failIfDenied(check: () => string | null): string | null {
  const checked = attempt(check, ['denied']);
  return checked.ok ? checked.value : checked.error.message;
}

/** An adopted resource has no random suffix, so another resource can get its name. */
export function checkSameResource({ database, resource }: OperationContext): string | null {
  const { adopted, name } = database;
  if (adopted === null || resource === null) return null;
  if (resource.metadata.uid === adopted.uid || isManaged(resource.metadata)) return null;
  const run = adopted.isForeign ? 'run' : 'an admin can run';
  return `The resource was replaced by another one. To manage that one, ${run} \`windlass db unadopt ${toNameArguments(name)}\`, and adopt it again.`;
}

/** The API has checked the change against the spec that the earlier operations should have left. */
export function checkCombination({ operation, spec }: OperationContext): string | null {
  const [problem] = operation.origin === 'user' ? checkSynchronous(spec, operation.change) : [];
  if (problem === undefined) return null;
  return `It needs an earlier operation that has not taken effect: ${problem.field} ${problem.message}.`;
}

/** Compares with the live objects, so a second attempt doesn't count what the first one has added. */
export function checkQuotas(context: OperationContext): string | null {
  // A repair goes ahead, because some of its pods are better than none.
  if (context.operation.origin !== 'user') return null;
  const checked = attempt(() => findExceededQuota(context), ['denied']);
  // Without the permission to read a quota, Kubernetes still enforces it.
  return checked.ok ? checked.value : null;
}

function findExceededQuota(context: OperationContext): string | null {
  const { cluster, driver, operation, resource, spec } = context;
  const quotas = cluster.list(resourceQuotas);
  if (quotas.length === 0) return null;
  const claims = cluster.list(volumeClaims, getSelectors(context).data);
  const claimSizes = claims.map((each) => each.spec?.resources?.requests?.['storage'] ?? '');
  const before = resource === null ? null : driver.read(resource).spec;
  const after = { ...(before ?? spec), ...operation.change };
  const storageClass = claims[0]?.spec?.storageClassName ?? spec.storageClass;
  return checkResourceQuotas(quotas, { before, after, claimSizes, storageClass });
}

/** Without the volumes, the operator would create new ones, and the database would be empty. */
export function checkVolumes(context: OperationContext): string | null {
  if (hasVolumes(context)) return null;
  const remove = `\`windlass db delete ${toNameArguments(context.database.name)} --delete-data\``;
  return `The volumes of this database are gone. Restore a backup under another name, or run ${remove} and create it again.`;
}

/** The driver says what an operation needs for backups. Most need nothing. */
export function checkBackupRequirements(context: OperationContext): string | null {
  const { driver, operation, resource, spec } = context;
  const requirements = driver.backups.listRequirements({ ...operation, spec }, resource);
  return failIfDenied(() => requirements.find((each) => !isMet(context, each))?.problem ?? null);
}

function isMet({ backupSecret, cluster }: OperationContext, requirement: BackupRequirement) {
  if (requirement.needs === 'encryption-secret') return backupSecret !== null;
  if (requirement.needs === 'kind') return cluster.serves(requirement.kind, 'namespace');
  return cluster.get(requirement.kind, requirement.name) !== null;
}
