/**
 * The databases workload: users who create and change databases, a user with kubectl, and the
 * checks of the results. Read next: users.ts, disruptor.ts, check-operations.ts,
 * check-databases.ts.
 */
import type { Random } from '@windlass/base';
import type { KubeClient } from '@windlass/kube';
import { createApi } from '../api.ts';
import { countRowsFromNow, queryOnce } from '../query.ts';
import type { CountedWorkload, SummaryRow } from '../workload.ts';
import { checkDatabases } from './check-databases.ts';
import { checkOperations } from './check-operations.ts';
import { watchConcurrency } from './concurrency.ts';
import { createDisruptor } from './disruptor.ts';
import { createLedger, type Ledger } from './ledger.ts';
import { type Snapshot, takeSnapshot } from './snapshot.ts';
import { createUsers } from './users.ts';

export type DatabasesOptions = {
  readonly apiUrls: readonly string[];
  readonly databaseUrl: string;
  readonly kube: KubeClient;
  /** Distinguishes the databases of this run from others: letters, digits and hyphens. */
  readonly runId: string;
  readonly ratePerSecond: number;
  readonly random: Random;
};

const usersCount = 3;
/** After the last fault, the API must respond to every pending request within this time. */
const responsesDeadlineMs = 60_000;
/** Short, so that a progress line appears every 10 s even if PostgreSQL is frozen. */
const progressDeadlineMs = 2_000;
const succeededText = `
SELECT 1 FROM database_operations o JOIN databases d ON d.id = o.database_id
 WHERE o.created_at > $1 AND d.name LIKE $2 AND o.origin = 'user' AND o.status = 'done'`;

export function createDatabasesWorkload(options: DatabasesOptions): CountedWorkload {
  const { kube, databaseUrl, random } = options;
  // Different from the prefix of the deployments workload, which reports unknown deployments.
  const prefix = `nemesis-db-${options.runId}-`;
  const ledger = createLedger();
  const users = createUsers({
    api: createApi(options.apiUrls),
    ledger,
    prefix,
    userIds: Array.from({ length: usersCount }, (_unused, user) => `${prefix}user-${user}`),
    ratePerSecond: options.ratePerSecond,
    random: random.child('users'),
  });
  const disruptor = createDisruptor({
    kube,
    ledger,
    targets: users.slots,
    random: random.child('disruptor'),
  });
  const source = { kube, databaseUrl, prefix };
  const watch = watchConcurrency(source, (violation) => ledger.incidents.push(violation));
  let last: Snapshot | null = null;
  return {
    name: 'databases',
    faults: [],
    start: () => {
      users.start();
      disruptor.start();
      return Promise.resolve();
    },
    burst: users.burst,
    stop: async () => {
      await Promise.all([users.stop(responsesDeadlineMs), disruptor.stop()]);
    },
    progress: () => progress(databaseUrl, prefix, ledger.accepted.length),
    countFromNow: () => countRowsFromNow(databaseUrl, succeededText, [`${prefix}%`]),
    check: async () => {
      last = await takeSnapshot(source);
      return [...checkDatabases(last), ...checkOperations(ledger, last)];
    },
    summary: () => Promise.resolve(summary(ledger, last)),
    clear: users.clear,
    close: watch.stop,
  };
}

function summary(ledger: Ledger, last: Snapshot | null): readonly SummaryRow[] {
  const { accepted, rejected, disruptions, cancellations, retries, retriedRequests } = ledger;
  const operations = last?.operations ?? [];
  const byStatus = Map.groupBy(operations, ({ status }) => status);
  const repairs = operations.filter(({ origin }) => origin === 'drift').length;
  const counted = (counts: Iterable<readonly [string, number]>) =>
    [...counts].map(([name, count]) => `${count} ${name}`).join(', ') || '0';
  const finished = [...byStatus].map(([status, rows]) => [status, rows.length] as const);
  return [
    { name: 'database operations accepted', value: String(accepted.length) },
    { name: 'database operations finished, including repairs', value: counted(finished) },
    { name: 'repairs of direct edits', value: String(repairs) },
    { name: 'cancelled, retried', value: `${cancellations}, ${retries}` },
    { name: 'database requests retried', value: String(retriedRequests) },
    { name: 'database requests rejected', value: counted(rejected) },
    { name: 'direct edits and operator faults', value: String(disruptions.length) },
  ];
}

type CountRow = { readonly status: string; readonly count: number };

async function progress(databaseUrl: string, prefix: string, accepted: number): Promise<string> {
  const text = `
SELECT o.status, count(*)::int AS count
  FROM database_operations o JOIN databases d ON d.id = o.database_id
 WHERE d.name LIKE $1 GROUP BY o.status ORDER BY o.status`;
  try {
    const values = [`${prefix}%`];
    const [rows = []] = await queryOnce<CountRow>(
      databaseUrl,
      [[text, values]],
      progressDeadlineMs,
    );
    return [`accepted ${accepted}`, ...rows.map((row) => `${row.status} ${row.count}`)].join(', ');
  } catch {
    return `accepted ${accepted} (PostgreSQL is unavailable)`;
  }
}
