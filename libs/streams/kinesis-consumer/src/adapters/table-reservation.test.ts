/** Which stream the tables belong to. */
import { fail, ok, type Result } from '@windlass/base';
import type { KinesisFailure, StreamSummary } from '@windlass/kinesis';
import type { StreamIdentity } from '@windlass/lease-table';
import { type Lease, trimHorizon, unownedLease } from '@windlass/stream-model';
import { describe, expect, it } from 'vitest';
import { createTableReservation } from './table-reservation.ts';

const arn = 'arn:aws:kinesis:eu-west-1:123456789012:stream/orders';
const createdMs = Date.UTC(2026, 10, 20);
const streamCreatedAt = '2026-11-20T00:00:00.000Z';
const leasesSince = '2025-01-01T00:00:00.000Z';
const summary: StreamSummary = {
  streamName: 'orders',
  streamArn: arn,
  status: 'ACTIVE',
  openShardCount: 1,
  retentionHours: 24,
  createdMs,
};
const denied = fail<KinesisFailure>({ kind: 'denied', message: 'kinesis:DescribeStreamSummary' });

/** @param theirs the stream in the coordinator row; null if there is none yet */
function reserve(
  theirs: StreamIdentity | null,
  described: Result<StreamSummary, KinesisFailure> = ok(summary),
  leaseKeys = ['shardId-000000000000'],
  since: Date | null = new Date(leasesSince),
) {
  const written: StreamIdentity[] = [];
  const reported: string[] = [];
  let response = described;
  const { reserveTables, recheckReservation } = createTableReservation({
    directory: { streamName: 'orders', describe: () => Promise.resolve(response) },
    leases: { tableName: 'app', scan: () => Promise.resolve(fakeScan(leaseKeys)) },
    leasesSince: since,
    metadata: {
      tableName: 'app-metadata',
      reserveTables: (stream) => {
        if (theirs !== null) return Promise.resolve({ kind: 'conflict', current: theirs });
        written.push(stream);
        return Promise.resolve({ kind: 'done' });
      },
    },
    notDescribed: (reason) => reported.push(reason),
    signal: new AbortController().signal,
  });
  const result = reserveTables();
  const recheck = async (later: typeof described) => {
    await result;
    response = later;
    return recheckReservation();
  };
  return { result, recheck, reported, written };
}

function fakeScan(leaseKeys: readonly string[]) {
  const fields = { checkpoint: trimHorizon, parentShardIds: [] };
  const range = { startingHashKey: '0', endingHashKey: '1' };
  const leases: readonly Lease[] = leaseKeys.map((leaseKey) =>
    unownedLease({ leaseKey, ...fields, ...range }),
  );
  const kcl = { leader: null, workerMetrics: [], kclClientVersion: null };
  return { kind: 'read', leases, problems: [], ...kcl } as const;
}

describe('a stream that looks like a new one', () => {
  const recreated = ok({ ...summary, createdMs: createdMs + 1_000 });

  it.each([
    ['new tables', null],
    ['tables that lack the creation time', { stream: 'orders', streamCreatedAt: null }],
  ])('is only rejected if its creation time has changed, with %s', async (_, theirs) => {
    const { recheck, reported } = reserve(theirs);
    expect(await recheck(ok(summary))).toEqual(ok(null));
    expect(await recheck(recreated)).toEqual(ok(expect.stringContaining('was recreated at')));
    expect(reported).toEqual([]);
  });

  it('is neither accepted nor rejected while Kinesis is throttling', async () => {
    const throttled = fail<KinesisFailure>({ kind: 'deadline', message: 'throttled' });
    expect(await reserve(null).recheck(throttled)).toMatchObject({ ok: false });
  });

  it.each([
    ['now', ok(summary), denied],
    ['at the start', denied, recreated],
  ])('is accepted with a warning if the permission is missing %s', async (_, first, later) => {
    const { recheck, reported } = reserve(null, first);
    expect(await recheck(later)).toEqual(ok(null));
    expect(reported.at(-1)).toContain('as if the stream was recreated');
  });
});

describe('the tables of an application', () => {
  it('belong to the first stream that uses them', async () => {
    const { result, written } = reserve(null);
    expect(await result).toEqual(ok(null));
    expect(written).toMatchObject([{ stream: arn, streamCreatedAt }]);
  });

  it.each([
    ['when the lease table was created, if it has leases', ['shardId-000000000000'], leasesSince],
    ['the current time, if the lease table is empty', [], null],
  ])('record their first use as %s', async (_, leaseKeys, createdAt) => {
    const { result, written } = reserve(null, ok(summary), leaseKeys);
    await result;
    expect(written).toMatchObject([{ createdAt }]);
  });

  it("record their first use as the stream's creation, if the lease table's is unknown", async () => {
    const { result, written } = reserve(null, ok(summary), ['shardId-000000000000'], null);
    await result;
    expect(written).toMatchObject([{ createdAt: streamCreatedAt }]);
  });

  it.each([
    ['the same stream', { stream: arn, streamCreatedAt }],
    [
      'a stream with the same name, recorded without its ARN',
      { stream: 'orders', streamCreatedAt: null },
    ],
  ])('are accepted if they are for %s', async (_, theirs) => {
    expect(await reserve(theirs).result).toEqual(ok(null));
  });

  it.each([
    ['another stream', arn.replace('orders', 'bills'), streamCreatedAt, 'is for arn:'],
    [
      'one with the same name in another region',
      arn.replace('eu', 'us'),
      streamCreatedAt,
      'is for arn:',
    ],
    ['one that was recreated', arn, '2026-11-01T00:00:00.000Z', 'was recreated'],
  ])('are rejected if they are for %s', async (_, stream, at, problem) => {
    const response = await reserve({ stream, streamCreatedAt: at }).result;
    expect(response).toEqual(ok(expect.stringContaining(problem)));
  });

  it('are matched by stream name if DescribeStreamSummary is denied, and the denial is reported', async () => {
    const theirs = { stream: arn.replace('orders', 'bills'), streamCreatedAt };
    const { result, reported } = reserve(theirs, denied);
    expect(await result).toEqual(ok(expect.stringContaining('not for orders')));
    expect(reported).toEqual(['kinesis:DescribeStreamSummary']);
    expect(await reserve({ stream: arn, streamCreatedAt }, denied).result).toEqual(ok(null));
  });

  it('are rejected if a KCL application with several streams uses them', async () => {
    const key = '123456789012:bills:1700000000:shardId-000000000000';
    const { result, written } = reserve(null, ok(summary), [key]);
    expect(await result).toEqual(ok(expect.stringContaining('several streams')));
    expect(written).toEqual([]);
  });
});
