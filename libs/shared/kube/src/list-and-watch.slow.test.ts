import { eventually } from '@windlass/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { KubeClient } from './index.ts';
import type { FaultProxy } from './testing/fault-proxy.ts';
import {
  churn,
  configMap,
  configMaps,
  convergence,
  counted,
  inParallel,
  type Mirror,
  startMirror,
  type TestClient,
} from './testing/kube-fixture.ts';
import { followOwnTimers, type OwnTimers } from './testing/own-timers.ts';
import { openProxiedCluster, type ProxiedCluster } from './testing/proxied-cluster.ts';

const options = { fieldManager: 'test' };
/** A watch must report a change within this time. After 10 s, the next watch would also show it. */
const liveMs = 8_000;
/** For recovery after a fault. The next full list is only after 5 min, so it doesn't help. */
const recoveryMs = 30_000;

let namespace: string;
let direct: KubeClient;
let proxy: FaultProxy;
let proxied: TestClient;
let mirror: Mirror | null;
let cluster: ProxiedCluster;
let timers: OwnTimers;

beforeEach(async () => {
  mirror = null;
  cluster = await openProxiedCluster();
  ({ namespace, client: direct, proxy, proxied } = cluster);
  timers = followOwnTimers();
  cluster.onClose(async () => timers.restore());
});

afterEach(async () => {
  await mirror?.stop();
  await cluster.close();
});

async function make(...names: readonly string[]): Promise<void> {
  await inParallel(names, 16, (name) =>
    direct.create(configMaps, configMap(namespace, name), options),
  );
}

function start(relistMs?: number): Mirror {
  return startMirror(proxied.client, namespace, relistMs);
}

/** A mirror of three objects that is synced and watching. */
async function watchingMirror(relistMs?: number): Promise<Mirror> {
  await make('kept', 'changed', 'removed');
  const made = start(relistMs);
  mirror = made;
  expect(await made.synced).toBe(true);
  await eventually(() => expect(proxy.openWatches()).toBe(1));
  return made;
}

const changes = { make: 'made', change: 'changed', remove: 'removed' };

function status(code: number, reason: string): string {
  return JSON.stringify({ kind: 'Status', apiVersion: 'v1', status: 'Failure', code, reason });
}

/** Number of restarts for one reason, or for all. */
function restarts(reason?: string): Promise<number> {
  return counted(proxied.metrics, 'kube_watch_restarts_total', formatLabel(reason));
}

/** Number of lists for one reason, or for all. */
function lists(reason?: string): Promise<number> {
  return counted(proxied.metrics, 'kube_watch_lists_total', formatLabel(reason));
}

function formatLabel(reason: string | undefined): string {
  return reason === undefined ? '' : `reason="${reason}"`;
}

describe('list and watch, without faults', () => {
  it('reports more objects than fit on a page, and each change immediately', async () => {
    const names = Array.from({ length: 510 }, (_, index) => `many-${index}`);
    await make(...names);
    mirror = start();
    expect(mirror.isSynced()).toBe(false);
    await mirror.synced;
    expect(mirror.isSynced()).toBe(true);
    await convergence(mirror, direct, namespace, 0);
    expect(mirror.objectCount()).toBe(510);
    expect(proxy.requests.filter((request) => !request.isWatch).length).toBe(2);
    await churn(direct, namespace, { make: 'made', change: 'many-7', remove: 'many-9' });
    await convergence(mirror, direct, namespace, liveMs);
    expect(mirror.changes.length).toBe(510 + 3);
    await inParallel(names.slice(100, 160), 16, (name) =>
      direct.delete(configMaps, { namespace, name }),
    );
    await convergence(mirror, direct, namespace, liveMs);
    expect(mirror.objectCount()).toBe(450);
  });

  it('reports only objects that match the selector, and those that no longer match', async () => {
    const watching = await watchingMirror();
    const foreign = { metadata: { name: 'foreign', namespace }, data: {} };
    await direct.create(configMaps, foreign, options);
    const unlabel = [{ op: 'remove', path: '/metadata/labels' }] as const;
    await direct.jsonPatch(configMaps, { namespace, name: 'kept' }, unlabel, options);
    await convergence(watching, direct, namespace, liveMs);
    expect([...watching.known.keys()].sort()).toEqual(['changed', 'removed']);
  });

  it('stays fresh while nothing happens, over one connection and without a list', {
    timeout: 120_000,
  }, async () => {
    const watching = await watchingMirror();
    const requestsBefore = proxy.requests.length;
    const ages: number[] = [];
    await eventually(
      async () => {
        ages.push(watching.signalAgeMs());
        expect(await restarts('expired')).toBeGreaterThanOrEqual(2);
      },
      { deadlineMs: 60_000 },
    );
    // Each watch lasts 10 to 14 s, so after 20 s two of them would have had no events.
    expect(Math.max(...ages)).toBeLessThan(20_000);
    expect(proxy.requests.slice(requestsBefore).every((request) => request.isWatch)).toBe(true);
    // The connection for calls was closed because it was idle. The watch still uses its first one.
    expect(proxy.openSockets()).toBeLessThanOrEqual(2);
    await churn(direct, namespace, changes);
    await convergence(watching, direct, namespace, liveMs);
    expect(await lists()).toBe(1);
  });

  it('relists periodically, and finds nothing new', async () => {
    const watching = await watchingMirror(300);
    await eventually(async () => expect(await lists('periodic')).toBeGreaterThan(2));
    expect(watching.changes.length).toBe(3);
  });
});

