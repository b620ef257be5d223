/**
 * List and watch: calls back for every change of the selected objects. It recovers from all
 * failures of the network and the API server: resets, rejections, 410 Gone, long outages, and
 * silently dropped connections.
 *
 * Two loops share their state (known-objects.ts). One watches, and resumes where the previous watch
 * stopped. The other relists periodically, to find anything that a watch missed. If a watch can't
 * resume, everything is listed too. Only metadata is requested: an event wakes its reader, which
 * then reads the object itself.
 */
import { backoffDelayMs, pause, systemRandom } from '@windlass/base';
import { type ListSelection, watchRequest } from './calls.ts';
import {
  createKnownObjects,
  type KnownObjects,
  type ListPass,
  type ObjectChange,
} from './known-objects.ts';
import type { KubeClient } from './kube-client.ts';
import { errorWithoutResponse, KubeError, NoResponse } from './kube-error.ts';
import {
  listDeadlineMs,
  pageLimit,
  pagesMax,
  relistDefaultMs,
  retryAfterMaxMs,
  retryInitialMs,
  retryMaxMs,
  staleListsMax,
  watchFailuresMax,
  watchHealthyMs,
  watchSecondsMax,
  watchSecondsMin,
} from './limits.ts';
import { readPages } from './list-pages.ts';
import { compareResourceVersions } from './resource-version.ts';
import type { Resource } from './resources.ts';
import { toWatchedObject, type WatchProgress } from './watch-lines.ts';
import { runWatch, type WatchEnd } from './watch-stream.ts';

export type ListAndWatchOptions = ListSelection & {
  readonly client: KubeClient;
  readonly resource: Resource;
  /** Interval of the full lists. Default: 5 minutes, jittered by 10 %. */
  readonly relistMs?: number;
  /**
   * Gets each change once. The changes of one key have increasing resource versions, except once
   * after a backup of etcd was restored. Several changes of an object may arrive as one. It must
   * return immediately, because nothing is read meanwhile. If it throws, the change is sent again
   * after the next list.
   */
  readonly onEvent: (change: ObjectChange) => void;
  /** Stops everything: no more events. Sockets and timers are closed when `stopped` settles. */
  readonly signal: AbortSignal;
};

export type ListAndWatch = {
  /** True when everything has been listed for the first time. False if it was stopped before. */
  readonly synced: Promise<boolean>;
  readonly isSynced: () => boolean;
  /** Time since the last event, bookmark or complete list. Normally at most about 15 s. */
  readonly signalAgeMs: () => number;
  readonly objectCount: () => number;
  /** Settles when everything has stopped after the signal. Only rejects for a bug. */
  readonly stopped: Promise<void>;
};

/** Why everything is listed. */
type ListReason = 'initial' | 'gone' | 'failing' | 'periodic';

type Run = {
  readonly options: ListAndWatchOptions;
  readonly known: KnownObjects;
  readonly synced: () => void;
  readonly signalled: () => void;
  /** The running list, shared by both loops. Null if there is none. */
  listing: Promise<void> | null;
  staleLists: number;
};

export function listAndWatch(options: ListAndWatchOptions): ListAndWatch {
  const { clock, metrics } = options.client.internals;
  const known = createKnownObjects();
  const { promise: synced, resolve: resolveSynced } = Promise.withResolvers<boolean>();
  let isSynced = false;
  let signalledAtMs = clock.monotonicMs();
  const signalAgeMs = () => clock.monotonicMs() - signalledAtMs;
  const unobserve = metrics.observeWatch({
    resource: options.resource.plural,
    signalAgeMs,
    objectCount: known.count,
  });
  const run: Run = {
    options,
    known,
    synced: () => {
      isSynced = true;
      resolveSynced(true);
    },
    signalled: () => {
      signalledAtMs = clock.monotonicMs();
    },
    listing: null,
    staleLists: 0,
  };
  const stopped = runLoops(run).finally(() => {
    unobserve();
    resolveSynced(false);
  });
  return { synced, isSynced: () => isSynced, signalAgeMs, objectCount: known.count, stopped };
}

async function runLoops(run: Run): Promise<void> {
  await relist(run, 'initial');
  await Promise.all([watchLoop(run), relistLoop(run)]);
}

async function relistLoop(run: Run): Promise<void> {
  const { signal, relistMs = relistDefaultMs } = run.options;
  while (!signal.aborted) {
    await pause(relistMs * (0.9 + 0.2 * systemRandom.next()), signal);
    if (!signal.aborted) await relist(run, 'periodic');
  }
}

async function watchLoop(run: Run): Promise<void> {
  const { signal, client, resource } = run.options;
  const { metrics, log } = client.internals;
  let failures = 0;
  while (!signal.aborted) {
    const { end, healthy } = await watchOnce(run);
    if (end.reason === 'stopped') return;
    metrics.watchRestart(resource.plural, end.reason);
    failures = healthy ? 0 : failures + 1;
    const error = 'error' in end ? end.error : null;
    // Only the first failure of a series is a warning. Otherwise, a long outage would fill the log.
    const event = { resource: resource.plural, reason: end.reason, failures, error };
    if (error !== null && failures <= 1) log.warn('kube_watch_interrupted', event);
    else log.debug('kube_watch_ended', event);
    if (end.reason === 'gone') await relist(run, 'gone');
    else if (failures > 0 && failures % watchFailuresMax === 0) await relist(run, 'failing');
    if (end.reason !== 'expired' || !healthy) {
      await pause(retryDelayMs(failures, error), signal);
    }
  }
}

