/** Chooses the version that a rollback restores. A version is a pod template that has run. */
import { canonicalJson } from '@windlass/base';
import { hasSamePodFields } from './same-spec.ts';
import type { DeploymentSpec } from './types.ts';

export type RunningSpec = {
  /** The revision's own spec, with the image, labels and annotations that ran. */
  readonly spec: DeploymentSpec;
  /** Hash of the whole pod spec, including outside changes. Null if unknown. */
  readonly podHash: string | null;
};

export type NewestRevision = {
  readonly operation: string;
  readonly running: RunningSpec;
  /** Whether the Deployment was edited outside of Windlass since this revision. */
  readonly isEdited: boolean;
  /** Whether a later change with a release has failed or is still waiting for it, so these pods still run. */
  readonly isReleaseBlocked?: boolean;
};

/**
 * If the current pods never worked, this is the newest version that did. Otherwise, it is the
 * version before the current one. Null if there is none.
 *
 * A repeated rollback restores the same version again, even if the first one was made with kubectl.
 * Otherwise, it would return to the version that the first one removed. During a release or after a
 * failed one, the version to go back to is the one that still runs.
 *
 * @param worked the versions that worked, newest first
 */
export function findRollbackTarget(
  { operation, running, isEdited, isReleaseBlocked }: NewestRevision,
  worked: readonly RunningSpec[],
): RunningSpec | null {
  const today = worked.find((one) =>
    one.podHash === null || running.podHash === null
      ? hasSamePodFields(one.spec, running.spec)
      : toKey(one) === toKey(running),
  );
  if (today === undefined) return worked[0] ?? null;
  if (isReleaseBlocked || (operation === 'ROLLBACK' && !isEdited))
    return { ...running, podHash: today.podHash };
  return findPrevious([...worked.toReversed(), today]);
}

/**
 * The hash of the pods that a revision has run. Null if they were never ready.
 *
 * @param versions newest first, each with revisions that were seen running it
 */
export function findPodHash(
  { revision, spec }: { readonly revision: number; readonly spec: DeploymentSpec },
  versions: readonly (RunningSpec & { readonly revisions: readonly number[] })[],
): string | null {
  const alike = versions.filter((one) => hasSamePodFields(one.spec, spec));
  const found =
    versions.find(({ revisions }) => revisions.includes(revision)) ??
    // A version's list can omit later revisions that didn't change the pods, such as a scale.
    alike.find(({ revisions }) => revisions.some((each) => each < revision));
  return found?.podHash ?? null;
}

/** The hash doesn't cover the metadata of the pods. */
function toKey({ podHash, spec }: RunningSpec): string {
  return canonicalJson([podHash ?? spec, spec.labels ?? {}, spec.annotations ?? {}]);
}

/** @param history the versions in the order in which they ran; a return to an earlier one removes those after it */
function findPrevious(history: readonly RunningSpec[]): RunningSpec | null {
  let versions: readonly { readonly key: string; readonly version: RunningSpec }[] = [];
  let isReturn = false;
  for (const version of history) {
    const key = toKey(version);
    const place = versions.findIndex((each) => each.key === key);
    const isNewest = place >= 0 && place === versions.length - 1;
    if (!isNewest) isReturn = place >= 0;
    versions = [...(place < 0 ? versions : versions.slice(0, place)), { key, version }];
  }
  return versions.at(isReturn ? -1 : -2)?.version ?? null;
}
