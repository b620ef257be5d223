/**
 * Finds out whether this worker can read records. A trial reads the next record from each of a few
 * shards, and needs no lease. One is due at the start, and after a failed read, until one passes.
 *
 * It repeats the reads that have failed, and reads a sample of shards from where their owners would
 * start (shard-starts.ts). Only these reads can fail a trial, because they are the real work.
 *
 * One unread record shows that only some shards are at fault, not the worker. A record that was
 * already processed shows less, because it may have an older key. An empty response shows least,
 * because Kinesis only uses the stream's key if it has a record to decrypt.
 */
import { formatDuration, getErrorMessage } from '@windlass/base';
import type { KinesisFailure, OpenShard, Position, ShardRead } from '@windlass/kinesis';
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

/** The record of the checkpoint, and the next one. */
const recordsPerRead = 2;

/** The clock of Kinesis is only known to the second, and records appear with a delay. */
const clockToleranceMs = 2_000;

const timedOut: Finding = {
  kind: 'failed',
  failure: { kind: 'deadline', message: `Kinesis timed out after ${formatDuration(deadlineMs)}` },
};

const throttled: TrialResult = {
  kind: 'throttled',
  reason: 'Kinesis is throttling the trial reads',
};

type TrialResult =
  | { readonly kind: 'passed' }
  /** `throttled` says nothing about this worker. */
  | { readonly kind: 'failed' | 'throttled'; readonly reason: string };

type FailedRead = {
  readonly shardId: string;
  /** Where the reader of a lease has failed. null for a trial: the next one starts anew. */
  readonly from: Position | null;
  readonly failure: KinesisFailure;
};

/** `old-record`: only the record of the checkpoint. */
type Finding =
  | { readonly kind: 'record' | 'old-record' | 'empty' | 'throttled' }
  | { readonly kind: 'failed'; readonly failure: KinesisFailure };

