/**
 * The watcher: lists and watches the Deployments with our label, and publishes a message for each
 * one that changed. It does the same for databases. It has no state and writes no rows, so you can
 * run any number of watchers: the stream removes duplicate messages. Read next: announcer.ts,
 * databases.ts.
 */

import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { formatDuration, newUuid, systemRandom } from '@windlass/base';
import { deployments, listAndWatch, type ObjectChange } from '@windlass/kube';
import { labelNames, managerName } from '@windlass/kube-model';
import { type Loop, startLoops } from '@windlass/lifecycle';
import { encodeMessage, publishOrThrow, respondToPings, subjects } from '@windlass/nats';
import { DeploymentWakeSchema, RelistWakeSchema } from '@windlass/proto/deployment/v1';
import { type Change, createAnnouncer } from './announcer.ts';
import { coalesceMs, relistMs } from './config.ts';
import { watchDatabases } from './databases.ts';
import type { WatcherDeps } from './deps.ts';

/** The worker records its own writes within 100 ms. The latency target is 1 s. */
const leadMs = 150;

/** Messages in flight to NATS, which acknowledges thousands per second. */
const inFlightMax = 64;

/** Retry delays for NATS outages. Unpublished names stay in memory, one entry per Deployment. */
const publishBackoff = { initialMs: 100, maxMs: 5_000 };

/** If names are still waiting at shutdown, the next watcher finds them in its first list. */
const drainDeadlineMs = 3_000;

/** The watcher isn't ready if it gets no event, bookmark or list for this long: see the runbook. */
const eventAgeMsMax = 60_000;

export function startWatcher(deps: WatcherDeps): void {
  const { settings, kube, log, lifetime } = deps;
  const announcer = createAnnouncer({
    publish: (change) => publishWake(deps, change),
    leadMs,
    coalesceMs,
    inFlightMax,
    backoff: publishBackoff,
    random: systemRandom,
    onFailure: (change, failures, error) => {
      if (failures === 1) log.warn('wake_not_published', { name: change.name, error });
    },
  });
  lifetime.onStop('announcer', () => announcer.stop(drainDeadlineMs));
  deps.metrics.gauge(
    'watcher_waiting',
    'Changed deployments that are not published yet.',
    [],
    (gauge) => gauge.set(announcer.waiting()),
  );
  const published = deps.metrics.counter(
    'watcher_changes_total',
    'Changes of Deployments that the watcher has seen, by type.',
    ['type'],
  );
  const generations = new Map<string, number | undefined>();
  const watch = listAndWatch({
    client: kube,
    resource: deployments,
    namespace: settings.watchNamespace,
    labelSelector: `${labelNames.managedBy}=${managerName}`,
    relistMs,
    signal: lifetime.signal,
    onEvent: (change: ObjectChange) => {
      published.inc({ type: change.type });
      const key = `${change.namespace}/${change.name}`;
      const generation = change.object?.metadata.generation;
      const isStatusOnly = generations.get(key) === generation;
      if (change.type === 'deleted') generations.delete(key);
      else generations.set(key, generation);
      announcer.announce({ ...change, isStatusOnly, seenAtMs: Date.now() });
    },
  });
  lifetime.onStop('list-and-watch', () => watch.stopped);
  watch.stopped.catch(lifetime.fail);
  deps.health.readiness('kubernetes-watch', () => {
    if (!watch.isSynced()) throw new Error('the initial list is not complete');
    const eventAgeMs = watch.signalAgeMs();
    if (eventAgeMs > eventAgeMsMax)
      throw new Error(`no event from Kubernetes for ${formatDuration(eventAgeMs)}`);
  });
  // Without a response, the workers poll the cluster.
  const isWatching = () => watch.isSynced() && watch.signalAgeMs() <= eventAgeMsMax;
  const pingSubject = subjects.watcherPing(settings.natsSubjectPrefix);
  lifetime.onStop('pings', respondToPings(deps.bus, pingSubject, isWatching).stop);
  const relists: Loop = {
    name: 'relist announcements',
    intervalMs: relistMs,
    backoffMaxMs: publishBackoff.maxMs,
    run: async (signal) => {
      await watch.synced;
      if (!signal.aborted) await publishRelist(deps);
      return true;
    },
  };
  startLoops([relists], deps);
  watchDatabases(deps);
}

async function publishWake({ bus, settings }: WatcherDeps, change: Change): Promise<void> {
  const { namespace, name, resourceVersion, seenAtMs } = change;
  await publishOrThrow(bus, {
    subject: subjects.sync(settings.natsSubjectPrefix, namespace, name),
    // The stream removes duplicates, so several watchers cause only one message per version.
    id: `${namespace}/${name}@${resourceVersion}`,
    ...encodeMessage(DeploymentWakeSchema, {
      namespace,
      name,
      seenAt: timestampFromMs(seenAtMs),
      resourceVersion,
    }),
  });
}

/** Makes a worker compare all rows with the cluster, to find deletions without an event. */
async function publishRelist({ bus, settings }: WatcherDeps): Promise<void> {
  await publishOrThrow(bus, {
    subject: subjects.relist(settings.natsSubjectPrefix),
    id: newUuid(),
    ...encodeMessage(RelistWakeSchema, { listedAt: timestampFromMs(Date.now()) }),
  });
}
