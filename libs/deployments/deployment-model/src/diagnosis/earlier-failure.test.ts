import { expect, it } from 'vitest';
import { explainEarlierFailure } from './earlier-failure.ts';
import { ago, back, nowMs, revision, worked } from './revisions.test-support.ts';

function explain(minutes: number, hasLog: boolean) {
  const cause = { reason: 'OOMKilled', message: 'Pod a: container web exited', exitCode: 137 };
  const degraded = { ...cause, at: ago(minutes).toISOString(), hasLog };
  const revisions = [back(42, 40), revision(41, minutes, { degraded }), worked];
  return explainEarlierFailure(42, revisions, nowMs);
}

it('names the revision that was rolled back, and its log if that was saved', () => {
  expect(explain(6, true)).toMatchObject({
    causes: ['Revision 41 was degraded 6 min ago (OOMKilled). Pod a: container web exited'],
    next: [{ action: 'logs', revision: 41 }],
  });
  expect(explain(6, false).next).toEqual([]);
});

it('no longer mentions it after a week', () => {
  expect(explain(8 * 24 * 60, false).causes).toEqual([]);
});
