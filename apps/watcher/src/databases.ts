/**
 * Watches the resources of databases and our requests to their operators. Each change wakes the
 * database that it belongs to. Kinds that the cluster doesn't have yet are found within seconds
 * after their installation.
 */

import { systemRandom } from '@windlass/base';
import {
  drivers,
  type ObjectKind,
  parseResourceName,
  toResourceKey,
} from '@windlass/database-model';
import { isDenied, listAndWatch } from '@windlass/kube';
import { labelNames, managerName } from '@windlass/kube-model';
import { type Loop, startLoops } from '@windlass/lifecycle';
import { createWorkQueues } from '@windlass/nats';
import { createAnnouncer } from './announcer.ts';
import { coalesceMs, relistMs } from './config.ts';
import type { WatcherDeps } from './deps.ts';

/** An operator can be installed at any time. Each check is one small request per API group. */
const discoveryIntervalMs = 10_000;

/** No delay: operators take seconds, so there are no writes of our own to wait for. */
const leadMs = 0;
const inFlightMax = 16;
const publishBackoff = { initialMs: 100, maxMs: 5_000 };
const drainDeadlineMs = 1_000;

export function watchDatabases(deps: WatcherDeps): void {
  const { settings, bus, kube, log, lifetime } = deps;
  const queue = createWorkQueues(bus, settings.natsSubjectPrefix).databases;
  const announcer = createAnnouncer({
    publish: ({ name, namespace }) =>
      queue.wake({ key: toResourceKey({ name: parseResourceName(name), namespace }), namespace }),
    leadMs,
    coalesceMs,
    inFlightMax,
    backoff: publishBackoff,
    random: systemRandom,
    onFailure: (change, failures, error) => {
      if (failures === 1) log.warn('wake_not_published', { name: change.name, error });
    },
  });
  lifetime.onStop('database announcer', () => announcer.stop(drainDeadlineMs));

  const kinds = new Set(
    drivers.flatMap(({ resource, requests, backups }) =>
      [resource, requests?.kind, backups.sessions.kind].filter((kind) => kind !== undefined),
    ),
  );
  const namespace = settings.watchNamespace;
  const watched = new Set<ObjectKind>();
  const watch = (kind: ObjectKind): void => {
    watched.add(kind);
    log.info('database_kind_watched', { kind: kind.kind });
    const watching = listAndWatch({
      client: kube,
      resource: kind,
      namespace,
      labelSelector: `${labelNames.managedBy}=${managerName}`,
      relistMs,
      signal: lifetime.signal,
      onEvent: (change) => announcer.announce({ ...change, seenAtMs: Date.now() }),
    });
    lifetime.onStop(`watch of ${kind.kind}`, () => watching.stopped);
    watching.stopped.catch(lifetime.fail);
  };
  const denied = new Set<ObjectKind>();
  const watchIfServed = async (kind: ObjectKind, signal: AbortSignal): Promise<void> => {
    try {
      if (await kube.serves(kind, { namespace, signal })) watch(kind);
    } catch (error) {
      if (!isDenied(error)) throw error;
      // Logged only once, because an installation without databases doesn't need this permission.
      if (!denied.has(kind)) log.warn('database_kind_denied', { reason: error.message });
      denied.add(kind);
    }
  };
  const discovery: Loop = {
    name: 'database kinds',
    intervalMs: discoveryIntervalMs,
    backoffMaxMs: publishBackoff.maxMs,
    run: async (signal) => {
      const missing = [...kinds].filter((kind) => !watched.has(kind));
      const results = await Promise.allSettled(missing.map((kind) => watchIfServed(kind, signal)));
      // The API service of one kind can be down while the others work.
      const failed = results.find((result) => result.status === 'rejected');
      if (failed !== undefined) throw failed.reason;
      return true;
    },
  };
  startLoops([discovery], deps);
}
