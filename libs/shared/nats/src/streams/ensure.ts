import type { Bus } from '../connection/bus.ts';
import type { StreamDefinition } from './definitions.ts';
import type { StreamOutcome } from './keeper.ts';
import { readReplication } from './replication.ts';

/** After a server has started, JetStream needs seconds to respond. */
const ensureDeadlineMsDefault = 30_000;

/**
 * Creates missing streams, and raises limits that are too low. Never lowers a limit, and never
 * deletes anything. Any number of processes can do this at the same time. The definitions are
 * remembered: if a stream disappears later, it is created again as soon as it is needed. Warns
 * about streams with one replica on a cluster.
 *
 * @returns the outcome for each definition, in the same order
 * @throws WindlassError `conflict` if an existing stream can't be used; `unavailable` if JetStream
 *   didn't respond before the deadline
 */
export async function ensureStreams(
  bus: Bus,
  definitions: readonly StreamDefinition[],
  deadlineMs: number = ensureDeadlineMsDefault,
): Promise<readonly StreamOutcome[]> {
  const { streams, log } = bus.internal;
  const outcomes = await streams.ensure(definitions, deadlineMs);
  const names = definitions.map(({ name }) => name);
  const { unreplicated } = await readReplication(bus, names).catch(() => ({ unreplicated: [] }));
  if (unreplicated.length > 0) {
    const hint = 'NATS is a cluster: set NATS_STREAM_REPLICAS=3';
    log.warn('nats_streams_not_replicated', { streams: unreplicated, hint });
  }
  return outcomes;
}