async function watchOnce(run: Run): Promise<{ readonly end: WatchEnd; readonly healthy: boolean }> {
  const { signal, client, resource } = run.options;
  const { transport, clock } = client.internals;
  const resumeVersion = run.known.resumeVersion();
  // A rewind has reset the version. Its list sets the next one.
  if (resumeVersion === null) return { end: { reason: 'gone', opened: false }, healthy: true };
  const timeoutSeconds = Math.round(
    watchSecondsMin + (watchSecondsMax - watchSecondsMin) * systemRandom.next(),
  );
  const request = watchRequest(resource, run.options, resumeVersion, timeoutSeconds);
  const startMs = clock.monotonicMs();
  let events = 0;
  const end = await runWatch(transport, request, signal, (event) => {
    events += 1;
    handleEvent(run, event);
  });
  const lastedMs = clock.monotonicMs() - startMs;
  // A watch that lasted to its end proves that the connection works, like a bookmark.
  if (end.reason === 'expired' && lastedMs >= (timeoutSeconds - 1) * 1_000) run.signalled();
  return { end, healthy: end.opened && (events > 0 || lastedMs >= watchHealthyMs) };
}

function handleEvent(run: Run, event: WatchProgress): void {
  run.signalled();
  if (event.type === 'bookmark') {
    run.known.advance(event.resourceVersion);
    return;
  }
  const change = run.known.event(event.type, event.watched);
  if (change !== null) dispatch(run, change);
  run.known.advance(event.watched.resourceVersion);
}

/** Passes a change to the handler. If it throws, the next list finds the change again. */
function dispatch(run: Run, change: ObjectChange): void {
  const { client, resource, onEvent, signal } = run.options;
  if (signal.aborted) return;
  try {
    onEvent(change);
  } catch (error) {
    const { log, metrics } = client.internals;
    metrics.handlerFailure(resource.plural);
    const { namespace, name } = change;
    log.error('kube_watch_handler_failed', { resource: resource.plural, namespace, name, error });
    return;
  }
  run.known.commit(change);
}

/** Lists everything, or joins the list that is already running. Settles when it is complete. */
function relist(run: Run, reason: ListReason): Promise<void> {
  run.listing ??= listUntilDone(run, reason).finally(() => {
    run.listing = null;
  });
  return run.listing;
}

async function listUntilDone(run: Run, reason: ListReason): Promise<void> {
  const { signal, client, resource } = run.options;
  const { log, metrics } = client.internals;
  metrics.list(resource.plural, reason);
  for (let failures = 0; !signal.aborted;) {
    try {
      await listOnce(run);
      run.synced();
      run.signalled();
      if (failures > 0) {
        log.info('kube_list_recovered', { resource: resource.plural, reason, failures });
      }
      return;
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      if (signal.aborted) return;
      failures += 1;
      const event = { resource: resource.plural, reason, failures, error };
      if (failures === 1) log.warn('kube_list_failed', event);
      else log.debug('kube_list_failed_again', event);
      await pause(retryDelayMs(failures, error), signal);
    }
  }
}

async function listOnce(run: Run): Promise<void> {
  const { options, known } = run;
  const { client, resource, signal } = options;
  const { transport } = client.internals;
  const seenBefore = known.resumeVersion();
  const current: { pass: ListPass | null } = { pass: null };
  await readPages(
    transport,
    resource,
    { ...options, metadataOnly: true, itemsMax: pageLimit * pagesMax },
    { deadlineMs: listDeadlineMs, signal },
    {
      begin: (listVersion) => {
        rejectStale(run, seenBefore, listVersion);
        current.pass = known.beginList(listVersion);
      },
      page: (items) => {
        for (const item of items) {
          const watched = toWatchedObject(item);
          const change = watched === null ? null : (current.pass?.item(watched) ?? null);
          if (change !== null) dispatch(run, change);
        }
      },
    },
  );
  for (const change of current.pass?.finish() ?? []) dispatch(run, change);
}

/**
 * Lists are always up to date, so a list that is older than the known state comes from a server
 * that lags behind. It is requested again. If all lists are older, etcd was restored from a backup.
 */
function rejectStale(run: Run, seenBefore: string | null, listVersion: string): void {
  const { client, resource } = run.options;
  if (seenBefore === null || compareResourceVersions(listVersion, seenBefore) >= 0) {
    run.staleLists = 0;
    return;
  }
  run.staleLists += 1;
  if (run.staleLists > staleListsMax) {
    const { log } = client.internals;
    log.error('kube_history_rewound', { resource: resource.plural, seenBefore, listVersion });
    run.staleLists = 0;
    run.known.rewind();
    return;
  }
  const subject = { verb: 'list', resource: resource.plural, kind: resource.kind, target: '' };
  const message = `the list has version ${listVersion}, but ${seenBefore} was already seen`;
  throw errorWithoutResponse(subject, NoResponse.StaleResponse, message);
}

function retryDelayMs(failures: number, error: KubeError | null): number {
  const policy = { initialMs: retryInitialMs, maxMs: retryMaxMs };
  const backoffMs = backoffDelayMs(Math.max(failures, 1), policy, systemRandom);
  return Math.max(backoffMs, Math.min(error?.retryAfterMs ?? 0, retryAfterMaxMs));
}