describe('list and watch, through faults', () => {
  it('continues after a reset', async () => {
    const watching = await watchingMirror();
    proxy.resetAll();
    await churn(direct, namespace, changes);
    await convergence(watching, direct, namespace, recoveryMs);
    expect(await restarts('failed')).toBe(1);
    expect(await lists()).toBe(1);
  });

  it('continues after many resets during many changes', async () => {
    const watching = await watchingMirror();
    const names = Array.from({ length: 120 }, (_, index) => `burst-${index}`);
    let count = 0;
    await inParallel(names, 8, async (name) => {
      await direct.create(configMaps, configMap(namespace, name), options);
      count += 1;
      if (count % 16 === 0) proxy.resetAll();
      if (count % 3 === 0) await direct.delete(configMaps, { namespace, name });
    });
    await convergence(watching, direct, namespace, recoveryMs);
    expect(watching.objectCount()).toBe(3 + 80);
  });

  it.each([
    ['HTTP 500', { kind: 'respond', status: 500, body: status(500, 'InternalError') }],
    ['HTTP 503 without a Status', { kind: 'respond', status: 503, body: '<html>no server</html>' }],
    ['HTTP 401', { kind: 'respond', status: 401, body: status(401, 'Unauthorized') }],
    ['HTTP 403', { kind: 'respond', status: 403, body: status(403, 'Forbidden') }],
    ['an HTML page', { kind: 'respond', status: 200, body: '<html>log in</html>\n' }],
    ['resets', { kind: 'reset' }],
    ['truncated responses', { kind: 'truncate', bytes: 40 }],
  ] as const)('continues after %s to every list and watch for a while', async (_name, fault) => {
    const watching = await watchingMirror();
    let faults = 0;
    proxy.fault = () => {
      faults += 1;
      return faults <= 8 ? fault : null;
    };
    proxy.resetAll();
    await churn(direct, namespace, changes);
    await convergence(watching, direct, namespace, recoveryMs);
    expect(faults).toBeGreaterThan(8);
  });

  it.each([
    ['as the status of a watch', true],
    ['as an event', false],
  ])('lists again after 410 Gone %s', async (_name, asStatus) => {
    const watching = await watchingMirror();
    proxy.fault = (request) => {
      if (!request.isWatch || !asStatus) return null;
      proxy.fault = () => null;
      return { kind: 'respond', status: 410, body: status(410, 'Expired') };
    };
    if (asStatus) proxy.resetAll();
    else proxy.writeToWatches(`{"type":"ERROR","object":${status(410, 'Expired')}}\n`);
    await churn(direct, namespace, changes);
    await convergence(watching, direct, namespace, recoveryMs);
    expect(await lists('gone')).toBe(1);
  });

  it('restarts a list if its continue token expires', async () => {
    await make(...Array.from({ length: 501 }, (_, index) => `many-${index}`));
    let expired = 0;
    proxy.fault = (request) => {
      if (!request.url.searchParams.has('continue') || expired > 0) return null;
      expired += 1;
      return { kind: 'respond', status: 410, body: status(410, 'Expired') };
    };
    mirror = start();
    await mirror.synced;
    expect(expired).toBe(1);
    await convergence(mirror, direct, namespace, 0);
    expect(mirror.changes.length).toBe(501);
  });

  it('respects Retry-After', async () => {
    const watching = await watchingMirror();
    const headers = { 'retry-after': '2' };
    let rejectedAtMs = 0;
    let backAtMs = 0;
    proxy.fault = () => {
      if (rejectedAtMs === 0) {
        rejectedAtMs = performance.now();
        return { kind: 'respond', status: 429, body: status(429, 'TooManyRequests'), headers };
      }
      backAtMs ||= performance.now();
      return null;
    };
    proxy.resetAll();
    await churn(direct, namespace, changes);
    await convergence(watching, direct, namespace, recoveryMs);
    expect(backAtMs - rejectedAtMs).toBeGreaterThanOrEqual(1_990);
  });

  it('finds changes and deletions during an outage of the API server', async () => {
    const watching = await watchingMirror();
    proxy.resetsConnections = true;
    proxy.resetAll();
    await churn(direct, namespace, changes);
    await eventually(async () => expect(await restarts('failed')).toBeGreaterThan(4));
    // Recovery must also work if the history was compacted in the meantime.
    proxy.fault = (request) =>
      request.isWatch && request.url.searchParams.get('resourceVersion') === resumedAt
        ? { kind: 'respond', status: 410, body: status(410, 'Expired') }
        : null;
    const resumedAt = proxy.requests.at(-1)?.url.searchParams.get('resourceVersion');
    proxy.resetsConnections = false;
    await convergence(watching, direct, namespace, recoveryMs);
    expect(watching.changes.at(-1)?.type).toBeDefined();
    expect(proxied.lines.filter((line) => line.includes('"level":"warn"')).length).toBeLessThan(4);
  });

  it('notices a silently dropped connection within 30 s', async () => {
    const watching = await watchingMirror();
    proxy.freezeAll();
    const startMs = performance.now();
    await churn(direct, namespace, changes);
    await convergence(watching, direct, namespace, 30_000);
    const elapsedMs = performance.now() - startMs;
    // More than the 5 s timeout for accepting a watch, because this one was already accepted.
    expect(elapsedMs).toBeGreaterThan(5_500);
    // On an overloaded machine, the next watch may be late too.
    expect(await restarts('silent')).toBeGreaterThanOrEqual(1);
    // The connection for calls died with the one of the watch, and was closed with it.
    await proxied.client.version();
    // All dead connections are closed.
    await watching.stop();
    proxied.client.close();
    await eventually(() => expect(proxy.openSockets()).toBe(0));
  });

  it.each([
    ['a truncated line', '{"type":"ADDED","object":{"metadata":{"name":"gh\n'],
    ['a line that is not an event', '{"hello":"world"}\n'],
    ['an event without a version', '{"type":"ADDED","object":{"metadata":{"name":"ghost"}}}\n'],
    ['a line without an end', 'x'.repeat(5 * 1024 * 1024)],
  ])('continues after %s', async (_name, bytes) => {
    const watching = await watchingMirror();
    proxy.writeToWatches(bytes);
    await churn(direct, namespace, changes);
    await convergence(watching, direct, namespace, recoveryMs);
    expect(await restarts('malformed')).toBe(1);
    expect(watching.known.has('ghost')).toBe(false);
  });

  it('ignores unknown types of events', async () => {
    const watching = await watchingMirror();
    proxy.writeToWatches('{"type":"NEWER","object":{}}\n\n');
    await churn(direct, namespace, changes);
    await convergence(watching, direct, namespace, liveMs);
    expect(await restarts('malformed')).toBe(0);
  });

  it('repeats a change after the next list if its handler failed', async () => {
    const watching = await watchingMirror(500);
    watching.failing = new Error('handler');
    await churn(direct, namespace, changes);
    await eventually(async () =>
      expect(
        await counted(proxied.metrics, 'kube_watch_handler_failures_total', ''),
      ).toBeGreaterThanOrEqual(3),
    );
    expect(watching.changes.length).toBe(3);
    watching.failing = null;
    await convergence(watching, direct, namespace, recoveryMs);
  });

  it('rejects a list that is older than the known state, unless all lists are', async () => {
    const watching = await watchingMirror(500);
    const old = { metadata: { resourceVersion: '1' }, items: [] };
    let oldLists = 0;
    proxy.fault = (request) => {
      if (request.isWatch) return null;
      // After more than five in a row, the client would accept the old history.
      if (oldLists === 4) return null;
      oldLists += 1;
      return { kind: 'respond', status: 200, body: JSON.stringify(old) };
    };
    await eventually(() => expect(oldLists).toBe(4));
    expect(watching.known.size).toBe(3);
    expect(proxied.lines.some((line) => line.includes('the list has version 1'))).toBe(true);
    proxy.fault = () => null;
    await churn(direct, namespace, changes);
    await convergence(watching, direct, namespace, recoveryMs);
  });

  it('accepts an older history when every list shows it, as after a restored backup', async () => {
    const watching = await watchingMirror(300);
    const metadata = { namespace, name: 'restored', uid: 'u', resourceVersion: '2' };
    const old = { metadata: { resourceVersion: '3' }, items: [{ metadata }] };
    proxy.fault = (request) =>
      request.isWatch
        ? { kind: 'hang' }
        : { kind: 'respond', status: 200, body: JSON.stringify(old) };
    await eventually(() => expect([...watching.known]).toEqual([['restored', '2']]));
    const deleted = watching.changes.filter((change) => change.type === 'deleted');
    expect(deleted.map((change) => `${change.name} ${change.resourceVersion}`)).toEqual([
      'changed 3',
      'kept 3',
      'removed 3',
    ]);
    expect(proxied.lines.some((line) => line.includes('kube_history_rewound'))).toBe(true);
  });
});

