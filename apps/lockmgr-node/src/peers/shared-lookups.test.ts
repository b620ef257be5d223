import { expect, it, vi } from 'vitest';
import { shareLookups } from './shared-lookups.ts';

it('runs one lookup at a time for each name, and caches nothing', async () => {
  const lookup = vi.fn<(host: string) => Promise<never>>((host) => Promise.reject(new Error(host)));
  const shared = shareLookups(lookup);
  await Promise.allSettled(['a', 'a', 'b'].map((host) => shared(host, { all: true })));
  await expect(shared('a', { all: true })).rejects.toThrow('a');
  expect(lookup.mock.calls.map(([host]) => host)).toEqual(['a', 'b', 'a']);
});
