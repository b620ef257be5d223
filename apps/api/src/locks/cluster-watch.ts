/** Reads the state of the nodes on demand. It also polls them, to know when a state began. */

import { pause, systemClock } from '@windlass/base';
import type { PartReport } from '@windlass/diagnosis';
import type { Loop } from '@windlass/lifecycle';
import {
  type History,
  type LockCluster,
  presentCluster,
  reportLocks,
  type ScopeName,
  toClusterView,
  updateHistory,
} from '@windlass/lock-status';
import type { LockNodes } from './nodes.ts';
import { createSharedCalls } from './shared-calls.ts';

/** Also keeps the connections open, and the list of nodes up to date. */
const watchIntervalMs = 10_000;
/** Each part of the overview has 500 ms. */
const reportWaitMs = 300;
/** A busy machine causes elections, which finish within this time. */
const confirmMs = 1_000;

export type ClusterWatch = {
  readonly read: (scope: ScopeName) => Promise<LockCluster>;
  readonly report: () => Promise<PartReport>;
  /** As of the last successful read. */
  readonly enforcesTenants: () => boolean;
  /** Clears the cache, so that the next read queries the nodes. */
  readonly clear: () => void;
  /** Polls the nodes. The caller runs it. */
  readonly loop: Loop;
};

export function watchCluster(
  nodes: Pick<LockNodes, 'statuses'>,
  signal: AbortSignal,
): ClusterWatch {
  const calls = createSharedCalls<LockCluster>(systemClock.monotonicMs);
  const histories = new Map<ScopeName, History>();
  /** The last completed read, even if it failed. */
  const lastReads = new Map<ScopeName, Promise<LockCluster>>();
  let enforcesTenants = false;

  async function fetchCluster(scope: ScopeName): Promise<LockCluster> {
    const view = toClusterView(scope, await nodes.statuses(scope));
    const history = updateHistory(histories.get(scope) ?? null, view, systemClock.nowMs());
    histories.set(scope, history);
    if (scope === 'REGIONAL') enforcesTenants = view.enforcesTenants;
    return presentCluster(view, history);
  }

  function read(scope: ScopeName): Promise<LockCluster> {
    return calls.get(scope, () => {
      const reading = fetchCluster(scope).finally(() => lastReads.set(scope, reading));
      return reading;
    });
  }

  const readBoth = () => Promise.allSettled([read('REGIONAL'), read('GLOBAL')]);

  async function readReport(): Promise<PartReport> {
    const responded = new AbortController();
    void readBoth().then(() => responded.abort());
    await pause(reportWaitMs, responded.signal);
    // An earlier failure may be resolved by now.
    const regional = await (lastReads.get('REGIONAL')?.catch(() => null) ?? null);
    // The same nodes serve both scopes, so it is enough to report one failure.
    const global = await lastReads.get('GLOBAL')?.catch(() => null);
    return reportLocks(regional ?? (await read('REGIONAL')), global ?? null);
  }

  return {
    read,
    enforcesTenants: () => enforcesTenants,
    report: async () => {
      const report = await readReport();
      const isNew = report.problems.some(
        ({ since }) => since !== null && report.readAtMs - Date.parse(since) < confirmMs,
      );
      if (!isNew) return report;
      await pause(confirmMs, signal);
      calls.clear();
      await readBoth();
      return readReport();
    },
    clear: calls.clear,
    loop: {
      name: 'lock nodes',
      intervalMs: watchIntervalMs,
      // That the nodes are down is a result too, and the lock manager has its own alerts.
      run: () => readBoth().then(() => true),
    },
  };
}
