/**
 * Finds out whether a rewind to a time skips records of a shard. A checkpoint has no time, so this
 * reads the record that a worker would get next.
 */
import type { OpenShard, ShardRecord } from '@windlass/kinesis';
import type { Checkpoint } from '@windlass/stream-model';
import { within } from '../concurrency.ts';
import type { ConsumedRecord } from '../ports/index.ts';
import { splitRecords } from '../shard/split-records.ts';
import type { RewindPorts, SkippedRecords } from './types.ts';

/** Kinesis needs many reads to cross a long time without records. This allows about 90. */
const searchMsMax = 30_000;

/** The record of the checkpoint, and the next one. */
const recordsPerRead = 2;

type Search = OpenShard & {
  readonly checkpoint: Checkpoint;
  /** The new position, in milliseconds since 1970. */
  readonly targetMs: number;
};

export async function findSkippedRecords(
  ports: RewindPorts,
  search: Search,
): Promise<SkippedRecords> {
  const { from, targetMs } = search;
  if (from.kind === 'at-timestamp' && from.timestampMs >= targetMs) return { kind: 'none' };
  const done = new AbortController();
  const found = await within(ports.time, searchMsMax, readToNextRecord(ports, search, done.signal));
  done.abort();
  return found ?? { kind: 'unknown', reason: 'the search timed out' };
}

async function readToNextRecord(
  { shards }: RewindPorts,
  search: Search,
  signal: AbortSignal,
): Promise<SkippedRecords | null> {
  const reader = shards.open(search);
  while (!signal.aborted) {
    const read = await reader.next(signal, recordsPerRead);
    // `invalid`: the checkpoint has expired, and the reader continues with the oldest record.
    if (read.kind === 'failed' && read.failure.kind !== 'invalid') {
      return { kind: 'unknown', reason: read.failure.message };
    }
    if (read.kind !== 'records') continue;
    const unread = findFirstUnread(read.records, search);
    if (unread !== null) return compareWithTarget(unread, search.targetMs);
    const isCaughtUp = read.records.length === 0 && read.readUntilMs !== null;
    if (isCaughtUp || read.isEnd) return { kind: 'none' };
  }
  return null;
}

/** Unpacks aggregates, because the checkpoint can be in the middle of one. */
function findFirstUnread(records: readonly ShardRecord[], search: Search): ConsumedRecord | null {
  for (const record of splitRecords(search.shardId, records, search.checkpoint, () => undefined)) {
    if (record !== 'working') return record;
  }
  return null;
}

function compareWithTarget({ arrivalMs }: ConsumedRecord, targetMs: number): SkippedRecords {
  if (arrivalMs === null) return { kind: 'unknown', reason: 'a record has no arrival time' };
  return arrivalMs < targetMs ? { kind: 'some', sinceMs: arrivalMs } : { kind: 'none' };
}
