/**
 * When a shard may be read again, and how many records to request. Pure: the caller passes in a
 * monotonic time. Limits: "Quotas and limits" in the Amazon Kinesis Data Streams developer guide.
 */
import { assert } from '@windlass/base';
import { TokenBucket } from './token-bucket.ts';

export type PacingSettings = {
  /** GetRecords calls per second and shard. Kinesis allows 5 for all applications together. */
  readonly callsPerSecondMax: number;
  /** Bytes per second and shard. Kinesis allows 2 MiB for all applications together. */
  readonly bytesPerSecondMax: number;
  /** 1 to 10,000, which is the maximum of Kinesis. */
  readonly recordsPerCallMax: number;
  /**
   * Target for the size of a response: if records are large, fewer are requested. It isn't exact,
   * because sizes are known only afterwards. The maximum of Kinesis is 10 MiB.
   */
  readonly bytesPerCallMax: number;
  /**
   * Time between calls if a shard has no more records for now. The other calls that Kinesis allows
   * are for other applications.
   */
  readonly idlePauseMs: number;
};

export const defaultPacing: PacingSettings = {
  // Leaves two calls for other applications. This doesn't slow down a backlog: one call can return
  // a full second of a shard's throughput.
  callsPerSecondMax: 3,
  bytesPerSecondMax: 2 * 1024 * 1024,
  recordsPerCallMax: 10_000,
  // As much as a shard sends per second. With 80 shards, a process needs at most 160 MiB.
  bytesPerCallMax: 2 * 1024 * 1024,
  // The same as in the Kinesis Client Library.
  idlePauseMs: 1_000,
};

export type PacedResponse = {
  readonly recordsCount: number;
  /** Size of data and partition keys. */
  readonly bytes: number;
  /** The requested number of records. */
  readonly recordsLimit: number;
  /** Null if unknown. */
  readonly millisBehindLatest: number | null;
};

/** Used until the first records arrive. */
const initialRecordBytes = 1_024;
/** Weight of the newest response in the moving average. It adapts after a few responses. */
const newestWeight = 0.5;
/**
 * Slow calls mean that Kinesis is overloaded. So the pause for idle shards is this multiple of the
 * call's duration. Otherwise, calls without records would keep Kinesis busy.
 */
const pausePerCallTime = 4;
const busyPauseMaxMs = 15_000;
/**
 * If a call is throttled, other applications also read the shard. So the time between calls doubles
 * with each throttled call, until there was none for a minute.
 */
const throttledPauseMs = { first: 400, max: 1_600 };
const throttleLastsMs = 60_000;

export class ShardPacing {
  readonly #settings: PacingSettings;
  readonly #calls: TokenBucket;
  readonly #bytes: TokenBucket;
  #recordBytes = initialRecordBytes;
  #pauseMs = 0;
  #throttle = { pauseMs: 0, untilMs: 0 };
  #lastCallMs: number;
  /**
   * Duration of the last two calls, because a single slow call means nothing. 0 if a call returned
   * records: it wasn't useless, and there may be more.
   */
  #callTimesMs: readonly [number, number] = [0, 0];

  constructor(settings: PacingSettings, nowMs: number) {
    const { bytesPerSecondMax, callsPerSecondMax, recordsPerCallMax } = settings;
    assert(recordsPerCallMax >= 1 && recordsPerCallMax <= 10_000, 'records per call: 1 to 10,000');
    this.#settings = settings;
    // Capacity 1, so that an idle period isn't followed by more than five calls in a second.
    this.#calls = new TokenBucket({ ratePerSecond: callsPerSecondMax, capacity: 1 }, nowMs);
    this.#bytes = new TokenBucket({ ratePerSecond: bytesPerSecondMax, capacity: 0 }, nowMs);
    this.#lastCallMs = nowMs;
  }

  /** The Limit for the next GetRecords. */
  recordsLimit(): number {
    const fitting = Math.floor(this.#settings.bytesPerCallMax / Math.max(1, this.#recordBytes));
    return Math.min(this.#settings.recordsPerCallMax, Math.max(1, fitting));
  }

  /** Time until the next call is allowed, or 0. */
  waitMs(nowMs: number): number {
    return Math.max(
      this.#calls.waitMs(1, nowMs),
      this.#bytes.waitMs(0, nowMs),
      Math.ceil(this.#lastCallMs + this.#pauseAt(nowMs) - nowMs),
      0,
    );
  }

  /** Call it before each GetRecords. */
  onCall(nowMs: number): void {
    this.#calls.take(1, nowMs);
    this.#lastCallMs = nowMs;
  }

  /** Call it when GetRecords was throttled. */
  onRejected(nowMs: number): void {
    const { max, first } = throttledPauseMs;
    const wasThrottled = nowMs < this.#throttle.untilMs;
    const pauseMs = wasThrottled ? Math.min(max, 2 * this.#throttle.pauseMs) : first;
    this.#throttle = { pauseMs, untilMs: nowMs + throttleLastsMs };
  }

  /** Call it after each response. Other errors need no call, because onCall() has counted them. */
  onResponse(response: PacedResponse, nowMs: number): void {
    this.#bytes.take(response.bytes, nowMs);
    const callTimeMs = response.recordsCount > 0 ? 0 : nowMs - this.#lastCallMs;
    this.#callTimesMs = [callTimeMs, this.#callTimesMs[0]];
    if (response.recordsCount > 0) {
      const bytesEach = response.bytes / response.recordsCount;
      this.#recordBytes += newestWeight * (bytesEach - this.#recordBytes);
    }
    this.#pauseMs = this.#pauseAfter(response);
  }

  #pauseAt(nowMs: number): number {
    const throttledMs = nowMs < this.#throttle.untilMs ? this.#throttle.pauseMs : 0;
    return Math.max(this.#pauseMs, this.#busyPauseMs(), throttledMs);
  }

  #busyPauseMs(): number {
    if (this.#pauseMs === 0) return 0;
    return Math.min(busyPauseMaxMs, pausePerCallTime * Math.min(...this.#callTimesMs));
  }

  #pauseAfter(response: PacedResponse): number {
    const { idlePauseMs } = this.#settings;
    if (response.millisBehindLatest === null) return response.recordsCount > 0 ? 0 : idlePauseMs;
    const isFull = response.recordsCount >= response.recordsLimit;
    // A busy shard is always slightly behind, because records arrive during the call.
    return isFull || response.millisBehindLatest >= idlePauseMs ? 0 : idlePauseMs;
  }
}
