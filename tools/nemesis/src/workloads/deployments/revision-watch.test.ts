import type { ObjectChange } from '@windlass/kube';
import { describe, expect, it } from 'vitest';
import type { Violation } from '../workload.ts';
import { createRevisionCheck } from './revision-watch.ts';

const changed = (uid: string, revision: number): ObjectChange => ({
  type: 'changed',
  namespace: 'default',
  name: 'nemesis-1-web',
  uid,
  resourceVersion: '7',
  object: {
    metadata: { name: 'web', annotations: { 'windlass.dev/revision': String(revision) } },
  },
});

function runCheck(changes: readonly ObjectChange[]) {
  const incidents: Violation[] = [];
  const check = createRevisionCheck('nemesis-1-', (incident) => incidents.push(incident));
  for (const change of changes) check.onEvent(change);
  return { rules: incidents.map(({ rule }) => rule), regressed: [...check.regressed] };
}

describe('the check of revisions', () => {
  it('finds an object whose revision decreases', () => {
    expect(runCheck([changed('a', 1), changed('a', 3), changed('a', 2)])).toEqual({
      rules: ['older-over-newer'],
      regressed: ['nemesis-1-web'],
    });
  });

  it('records an object that a late write has restored', () => {
    const changes = [changed('a', 1), changed('a', 3), changed('b', 1)];
    expect(runCheck(changes)).toEqual({ rules: [], regressed: ['nemesis-1-web'] });
  });

  it('allows repetitions, and a new object with a newer revision', () => {
    const changes = [changed('a', 3), changed('a', 3), changed('b', 5)];
    expect(runCheck(changes)).toEqual({ rules: [], regressed: [] });
  });
});
