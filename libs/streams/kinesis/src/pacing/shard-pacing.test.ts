import { describe, expect, it } from 'vitest';
import {
  defaultPacing,
  type PacedResponse,
  type PacingSettings,
  ShardPacing,
} from './shard-pacing.ts';
import { TokenBucket } from './token-bucket.ts';

const mebibyte = 1024 * 1024;
/** No other application reads the shard. */
const alone = { ...defaultPacing, callsPerSecondMax: 5 };
const empty: PacedResponse = {
  recordsCount: 0,
  bytes: 0,
  recordsLimit: 100,
  millisBehindLatest: 0,
};
const behind: PacedResponse = {
  ...empty,
  recordsCount: 10,
  bytes: 1_000,
  millisBehindLatest: 5_000,
};

/** Makes each call as early as allowed. Returns the times of the calls. */
function drive(
  response: (recordsLimit: number, calls: number) => PacedResponse,
  durationMs: number,
  settings: Partial<PacingSettings> = {},
  responseMs = 0,
): number[] {
  let nowMs = 1_000;
  const pacing = new ShardPacing({ ...alone, ...settings }, nowMs);
  const times: number[] = [];
  for (;;) {
    // A timer may be slightly late, and fractions of a millisecond add up.
    nowMs += pacing.waitMs(nowMs);
    if (nowMs >= 1_000 + durationMs) return times;
    expect(pacing.waitMs(nowMs)).toBe(0);
    times.push(nowMs - 1_000);
    pacing.onCall(nowMs);
    nowMs += responseMs;
    pacing.onResponse(response(pacing.recordsLimit(), times.length), nowMs);
  }
}

function mostWithin(times: readonly number[], windowMs: number): number {
  return Math.max(
    ...times.map((from) => times.filter((at) => at >= from && at < from + windowMs).length),
  );
}

describe('calls', () => {
  it('are at most five per second, and exactly five if the reader is behind', () => {
    const times = drive(() => behind, 20_000);
    expect(mostWithin(times, 1_000)).toBe(5);
    expect(times).toHaveLength(100);
  });

  it('are not more frequent after an idle period', () => {
    const times = drive((_, calls) => (calls < 10 ? empty : behind), 20_000);
    expect(mostWithin(times, 1_000)).toBe(5);
  });

  it('respect a lower rate in the settings', () => {
    const times = drive(() => behind, 10_000, { callsPerSecondMax: 2 });
    expect(times).toHaveLength(20);
  });
});

describe('bytes', () => {
  it('are at most 2 MiB per second after the first response', () => {
    const heavy = { ...behind, bytes: mebibyte };
    const times = drive(() => heavy, 20_000);
    expect(times.length * mebibyte).toBeLessThanOrEqual(20 * 2 * mebibyte + mebibyte);
    expect(times.length * mebibyte).toBeGreaterThan(19 * 2 * mebibyte);
  });

  it('delay the next call by 5 s after a response of 10 MiB', () => {
    const times = drive(() => ({ ...behind, bytes: 10 * mebibyte }), 12_000, {}, 300);
    expect(times).toEqual([0, 5_300, 10_600]);
  });

  it('are not limited if there is no limit in the settings', () => {
    const heavy = { ...behind, bytes: 10 * mebibyte };
    const unlimited = { bytesPerSecondMax: Number.POSITIVE_INFINITY };
    expect(drive(() => heavy, 1_000, unlimited)).toEqual([0, 200, 400, 600, 800]);
  });
});

