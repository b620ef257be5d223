import { describe, expect, it } from 'vitest';
import { compareDeliveries, type Delivery, findDeliveryGaps, lostMarks } from './checks.ts';

const delivery = (by: Delivery['by'], number: number, atMs = 0): Delivery => ({
  by,
  atMs,
  shardId: 's',
  sequenceNumber: String(number),
  subSequenceNumber: 0,
  name: `k ${number}`,
});

describe('compareDeliveries', () => {
  const written = ['k 0', 'k 1', 'k 2', 'k 3'];

  it('finds missing records', () => {
    const { missing } = compareDeliveries(written, [delivery('kcl', 0), delivery('windlass', 2)]);
    expect(missing).toEqual(['k 1', 'k 3']);
  });

  it('counts the duplicates of KCL, of our workers, and of both', () => {
    const deliveries = [
      delivery('kcl', 0),
      delivery('kcl', 1),
      delivery('kcl', 1),
      delivery('windlass', 1),
      delivery('windlass', 2),
      delivery('windlass', 3),
      delivery('windlass', 3),
    ];
    expect(compareDeliveries(written, deliveries)).toEqual({
      written: 4,
      byKcl: 2,
      byWindlass: 3,
      missing: [],
      twiceByKcl: 1,
      twiceByWindlass: 1,
      outOfOrder: 0,
      byBoth: 1,
    });
  });

  it('finds a wrong order in JetStream, but accepts that KCL repeats records', () => {
    const repeated = [delivery('kcl', 1), delivery('kcl', 0), delivery('windlass', 2)];
    expect(compareDeliveries(written, repeated)).toMatchObject({ outOfOrder: 0 });
    const swapped = [delivery('windlass', 1), delivery('windlass', 0)];
    expect(compareDeliveries(written, swapped)).toMatchObject({ outOfOrder: 1 });
  });
});

describe('delivery gaps', () => {
  it('are the longest gaps, including those at both ends', () => {
    const deliveries = [delivery('kcl', 0, 300), delivery('windlass', 1, 400)];
    expect(findDeliveryGaps(deliveries, ['s', 't'], 0, 1_000)).toEqual([
      { shardId: 't', ms: 1_000 },
      { shardId: 's', ms: 600 },
    ]);
    expect(findDeliveryGaps(deliveries, ['s'], 0, 500)).toEqual([{ shardId: 's', ms: 300 }]);
  });
});

describe('lostMarks', () => {
  it('finds a mark that is gone or changed, and a row that is gone', () => {
    const mark = { team: { S: 'orders' } };
    const marked = new Map([
      ['a', mark],
      ['b', mark],
      ['c', mark],
      ['d', mark],
    ]);
    const now = new Map([
      ['a', { ...mark, leaseCounter: { N: '7' } }],
      ['b', { leaseCounter: { N: '7' } }],
      ['c', { team: { S: 'x' } }],
    ]);
    expect(lostMarks(marked, now)).toEqual(['b team', 'c team', 'd team']);
  });
});
