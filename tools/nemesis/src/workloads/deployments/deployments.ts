/**
 * The deployments workload: users, wake-up messages that are delivered twice, a watch of the
 * cluster, and the checks of the deployment manager's invariants. Read next: traffic.ts,
 * check-requests.ts, check-cluster.ts.
 */
import type { Random } from '@windlass/base';
import type { KubeClient } from '@windlass/kube';
import type { Bus } from '@windlass/nats';
import { createApi } from '../api.ts';
import { countRowsFromNow, queryOnce } from '../query.ts';
import type { CountedWorkload, SummaryRow } from '../workload.ts';
import { checkCluster } from './check-cluster.ts';
import { checkRequests, revisionsByStatus } from './check-requests.ts';
import { createDuplicateWakes } from './duplicate-wakes.ts';
import { createLedger } from './ledger.ts';
import { raceFault } from './race.ts';
import { watchRevisions } from './revision-watch.ts';
import { type Snapshot, type SnapshotSource, takeSnapshot } from './snapshot.ts';
import { createTraffic } from './traffic.ts';

export type DeploymentsOptions = {
  readonly apiUrls: readonly string[];
  readonly databaseUrl: string;
  readonly kube: KubeClient;
  readonly bus: Bus;
  readonly natsPrefix: string;
  /** Distinguishes the deployments of this run from others: letters, digits and hyphens. */
  readonly runId: string;
  readonly ratePerSecond: number;
  /** The longest outage of a server, not including its start. */
  readonly outageMsMax: number;
  readonly random: Random;
};

const usersCount = 4;
/** 40 deployments in total: enough in parallel, and still many changes of each. */
const slotsPerUser = 10;
/** Time for a server to start after an outage. Then a duplicate message does the most harm. */
const wakeMarginMs = 30_000;
/** After the last fault, the API must respond to every pending request within this time. */
const responsesDeadlineMs = 60_000;
const succeededText = `
SELECT 1 FROM revisions WHERE created_at > $1 AND identifier LIKE $2 AND status = 'SUCCESS'`;

export function createDeploymentsWorkload(options: DeploymentsOptions): CountedWorkload {
  const { runId, kube, databaseUrl, random } = options;
  const prefix = `nemesis-${runId}-`;
  const users = Array.from({ length: usersCount }, (_unused, user) => `${prefix}user-${user}`);
  const api = createApi(options.apiUrls);
  const ledger = createLedger();
  const wakes = createDuplicateWakes(
    options.bus,
    options.natsPrefix,
    options.outageMsMax + wakeMarginMs,
    random.child('wakes'),
  );
  const shared = { api, ledger, runId, users, onAccepted: wakes.add };
  const traffic = createTraffic({
    ...shared,
    slotsPerUser,
    ratePerSecond: options.ratePerSecond,
    random: random.child('traffic'),
  });
  const watch = watchRevisions(kube, prefix, (incident) => ledger.incidents.push(incident));
  const source: SnapshotSource = { databaseUrl, kube, api, users, prefix };
  let last: Snapshot | null = null;

  return {
    name: 'deployments',
    faults: [
      raceFault({
        ...shared,
        addSlot: (slot) => traffic.slots.push(slot),
        follow: traffic.follow,
      }),
    ],
    start: () => {
      traffic.start();
      return Promise.resolve();
    },
    burst: traffic.burst,
    stop: async () => {
      await traffic.stop(responsesDeadlineMs);
      await wakes.stop();
    },
    progress: () => progress(databaseUrl, prefix, ledger.accepted.length),
    countFromNow: () => countRowsFromNow(databaseUrl, succeededText, [`${prefix}%`]),
    check: async () => {
      last = await takeSnapshot(source);
      return [...checkRequests(ledger, last, watch.regressed), ...checkCluster(last)];
    },
    summary: () => {
      const counts = wakes.counts();
      const rejections = [...ledger.rejected].map(([code, count]) => `${count} ${code}`).join(', ');
      return Promise.resolve([
        ...(last === null ? [] : outcomes(last, ledger.accepted)),
        { name: 'requests retried', value: String(ledger.retriedRequests) },
        { name: 'expected rejections', value: rejections === '' ? '0' : rejections },
        { name: 'slowest response', value: seconds(ledger.slowestResponseMs) },
        {
          name: 'wake-up messages published twice',
          value: `${counts.published} (${counts.notPublished} dropped)`,
        },
        { name: 'races of 50 clients', value: String(ledger.racesRun) },
      ]);
    },
    clear: async () => {
      const existing = traffic.slots.filter(({ intent }) => intent !== null);
      const mutation = { operation: 'DELETE', body: null, after: null } as const;
      for (const slot of existing) await traffic.send(slot, mutation);
    },
    close: () => watch.stop(),
  };
}

function outcomes(
  snapshot: Snapshot,
  accepted: Parameters<typeof revisionsByStatus>[0],
): readonly SummaryRow[] {
  const counts = revisionsByStatus(accepted, snapshot);
  const finished = snapshot.revisions.flatMap((row) => {
    return row.endedAtMs === null ? [] : [{ row, tookMs: row.endedAtMs - row.createdAtMs }];
  });
  const slowest = finished.toSorted((left, right) => right.tookMs - left.tookMs)[0];
  return [
    { name: 'accepted', value: String(counts.accepted) },
    { name: 'succeeded', value: String(counts.succeeded) },
    { name: 'failed', value: `${counts.failed} (${counts.deadLettered} dead-lettered)` },
    { name: 'still open', value: String(counts.open) },
    {
      name: 'repeated by the platform',
      value: String(snapshot.audit.filter(({ action }) => action === 'request.reopen').length),
    },
    {
      name: 'longest time from accepted to finished',
      value:
        slowest === undefined
          ? 'none'
          : `${seconds(slowest.tookMs)}, ${slowest.row.identifier} revision ${slowest.row.revision}`,
    },
  ];
}

function seconds(durationMs: number): string {
  return `${(durationMs / 1_000).toFixed(1)} s`;
}

/** Short, so that a progress line appears every 10 s even if PostgreSQL is frozen. */
const progressDeadlineMs = 2_000;

type CountRow = { readonly status: string; readonly count: number };

async function progress(databaseUrl: string, prefix: string, accepted: number): Promise<string> {
  const text = `
SELECT status, count(*)::int AS count FROM revisions WHERE identifier LIKE $1 GROUP BY status`;
  try {
    const [rows = []] = await queryOnce<CountRow>(
      databaseUrl,
      [[text, [`${prefix}%`]]],
      progressDeadlineMs,
    );
    const count = (status: string) => rows.find((row) => row.status === status)?.count ?? 0;
    return `accepted ${accepted}, succeeded ${count('SUCCESS')}, failed ${count('FAILURE')}, pending ${count('OPEN')}`;
  } catch {
    return `accepted ${accepted} (PostgreSQL is unavailable)`;
  }
}