describe('pauses', () => {
  it.each([
    ['nothing', empty],
    ['records each time', { ...empty, recordsCount: 10, bytes: 1_000, millisBehindLatest: 300 }],
  ])(
    'leave four of five calls a second to other applications once a shard is caught up and returns %s',
    (_, response) => {
      expect(drive(() => response, 4_000)).toEqual([0, 1_000, 2_000, 3_000]);
    },
  );

  it('are longer for a minute after throttling, even if the reader is behind', () => {
    const pacing = new ShardPacing(alone, 0);
    const waitAfter = (nowMs: number) => {
      pacing.onCall(nowMs);
      pacing.onResponse(behind, nowMs);
      return pacing.waitMs(nowMs);
    };
    expect(waitAfter(1_000)).toBe(200);
    const waits = [2_000, 4_000, 6_000, 8_000].map((nowMs) => {
      pacing.onRejected(nowMs);
      return waitAfter(nowMs);
    });
    expect(waits).toEqual([400, 800, 1_600, 1_600]);
    expect([waitAfter(67_000), waitAfter(68_000)]).toEqual([1_600, 200]);
  });

  it('are four times as long as slow calls, but only for idle shards', () => {
    expect(drive(() => empty, 30_000, {}, 2_000)).toEqual([0, 2_000, 10_000, 18_000, 26_000]);
    expect(drive(() => behind, 10_000, {}, 2_000)).toHaveLength(5);
    expect(drive(() => empty, 40_000, {}, 9_000)).toEqual([0, 9_000, 24_000, 39_000]);
  });

  it('are not longer after slow calls that returned records', () => {
    const some = { ...empty, recordsCount: 10 };
    expect(drive(() => some, 10_000, {}, 2_000)).toEqual([0, 2_000, 4_000, 6_000, 8_000]);
    // After two empty responses in a row, the shard counts as idle.
    const fading = (_: number, calls: number) => (calls < 3 ? some : empty);
    expect(drive(fading, 20_000, {}, 2_000)).toEqual([0, 2_000, 4_000, 6_000, 14_000]);
  });

  it('are skipped while responses are full, even if the reader is not behind', () => {
    const full = (recordsLimit: number) => ({ ...empty, recordsCount: recordsLimit, recordsLimit });
    expect(drive(full, 1_000)).toEqual([0, 200, 400, 600, 800]);
  });

  it('are skipped after an empty response if the reader is behind', () => {
    const sparse = { ...empty, millisBehindLatest: 60_000 };
    expect(drive(() => sparse, 1_000)).toEqual([0, 200, 400, 600, 800]);
  });
});

describe('applications that read one shard', () => {
  /** Applies the quota of Kinesis: calls above it are throttled. */
  function share(responses: readonly PacedResponse[], durationMs: number) {
    const quota = new TokenBucket({ ratePerSecond: 5, capacity: 5 }, 0);
    const readers = responses.map((response) => {
      return {
        response,
        pacing: new ShardPacing(defaultPacing, 0),
        reads: 0,
        rejections: 0,
      };
    });
    for (let nowMs = 0; nowMs < durationMs; nowMs += 10) {
      for (const reader of readers) {
        if (reader.pacing.waitMs(nowMs) > 0) continue;
        reader.pacing.onCall(nowMs);
        if (quota.waitMs(1, nowMs) > 0) {
          reader.rejections += 1;
          reader.pacing.onRejected(nowMs);
          continue;
        }
        quota.take(1, nowMs);
        reader.reads += 1;
        reader.pacing.onResponse(reader.response, nowMs);
      }
    }
    return readers.map(({ reads, rejections }) => ({ reads, rejections }));
  }

  it('are never throttled if five of them are up to date, even on a busy shard', () => {
    const busy = { ...empty, recordsCount: 100, recordsLimit: 1_000, bytes: 10_000 };
    const shares = share(
      Array.from({ length: 5 }, () => busy),
      60_000,
    );
    expect(shares).toEqual(Array.from({ length: 5 }, () => ({ reads: 60, rejections: 0 })));
  });

  it('can still read if another one has a backlog', () => {
    const [backlog, ...others] = share([behind, empty, empty], 60_000);
    expect(backlog?.reads).toBeGreaterThan(60);
    for (const { reads, rejections } of others) {
      expect(reads).toBeGreaterThan(50);
      expect(rejections).toBeLessThan(6);
    }
  });
});

describe('the record limit of a call', () => {
  it('is lower for large records, and never exceeds what Kinesis allows', () => {
    const pacing = new ShardPacing(defaultPacing, 0);
    expect(pacing.recordsLimit()).toBe(2_048);
    const response = (bytesEach: number) => {
      for (let calls = 0; calls < 30; calls += 1) {
        pacing.onResponse({ ...behind, recordsCount: 100, bytes: 100 * bytesEach }, 0);
      }
      return pacing.recordsLimit();
    };
    expect(response(20_000)).toBeLessThanOrEqual(105);
    expect(response(20_000)).toBeGreaterThanOrEqual(104);
    expect(response(100)).toBe(10_000);
    expect(response(8 * mebibyte)).toBe(1);
    expect(response(0)).toBe(10_000);
  });
});

describe('a token bucket', () => {
  it('adds no tokens if the clock has not advanced', () => {
    const bucket = new TokenBucket({ ratePerSecond: 10, capacity: 5 }, 1_000);
    bucket.take(5, 1_000);
    expect(bucket.waitMs(1, 500)).toBe(100);
    expect(bucket.waitMs(1, 1_000)).toBe(100);
    expect(bucket.waitMs(1, 1_100)).toBe(0);
    expect(() => bucket.waitMs(6, 1_100)).toThrow('at most the capacity');
  });
});
