/**
 * A rollback without a revision restores earlier pods. After a change of only a secret, the Service
 * or the Ingress, it would replace a version that has worked, and not undo that change.
 */

import type { NextStep } from '@windlass/diagnosis';
import { listRequiredKeys } from '../policy/index.ts';
import {
  type DeploymentSpec,
  describeRestartCause,
  hasSamePodFields,
  isEquivalent,
  type NewestRevision,
} from '../spec/index.ts';
import { suggestSetSecret } from './secret-step.ts';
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

type Advice = { readonly message: string; readonly next: readonly NextStep[] };

/** A change that the rollback wouldn't undo. `subject` is, for example, `the Service`. */
type OtherChange = Advice & { readonly subject: string };

/** `ingress` can stand for an Ingress or an HTTPRoute. */
const routingKinds = { service: 'Service', ingress: 'ingress' } as const;

/**
 * Why a rollback without a revision is rejected, with the steps that help. Null if it proceeds.
 * Scaling, pausing and restarting don't count: users try those before they give up on a version.
 *
 * @param target null if there is no earlier version
 */
export function checkRollback(facts: RollbackFacts, target: Target | null): Advice | null {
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
  const reason = `Nothing was rolled back: the pods with ${current.spec.image} were healthy in revision ${firstHealthy.revision}, and the changes since then were to ${subjects}.`;
  const advice = [...changes, ...adviseOnTarget(facts, current, target)];
  return {
    message: [reason, ...advice.map(({ message }) => message)].join(' '),
    next: advice.flatMap(({ next }) => next),
  };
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
  if (!restart?.restartCause) return [];
  const { kind, name: secret } = restart.restartCause;
  const subject = describeRestartCause(restart.restartCause);
  if (kind === 'database')
    return [{ subject, message: "The old password can't be restored.", next: [] }];
  const wasSetBefore =
    previous?.restartCause?.kind === kind && previous.restartCause.name === secret;
  if (restart.healthy && wasSetBefore && !previous.wasHealthy)
    return [
      { subject, message: 'Since the secret was set again, the pods are healthy.', next: [] },
    ];
  // The history doesn't say which key has changed. An empty key stands for the whole secret.
  const [firstKey = '', ...otherKeys] = new Set(listRequiredKeys(restart.spec, secret));
  const key = firstKey !== '' && otherKeys.length === 0 ? firstKey : undefined;
  const step = suggestSetSecret('Set the earlier value', { name: secret, namespace }, key);
  return [
    { subject, message: 'To undo that, set the earlier value of the secret again.', next: [step] },
  ];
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
  const message = `To undo the last change of ${subject}, roll back to revision ${before.revision}.`;
  return [{ subject, message, next: [toRollbackStep(facts, before.revision)] }];
}

function listChangedKinds(left: Target, right: Target): string[] {
  return (['service', 'ingress'] as const)
    .filter((field) => !isEquivalent(left.spec[field] ?? null, right.spec[field] ?? null, field))
    .map((field) => routingKinds[field]);
}

/** The version may be at fault after all. */
function adviseOnTarget(facts: RollbackFacts, current: Revision, target: Target | null): Advice[] {
  if (target === null || hasSamePodFields(target.spec, current.spec)) return [];
  if (!target.revision)
    return [{ message: 'To return to an earlier version, name its revision.', next: [] }];
  const kinds = listChangedKinds(target, current);
  const advice = `To return to the earlier pods with ${target.spec.image}, roll back to revision ${target.revision}.`;
  const effect = ` That also reverts the ${kinds.join(' and the ')} to that revision.`;
  const step = {
    ...toRollbackStep(facts, target.revision),
    condition: 'if the version is at fault',
  };
  return [{ message: kinds.length === 0 ? advice : advice + effect, next: [step] }];
}

function toRollbackStep({ identifier, namespace }: RollbackFacts, revision: number): NextStep {
  const target = { kind: 'deployment', name: identifier, namespace } as const;
  return { action: 'rollback', label: `Roll back to revision ${revision}`, target, revision };
}
