/** The locks workload: the clients of @windlass/lock-client/testing, and then check-cluster.ts. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@windlass/base';
import { lockNodes, openPlainSession, startLockWorkload } from '@windlass/lock-client/testing';
import { type CountedWorkload, describeViolations, type Violation } from '../workload.ts';
import {
  checkAvailable,
  checkCaughtUp,
  checkRemaining,
  checkStatuses,
  findLeader,
  listRemainingLocks,
} from './check-cluster.ts';
import { lockFaults } from './lock-faults.ts';

export type LocksOptions = {
  readonly addresses: readonly string[];
  /** Components of the stack that are lock managers. Empty if the user runs their own. */
  readonly components: readonly string[];
  readonly runId: string;
  /** Of the tenant `nemesis`, if the nodes authenticate their clients. */
  readonly token?: string;
  readonly random: Random;
};

/** Enough for one round of a user, including its sleep and its retries. */
const stopDeadlineMs = 60_000;
const checkTtlMs = 10_000;
const catchUpMs = 500;

export function createLocksWorkload(options: LocksOptions): CountedWorkload {
  const { addresses, components, random, runId, token } = options;
  const prefix = `nemesis/${runId}/`;
  const nodes = lockNodes(addresses, token);
  const stopping = new AbortController();
  const violations: Violation[] = [];
  const report = (rule: string, detail: string) =>
    void violations.push({ rule, subject: prefix, detail, fields: {} });
  let clients: ReturnType<typeof startLockWorkload> | undefined;
  let hostile: Promise<number | undefined> = Promise.resolve(0);
  const listTokens = () =>
    (clients?.recorder.history().records ?? []).flatMap(({ output }) =>
      output?.kind === 'granted' ? output.token : [],
    );

  return {
    name: 'locks',
    faults: lockFaults({
      nodes: components,
      leader: async () => findLeader(await nodes.statuses())?.name ?? null,
    }),
    start: async () => {
      const how = {
        scope: 'regional',
        slowdown: 20,
        ttlMs: 4_000,
        signal: stopping.signal,
      } as const;
      const credentials = token === undefined ? {} : { token };
      clients = startLockWorkload({ ...how, addresses, credentials, prefix, random });
      hostile = clients.finished.catch((error: unknown) => report('user-failed', String(error)));
    },
    // The users are always busy.
    burst: () => undefined,
    stop: async () => {
      stopping.abort();
      const result = await Promise.race([hostile, sleep(stopDeadlineMs, 'late', { ref: false })]);
      if (result === 'late') report('no-response', 'a user is still waiting for a response');
      const problem = clients?.check().problem;
      if (problem) report('untrue-response', problem);
    },
    progress: async () => `granted ${listTokens().length}, ${describeViolations(violations)}`,
    countFromNow: () => {
      const before = listTokens().length;
      return async () => listTokens().length - before;
    },
    check: async () => {
      const earlier = await nodes.statuses();
      await sleep(catchUpMs);
      const later = await nodes.statuses();
      const left = checkRemaining(await listRemainingLocks(nodes, prefix, random.child('check')));
      const now = [...checkStatuses(later), ...checkCaughtUp(earlier, later), ...left];
      return [...violations, ...(now.length > 0 ? now : await available())];
    },
    summary: async () => [
      { name: 'locks granted', value: String(listTokens().length) },
      { name: 'lock operations checked', value: String(clients?.recorder.counts().all) },
      { name: 'operations of hostile clients', value: String(await hostile) },
    ],
    clear: () => Promise.resolve(),
    close: async () => nodes.close(),
  };

  async function available(): Promise<readonly Violation[]> {
    const session = await openPlainSession({
      nodes,
      ttlMs: checkTtlMs,
      clientName: 'check',
      random,
    });
    if (session === null) throw new Error('no node opened a session');
    const kind = { mode: 'exclusive', limit: 0 } as const;
    const requests = ['exclusive', 'mixed', 'semaphore'].map((name) => ({
      key: prefix + name,
      kind,
    }));
    const highest = listTokens().reduce((left, right) => Math.max(left, right), 0);
    try {
      return await checkAvailable(session, requests, highest);
    } finally {
      await session.close();
    }
  }
}