type Outcome = Finding['kind'];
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
    const next: typeof reader.next = async (signal, recordsMax) => {
      const read = await reader.next(signal, recordsMax);
      if (read.kind === 'records') {
        lastArrivalMs = read.records.at(-1)?.approximateArrivalMs ?? lastArrivalMs;
        from = findPositionAfter(read, lastArrivalMs, this.#serviceMs()) ?? from;
        if (read.records.length > 0) this.#failed.delete(shard.shardId);
      } else if (read.kind === 'failed' && !signal.aborted) {
        this.#remember({ shardId: shard.shardId, from, failure: read.failure });
      }
      return read;
    };
    return { next };
  }

  /**
   * Ignore the result if the signal has aborted.
   * @param starts the shards that can be read now, and where their owners would start
   */
  async run(starts: readonly OpenShard[], signal: AbortSignal): Promise<TrialResult> {
    const result = await this.#readAndJudge(starts, signal);
    this.#hasPassed = result.kind === 'passed';
    if (this.#hasPassed) this.#failed.clear();
    else this.#sampleStart = this.#ports.random.next();
    return result;
  }

  async #readAndJudge(starts: readonly OpenShard[], signal: AbortSignal): Promise<TrialResult> {
    const sample = this.#pickSample(starts);
    const repeated: OpenShard[] = [];
    for (const { from, shardId } of this.#failed.values()) {
      if (from !== null) repeated.push({ shardId, from });
      else if (!sample.some((shard) => shard.shardId === shardId)) this.#failed.delete(shardId);
    }
    const reads = await this.#readAll([...repeated, ...sample], signal);
    const outcomes = reads.map(({ finding, shard }) => this.#note(shard, finding));
    const failed = [...this.#failed.values()];
    const result = judge(outcomes, failed);
    if (result.kind === 'passed' || countDenials(failed) !== 1 || signal.aborted) return result;

    // The other shards are idle. If their oldest records can be read, only one shard is at fault.
    const oldest = sample
      .filter(({ shardId }) => !this.#failed.has(shardId))
      .map(({ shardId }): OpenShard => ({ shardId, from: { kind: 'trim-horizon' } }));
    const findings = (await this.#readAll(oldest, signal)).map(({ finding }) => finding.kind);
    if (findings.includes('record')) return { kind: 'passed' };
    return findings.includes('throttled') ? throttled : result;
  }

  /** Also has the shards that have failed, so that a sample of idle shards can't hide them. */
  #pickSample(starts: readonly OpenShard[]): readonly OpenShard[] {
    const first = Math.floor(this.#sampleStart * starts.length);
    return [...starts.slice(first), ...starts.slice(0, first)].filter(
      ({ shardId }, index) => index < shardsMax || this.#failed.has(shardId),
    );
  }

  async #readAll(
    shards: readonly OpenShard[],
    signal: AbortSignal,
  ): Promise<{ readonly shard: OpenShard; readonly finding: Finding }[]> {
    // One signal per read, because Node.js warns if a signal has more than ten listeners.
    const reads = shards.map((shard) => ({ shard, reading: new AbortController() }));
    const stop = () => {
      for (const { reading } of reads) reading.abort();
    };
    signal.addEventListener('abort', stop);
    const findings = await Promise.all(
      reads.map(async ({ reading, shard }) => {
        const searching = findRecord(this.#ports.shards, shard, reading.signal);
        const finding = await within(this.#ports.time, deadlineMs, searching);
        return { shard, finding: finding ?? timedOut };
      }),
    );
    signal.removeEventListener('abort', stop);
    stop();
    return findings;
  }

  #note({ from, shardId }: OpenShard, finding: Finding): Outcome {
    if (finding.kind === 'record' || finding.kind === 'throttled') return finding.kind;
    const failedFrom = this.#failed.get(shardId)?.from ?? null;
    if (finding.kind === 'failed') {
      this.#remember({ shardId, from: failedFrom, failure: finding.failure });
      return 'failed';
    }
    const hasFailedElsewhere = failedFrom !== null && failedFrom !== from;
    if (finding.kind === 'empty' && hasFailedElsewhere) return 'failed';
    this.#failed.delete(shardId);
    return finding.kind;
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
  const denials = countDenials(failed);
  const hasRead = outcomes.includes('record') || (outcomes.includes('old-record') && denials <= 1);
  const isIdle = outcomes.includes('empty') && denials === 0;
  if (hasRead || isIdle) return { kind: 'passed' };
  const cause = failed.find(isDenied) ?? failed[0];
  const mayBeOneShard = failed.length === 1 && outcomes.includes('throttled');
  if (cause === undefined || mayBeOneShard) return throttled;
  return { kind: 'failed', reason: cause.failure.message };
}

function countDenials(failed: readonly FailedRead[]): number {
  return failed.filter(isDenied).length;
}

function isDenied({ failure }: FailedRead): boolean {
  return failure.kind === 'denied';
}

/** Reads until there is an unread record, a failure, or nothing more to read. Never rejects. */
async function findRecord(
  shards: ShardSource,
  shard: OpenShard,
  signal: AbortSignal,
): Promise<Finding> {
  const processed = shard.from.kind === 'at-sequence' ? shard.from.sequenceNumber : null;
  let finding: Finding = { kind: 'empty' };
  try {
    const reader = (shards.openTrial ?? shards.open)(shard);
    for (let reads = 1; reads <= readsMax; reads += 1) {
      const read = await reader.next(signal, recordsPerRead);
      if (read.kind === 'throttled' || read.kind === 'aborted') return { kind: 'throttled' };
      if (read.kind === 'failed') {
        // `invalid`: the checkpoint has expired, and the reader continues with the oldest record.
        if (read.failure.kind === 'invalid' && reads === 1) continue;
        return read;
      }
      const hasUnread = read.records.some(({ sequenceNumber }) => sequenceNumber !== processed);
      if (hasUnread) return { kind: 'record' };
      if (read.records.length > 0) finding = { kind: 'old-record' };
      if (read.millisBehindLatest === 0) break;
    }
    return finding;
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
