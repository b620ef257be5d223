/** Elections when a write takes longer than an election timeout. */
import { seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { type Message, RaftRole } from './index.ts';
import { buildConfiguration, TestNode } from './node.test-support.ts';

const electionTicks = 10;

/** Ticks until there is a leader. If there is none, ticksMax + 1. */
function ticksToLeader(writeTicks: readonly number[], seed: number, ticksMax: number): number {
  const random = seededRandom(seed);
  const ids = writeTicks.map((_, position) => position + 1);
  const nodes = ids.map((id) => {
    const node = new TestNode(
      {
        id,
        electionTicks,
        graceTicks: 0,
        heartbeatTicks: 3,
        appendBytesMax: 4_096,
        inflightMessagesMax: 16,
        inflightBytesMax: 65_536,
        uncommittedBytesMax: 65_536,
        random,
      },
      buildConfiguration(ids),
    );
    node.start();
    return { node, writtenAt: Number.POSITIVE_INFINITY };
  });
  let network: readonly Message[] = [];
  for (let tick = 1; tick <= ticksMax; tick += 1) {
    const arrived = network;
    network = [];
    for (const [position, each] of nodes.entries()) {
      const { node } = each;
      node.running.tick();
      for (const message of arrived) node.step(message);
      if (tick >= each.writtenAt) {
        each.writtenAt = Number.POSITIVE_INFINITY;
        node.finishWrite();
      }
      while (node.running.hasReady()) {
        const ready = node.work();
        network = [...network, ...ready.messages];
        if (ready.persist !== null) each.writtenAt = tick + (writeTicks[position] ?? 0);
      }
      if (node.running.role === RaftRole.Leader) return tick;
    }
  }
  return ticksMax + 1;
}

describe('a leader is elected', () => {
  const seeds = Array.from({ length: 50 }, (_, seed) => seed);

  it.each([
    ['all disks take two election timeouts for a write', [20, 20, 20], 1_000],
    ['all disks take five', [50, 50, 50], 3_000],
    ['the only disks that are there differ', [5, 80], 3_000],
  ])('where %s', (_what, writeTicks, ticksMax) => {
    const ticks = seeds.map((seed) => ticksToLeader(writeTicks, seed, ticksMax));
    expect(Math.max(...ticks)).toBeLessThanOrEqual(ticksMax);
  });

  it('without delay if disks are fast', () => {
    const ticks = seeds.map((seed) => ticksToLeader([0, 0, 0], seed, 1_000));
    expect(Math.max(...ticks)).toBeLessThanOrEqual(4 * electionTicks);
  });
});
