import { compareText } from '@windlass/base';
import type { KubeEvent, KubeObject } from '@windlass/kube-model';

export type Warning = { readonly reason: string; readonly message: string };

/** The latest warning about an object whose reason passes the filter; null if there is none. */
export function findNewestWarning(
  about: KubeObject,
  events: readonly KubeEvent[],
  isMatch: (reason: string) => boolean = () => true,
): Warning | null {
  const uid = about.metadata.uid;
  if (uid === undefined) return null;
  const newest = findNewestEvent(
    events,
    ({ type, reason = '', involvedObject }) =>
      type === 'Warning' && involvedObject?.uid === uid && isMatch(reason),
  );
  if (newest?.reason === undefined) return null;
  return { reason: newest.reason, message: newest.message ?? newest.reason };
}

export function findNewestEvent(
  events: readonly KubeEvent[],
  isMatch: (event: KubeEvent) => boolean,
): KubeEvent | null {
  const newestFirst = events
    .filter(isMatch)
    .toSorted(
      (left, right) =>
        seenAtMs(right) - seenAtMs(left) ||
        compareText(left.reason ?? '', right.reason ?? '') ||
        compareText(left.message ?? '', right.message ?? ''),
    );
  return newestFirst[0] ?? null;
}

/** 0 if the event has no time. */
export function seenAtMs(event: KubeEvent): number {
  const text =
    event.series?.lastObservedTime ??
    event.lastTimestamp ??
    event.eventTime ??
    event.metadata.creationTimestamp;
  const ms = Date.parse(text ?? '');
  return Number.isNaN(ms) ? 0 : ms;
}
