import { expect, it } from 'vitest';
import { compareRuns } from './compare-runs.ts';

const result = (name: string, ours: number) => `RESULT ${JSON.stringify({ name, ours, peer: 1 })}`;

it('compares the medians of the results that both versions have', () => {
  const ours = [900, 1_000, 80, 700].map((value) => [result('new', 1), result('locks', value)]);
  const theirs = [400, 500, 300].map((value) => ['a table', result('locks', value)]);
  expect(compareRuns(ours, theirs)).toEqual([
    { name: 'locks', ours: 800, peer: 400, oursRange: '80 to 1000', peerRange: '300 to 500' },
  ]);
});
