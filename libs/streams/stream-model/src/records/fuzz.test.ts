/** Reads damaged, unusual and huge aggregates, and compares the results with reference.test-support.ts. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { assert, type Random, seededRandom } from '@windlass/base';
import { aggregate } from '@windlass/testkit/kpl';
import { describe, expect, it } from 'vitest';
import { disaggregate, disaggregationBounds } from './disaggregate.ts';
import { md5, referenceDisaggregate, type Unpacked } from './reference.test-support.ts';
import type { UserRecord } from './types.ts';

const seeds = 1_500;

describe('a damaged aggregate', () => {
  it('is read as in the reference implementation, without affecting its neighbours', () => {
    const kinds = { plain: 0, aggregated: 0 };
    for (let seed = 0; seed < seeds; seed += 1) {
      const random = seededRandom(seed);
      const sound = made(randomRecords(random));
      const neighbours = [sound, damaged(sound, random), sound].map((data) => {
        const result = seen(data);
        const expected = referenceDisaggregate(data);
        const [read, reference] = [JSON.stringify(result), JSON.stringify(expected)];
        assert(read === reference, `seed ${seed}: ${read} instead of ${reference}`);
        return result;
      });
      assert(neighbours[0] !== null && neighbours[2] !== null, `seed ${seed}: a neighbour is lost`);
      const [, middle] = neighbours;
      kinds[middle === null || middle === undefined ? 'plain' : 'aggregated'] += 1;
    }
    for (const count of Object.values(kinds)) expect(count).toBeGreaterThan(seeds / 20);
  });
});

describe('an aggregate of very many sub-records', () => {
  it("doesn't keep the returned records in memory", () => {
    const count = 200_000;
    const data = smallest(count);
    const before = retainedBytes();
    let [records, retainedMost] = [0, 0];
    for (const part of disaggregate(data, md5)) {
      if (part.kind !== 'record') continue;
      records += 1;
      if (records % 25_000 === 0) retainedMost = Math.max(retainedMost, retainedBytes() - before);
    }
    expect(records).toBe(count);
    // An object for each record would take ten times as much.
    expect(retainedMost).toBeLessThan(2 ** 20);
  });

  it('takes time in proportion to its size', () => {
    const tenth = countSteps(smallest(5_000), 250);
    const whole = countSteps(smallest(50_000), 250);
    expect(whole / tenth).toBeGreaterThan(9);
    expect(whole / tenth).toBeLessThan(11);
  });

  it('is always read in small steps', () => {
    const [workMax, count] = [1_000, 50_000];
    const fields = new Uint8Array(2 * count).fill(0);
    for (let at = 0; at < fields.length; at += 2) fields[at] = 0x38;
    const length = [(fields.length % 128) + 128, 0, 0];
    length[1] = (Math.floor(fields.length / 128) % 128) + 128;
    length[2] = Math.floor(fields.length / 128 / 128);
    const inRecord = new Uint8Array([0x1a, ...length, ...fields]);
    // Unknown fields are read four times: to count them, to find the tables, to check the records, to return them.
    const afterRecord = Buffer.concat([smallest(1).subarray(4, -16), fields]);
    expect(countSteps(sealed(afterRecord), workMax)).toBeGreaterThanOrEqual((4 * count) / workMax);
    // The same fields in one record, which has no key.
    expect(countSteps(sealed(inRecord), workMax)).toBeGreaterThanOrEqual(count / workMax);
  });

  it('handles huge key tables without allocating the keys', () => {
    const message = new Uint8Array(1_000_000);
    for (let at = 0; at < message.length; at += 2) message[at] = at % 4 === 0 ? 0x0a : 0x12;
    const afterRecord = Buffer.concat([smallest(1).subarray(4, -16), message]);
    expect(seen(sealed(afterRecord))?.records).toHaveLength(1);
  });
});

/** The smallest possible sub-records: 6 bytes each. They alternate between two keys. */
function smallest(count: number): Uint8Array {
  const message = new Uint8Array(6 + 6 * count);
  message.set([0x0a, 1, 0x61, 0x0a, 1, 0x62]);
  for (let index = 0; index < count; index += 1) {
    message.set([0x1a, 4, 0x08, index % 2, 0x1a, 0], 6 + 6 * index);
  }
  return sealed(message);
}

function countSteps(data: Uint8Array, workMax: number): number {
  const parts = [...disaggregate(data, md5, { ...disaggregationBounds, workMax })];
  return parts.filter(({ kind }) => kind === 'working').length;
}

setFlagsFromString('--expose-gc');
const collect: unknown = runInNewContext('gc');

/** Memory in use after a garbage collection. */
function retainedBytes(): number {
  assert(typeof collect === 'function', 'gc is exposed');
  collect();
  const { arrayBuffers, heapUsed } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function seen(data: Uint8Array): Unpacked | null {
  const parts = [...disaggregate(data, md5)];
  if (parts.some(({ kind }) => kind === 'plain')) return null;
  const records = parts.flatMap((part) => {
    if (part.kind !== 'record') return [];
    const { partitionKey, explicitHashKey, data: content, subSequenceNumber } = part.record;
    const shown = { partitionKey, explicitHashKey, data: Buffer.from(content).toString('hex') };
    return [{ ...shown, subSequenceNumber }];
  });
  return { records };
}

function randomRecords(random: Random): readonly UserRecord[] {
  return Array.from({ length: random.integer(1, 8) }, () => ({
    partitionKey: random.pick(['a', 'key', 'schlüssel', '\ufeffmark', 'k'.repeat(200)]),
    explicitHashKey: random.chance(0.3) ? String(BigInt(random.integer(0, 9)) * 2n ** 124n) : null,
    data: new Uint8Array(random.integer(0, 150)).fill(random.integer(0, 255)),
  }));
}

function made(records: readonly UserRecord[]): Uint8Array {
  const result = aggregate(records, md5);
  assert(result.ok, 'too large');
  return result.value[0]?.data ?? new Uint8Array();
}

function sealed(message: Uint8Array): Uint8Array {
  const data = new Uint8Array(message.length + 20);
  data.set([0xf3, 0x89, 0x9a, 0xc2]);
  data.set(message, 4);
  data.set(md5(message), 4 + message.length);
  return data;
}

/** Cuts the aggregate, or flips, inserts or changes bytes. In most cases, the digest is correct again. */
function damaged(sound: Uint8Array, random: Random): Uint8Array {
  let message = [...sound.subarray(4, -16)];
  for (let change = random.integer(0, 3); change > 0; change -= 1) {
    const at = random.integer(0, Math.max(0, message.length - 1));
    const kind = random.integer(0, 4);
    if (kind === 0) message = message.slice(0, at);
    else if (kind === 1) message[at] = (message[at] ?? 0) ^ (1 << random.integer(0, 7));
    else if (kind === 2) message.splice(at, 0, random.integer(0, 255));
    else if (kind === 3) message[at] = random.pick([0, 1, 0x7f, 0x80, 0xff]);
    else message = [...message.slice(0, at), ...message];
  }
  const data = sealed(new Uint8Array(message));
  if (random.chance(0.9)) return data;
  return random.chance(0.5) ? data.subarray(0, random.integer(0, data.length)) : data.fill(1, 0, 2);
}