/** All sockets and timers are closed, and no events follow. */
async function expectNothingLeft(stopping: Mirror): Promise<void> {
  const reported = stopping.changes.length;
  const startMs = performance.now();
  expect(timers.pending()).not.toEqual([]);
  await stopping.stop();
  // Stopping doesn't wait for a call or watch without a response.
  expect(performance.now() - startMs).toBeLessThan(10_000);
  expect(timers.pending()).toEqual([]);
  // Watches are always closed, even while their client is still open.
  await eventually(() => expect(proxy.openWatches()).toBe(0));
  proxied.client.close();
  await eventually(() => expect(proxy.openSockets()).toBe(0));
  await churn(direct, namespace, { make: 'late', change: 'kept', remove: 'changed' });
  expect(stopping.changes.length).toBe(reported);
  expect(stopping.violations).toEqual([]);
  const errors = proxied.lines.filter((line) => line.includes('"level":"error"'));
  expect(errors).toEqual([]);
}

describe('list and watch, stopped', () => {
  it('while it watches', async () => {
    const watching = await watchingMirror();
    expect(proxy.openWatches()).toBe(1);
    await expectNothingLeft(watching);
  });

  it('while its first list has no response', async () => {
    await make('kept', 'changed');
    proxy.fault = () => ({ kind: 'hang' });
    mirror = start();
    await eventually(() => expect(proxy.requests.length).toBe(1));
    await expectNothingLeft(mirror);
    expect(await mirror.synced).toBe(false);
  });

  it('while a watch has no response', async () => {
    await make('kept', 'changed');
    proxy.fault = (request) => (request.isWatch ? { kind: 'hang' } : null);
    mirror = start();
    await eventually(() => expect(proxy.requests.at(-1)?.isWatch).toBe(true));
    await expectNothingLeft(mirror);
  });

  it('while it pauses after a failed list', async () => {
    await make('kept', 'changed');
    proxy.fault = () => ({ kind: 'respond', status: 500, body: status(500, 'InternalError') });
    mirror = start();
    await eventually(() => expect(proxy.requests.length).toBeGreaterThan(3));
    await expectNothingLeft(mirror);
  });

  it('while it pauses after a failed watch', async () => {
    await make('kept', 'changed');
    proxy.fault = (request) => (request.isWatch ? { kind: 'reset' } : null);
    mirror = start();
    await eventually(() => expect(proxy.requests.length).toBeGreaterThan(3));
    await expectNothingLeft(mirror);
  });

  it('while it lists during a watch', async () => {
    const watching = await watchingMirror(100);
    let hanging = 0;
    proxy.fault = (request) => {
      if (request.isWatch) return null;
      hanging += 1;
      return { kind: 'hang' };
    };
    await eventually(() => expect(hanging).toBe(1));
    await expectNothingLeft(watching);
  });

  it('from within its handler', async () => {
    await make('a', 'b', 'kept', 'changed');
    mirror = start();
    const { changes: reported } = mirror;
    const push = reported.push.bind(reported);
    const stopAtFirst = mirror.stop;
    reported.push = (...items) => {
      void stopAtFirst();
      return push(...items);
    };
    await mirror.stopped;
    expect(reported.length).toBe(1);
    expect(timers.pending()).toEqual([]);
    await eventually(() => expect(proxy.openWatches()).toBe(0));
  });

  it('before it began', async () => {
    const before = start();
    await before.stop();
    expect(await before.synced).toBe(false);
    expect(proxy.openWatches()).toBe(0);
  });
});
