/**
 * Checks that several types of operations make before a write. If one fails, the operation fails
 * with its problem. The API makes most of them too, but it accepts operations during a cluster
 * outage, and the cluster may have changed since.
 */
import { isManaged } from '@windlass/kube-model';
import { attempt } from '../../cluster/snapshot.ts';
import { toJsonPatch } from '../../cluster/writes.ts';
import { describeRejectedWrite } from '../../drivers/cloudnative-pg/scaling.ts';
import type { BackupRequirement } from '../../drivers/driver.ts';
import { checkSynchronous, isCreation } from '../../spec/index.ts';
import type { OperationCode, Problem } from '../operation-codes.ts';
import { type OperationContext, toChangeInput } from './context.ts';
import { hasVolumes, wasSubmitted } from './observe.ts';

/** Returns null if the write may happen. `suggestAfter` has the next steps for each code. */
export type Check = (context: OperationContext) => Problem | null;

/** Null if there is no reason to fail. */
export function toProblem(code: OperationCode, reason: string | null): Problem | null {
  return reason === null ? null : { code, reason };
}

/** A rejected write only means that nothing was tried if no earlier one has reached the cluster. */
export function toWriteProblem(context: OperationContext, reason: string): Problem {
  const hasCreatedResource = isCreation(context.operation.type) && context.resource !== null;
  const hasBegun = hasCreatedResource || wasSubmitted(context);
  return { code: hasBegun ? 'failed' : 'write-rejected', reason };
}

/** The problem of the first check that fails. Later checks aren't made, and read nothing. */
export function findProblem(context: OperationContext, checks: readonly Check[]): Problem | null {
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
export function checkSameResource({ database, resource }: OperationContext): Problem | null {
  const { adopted } = database;
  if (adopted === null || resource === null) return null;
  if (resource.metadata.uid === adopted.uid || isManaged(resource.metadata)) return null;
  const unadopt = adopted.isForeign ? 'unadopt' : 'an admin can unadopt';
  const reason = `The resource was replaced by another one. To manage that one, ${unadopt} the database, and adopt it again.`;
  return { code: 'resource-replaced', reason };
}

/** The API has checked the change against the spec that the earlier operations should have left. */
export function checkCombination({ operation, spec }: OperationContext): Problem | null {
  const [problem] = operation.origin === 'user' ? checkSynchronous(spec, operation.change) : [];
  if (problem === undefined) return null;
  const reason = `It needs an earlier operation that has not taken effect: ${problem.field} ${problem.message}.`;
  return { code: 'precondition-failed', reason };
}

/** If the driver defers a part of the change, that part must not fail after the first one was written. */
export function checkDeferred(context: OperationContext): Problem | null {
  const { cluster, driver, operation, resource } = context;
  if (resource === null || driver.getMethod(operation.type) !== 'change') return null;
  const { operations, deferred } = driver.changes.make(toChangeInput(context), resource);
  if (deferred === undefined) return null;
  const [whole] = toJsonPatch(driver.resource, resource, [...operations, ...deferred]);
  const rejection = whole === undefined ? null : failIfDenied(() => cluster.findRejection(whole));
  return rejection === null ? null : toWriteProblem(context, describeRejectedWrite(rejection));
}

/** Without the volumes, the operator would create new ones, and the database would be empty. */
export function checkVolumes(context: OperationContext): Problem | null {
  if (hasVolumes(context)) return null;
  const reason =
    'The volumes of this database are gone. Restore a backup under another name, or delete the database with its data and create it again.';
  return { code: 'volumes-lost', reason };
}

/** The driver says what an operation needs for backups. Most need nothing. */
export function checkBackupRequirements(context: OperationContext): Problem | null {
  const { driver, operation, resource, spec } = context;
  const requirements = driver.backups.listRequirements({ ...operation, spec }, resource);
  const findUnmet = () => requirements.find((each) => !isMet(context, each))?.problem ?? null;
  return toProblem('backups-unavailable', failIfDenied(findUnmet));
}

function isMet({ backupSecret, cluster }: OperationContext, requirement: BackupRequirement) {
  if (requirement.needs === 'encryption-secret') return backupSecret !== null;
  if (requirement.needs === 'kind') return cluster.serves(requirement.kind, 'namespace');
  return cluster.get(requirement.kind, requirement.name) !== null;
}
