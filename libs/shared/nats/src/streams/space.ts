/**
 * The space of a stream with the retention `limits`: how much is left, and how to free the space of
 * messages that all consumers have read.
 */
import type { Result } from '@windlass/base';
import type { ConsumerInfo, JetStreamManager, StreamInfo } from 'nats';
import { type ApiFailure, catchApiFailure } from '../api-failure.ts';
import { type Bus, requireClients } from '../connection/bus.ts';
import { computeAckFloor, getConsumerFloor, isDurable, listFilters } from './ack-floor.ts';

export type StreamSpace = {
  readonly bytes: number;
  /** Null: no limit. */
  readonly bytesMax: number | null;
  readonly messages: number;
  /** Sequence of the newest message. */
  readonly lastSequence: number;
  readonly durableConsumers: number;
};

/** Never throws. */
export function readStreamSpace(
  bus: Bus,
  stream: string,
): Promise<Result<StreamSpace, ApiFailure>> {
  return catchApiFailure(async () => {
    const { manager } = requireClients(bus.internal.link);
    const { config, state } = await manager.streams.info(stream);
    const consumers = await listConsumers(manager, stream);
    return {
      bytes: state.bytes,
      bytesMax: config.max_bytes < 0 ? null : config.max_bytes,
      messages: state.messages,
      lastSequence: state.last_seq,
      durableConsumers: consumers.filter(isDurable).length,
    };
  });
}

/**
 * Removes the messages that all consumers of a subject have acknowledged. Keeps the newest message
 * of each subject, because a writer may need it (publishAtomic). Subjects without a durable
 * consumer aren't changed. Any number of processes can do this at the same time. Never throws.
 *
 * @returns the number of removed messages
 */
export function purgeAcknowledged(bus: Bus, stream: string): Promise<Result<number, ApiFailure>> {
  return catchApiFailure(async () => {
    const { manager } = requireClients(bus.internal.link);
    const { state } = await manager.streams.info(stream, { subjects_filter: '>' });
    const consumers = await listConsumers(manager, stream);
    let purged = 0;
    for (const subject of listPurgeableSubjects(state)) {
      const floor = computeAckFloor(subject, consumers, state.last_seq);
      if (floor === null || floor < state.first_seq) continue;
      const newest = await manager.streams.getMessage(stream, { last_by_subj: subject });
      // The server doesn't support `keep` with `seq`. New messages are above both numbers.
      const seq = Math.min(floor + 1, newest.seq);
      purged += (await manager.streams.purge(stream, { filter: subject, seq })).purged;
    }
    return purged;
  });
}

/** The durable consumers with an unacknowledged message from before this time. Never throws. */
export function listConsumersBehind(
  bus: Bus,
  stream: string,
  beforeMs: number,
): Promise<Result<readonly string[], ApiFailure>> {
  return catchApiFailure(async () => {
    const { manager } = requireClients(bus.internal.link);
    const { state } = await manager.streams.info(stream);
    if (Date.parse(state.first_ts) >= beforeMs) return [];
    const names = new Set<string>();
    for (const consumer of (await listConsumers(manager, stream)).filter(isDurable)) {
      const seq = getConsumerFloor(consumer, state.last_seq) + 1;
      for (const next_by_subj of seq > state.last_seq ? [] : listFilters(consumer.config)) {
        const query = { seq, next_by_subj };
        // It fails if this filter has no further message.
        const next = await catchApiFailure(() => manager.streams.getMessage(stream, query));
        if (next.ok && next.value.time.getTime() < beforeMs) names.add(consumer.name);
      }
    }
    return [...names].toSorted();
  });
}

function listPurgeableSubjects({ subjects = {} }: StreamInfo['state']): readonly string[] {
  return Object.keys(subjects).filter((subject) => (subjects[subject] ?? 0) > 1);
}

async function listConsumers(manager: JetStreamManager, stream: string): Promise<ConsumerInfo[]> {
  const consumers: ConsumerInfo[] = [];
  for await (const consumer of manager.consumers.list(stream)) consumers.push(consumer);
  return consumers;
}
