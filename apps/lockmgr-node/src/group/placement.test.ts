import { expect, it } from 'vitest';
import { Placement } from './placement.ts';

/** Each voter is `region/` if any, its Kubernetes node if any, and `?` if it is unreachable. */
it.each([
  ['a b c', []],
  ['a b b', ['b']],
  ['a a a', ['a']],
  ['- - -', []],
  ['a a b b c', []],
  ['a a b b c?', ['a', 'b']],
  // The next failure stops these groups, wherever their voters run.
  ['a? b b', []],
  ['east/a east/b east/c west/a', []],
  ['east/a east/a east/b west/c', ['a']],
  ['east/a east/a east/b west/c south/d', []],
  ['east/a west/a south/b', ['a']],
])('with voters on %s, the shared nodes that can stop the group are %j', (layout, expected) => {
  const placement = new Placement(false);
  const voters = layout.split(' ').map((text, index) => ({ text, id: index + 1 }));
  for (const { text, id } of voters) placement.nodes.set(id, text.replaceAll(/.*\/|[?-]/g, ''));
  const members = voters.map(({ text, id }) => ({ id, name: text, address: '' }));
  const configuration = { voters: voters.map(({ id }) => id), outgoing: [], learners: [], members };
  const progress = voters.map(({ text, id }) => ({
    id,
    match: 0,
    next: 1,
    state: 'replicate' as const,
    recentlyActive: !text.endsWith('?'),
  }));
  expect(placement.findShared({ configuration, progress })).toEqual(expected);
});
