/** Chooses the version that a rollback restores. A version is a pod template that has run. */
import { canonicalJson } from '@windlass/base';
import { hasSamePodFields } from './same-spec.ts';
import type { DeploymentSpec } from './types.ts';

export type RunningSpec = {
  /** The revision's own spec, with the image, labels and annotations that ran. */
  readonly spec: DeploymentSpec;
  /** Hash of the whole pod spec, including outside changes. Null if unknown. */
  readonly podHash: string | null;
  /** The revision's own annotations. By default, all of the spec. */
  readonly ownAnnotations?: Readonly<Record<string, string>>;
  /** Whether it came from an edit outside of Windlass, and not from a revision. */
  readonly isEdited?: boolean;
};

export type NewestRevision = {
  readonly operation: string;
  readonly running: RunningSpec;
  readonly isDegraded?: boolean;
  /** Whether the Deployment was edited outside of Windlass since this revision. */
  readonly isEdited: boolean;
  /** Whether a later change waits for a release or its file, or has failed there, so these pods still run. */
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
  { operation, running, isEdited, isDegraded, isReleaseBlocked }: NewestRevision,
  worked: readonly RunningSpec[],
): RunningSpec | null {
  const today = worked.find((one) =>
    one.podHash === null || running.podHash === null
      ? hasSamePodFields(one.spec, running.spec)
      : // An annotation of others can break the pods too.
        toKey(one) === toKey(running) && (!isDegraded || hasSamePodFields(one.spec, running.spec)),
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

/** Without the annotations of others, which the policy may reject, and the next PUT would remove. */
export function toOwnSpec({
  spec,
  ownAnnotations = spec.annotations ?? {},
}: RunningSpec): DeploymentSpec {
  const { annotations: _all, ...fields } = spec;
  return Object.keys(ownAnnotations).length > 0
    ? { ...fields, annotations: ownAnnotations }
    : fields;
}

/** The hash doesn't cover the metadata of the pods. Many tools add an annotation to restart them. */
function toKey(version: RunningSpec): string {
  const spec = toOwnSpec(version);
  return canonicalJson([version.podHash ?? spec, spec.labels ?? {}, spec.annotations ?? {}]);
}

/**
 * A revision can get other pods although it changes none of their fields, for example from a new
 * webhook. A rollback couldn't undo that, so they count as the version that had these fields last.
 */
function listKeys(history: readonly RunningSpec[]): readonly string[] {
  const keys = new Map<string, string>();
  return history.map((version, index) => {
    const isAlike = (each: RunningSpec) =>
      version.isEdited === false && hasSamePodFields(toOwnSpec(each), toOwnSpec(version));
    const own = toKey(version);
    const key =
      keys.get(own) ?? keys.get(toKey(history.slice(0, index).findLast(isAlike) ?? version)) ?? own;
    keys.set(own, key);
    return key;
  });
}

/** @param history the versions in the order in which they ran; a return to an earlier one removes those after it */
function findPrevious(history: readonly RunningSpec[]): RunningSpec | null {
  let versions: readonly { readonly key: string; readonly version: RunningSpec }[] = [];
  let isReturn = false;
  const keys = listKeys(history);
  for (const [index, version] of history.entries()) {
    const key = keys[index] ?? '';
    const place = versions.findIndex((each) => each.key === key);
    const isNewest = place >= 0 && place === versions.length - 1;
    if (!isNewest) isReturn = place >= 0;
    versions = [...(place < 0 ? versions : versions.slice(0, place)), { key, version }];
  }
  return versions.at(isReturn ? -1 : -2)?.version ?? null;
}
