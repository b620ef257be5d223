/**
 * Finds out whether this worker can read records. A trial reads one record from each of a few
 * shards, and needs no lease. One is due at the start, and after a failed read, until one passes.
 *
 * 1. It repeats the reads that have failed, and reads the new records of a sample of shards.
 * 2. If there are none, it reads their oldest records.
 *
 * One record shows that only some shards are at fault, not the worker. An empty response shows
 * less, because Kinesis only uses the stream's key if it has a record to decrypt.
 */
import { formatDuration, getErrorMessage } from '@windlass/base';
import type { KinesisFailure, OpenShard, Position, ShardRead } from '@windlass/kinesis';
import type { Shard } from '@windlass/stream-model';
import { within } from '../concurrency.ts';
import type { ConsumerPorts, ShardSource } from '../ports/index.ts';

/** The pause between two trials. They share the 5 reads per second of a shard with its owner. */
export const trialPauseMs = 2_500;

/** A trial repeats at most this many reads, and samples as many shards. */
const shardsMax = 8;

/** Per shard and step. Kinesis can return nothing although the shard has later records. */
const readsMax = 3;

/** Per step. Longer than a credential provider may take, so that its error is the reason. */
const deadlineMs = 10_000;

/** Which records count as new if no read has failed. */
const recentMs = 60_000;

/** The clock of Kinesis is only known to the second, and records appear with a delay. */
const clockToleranceMs = 2_000;

const timedOut: ShardRead = {
  kind: 'failed',
  failure: { kind: 'deadline', message: `Kinesis timed out after ${formatDuration(deadlineMs)}` },
};

type TrialResult =
  | { readonly kind: 'passed' }
  /** `throttled` says nothing about this worker. */
  | { readonly kind: 'failed' | 'throttled'; readonly reason: string };

type FailedRead = OpenShard & {
  readonly failure: KinesisFailure;
  /** Later records have arrived after the failure began. By the clock of Kinesis. */
  readonly sinceMs: number;
};

type Outcome = 'record' | 'empty' | 'throttled' | 'failed';
type TrialPorts = Pick<ConsumerPorts, 'random' | 'shards' | 'time'>;

export class ReadTrial {
  readonly #ports: TrialPorts;
  /** By shard ID. They outlast the leases, because only repeating them proves a recovery. */
  readonly #failed = new Map<string, FailedRead>();
  /** Where the sample starts in the list of shards, from 0 to 1. It differs between workers. */
  #sampleStart: number;
  #hasPassed = false;

  constructor(ports: TrialPorts) {
    this.#ports = ports;
    this.#sampleStart = ports.random.next();
  }

  get isDue(): boolean {
    return !this.#hasPassed || this.#failed.size > 0;
  }

