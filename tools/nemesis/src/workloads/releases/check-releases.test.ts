import { expect, it } from 'vitest';
import { checkReleases, type Releases, type Revision } from './check-releases.ts';

const toRevision = (tag: string, status: string, more = {}): Revision => {
  const image = `web:${tag}`;
  const usual = { identifier: 'web', revision: 1, operation: 'UPDATE', isRepeat: false };
  return { ...usual, status, image, ...more };
};
const toJob = (name: string, tag: string, startMs: number, exitCode = 0) => {
  return { name, image: `web:${tag}`, run: { startMs, endMs: startMs + 1_000, exitCode } };
};
const toSighting = (tag: string, atMs: number) => ({ kind: 'CronJob', image: `web:${tag}`, atMs });

/** Version 2 fails, also in the scale after it. Version 3 is replayed, and then rolled back. */
const good: Releases = {
  revisions: [
    toRevision('1', 'SUCCESS'),
    toRevision('1', 'SUCCESS', { operation: 'SCALE' }),
    toRevision('2', 'FAILURE'),
    toRevision('2', 'FAILURE', { operation: 'SCALE' }),
    toRevision('3', 'FAILURE'),
    toRevision('3', 'SUCCESS', { isRepeat: true }),
    toRevision('1', 'SUCCESS', { operation: 'ROLLBACK' }),
  ],
  jobs: [
    toJob('a', '1', 0),
    toJob('b', '2', 1_000, 1),
    toJob('c', '2', 2_000, 1),
    toJob('d', '3', 3_000),
  ],
  uidsByJob: new Map([['a', new Set(['uid'])]]),
  sightings: [toSighting('1', 1_000), toSighting('3', 4_000)],
};

it.each<[string, Partial<Releases>, string[]]>([
  ['a correct history', {}, []],
  ['a recreated Job', { uidsByJob: new Map([['a', new Set(['1', '2'])]]) }, ['second-release']],
  ['a Job for a rollback', { jobs: [...good.jobs, toJob('e', '1', 9_000)] }, ['second-release']],
  ['a Job for a replay', { jobs: [...good.jobs, toJob('e', '3', 9_000)] }, ['second-release']],
  ['two at once', { jobs: good.jobs.with(2, toJob('c', '2', 1_500, 1)) }, ['two-releases']],
  ['an image during its release', { sightings: [toSighting('3', 3_500)] }, ['unreleased']],
  ['an image whose release failed', { sightings: [toSighting('2', 9_000)] }, ['unreleased']],
  ['an open revision', { revisions: [...good.revisions, toRevision('4', 'OPEN')] }, ['stuck']],
])('checks %s', (_name, change, rules) => {
  expect(checkReleases({ ...good, ...change }).map(({ rule }) => rule)).toEqual(rules);
});
