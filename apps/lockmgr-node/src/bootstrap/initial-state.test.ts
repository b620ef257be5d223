import { describe, expect, it } from 'vitest';
import { computeTokenFloor, createInitialState, streamSnapshot } from './initial-state.ts';

const configuration = { voters: [1], outgoing: [], learners: [], members: [] };

async function encodeInitialState(floor: number): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of streamSnapshot(createInitialState(configuration, floor).machine))
    chunks.push(chunk);
  return Buffer.concat(chunks).toString('hex');
}

describe('the initial state', () => {
  it('is byte-for-byte identical on every node', async () => {
    expect(await encodeInitialState(4_096)).toBe(await encodeInitialState(4_096));
    expect(await encodeInitialState(4_096)).not.toBe(await encodeInitialState(4_097));
  });

  it('starts with higher tokens than all earlier clusters', () => {
    const earlier = computeTokenFloor(Date.UTC(2026, 10, 21));
    const later = computeTokenFloor(Date.UTC(2026, 10, 21) + 1);
    expect(later - earlier).toBe(4_096);
    expect(createInitialState(configuration, later).machine.counts().lastToken).toBe(later);
    expect(computeTokenFloor(Date.UTC(2090, 0, 1))).toBeLessThan(2 ** 53);
  });

  it('starts at a higher index than all earlier clusters, so that watches report a gap', () => {
    const indexAt = (nowMs: number) => {
      const { description, hardState, machine } = createInitialState(
        configuration,
        computeTokenFloor(nowMs),
      );
      expect(machine.appliedIndex).toBe(description.index);
      expect(hardState.commit).toBe(description.index);
      return description.index;
    };
    const dayMs = 86_400_000;
    const formedMs = Date.UTC(2026, 10, 21);
    // With 10,000 entries per second.
    const watchedIndex = indexAt(formedMs) + 10 * dayMs;
    expect(indexAt(formedMs + dayMs)).toBeGreaterThan(watchedIndex);
  });
});
