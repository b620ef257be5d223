/** Type guards for JSON in our own files. Checksums don't protect from bugs in the writer. */

import { isObject } from '@windlass/base';
import type { Configuration, Member, SnapshotDescription } from '@windlass/raft';

export function isSnapshotDescription(value: unknown): value is SnapshotDescription {
  return (
    isObject(value) &&
    Number.isSafeInteger(value['index']) &&
    Number.isSafeInteger(value['term']) &&
    isConfiguration(value['configuration'])
  );
}

function isConfiguration(value: unknown): value is Configuration {
  return (
    isObject(value) &&
    isIds(value['voters']) &&
    isIds(value['outgoing']) &&
    isIds(value['learners']) &&
    Array.isArray(value['members']) &&
    value['members'].every(isMember)
  );
}

function isIds(value: unknown): value is readonly number[] {
  return Array.isArray(value) && value.every((each) => Number.isSafeInteger(each));
}

function isMember(value: unknown): value is Member {
  return (
    isObject(value) &&
    Number.isSafeInteger(value['id']) &&
    typeof value['name'] === 'string' &&
    typeof value['address'] === 'string'
  );
}