  /** Opens the reader for a lease, and remembers where its reads fail. */
  openMonitored(shard: OpenShard): ReturnType<ShardSource['open']> {
    const reader = this.#ports.shards.open(shard);
    let { from } = shard;
    let lastArrivalMs = 0;
    let sinceMs: number | null = null;
    const next: typeof reader.next = async (signal, recordsMax) => {
      const read = await reader.next(signal, recordsMax);
      if (read.kind === 'records') {
        lastArrivalMs = read.records.at(-1)?.approximateArrivalMs ?? lastArrivalMs;
        from = findPositionAfter(read, lastArrivalMs, this.#serviceMs()) ?? from;
        sinceMs = null;
        if (read.records.length > 0) this.#failed.delete(shard.shardId);
      } else if (read.kind === 'failed' && !signal.aborted) {
        sinceMs ??= this.#serviceMs() + clockToleranceMs;
        this.#remember({ ...shard, from, failure: read.failure, sinceMs });
      }
      return read;
    };
    return { next };
  }

  /** Ignore the result if the signal has aborted. */
  async run(shards: readonly Shard[], signal: AbortSignal): Promise<TrialResult> {
    const result = await this.#readAndJudge(this.#pickSample(shards), signal);
    this.#hasPassed = result.kind === 'passed';
    if (this.#hasPassed) this.#failed.clear();
    else this.#sampleStart = this.#ports.random.next();
    return result;
  }

  async #readAndJudge(sample: readonly string[], signal: AbortSignal): Promise<TrialResult> {
    const repeated = [...this.#failed.values()];
    const nowMs = this.#serviceMs();
    const sinceMs =
      repeated.length === 0 ? nowMs - recentMs : Math.min(...repeated.map((read) => read.sinceMs));
    // Kinesis rejects a time in the future.
    const since = { kind: 'at-timestamp', timestampMs: Math.min(sinceMs, nowMs) } as const;
    const recent = sample.map((shardId) => ({ shardId, from: since }));
    const outcomes = await this.#readAll([...repeated, ...recent], sinceMs, signal);
    // Old records may have another key, so they only outweigh the denial of a single shard.
    const denials = [...this.#failed.values()].filter(isDenied);
    if (!outcomes.includes('record') && denials.length <= 1 && !signal.aborted) {
      const oldest = sample
        .filter((shardId) => !this.#failed.has(shardId))
        .map((shardId): OpenShard => ({ shardId, from: { kind: 'trim-horizon' } }));
      outcomes.push(...(await this.#readAll(oldest, sinceMs, signal)));
    }
    return judge(outcomes, [...this.#failed.values()]);
  }

  /** Prefers open shards. */
  #pickSample(shards: readonly Shard[]): readonly string[] {
    const start = Math.floor(this.#sampleStart * shards.length);
    return [...shards.slice(start), ...shards.slice(0, start)]
      .toSorted((left, right) => Number(isClosed(left)) - Number(isClosed(right)))
      .map(({ shardId }) => shardId)
      .slice(0, shardsMax);
  }

  async #readAll(
    shards: readonly OpenShard[],
    sinceMs: number,
    signal: AbortSignal,
  ): Promise<Outcome[]> {
    // One signal per read, because Node.js warns if a signal has more than ten listeners.
    const reads = shards.map((shard) => ({ shard, reading: new AbortController() }));
    const stop = () => {
      for (const { reading } of reads) reading.abort();
    };
    signal.addEventListener('abort', stop);
    const outcomes = await Promise.all(
      reads.map(async ({ reading, shard }) => {
        const searching = findRecord(this.#ports.shards, shard, reading.signal);
        const read = await within(this.#ports.time, deadlineMs, searching);
        return this.#note(shard, read ?? timedOut, sinceMs);
      }),
    );
    signal.removeEventListener('abort', stop);
    stop();
    return outcomes;
  }

  #note(shard: OpenShard, read: ShardRead, sinceMs: number): Outcome {
    if (read.kind === 'throttled' || read.kind === 'aborted') return 'throttled';
    if (read.kind === 'records' && read.records.length > 0) return 'record';
    const known = this.#failed.get(shard.shardId);
    const hasFailedElsewhere = known !== undefined && known.from !== shard.from;
    if (hasFailedElsewhere) return 'failed';
    if (read.kind === 'failed') {
      this.#remember({ ...shard, failure: read.failure, sinceMs });
      return 'failed';
    }
    this.#failed.delete(shard.shardId);
    return 'empty';
  }

  #remember(read: FailedRead): void {
    // After a handover with fan-out, the former owner's subscription causes a conflict.
    if (read.failure.kind === 'conflict') return;
    const hasRoom = this.#failed.has(read.shardId) || this.#failed.size < shardsMax;
    if (hasRoom) this.#failed.set(read.shardId, read);
  }

  #serviceMs(): number {
    return this.#ports.shards.serviceMs() ?? this.#ports.time.nowMs();
  }
}

function judge(outcomes: readonly Outcome[], failed: readonly FailedRead[]): TrialResult {
  const denial = failed.find(isDenied);
  const isIdle = outcomes.includes('empty') && denial === undefined;
  if (outcomes.includes('record') || isIdle) return { kind: 'passed' };
  const cause = denial ?? failed[0];
  const mayBeOneShard = failed.length === 1 && outcomes.includes('throttled');
  if (cause === undefined || mayBeOneShard) {
    return { kind: 'throttled', reason: 'Kinesis is throttling the trial reads' };
  }
  return { kind: 'failed', reason: cause.failure.message };
}

function isClosed(shard: Shard): boolean {
  return shard.endingSequenceNumber !== null;
}

function isDenied({ failure }: FailedRead): boolean {
  return failure.kind === 'denied';
}

/** Reads until there is a record, a failure, or nothing more to read. Never rejects. */
async function findRecord(
  shards: ShardSource,
  shard: OpenShard,
  signal: AbortSignal,
): Promise<ShardRead> {
  try {
    const reader = (shards.openTrial ?? shards.open)(shard);
    for (let reads = 1; ; reads += 1) {
      const read = await reader.next(signal, 1);
      const isInGap =
        read.kind === 'records' && read.records.length === 0 && read.millisBehindLatest !== 0;
      if (!isInGap || reads === readsMax) return read;
    }
  } catch (error) {
    // An unexpected response must only fail its shard.
    return { kind: 'failed', failure: { kind: 'unavailable', message: getErrorMessage(error) } };
  }
}

/**
 * Where a trial finds the next record, or null if that hasn't changed. In an idle shard this is a
 * time, because it would take many empty reads to get there from the last record.
 */
function findPositionAfter(
  read: Extract<ShardRead, { kind: 'records' }>,
  lastArrivalMs: number,
  serviceMs: number,
): Position | null {
  const last = read.records.at(-1);
  if (last !== undefined) return { kind: 'after-sequence', sequenceNumber: last.sequenceNumber };
  if (read.millisBehindLatest === null) return null;
  const timestampMs = (read.readUntilMs ?? serviceMs - read.millisBehindLatest) - clockToleranceMs;
  return timestampMs > lastArrivalMs ? { kind: 'at-timestamp', timestampMs } : null;
}
