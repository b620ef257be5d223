import { describe, expect, it } from 'vitest';
import { computeRegionViews } from './region-views.ts';

/** One node per name. Those with a question mark are unreachable. */
function computeViews(...names: readonly string[]) {
  const members = names.map((name, index) => ({
    id: index + 1,
    name: name.replace('?', ''),
    address: '',
  }));
  const voters = members.map(({ id }) => id);
  const progress = voters.map((id) => ({
    id,
    match: 0,
    next: 1,
    state: 'replicate' as const,
    recentlyActive: names[id - 1]?.endsWith('?') !== true,
  }));
  return computeRegionViews({
    configuration: { voters, outgoing: [], learners: [], members },
    progress,
  });
}

const losable = (...names: readonly string[]) =>
  computeViews(...names).flatMap(({ id, mayBeLost }) => (mayBeLost ? [id] : []));

describe('computeRegionViews', () => {
  it('tolerates the loss of any one of three regions, but not one of two', () => {
    expect(losable('east/0', 'east/1', 'east/2', 'west/0', 'south/0')).toEqual([
      'east',
      'south',
      'west',
    ]);
    expect(computeViews('east/0', 'east/1', 'east/2', 'west/0')).toEqual([
      { id: 'east', available: true, mayBeLost: false },
      { id: 'west', available: true, mayBeLost: false },
    ]);
  });

  it('shows which region is lost', () => {
    const lost = computeViews('east/0', 'west/0?', 'south/0').filter(({ available }) => !available);
    expect(lost).toMatchObject([{ id: 'west' }]);
  });

  it('tolerates no further loss while a region is offline or has no majority', () => {
    expect(losable('east/0', 'west/0?', 'south/0')).toEqual(['west']);
    expect(losable('east/0', 'east/1?', 'east/2?', 'west/0', 'south/0')).toEqual(['east']);
    expect(losable('east/0', 'east/1', 'east/2?', 'west/0', 'south/0')).toHaveLength(3);
  });

  it('returns nothing for a single region', () => {
    expect(computeViews('lockmgr-0', 'lockmgr-1')).toEqual([]);
  });
});
