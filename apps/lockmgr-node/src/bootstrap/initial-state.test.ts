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
    const earlier = computeTokenFloor(Date.UTC(2026, 10, 21), 0);
    const later = computeTokenFloor(Date.UTC(2026, 10, 21) + 1, 0);
    expect(later - earlier).toBe(4_096);
    expect(createInitialState(configuration, later).machine.counts().lastToken).toBe(later);
    expect(computeTokenFloor(Date.UTC(2090, 0, 1), 8e15)).toBeLessThan(2 ** 53);
  });

  const recoveredMs = Date.UTC(2027, 0, 1);
  const runbookFloor = computeTokenFloor(recoveredMs, 0) + 1e12;

  it.each([
    { clock: 'right', nowMs: recoveredMs, grantsPerMs: 250 },
    { clock: 'a year behind', nowMs: Date.UTC(2026, 0, 1), grantsPerMs: 250 },
    { clock: 'a year ahead', nowMs: Date.UTC(2028, 0, 1), grantsPerMs: 250 },
    { clock: 'reset to 1970', nowMs: 0, grantsPerMs: 1 },
  ])('repeats no token with a leftover floor, if the clock is $clock', ({ nowMs, grantsPerMs }) => {
    const first = computeTokenFloor(nowMs, runbookFloor);
    expect(first).toBeGreaterThanOrEqual(runbookFloor);
    for (const laterMs of [1, 300_000, 100 * 86_400_000]) {
      const second = computeTokenFloor(nowMs + laterMs, runbookFloor);
      expect(second).toBeGreaterThanOrEqual(first + laterMs * grantsPerMs);
    }
  });

  it("doesn't depend on the runbook's floor after two months", () => {
    const laterMs = Date.UTC(2027, 2, 1);
    expect(computeTokenFloor(laterMs, runbookFloor)).toBe(computeTokenFloor(laterMs, 0));
  });

  it.each([0, runbookFloor])(
    'starts at a higher index with the floor %i, so watches see a gap',
    (floor) => {
      const indexAt = (nowMs: number) => {
        const { description, hardState, machine } = createInitialState(
          configuration,
          computeTokenFloor(nowMs, floor),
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
    },
  );
});
