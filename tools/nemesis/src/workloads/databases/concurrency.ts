/**
 * Checks during the whole run that a database never has two operations or two repairs in progress,
 * or two open requests to its operator. Also checks that no request is made twice.
 */

import { pause } from '@windlass/base';
import {
  Engine,
  getDriver,
  getRequestDriver,
  Operator,
  RequestPhase,
} from '@windlass/database-model';
import type { KubeClient } from '@windlass/kube';
import { labelNames, managerName } from '@windlass/kube-model';
import { queryOnce } from '../query.ts';
import type { Violation } from '../workload.ts';

export type OpenOperations = {
  readonly database: string;
  readonly running: number;
  readonly repairs: number;
};

/** A request from the platform to the operator. */
export type OperatorRequest = {
  readonly name: string;
  readonly uid: string;
  readonly resourceName: string;
  readonly isOpen: boolean;
};

const pollMs = 700;
const pollDeadlineMs = 3_000;

export function watchConcurrency(
  { kube, databaseUrl, prefix }: Source,
  report: (violation: Violation) => void,
): { readonly stop: () => Promise<void> } {
  const stopping = new AbortController();
  const { signal } = stopping;
  const check = createConcurrencyCheck(report);
  const poll = async () => {
    const [rows = []] = await queryOnce<OpenOperations>(
      databaseUrl,
      [[openText, [`${prefix}%`]]],
      pollDeadlineMs,
    );
    check.operations(rows);
    check.requests(await readRequests(kube, prefix, AbortSignal.timeout(pollDeadlineMs)));
  };
  const loop = (async () => {
    while (!signal.aborted) {
      // A server is unavailable. The next poll after it recovers shows the same state.
      await poll().catch(() => undefined);
      await pause(pollMs, signal);
    }
  })();
  return {
    stop: () => {
      stopping.abort();
      return loop;
    },
  };
}

type Source = {
  readonly kube: KubeClient;
  readonly databaseUrl: string;
  readonly prefix: string;
};

const openText = `
SELECT d.name AS database, count(*) FILTER (WHERE o.status = 'running')::int AS running,
       count(*) FILTER (WHERE o.origin = 'drift')::int AS repairs
  FROM database_operations o JOIN databases d ON d.id = o.database_id
 WHERE d.name LIKE $1 AND NOT o.settled
 GROUP BY d.id`;

/** Checks each poll separately. Only the names of requests are compared over all polls. */
export function createConcurrencyCheck(report: (violation: Violation) => void) {
  const uids = new Map<string, string>();
  const reported = new Set<string>();
  const reportOnce = (
    rule: string,
    subject: string,
    detail: string,
    fields: Violation['fields'],
  ) => {
    // Each poll finds the same problem again, so report it once.
    const what = `${rule} ${subject} ${detail}`;
    if (!reported.has(what)) report({ rule, subject, detail, fields });
    reported.add(what);
  };
  return {
    operations: (rows: readonly OpenOperations[]) => {
      for (const { database, running, repairs } of rows) {
        if (running > 1)
          reportOnce('two-running', database, `${running} operations ran at once`, {});
        if (repairs > 1)
          reportOnce('two-repairs', database, `${repairs} repairs were open at once`, {});
      }
    },
    requests: (requests: readonly OperatorRequest[]) => {
      for (const { name, uid, resourceName } of requests) {
        if ((uids.get(name) ?? uid) !== uid) {
          reportOnce('done-twice', resourceName, `the request ${name} was made twice`, { uid });
        }
        uids.set(name, uid);
      }
      const open = requests.filter(({ isOpen }) => isOpen);
      for (const [resourceName, ours] of Map.groupBy(open, (each) => each.resourceName)) {
        if (ours.length < 2) continue;
        const names = ours.map(({ name }) => name);
        reportOnce('two-running', resourceName, `${ours.length} requests were open at once`, {
          names,
        });
      }
    },
  };
}

const openPhases: ReadonlySet<string> = new Set([RequestPhase.Pending, RequestPhase.Progressing]);

export async function readRequests(
  kube: KubeClient,
  prefix: string,
  signal: AbortSignal,
): Promise<readonly OperatorRequest[]> {
  const labelSelector = `${labelNames.managedBy}=${managerName}`;
  const lists = await Promise.all(
    Object.values(Engine).map(async (engine) => {
      const { kind, getTargetName, read } = getRequestDriver(
        getDriver(engine, Operator.KubeDb),
        'restart',
      );
      const { items } = await kube.listAll(kind, { namespace: null, labelSelector, signal });
      return items.map((item) => ({
        name: item.metadata.name ?? '',
        uid: item.metadata.uid ?? '',
        resourceName: getTargetName(item),
        isOpen: openPhases.has(read(item).phase),
      }));
    }),
  );
  return lists.flat().filter(({ name }) => name.startsWith(prefix));
}
