/** Finds the streams that wouldn't survive the loss of another server of a NATS cluster. */
import { WindlassError } from '@windlass/errors';
import { millis, type PeerInfo } from 'nats';
import { toApiFailure } from '../api-failure.ts';
import { type Bus, requireClients } from '../connection/bus.ts';
import { patterns } from '../names.ts';

/** A leader hears from its replicas every second. */
const inactiveMsMax = 5_000;

/** Both lists are sorted, and empty without a cluster. */
export type Replication = {
  /** Streams with one replica. */
  readonly unreplicated: readonly string[];
  /** Servers that have a replica, and are down. */
  readonly offline: readonly string[];
};

/** @throws WindlassError `unavailable` if a stream doesn't work, for example without a quorum */
export async function readReplication(bus: Bus, streams: readonly string[]): Promise<Replication> {
  const { connection, manager } = requireClients(bus.internal.link);
  const found = await Promise.all(
    streams.map(async (name) => {
      const info = await manager.streams.info(name).catch((error: unknown) => {
        const { kind, message } = toApiFailure(error);
        // Its next writer creates it again.
        if (kind === 'stream-not-found') return null;
        throw unavailable(name, message);
      });
      if (info === null || !connection.info?.cluster) return [];
      if (!info.cluster?.leader) throw unavailable(name, 'it has no leader');
      return [info];
    }),
  );
  const infos = found.flat();
  const single = infos.filter(({ config }) => config.num_replicas === 1);
  const down = infos.flatMap(({ cluster }) => cluster?.replicas ?? []).filter(isDown);
  return {
    unreplicated: single.map(({ config }) => config.name).sort(),
    offline: [...new Set(down.map(({ name }) => name))].sort(),
  };
}

function unavailable(name: string, reason: string): WindlassError {
  return new WindlassError('unavailable', `stream ${name} is unavailable: ${reason}`);
}

/** `offline` lags behind a crash. `active` is 0 if this leader has never heard from the peer. */
function isDown({ offline, current, active }: PeerInfo): boolean {
  return offline || (!current && (active === 0 || millis(active) > inactiveMsMax));
}

/** The streams of all lease consumers. Empty if NATS doesn't list them. */
export async function listRecordStreams(bus: Bus, prefix: string): Promise<readonly string[]> {
  const names = requireClients(bus.internal.link).manager.streams.names(
    patterns.allRecords(prefix),
  );
  return names.next().catch(() => []);
}
