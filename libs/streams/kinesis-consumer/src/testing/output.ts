/** Models a log for each shard. It stores batches atomically, and only after the given entry. */
import { required } from '@windlass/base';
import type { ConsumedRecord } from '../ports/index.ts';
import type { FencedLog, Publication } from '../shard/fenced-processor.ts';
import type { Link } from './link.ts';

type Entry = {
  readonly sequence: number;
  readonly record: ConsumedRecord;
  readonly generation: number;
};

export class OutputModel {
  isFull = false;
  /** Accepts all records, from any writer. */
  isUnfenced = false;
  stored: (record: ConsumedRecord, index: number) => void = () => undefined;
  refused = 0;
  readonly #logs = new Map<string, Entry[]>();
  #sequence = 0;

  entriesOf(shardId: string): readonly Entry[] {
    return this.#logs.get(shardId) ?? [];
  }

  log(link: Link, shardId: string): FencedLog {
    return {
      publish: async (records, lastSequence, deadlineMs, generation) => {
        const called = await link.call(
          () => this.publish(shardId, records, lastSequence, generation),
          deadlineMs,
        );
        return called.ok ? called.value : { kind: 'unknown' };
      },
      last: async () => {
        const called = await link.call(() => this.entriesOf(shardId).at(-1) ?? null);
        if (!called.ok) throw new Error('the log is unavailable');
        if (called.value === null) return null;
        const { generation, record, sequence } = called.value;
        const { sequenceNumber, subSequenceNumber } = record;
        return { sequence, place: { sequenceNumber, subSequenceNumber, generation } };
      },
    };
  }

  publish(
    shardId: string,
    records: readonly ConsumedRecord[],
    lastSequence: number,
    generation = 0,
  ): Publication {
    if (this.isFull) return { kind: 'failed', error: new Error('full') };
    const log = this.#logs.get(shardId) ?? [];
    this.#logs.set(shardId, log);
    if (!this.isUnfenced && (log.at(-1)?.sequence ?? 0) !== lastSequence) {
      this.refused += 1;
      return { kind: 'stale' };
    }
    if (records.length === 0) return { kind: 'stored', lastSequence };
    for (const record of records) {
      this.#sequence += 1;
      this.stored(record, log.length);
      log.push({ sequence: this.#sequence, record, generation });
    }
    return { kind: 'stored', lastSequence: required(log.at(-1), 'what was stored').sequence };
  }
}
