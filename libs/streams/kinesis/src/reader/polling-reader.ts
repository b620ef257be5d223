/**
 * Reads a shard with GetRecords.
 *
 *   next ─▶ wait for pacing and back-off ─▶ iterator, if there is none ─▶ GetRecords ─▶ records
 *     ▲                                       │ expired: a new one, after the last record read
 *     └── throttled, failed, aborted ◀────────┘ unavailable: retries a few times
 *
 * Read next: shard-cursor.ts (the position), ../pacing/shard-pacing.ts (the rate limits).
 */
import { GetRecordsCommand, GetShardIteratorCommand } from '@aws-sdk/client-kinesis';
import { type BackoffPolicy, fail, fullJitterMs, ok, type Result } from '@windlass/base';
import { callOnce } from '../calls/call.ts';
import type { KinesisFailure } from '../calls/failure.ts';
import { requireText } from '../calls/fields.ts';
import { systemTiming, type Timing } from '../calls/timing.ts';
import type { KinesisConnection } from '../connection.ts';
import type { StreamDirectory } from '../directory/types.ts';
import { defaultPacing, type PacingSettings, ShardPacing } from '../pacing/shard-pacing.ts';
import { checkMissingShard, findChildrenIfClosed, listDeadlineMs } from './missing-shard.ts';
import { ReadGuard } from './read-guard.ts';
import {
  countBytes,
  endRead,
  isIdle,
  isIncomplete,
  isLastPage,
  notEnded,
  type Page,
  parseRecordsResponse,
  type ShardEnd,
} from './responses.ts';
import { iteratorInput, ShardCursor } from './shard-cursor.ts';
import type { ChildShard, OpenShard, ShardRead, ShardReader, ShardSource } from './types.ts';

export type PollingOptions = {
  readonly pacing?: Partial<PacingSettings>;
  readonly timing?: Timing;
};

/** Maximum size of a GetRecords response. The first one can be as large. */
const responseBytesMax = 10 * 1024 * 1024;
/** 10 MiB take 5 s at 2 MiB/s. */
const attemptTimeoutMs = 15_000;
/** If Kinesis is unavailable, a read returns the error after this many attempts. */
const attemptsMax = 4;
/** New iterators per read. A new iterator should never be expired. */
const renewalsMax = 2;
/** The first delay is 200 ms on average. The rate limit of Kinesis requires that anyway. */
const retryDelays: BackoffPolicy = { initialMs: 400, maxMs: 10_000 };

type Source = {
  readonly connection: KinesisConnection;
  readonly directory: StreamDirectory;
  readonly timing: Timing;
  readonly pacing: PacingSettings;
};

/** The directory is needed to check whether a missing shard was deleted. */
export function pollingSource(
  connection: KinesisConnection,
  directory: StreamDirectory,
  options: PollingOptions = {},
): ShardSource {
  const { pacing = {}, timing = systemTiming } = options;
  const source = { connection, directory, timing, pacing: { ...defaultPacing, ...pacing } };
  return { firstReadBytes: responseBytesMax, open: (shard) => new PollingReader(source, shard) };
}

/** The result for the caller, or null to continue. */
type Step = ShardRead | null;

class PollingReader implements ShardReader {
  readonly shardId: string;
  readonly #source: Source;
  readonly #pacing: ShardPacing;
  readonly #cursor: ShardCursor;
  readonly #guard: ReadGuard;
  #end: ShardEnd | null = null;
  /** Set once the list of shards has shown that this one is closed. */
  #listedChildren: readonly ChildShard[] | null = null;
  #failuresInRow = 0;
  #notBeforeMs: number;

  constructor(source: Source, { from, shardId }: OpenShard) {
    const nowMs = source.timing.clock.monotonicMs();
    this.shardId = shardId;
    this.#guard = new ReadGuard(shardId);
    this.#source = source;
    this.#pacing = new ShardPacing(source.pacing, nowMs);
    this.#cursor = new ShardCursor(from);
    this.#notBeforeMs = nowMs;
  }

  next(signal: AbortSignal, recordsMax = Number.POSITIVE_INFINITY): Promise<ShardRead> {
    return this.#guard.run(() => this.#read(signal, recordsMax));
  }

  close(): void {
    this.#guard.close();
    this.#cursor.loseIterator();
  }

  async #read(signal: AbortSignal, recordsMax: number): Promise<ShardRead> {
    let renewals = 0;
    for (let attempts = 1; ;) {
      if (this.#end !== null) return endRead(this.#end);
      await this.#wait(signal);
      if (signal.aborted) return { kind: 'aborted' };
      const { iterator } = this.#cursor;
      const result =
        iterator === null
          ? await this.#request(signal)
          : await this.#getRecords(iterator, recordsMax, signal);
      if (result.ok) {
        if (result.value !== null) return result.value;
        continue;
      }
      const failure = result.error;
      if (failure.kind === 'expired-iterator' && renewals < renewalsMax) {
        renewals += 1;
        this.#cursor.loseIterator();
        continue;
      }
      const read = await this.#onFailure(failure, attempts === attemptsMax, signal);
      if (read !== null) return read;
      attempts += 1;
    }
  }

  /** Waits until the limits of the shard and the back-off allow a call. */
  async #wait(signal: AbortSignal): Promise<void> {
    const { sleep } = this.#source.timing;
    while (!signal.aborted) {
      const nowMs = this.#nowMs();
      const waitMs = Math.max(this.#pacing.waitMs(nowMs), Math.ceil(this.#notBeforeMs - nowMs));
      if (waitMs <= 0) return;
      await sleep(waitMs, signal);
    }
  }

