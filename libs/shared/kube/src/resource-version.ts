/**
 * Resource versions are etcd's revisions: decimal numbers that only increase, across all objects of
 * a cluster. They can be too large for a double. Kubernetes documents them as comparable since
 * 1.35.
 */
import { compareText } from '@windlass/base';

/** Negative if `left` is older than `right`, 0 if they are equal, positive if it is newer. */
export function compareResourceVersions(left: string, right: string): number {
  return left.length - right.length || compareText(left, right);
}

export function newerResourceVersion(left: string, right: string): string {
  return compareResourceVersions(left, right) >= 0 ? left : right;
}
