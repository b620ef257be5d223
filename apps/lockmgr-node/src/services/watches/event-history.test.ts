import { describe, expect, it } from 'vitest';
import { EventHistory } from './event-history.ts';

function fill(history: EventHistory, from: number, to: number): void {
  for (let index = from; index <= to; index += 1) history.add({ index, events: [] });
}

/** Reads like a watch. */
function readAfter(history: EventHistory, index: number) {
  const events = [];
  for (
    let entry = history.findAfter(index);
    entry !== null;
    entry = history.findAfter(entry.index)
  ) {
    events.push(entry);
  }
  return { gap: index < history.completeAfter, events };
}

describe('the history of events', () => {
  it('returns the events after an index', () => {
    const history = new EventHistory(10);
    fill(history, 11, 15);
    const { events, gap } = readAfter(history, 13);
    expect(gap).toBe(false);
    expect(events.map(({ index }) => index)).toEqual([14, 15]);
  });

  it('reports a gap before its first event', () => {
    const history = new EventHistory(10);
    fill(history, 11, 12);
    expect(readAfter(history, 9).gap).toBe(true);
    expect(readAfter(history, 10).gap).toBe(false);
    history.reset(50);
    expect(readAfter(history, 12)).toEqual({ gap: true, events: [] });
    expect(readAfter(history, 50).gap).toBe(false);
  });

  it('keeps events after a received state, even if it learns of that state later', () => {
    const history = new EventHistory(10);
    fill(history, 11, 12);
    fill(history, 51, 51);
    history.reset(50);
    expect(readAfter(history, 50).events.map(({ index }) => index)).toEqual([51]);
    expect(readAfter(history, 12).gap).toBe(true);
  });

  it('limits its memory, even with many events per entry', () => {
    const history = new EventHistory(0);
    const metadata = new Uint8Array(4_000);
    const event = { kind: 1, key: 'k', sessionId: 1, token: 1, metadata } as const;
    const events = Array.from({ length: 100 }, () => event);
    for (let index = 1; index <= 1_000; index += 1) history.add({ index, events });
    const kept = readAfter(history, 0);
    expect(kept.gap).toBe(true);
    expect(kept.events.length).toBeGreaterThan(30);
    expect(kept.events.length).toBeLessThan(100);
    const first = kept.events[0]?.index ?? 0;
    expect(readAfter(history, first - 1).gap).toBe(false);
    expect(readAfter(history, first - 2).gap).toBe(true);
    expect(kept.events.at(-1)?.index).toBe(1_000);
  });

  it('drops the oldest events when full, and reports a gap for them', () => {
    const history = new EventHistory(0);
    fill(history, 1, 25_000);
    const { events, gap } = readAfter(history, 0);
    expect(gap).toBe(true);
    expect(events.length).toBeLessThan(20_000);
    const first = events[0]?.index ?? 0;
    expect(readAfter(history, first - 1)).toEqual({ gap: false, events });
  });
});
