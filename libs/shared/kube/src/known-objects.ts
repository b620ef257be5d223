/**
 * The state of a list-and-watch, which decides what is new. For each key, it stores the uid and
 * resource version that were last dispatched, but not the object (about 300 bytes each: 3 MB for
 * 10,000). No I/O, no clock.
 *
 * Invariant: the changes of one key have increasing resource versions, in whatever order events and
 * lists arrive, and however they overlap.
 */

import type { KubeObject } from '@windlass/kube-model';
import { compareResourceVersions, newerResourceVersion } from './resource-version.ts';
import type { WatchedObject } from './watch-lines.ts';

export type ObjectChange = {
  readonly type: 'changed' | 'deleted';
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The object's version. For a deletion: that of the deletion, or of the list without it. */
  readonly resourceVersion: string;
  /** Only the metadata. Null if a list no longer has the object. */
  readonly object: KubeObject | null;
};

/** A running list. Watch events can arrive in between. */
export type ListPass = {
  /** Takes an item of the list. Returns the change, or null if nothing is new. */
  readonly item: (watched: WatchedObject) => ObjectChange | null;
  /** Ends a complete list. Returns the deletions that it shows, sorted by key. */
  readonly finish: () => readonly ObjectChange[];
};

export type KnownObjects = {
  /** Takes an event of the watch. Returns the change, or null if it isn't new. */
  readonly event: (type: 'changed' | 'deleted', watched: WatchedObject) => ObjectChange | null;
  /** Confirms that the handler has accepted the change. Otherwise, the next list finds it again. */
  readonly commit: (change: ObjectChange) => void;
  /** Begins a list. An earlier list that is still running no longer counts. */
  readonly beginList: (listVersion: string) => ListPass;
  /** Everything up to this version is known. A watch resumes here. Null before the first list. */
  readonly resumeVersion: () => string | null;
  /** The watch has reached this version. */
  readonly advance: (resourceVersion: string) => void;
  /** The API server's history went back (a restored backup), so accept lower versions. */
  readonly rewind: () => void;
  readonly count: () => number;
};

export function createKnownObjects(): KnownObjects {
  const known = new Map<string, Omit<WatchedObject, 'object'>>();
  /** Every object is known as of this version, so older events aren't new. */
  let floor = '0';
  let resumeAt: string | null = null;
  /** Deletions during a list, whose snapshot may still contain these objects. */
  let deletedDuringList: Map<string, string> | null = null;

  const isNew = (watched: WatchedObject): boolean => {
    if (compareResourceVersions(watched.resourceVersion, floor) <= 0) return false;
    const present = known.get(toKey(watched));
    if (present === undefined) return true;
    return compareResourceVersions(watched.resourceVersion, present.resourceVersion) > 0;
  };
  return {
    event: (type, watched) => {
      if (!isNew(watched)) return null;
      if (type === 'deleted' && !known.has(toKey(watched))) {
        deletedDuringList?.set(toKey(watched), watched.resourceVersion);
        return null;
      }
      return { type, ...watched };
    },
    commit: (change) => {
      const key = toKey(change);
      if (change.type === 'deleted') {
        known.delete(key);
        deletedDuringList?.set(key, change.resourceVersion);
        return;
      }
      const { namespace, name, uid, resourceVersion } = change;
      known.set(key, { namespace, name, uid, resourceVersion });
    },
    beginList: (listVersion) => {
      const seen = new Set<string>();
      const deleted = new Map<string, string>();
      deletedDuringList = deleted;
      return {
        item: (watched) => {
          const key = toKey(watched);
          seen.add(key);
          const deletedAt = deleted.get(key);
          if (deletedAt !== undefined && !isNewer(watched, deletedAt)) return null;
          const present = known.get(key);
          if (present !== undefined && !isNewer(watched, present.resourceVersion)) return null;
          return { type: 'changed', ...watched };
        },
        finish: () => {
          deletedDuringList = null;
          floor = newerResourceVersion(floor, listVersion);
          resumeAt = newerResourceVersion(resumeAt ?? '0', listVersion);
          return [...known.entries()]
            .filter(([key, object]) => !seen.has(key) && !isNewer(object, listVersion))
            .sort(([left], [right]) => (left < right ? -1 : 1))
            .map(([, object]) => ({
              ...object,
              type: 'deleted' as const,
              resourceVersion: listVersion,
              object: null,
            }));
        },
      };
    },
    resumeVersion: () => resumeAt,
    advance: (resourceVersion) => {
      resumeAt = newerResourceVersion(resumeAt ?? '0', resourceVersion);
    },
    rewind: () => {
      for (const [key, object] of known) known.set(key, { ...object, resourceVersion: '0' });
      floor = '0';
      resumeAt = null;
    },
    count: () => known.size,
  };
}

function isNewer(object: { readonly resourceVersion: string }, resourceVersion: string): boolean {
  return compareResourceVersions(object.resourceVersion, resourceVersion) > 0;
}

/** Names and namespaces never contain a slash. */
function toKey(object: { readonly namespace: string; readonly name: string }): string {
  return `${object.namespace}/${object.name}`;
}