  /** Gets an iterator for the current position. */
  async #request(signal: AbortSignal): Promise<Result<null, KinesisFailure>> {
    const { connection, directory, timing } = this.#source;
    const requestedAtMs = connection.serviceMs() ?? timing.clock.nowMs();
    const command = new GetShardIteratorCommand({
      ...directory.address,
      ShardId: this.shardId,
      ...iteratorInput(this.#cursor.position),
    });
    const response = await callOnce(
      async (sendOptions) => {
        const { ShardIterator } = await connection.client.send(command, sendOptions);
        return requireText(ShardIterator, 'ShardIterator');
      },
      attemptTimeoutMs,
      signal,
    );
    if (!response.ok) {
      if (response.error.kind === 'invalid') this.#cursor.onRejected();
      return response;
    }
    this.#cursor.onIterator(response.value, requestedAtMs);
    return ok(null);
  }

  async #getRecords(
    iterator: string,
    recordsMax: number,
    signal: AbortSignal,
  ): Promise<Result<ShardRead, KinesisFailure>> {
    const { client, serviceMs } = this.#source.connection;
    // The time before the call: the response includes everything up to then.
    const requestedAtMs = serviceMs();
    const recordsLimit = Math.min(recordsMax, this.#pacing.recordsLimit());
    const { address } = this.#source.directory;
    const command = new GetRecordsCommand({
      ...('StreamARN' in address ? address : {}),
      ShardIterator: iterator,
      Limit: recordsLimit,
    });
    this.#pacing.onCall(this.#nowMs());
    const response = await callOnce(
      (sendOptions) => client.send(command, sendOptions).then(parseRecordsResponse),
      attemptTimeoutMs,
      signal,
    );
    if (!response.ok) return response;
    const page = response.value;
    if (isIncomplete(page)) return this.#onIncomplete(page, signal);
    // Without a next iterator, the next read gets a new one after the last record.
    const { childShards, millisBehindLatest, next: nextIterator, records } = page;
    const nowMs = this.#nowMs();
    const bytes = countBytes(records);
    const recordsCount = records.length;
    this.#pacing.onResponse({ recordsCount, bytes, recordsLimit, millisBehindLatest }, nowMs);
    const readUntilMs = millisBehindLatest === 0 ? requestedAtMs : null;
    const last = records.at(-1) ?? null;
    this.#cursor.onRead({ last, nextIterator, millisBehindLatest, readUntilMs });
    this.#failuresInRow = 0;
    if (isLastPage(page)) this.#end = { childShards, isExpired: false };
    return ok({
      kind: 'records',
      records,
      millisBehindLatest,
      readUntilMs,
      isEnd: this.#end !== null,
      ...(this.#end ?? notEnded),
    });
  }

  /**
   * ChildShards is optional, so this may be the end. It is if the shard was listed as closed before
   * the call, and has no more records. Otherwise, the call is repeated with the same iterator.
   */
  async #onIncomplete(page: Page, signal: AbortSignal): Promise<Result<ShardRead, KinesisFailure>> {
    if (!isIdle(page)) return fail(incomplete);
    if (this.#listedChildren !== null) {
      this.#end = { childShards: this.#listedChildren, isExpired: false };
      return ok(endRead(this.#end));
    }
    const listed = await this.#source.directory.listShards({ deadlineMs: listDeadlineMs, signal });
    if (listed.ok) this.#listedChildren = findChildrenIfClosed(this.shardId, listed.value);
    return fail(incomplete);
  }

  /** Returns the result for the caller, or null to retry. Sets the delay for the next call. */
  async #onFailure(
    failure: KinesisFailure,
    isLastAttempt: boolean,
    signal: AbortSignal,
  ): Promise<Step> {
    if (failure.kind === 'aborted') return { kind: 'aborted' };
    if (failure.kind === 'not-found') return this.#checkMissingShard(failure, signal);
    this.#backOff();
    switch (failure.kind) {
      case 'throttled':
        this.#pacing.onRejected(this.#nowMs());
        return { kind: 'throttled', refusals: this.#failuresInRow, message: failure.message };
      case 'unavailable':
        // After several timeouts, the caller would learn of the problem a minute late.
        return isLastAttempt || failure.isTimeout === true ? { kind: 'failed', failure } : null;
      default:
        return { kind: 'failed', failure };
    }
  }

  async #checkMissingShard(failure: KinesisFailure, signal: AbortSignal): Promise<ShardRead> {
    const { directory } = this.#source;
    const missing = await checkMissingShard(directory, this.shardId, failure, signal);
    if (missing.kind === 'aborted') return missing;
    if (missing.kind === 'failed') {
      this.#backOff();
      return missing;
    }
    this.#end = missing;
    this.#failuresInRow = 0;
    return endRead(missing);
  }

  #backOff(): void {
    this.#failuresInRow += 1;
    const { random } = this.#source.timing;
    this.#notBeforeMs = this.#nowMs() + fullJitterMs(this.#failuresInRow, retryDelays, random);
  }

  #nowMs(): number {
    return this.#source.timing.clock.monotonicMs();
  }
}

const incomplete: KinesisFailure = {
  kind: 'unavailable',
  message: 'GetRecords returned neither a next iterator nor child shards',
};
