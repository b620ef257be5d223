/** Any two quorums of regions overlap, for all layouts of up to nine nodes. */
import { describe, expect, it } from 'vitest';
import { changeConfiguration } from './configuration.ts';
import { getMajoritySize, isQuorum, voteOutcome } from './quorum.ts';
import type { Configuration, ConfigurationChange, NodeId } from './types.ts';

const nodesMax = 9;

/** A configuration with the given number of voters in each region. IDs start at 1. */
function regional(layout: readonly number[]): Configuration {
  const members = layout
    .flatMap((count, region) => Array.from({ length: count }, () => `r${region}`))
    .map((region, index) => ({ id: index + 1, name: `${region}/n${index + 1}`, address: '' }));
  return { voters: members.map(({ id }) => id), outgoing: [], learners: [], members };
}

/** All ways to divide `count` nodes into regions, the largest region first. */
function listLayouts(count: number, largest = count): (readonly number[])[] {
  if (count === 0) return [[]];
  return Array.from({ length: Math.min(count, largest) }, (_, index) => index + 1).flatMap((size) =>
    listLayouts(count - size, size).map((rest) => [size, ...rest]),
  );
}

/** Quorums as bit masks. Sets that include a quorum found before are left out. */
function listQuorums(configuration: Configuration): readonly number[] {
  const { voters } = configuration;
  const found: number[] = [];
  const grow = (set: number, from: number) => {
    if (isQuorum(configuration, (id) => has(set, id))) {
      if (!found.some((smaller) => (smaller & set) === smaller)) found.push(set);
      return;
    }
    for (let next = from; next < voters.length; next += 1) {
      grow(set | toBit(voters[next] ?? 0), next + 1);
    }
  };
  grow(0, 0);
  return found;
}

function toBit(id: NodeId): number {
  return 2 ** (id - 1);
}

function has(set: number, id: NodeId): boolean {
  return (set & toBit(id)) !== 0;
}

function changed(before: Configuration, ...changes: readonly ConfigurationChange[]): Configuration {
  const result = changeConfiguration(before, changes);
  if (!result.ok) throw new Error(result.error);
  return result.value;
}

/** All configurations that differ by one voter. */
function neighbours(before: Configuration): readonly Configuration[] {
  const regions = new Set(before.members.map(({ name }) => name.split('/')[0] ?? ''));
  const id = before.members.length + 1;
  const larger = [...regions, 'new'].map((region) => {
    const member = { id, name: `${region}/n${id}`, address: '' };
    return changed(before, { kind: 'add-learner', member }, { kind: 'promote', id });
  });
  if (before.voters.length === 1) return larger;
  return [...larger, ...before.voters.map((gone) => changed(before, { kind: 'remove', id: gone }))];
}

const layouts = Array.from({ length: nodesMax }, (_, index) => listLayouts(index + 1)).flat();

describe('quorums of regions', () => {
  it('overlap with each other, and with those of configurations one voter apart', () => {
    for (const layout of layouts) {
      const before = regional(layout);
      const quorums = listQuorums(before);
      for (const after of [before, ...neighbours(before)]) {
        expect(after.outgoing).toEqual([]);
        const apart = listQuorums(after).find((one) =>
          quorums.some((other) => (one & other) === 0),
        );
        expect(
          apart,
          `${layout.join()} and ${after.members.map(({ name }) => name).join()}`,
        ).toBeUndefined();
      }
    }
  });

  it('are a plain majority in one region', () => {
    const sizes = listQuorums(regional([5])).map(
      (set) => set.toString(2).replaceAll('0', '').length,
    );
    expect(new Set(sizes)).toEqual(new Set([getMajoritySize(5)]));
  });

  it.each([
    ['a region of three is lost', [3, 3, 3], [1, 2, 4, 5], 'won'],
    ['a region and a node of each other one', [3, 3, 3], [1, 2, 4, 5], 'won'],
    ['a region and two nodes of another', [3, 3, 3], [1, 2, 4], 'pending'],
    ['one of two regions', [3, 3], [1, 2, 3], 'pending'],
    ['one of two regions, with a witness', [3, 3, 1], [1, 2, 7], 'won'],
    ['most nodes, but of one region', [5, 1, 1], [1, 2, 3, 4, 5], 'pending'],
  ])('decide the election correctly when %s', (_what, layout, granted, outcome) => {
    expect(voteOutcome(regional(layout), (id) => (granted.includes(id) ? 1 : 0))).toBe(outcome);
  });

  it('detect a lost election as soon as no majority of regions can be won', () => {
    const rejected = [1, 2, 4, 5];
    expect(voteOutcome(regional([3, 3, 3]), (id) => (rejected.includes(id) ? -1 : 0))).toBe('lost');
    expect(voteOutcome(regional([3, 3, 3]), (id) => (id < 4 ? -1 : 0))).toBe('pending');
  });
});
