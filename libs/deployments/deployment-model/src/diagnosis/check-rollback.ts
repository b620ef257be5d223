/**
 * A rollback without a revision restores earlier pods. After a change of only a secret, the Service
 * or the Ingress, it would replace a version that has worked, and not undo that change.
 */
import { shortName } from '@windlass/base';
import { listRequiredKeys } from '../policy/index.ts';
import {
  type DeploymentSpec,
  hasSamePodFields,
  isEquivalent,
  type NewestRevision,
} from '../spec/index.ts';
import type { Revision } from './types.ts';

export type RollbackFacts = Pick<NewestRevision, 'isEdited' | 'isDegraded' | 'isReleaseBlocked'> & {
  readonly identifier: string;
  readonly namespace: string;
  /** Newest first. */
  readonly revisions: readonly Revision[];
  /** Since when no pod has been ready. Null while one is. */
  readonly downSince: Date | null;
};

/** What the rollback would restore. `revision` is 0 if that version was made with kubectl. */
type Target = { readonly spec: DeploymentSpec; readonly revision?: number };

/** A change that the rollback wouldn't undo. `subject` is, for example, `the Service`. */
type OtherChange = { readonly subject: string; readonly advice: string };

const routingKinds = { service: 'Service', ingress: 'Ingress' } as const;

/**
 * Why a rollback without a revision is rejected, with the commands that help. Null if it proceeds.
 * Scaling, pausing and restarting don't count: users try those before they give up on a version.
 *
 * @param target null if there is no earlier version
 */
export function checkRollback(facts: RollbackFacts, target: Target | null): string | null {
  // The rollback undoes the edit, or stops the release.
  if (facts.isEdited || facts.isReleaseBlocked) return null;
  const samePods = listSamePods(facts.revisions);
  const [current] = samePods;
  const firstHealthy = samePods.findLast(({ wasHealthy }) => wasHealthy);
  if (current === undefined || firstHealthy === undefined) return null;
  const changes = [
    ...findSecretChange(facts, firstHealthy),
    ...findRoutingChange(facts, firstHealthy, current),
  ];
  if (changes.length === 0) return null;
  const subjects = changes.map(({ subject }) => subject).join(' and ');
  return [
    `Nothing was rolled back: the pods with ${current.spec.image} were healthy in revision ${firstHealthy.revision}, and the changes since then were to ${subjects}.`,
    ...changes.map(({ advice }) => advice),
    ...adviseOnTarget(facts, current, target),
  ].join(' ');
}

/** The newest revisions with the current pods, back to the last rollback. */
function listSamePods(revisions: readonly Revision[]): readonly Revision[] {
  const found: Revision[] = [];
  for (const each of revisions.filter(({ status }) => status !== 'FAILURE')) {
    const [current = each] = found;
    if (!hasSamePodFields(each.spec, current.spec)) break;
    found.push(each);
    if (each.operation === 'ROLLBACK') break;
  }
  return found;
}

/** A restart that has failed counts too, because its secret has changed nevertheless. */
function findSecretChange(facts: RollbackFacts, firstHealthy: Revision): OtherChange[] {
  const { revisions, downSince, namespace } = facts;
  const [restart, previous] = revisions.filter(({ revision, restartCause, createdAt }) => {
    const wasAlreadyDown = downSince !== null && downSince < createdAt;
    return restartCause !== null && revision > firstHealthy.revision && !wasAlreadyDown;
  });
  if (restart === undefined) return [];
  const subject = `the ${restart.restartCause}`;
  const [, secret] = /^the secret (.+)$/.exec(subject) ?? [];
  if (secret === undefined) return [{ subject, advice: "The old password can't be restored." }];
  const isRepaired =
    restart.healthy && previous?.restartCause === restart.restartCause && !previous.wasHealthy;
  if (isRepaired)
    return [{ subject, advice: 'Since the secret was set again, the pods are healthy.' }];
  // The history doesn't say which key has changed. An empty key stands for the whole secret.
  const [firstKey = '', ...otherKeys] = new Set(listRequiredKeys(restart.spec, secret));
  const key = firstKey !== '' && otherKeys.length === 0 ? firstKey : 'KEY';
  const advice = `To set the earlier value again, run \`windlass secret set ${secret} ${key} -n ${namespace}\`.`;
  return [{ subject, advice }];
}

function findRoutingChange(
  facts: RollbackFacts,
  firstHealthy: Revision,
  current: Revision,
): OtherChange[] {
  // A Service or an Ingress doesn't make pods fail, so their version is at fault.
  const havePodsFailed = facts.isDegraded || !firstHealthy.healthy;
  if (havePodsFailed || listChangedKinds(firstHealthy, current).length === 0) return [];
  const before =
    facts.revisions.find(
      (each) => each.status === 'SUCCESS' && listChangedKinds(each, current).length > 0,
    ) ?? firstHealthy;
  const subject = `the ${listChangedKinds(before, current).join(' and the ')}`;
  const advice = `To undo the last change of ${subject}, run ${formatRollback(facts, before.revision)}.`;
  return [{ subject, advice }];
}

function listChangedKinds(left: Target, right: Target): string[] {
  return (['service', 'ingress'] as const)
    .filter((field) => !isEquivalent(left.spec[field] ?? null, right.spec[field] ?? null, field))
    .map((field) => routingKinds[field]);
}

/** The version may be at fault after all. */
function adviseOnTarget(facts: RollbackFacts, current: Revision, target: Target | null): string[] {
  if (target === null || hasSamePodFields(target.spec, current.spec)) return [];
  if (!target.revision) return ['To return to an earlier version, name its revision.'];
  const advice = `To return to the earlier pods with ${target.spec.image}, run ${formatRollback(facts, target.revision)}.`;
  const kinds = listChangedKinds(target, current);
  if (kinds.length === 0) return [advice];
  return [advice, `That also reverts the ${kinds.join(' and the ')} to that revision.`];
}

function formatRollback({ identifier, namespace }: RollbackFacts, revision: number): string {
  return `\`windlass rollback ${shortName(identifier)} ${revision} -n ${namespace}\``;
}
