/**
 * The locks workload: users who take and release locks, a checker that observes them, and a check
 * of the cluster after the faults. See lock-checker.ts, user.ts, check-cluster.ts, and the sessions
 * in @windlass/lock-client/testing.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@windlass/base';
import {
  type LockKind,
  type LockRequest,
  type LockSession,
  lockNodes,
  openLibrarySession,
  openPlainSession,
  runHostileClients,
} from '@windlass/lock-client/testing';
import { LockScope } from '@windlass/proto/lock/v1';
import {
  type CountedWorkload,
  describeViolations,
  type SummaryRow,
  type Violation,
} from '../workload.ts';
import {
  checkAvailable,
  checkCaughtUp,
  checkRemaining,
  checkStatuses,
  findLeader,
  listRemainingLocks,
} from './check-cluster.ts';
import { createLockChecker } from './lock-checker.ts';
import { lockFaults } from './lock-faults.ts';
import { type LockCounts, runUser } from './user.ts';

export type LocksOptions = {
  readonly addresses: readonly string[];
  /** Components of the stack that are lock managers. Empty if the user runs their own. */
  readonly components: readonly string[];
  readonly runId: string;
  /** Of the tenant `nemesis`, if the nodes authenticate their clients. */
  readonly token?: string;
  readonly random: Random;
};

/** Enough users to compete for every lock, but few enough to leave CPU for the rest. */
const plainUsers = 6;
const libraryUsers = 6;

const exclusive: LockKind = { mode: 'exclusive', limit: 0 };
const shared: LockKind = { mode: 'shared', limit: 0 };
const semaphore: LockKind = { mode: 'semaphore', limit: 3 };
const sharedProbability = 0.7;

/** How long locks are held, by the kind of their name. */
const holdsMs = { short: { min: 0, max: 200 }, long: { min: 2_000, max: 12_000 } } as const;
const waitsMs = [0, 300, 1_500, 4_000] as const;
const shortLockNames = ['short-0', 'short-1', 'short-2', 'shared', 'permits'] as const;
const longLockNames = ['long-0', 'long-1'] as const;
const lockNames = [...shortLockNames, ...longLockNames];
type LockName = (typeof lockNames)[number];
/** Low, so that users rarely wait for these locks. */
const longProbability = 0.1;

/** Enough for one round of a user, including its sleep and its retries. */
const stopDeadlineMs = 60_000;
const checkTtlMs = 10_000;
const catchUpMs = 500;

export function createLocksWorkload(options: LocksOptions): CountedWorkload {
  const { addresses, components, random, runId, token } = options;
  const prefix = `nemesis/${runId}/`;
  const nodes = lockNodes(addresses, token);
  const checker = createLockChecker();
  const counts: LockCounts = {
    sessions: 0,
    sessionsLost: 0,
    grants: 0,
    notGranted: 0,
    releases: 0,
    lateWrites: 0,
    lateWritesRejected: 0,
  };
  const stopping = new AbortController();
  const users = new Map<string, Promise<void>>();
  let hostile = Promise.resolve(0);

  function start(name: string, open: (ttlMs: number) => Promise<LockSession | null>): void {
    const { signal } = stopping;
    const own = random.child(name);
    const choose = (drawn: Random) => chooseLock(prefix, drawn);
    const run = runUser({ name, checker, nodes, open, choose, counts, random: own, signal });
    const finished = run
      .catch((error: unknown) => checker.report('user-failed', name, String(error)))
      .finally(() => users.delete(name));
    users.set(name, finished);
  }

  const plain = (clientName: string, ttlMs: number) =>
    openPlainSession({ nodes, ttlMs, clientName, random: random.child(clientName) });

  return {
    name: 'locks',
    faults: lockFaults({
      nodes: components,
      leader: async () => findLeader(await nodes.statuses())?.name ?? null,
    }),
    start: () => {
      for (let user = 0; user < plainUsers; user += 1) {
        const name = `plain-${user}`;
        start(name, (ttlMs) => plain(name, ttlMs));
      }
      for (let user = 0; user < libraryUsers; user += 1) {
        const clientName = `library-${user}`;
        start(clientName, (ttlMs) =>
          Promise.resolve(
            openLibrarySession({ addresses, ...(token && { token }), ttlMs, clientName }),
          ),
        );
      }
      hostile = runHostileClients({
        nodes,
        prefix: `${prefix}hostile-`,
        scope: LockScope.REGIONAL,
        ttlMs: 4_000,
        random: random.child('hostile'),
        signal: stopping.signal,
        report: (problem) => checker.report('untrue-response', prefix, problem),
      });
      return Promise.resolve();
    },
    // The users are always busy.
    burst: () => undefined,
    stop: async () => {
      stopping.abort();
      await Promise.race([Promise.all([hostile, ...users.values()]), sleep(stopDeadlineMs)]);
      for (const name of users.keys()) {
        checker.report('no-response', name, 'the user is still waiting for a response');
      }
    },
    progress: () => {
      const { grants, releases, sessions, sessionsLost } = counts;
      return Promise.resolve(
        `granted ${grants}, released ${releases}, sessions ${sessions}, lost ${sessionsLost}, ${describeViolations(checker.violations())}`,
      );
    },
    countFromNow: () => {
      const before = counts.grants;
      return () => Promise.resolve(counts.grants - before);
    },
    check: async () => {
      const earlier = await nodes.statuses();
      await sleep(catchUpMs);
      const later = await nodes.statuses();
      const left = checkRemaining(await listRemainingLocks(nodes, prefix, random.child('check')));
      const now = [...checkStatuses(later), ...checkCaughtUp(earlier, later), ...left];
      if (now.length > 0) return [...checker.violations(), ...now];
      return [...checker.violations(), ...(await available())];
    },
    summary: async () => [
      ...summary(counts, nodes.slowestMs()),
      { name: 'operations of hostile clients', value: String(await hostile) },
    ],
    clear: () => Promise.resolve(),
    close: () => {
      nodes.close();
      return Promise.resolve();
    },
  };

  async function available(): Promise<readonly Violation[]> {
    const session = await plain('check', checkTtlMs);
    if (session === null) throw new Error('no node opened a session');
    const requests = lockNames.map((name) => ({ key: prefix + name, kind: exclusive }));
    try {
      return await checkAvailable(session, requests, checker.floorToken());
    } finally {
      await session.close();
    }
  }
}

function chooseLock(prefix: string, random: Random): LockRequest & { holdMs: number } {
  const isLong = random.chance(longProbability);
  const name = random.pick(isLong ? longLockNames : shortLockNames);
  const holdMs = isLong ? holdsMs.long : holdsMs.short;
  return {
    key: prefix + name,
    kind: chooseKind(name, random),
    waitMs: random.pick(waitsMs),
    holdMs: random.integer(holdMs.min, holdMs.max),
  };
}

function chooseKind(name: LockName, random: Random): LockKind {
  if (name === 'permits') return semaphore;
  return name === 'shared' && random.chance(sharedProbability) ? shared : exclusive;
}

function summary(counts: LockCounts, slowestMs: number): readonly SummaryRow[] {
  return [
    { name: 'locks granted', value: `${counts.grants} (${counts.notGranted} timed out)` },
    { name: 'locks released', value: String(counts.releases) },
    {
      name: 'lock sessions',
      value: `${counts.sessions} (${counts.sessionsLost} expired while in use)`,
    },
    {
      name: 'writes after session expiry',
      value: `${counts.lateWrites} (${counts.lateWritesRejected} rejected by fencing)`,
    },
    { name: 'slowest lock manager response', value: `${(slowestMs / 1_000).toFixed(1)} s` },
  ];
}
