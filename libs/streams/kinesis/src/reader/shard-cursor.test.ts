/** Where a reader continues when it has lost its iterator. */
import { describe, expect, it } from 'vitest';
import { ShardCursor } from './shard-cursor.ts';

const minuteMs = 60_000;
const openedMs = 1_000 * minuteMs;
const last = {
  sequenceNumber: '42',
  approximateArrivalMs: openedMs + minuteMs,
  partitionKey: 'key',
  data: new Uint8Array(),
};
const empty = { last: null, nextIterator: 'next', millisBehindLatest: 0 };

function cursorAt(from: ConstructorParameters<typeof ShardCursor>[0]): ShardCursor {
  const cursor = new ShardCursor(from);
  cursor.onIterator('first', openedMs);
  return cursor;
}

describe('the position after an idle period', () => {
  it('is the end of that period, not the last record, which may have expired', () => {
    const cursor = cursorAt({ kind: 'trim-horizon' });
    cursor.onRead({ ...empty, last, readUntilMs: null });
    cursor.onRead({ ...empty, readUntilMs: openedMs + 100 * minuteMs });
    expect(cursor.position).toEqual({
      kind: 'at-timestamp',
      timestampMs: openedMs + 99 * minuteMs,
    });
  });

  it('is still the last record if it has only just arrived', () => {
    const cursor = cursorAt({ kind: 'trim-horizon' });
    cursor.onRead({ ...empty, last, readUntilMs: null });
    cursor.onRead({ ...empty, readUntilMs: openedMs + 2 * minuteMs });
    expect(cursor.position).toEqual({ kind: 'after-sequence', sequenceNumber: '42' });
  });

  it.each([
    { kind: 'after-sequence', sequenceNumber: '7' },
    { kind: 'at-timestamp', timestampMs: openedMs },
  ] as const)('is never before the start: $kind', (from) => {
    const cursor = cursorAt(from);
    cursor.onRead({ ...empty, readUntilMs: openedMs + minuteMs });
    expect(cursor.position).toEqual(from);
  });
});

describe('an expired position that Kinesis accepts', () => {
  const from = { kind: 'at-sequence', sequenceNumber: '7' } as const;
  const dayMs = 86_400_000;
  const reads = 100;

  /** @param behindMs the lag that each read reports */
  function positionAfter(behindMs: (read: number) => number) {
    const cursor = cursorAt(from);
    for (let read = 0; read < reads && cursor.iterator !== null; read += 1) {
      cursor.onRead({ ...empty, millisBehindLatest: behindMs(read), readUntilMs: null });
    }
    return { position: cursor.position, iterator: cursor.iterator };
  }

  it('is abandoned if reads return nothing and get no closer to the end', () => {
    expect(positionAfter(() => dayMs)).toEqual({
      position: { kind: 'trim-horizon' },
      iterator: null,
    });
  });

  it.each([
    ['the reads get closer to the end', (read: number) => 7 * dayMs - read * minuteMs],
    ['Kinesis is only slow', () => minuteMs],
  ])('is kept if %s', (_, behindMs) => {
    expect(positionAfter(behindMs)).toEqual({ position: from, iterator: 'next' });
  });
});
