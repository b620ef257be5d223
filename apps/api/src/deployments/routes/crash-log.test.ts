import type { Pod } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { isLatestCrash } from './crash-log.ts';

const savedAt = new Date('2031-01-02T00:00:00Z');
const saved = { revision: 2, pod: 'crashed', container: 'web', lines: [], savedAt };

function restartedAt(finishedAt: string): Pod {
  const lastState = { terminated: { exitCode: 1, finishedAt } };
  const status = { name: 'web', image: '', imageID: '', ready: true, restartCount: 1, lastState };
  return { metadata: { name: 'other' }, status: { containerStatuses: [status] } };
}

it.each<[string, Pod, boolean]>([
  ['an earlier restart', restartedAt('2031-01-01T00:00:00Z'), true],
  ['a later crash', restartedAt('2031-01-03T00:00:00Z'), false],
  ['the same pod', { metadata: { name: 'crashed' } }, false],
  ['the same pod, terminating', { metadata: { name: 'crashed', deletionTimestamp: '' } }, true],
])('chooses between the saved lines and %s', (_name, pod, isSaved) => {
  expect(isLatestCrash(saved, [pod], {})).toBe(isSaved);
});

it("doesn't return the lines for another pod or container", () => {
  expect(isLatestCrash(saved, [], { pod: 'other' })).toBe(false);
  expect(isLatestCrash(saved, [], { container: 'proxy' })).toBe(false);
});
