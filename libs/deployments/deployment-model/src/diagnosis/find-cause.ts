/** Finds the change that introduced the failing pods, and the steps that undo it. */
import { canonicalJson } from '@windlass/base';
import { type Diagnosis, formatSince, type NextStep, type Suspect } from '@windlass/diagnosis';
import { isNodeReason, NodeReason } from '@windlass/kube-model';
import { shortenUserName } from '@windlass/team-model';
import { pickDependentFields } from '../changes/index.ts';
import {
  describeRestartCause,
  describeRevision,
  hasSamePodFields,
  summarizeRevision,
} from '../spec/index.ts';
import type { Observed, Revision } from './types.ts';

type Cause = Pick<Diagnosis, 'externalCause'> & {
  readonly causes: readonly string[];
  readonly suspect?: Suspect;
  readonly next: readonly NextStep[];
  /** The same pods have been healthy, so a change of the deployment is probably not the cause. */
  readonly hasWorked?: true;
};

/** Removed from paths for readability. Label keys contain dots, so the last segment isn't enough. */
const podPathPrefix = /^spec\.template\.(?:spec\.|metadata\.)?(?:containers\[[^\]]*\]\.)?/;

export const noHealthyRevision = 'No earlier revision is known to be healthy';

const noCause: Cause = { causes: [], next: [] };

const rollBackPods: NextStep = { action: 'rollback', label: 'Roll back the pods' };

export function findCause(
  observed: Observed,
  revisions: readonly Revision[],
  nowMs: number,
): Cause {
  const applied = revisions.filter(({ status }) => status === 'SUCCESS');
  const [current] = applied;
  if (current === undefined) return noCause;
  // The volume's node may only lack room for the new pods, so a rollback can still help.
  if (observed.healthReason === NodeReason.VolumeUnreachable) return noCause;
  // No change has caused a lost node, and no rollback repairs it.
  if (isNodeReason(observed.healthReason)) return { ...noCause, externalCause: 'node' };
  const blame = (each: Revision) => {
    const wasDown = observed.downSince !== null && observed.downSince < each.createdAt;
    return toSuspect(wasDown ? 'The outage began before' : 'This started with', each, nowMs);
  };
  const end = applied.findIndex(({ spec }) => !hasSamePodFields(spec, current.spec));
  const samePods = end < 0 ? applied : applied.slice(0, end);
  const first = samePods.at(-1) ?? current;
  const hasWorked = samePods.some(({ healthy }) => healthy);
  const restart = findFailedRestart(samePods);
  const edit = listEditsSince(observed, (restart?.restartCause ? restart : first).createdAt).find(
    ({ fields }) => fields.some(isPodField),
  );
  if (edit !== undefined) {
    const fields = edit.fields.filter(isPodField).map((field) => field.replace(podPathPrefix, ''));
    const cause = `${edit.manager} changed ${[...new Set(fields)].join(', ')} outside of Windlass ${formatSince(edit.at, nowMs)} ago`;
    // The revision's own spec would also undo earlier edits that have worked, such as a hotfix.
    return { causes: [cause], next: hasWorked ? [rollBackPods] : [] };
  }
  const target = applied.slice(samePods.length).find(({ healthy }) => healthy);
  if (restart !== undefined) {
    const suspect = blame(restart);
    if (restart.restartCause !== null) {
      const advice = `Check ${describeRestartCause(restart.restartCause)}. A rollback does not restore its previous value.`;
      return { causes: [suspect.text, advice], suspect, next: [], externalCause: 'secret' };
    }
    const origin = `The pods were healthy before the restart. Their spec is from ${formatRevision(first, nowMs)}.`;
    // They were only healthy for a short time, so the spec may still be at fault.
    const next = hasWorked || target === undefined ? [] : suggestRollback(target, current);
    return { causes: [suspect.text, origin], suspect, next };
  }
  if (hasWorked) {
    const cause = `These pods were healthy before. They are from ${formatRevision(first, nowMs)}.`;
    const later = current === first ? [] : [describeLastChange(current, nowMs)];
    return { causes: [cause, ...later], next: [], hasWorked };
  }
  const suspect = blame(first);
  return target === undefined
    ? { causes: [suspect.text, noHealthyRevision], suspect, next: [] }
    : {
        causes: [suspect.text],
        suspect,
        next: [showChanges(first), ...suggestRollback(target, current)],
      };
}

/**
 * The first restart since the pods were last healthy. New pods read their Secrets again, so they can
 * fail with the same spec.
 *
 * @param samePods newest first
 */
function findFailedRestart(samePods: readonly Revision[]): Revision | undefined {
  const last = samePods.findIndex(({ operation }) => operation === 'RESTART');
  if (last < 0 || samePods.slice(0, last + 1).some(({ healthy }) => healthy)) return undefined;
  const worked = samePods.findIndex(({ wasHealthy }, index) => index > last && wasHealthy);
  return samePods
    .slice(0, Math.max(worked, 0))
    .findLast(({ operation }) => operation === 'RESTART');
}

type OutsideEdit = Omit<Observed['outsideChanges'][number], 'at'> & { readonly at: Date };

/** Kubernetes truncates the time of an edit to full seconds. */
export function listEditsSince({ outsideChanges }: Observed, since: Date): OutsideEdit[] {
  return outsideChanges
    .map((edit) => ({ ...edit, at: new Date(edit.at ?? 0) }))
    .filter(({ at }) => at.getTime() >= since.getTime() - 1_000);
}

function isPodField(field: string): boolean {
  return field.startsWith('spec.template.');
}

/** A rollback to a revision restores its whole spec. Keep later replicas and dependent objects. */
function suggestRollback({ revision, spec }: Revision, current: Revision): NextStep[] {
  const [before, now] = [spec, current.spec].map((each) =>
    canonicalJson([each.replicas, pickDependentFields(each)]),
  );
  if (before === now) {
    return [{ action: 'rollback', label: `Roll back to revision ${revision}`, revision }];
  }
  // A second rollback in a row changes nothing.
  return current.operation === 'ROLLBACK' ? [] : [rollBackPods];
}

export function showChanges({ revision }: Revision): NextStep {
  return { action: 'compare', label: `View changes in revision ${revision}`, revision };
}

export function describeLastChange(revision: Revision, nowMs: number): string {
  return `The last change was ${formatRevision(revision, nowMs)}`;
}

/** @param lead the words before `revision 41` */
export function toSuspect(lead: string, each: Revision, nowMs: number): Suspect {
  return {
    ...summarizeRevision(each.operation, each.previousSpec, each.spec, each.restartCause),
    label: `${lead} revision ${each.revision}`,
    revision: each.revision,
    userId: each.createdBy,
    at: each.createdAt.toISOString(),
    text: `${lead} ${formatRevision(each, nowMs)}`,
  };
}

/** Such as `revision 41 by alice, 15 min ago (image 1.9.2 -> 1.9.3)`. */
export function formatRevision(each: Revision, nowMs: number): string {
  const change = describeRevision(each.operation, each.previousSpec, each.spec, each.restartCause);
  return `revision ${each.revision} by ${shortenUserName(each.createdBy)}, ${formatSince(each.createdAt, nowMs)} ago (${change})`;
}
