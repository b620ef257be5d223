/** What the overview says about Windlass itself. Pure. */
import { formatAge, formatCount, formatNumber } from '@windlass/base';
import type { Leader } from '@windlass/database-store';
import type { DeadLetterCounts } from '@windlass/deployment-store';
import type { Replication } from '@windlass/nats';
import {
  type Diagnosis,
  type Finding,
  type PartReport,
  runbook,
  toDiagnosis,
} from './diagnosis.ts';
import type { Failure } from './timed-reader.ts';

export type WindlassFacts = {
  readonly outbox: { readonly oldestMs: number; readonly unsent: number };
  /** Revisions and operations that are due, but that no worker has taken. */
  readonly stalled: readonly { readonly count: number; readonly oldestMs: number }[];
  readonly leader: Leader;
  readonly hasDatabases: boolean;
  readonly deadLetters: DeadLetterCounts;
};

/** As in the runbooks outbox-lag and no-leader. */
const outboxAgeMsMax = 30_000;
const leaderlessMsMax = 10_000;
/** Longer than it takes another worker to get the messages of one that has crashed. */
const stalledMsMax = 30_000;

export function reportWindlass(facts: WindlassFacts, nowMs: number): PartReport {
  const { outbox, leader, deadLetters } = facts;
  const summary = [
    `${leader.instanceId ?? 'nobody'} reconciles`,
    outbox.unsent === 0 ? 'outbox empty' : `${formatNumber(outbox.unsent)} in the outbox`,
    formatCount(deadLetters.open, 'dead letter'),
  ];
  const problems = [
    outboxProblem(outbox, nowMs) ?? stalledProblem(facts.stalled, nowMs),
    leaderProblem(facts, nowMs),
    deadLetterProblem(deadLetters, nowMs),
  ];
  return {
    summary: summary.join('; '),
    counts: {
      reconcilers: leader.instanceId === null ? 0 : 1,
      outbox: outbox.unsent,
      deadLetters: deadLetters.open,
    },
    problems: problems.filter((problem) => problem !== null),
    readAtMs: nowMs,
  };
}

function windlassProblem(name: string, stillWorks: string, finding: Finding): Diagnosis {
  return toDiagnosis({ kind: 'windlass', name, namespace: null, stillWorks }, finding);
}

const changesAreKept = 'the API accepts changes, and none is lost; they are applied late';

function outboxProblem({ oldestMs, unsent }: WindlassFacts['outbox'], nowMs: number) {
  if (oldestMs < outboxAgeMsMax) return null;
  return windlassProblem('outbox', changesAreKept, {
    severity: 'critical',
    state: 'outbox-lag',
    since: new Date(nowMs - oldestMs),
    summary: `${formatCount(unsent, 'change')} not published to NATS, the oldest for ${formatAge(oldestMs)}`,
    next: [runbook('outbox-lag')],
  });
}

function stalledProblem(stalled: WindlassFacts['stalled'], nowMs: number) {
  const oldestMs = Math.max(0, ...stalled.map((each) => each.oldestMs));
  if (oldestMs < stalledMsMax) return null;
  const count = stalled.reduce((sum, each) => sum + each.count, 0);
  return windlassProblem('workers', changesAreKept, {
    severity: 'critical',
    state: 'not-applied',
    since: new Date(nowMs - oldestMs),
    summary: `${formatCount(count, 'change is', 'changes are')} not applied, the oldest for ${formatAge(oldestMs)}`,
    causes: ['no worker runs, or the workers are overloaded or get no messages: check their logs'],
    next: [runbook('changes-not-applied')],
  });
}

function natsWarning(state: string, summary: string, names: readonly string[]): Diagnosis[] {
  if (names.length === 0) return [];
  const finding = { severity: 'warning', state, since: null, summary } as const;
  const details = { causes: [names.join(', ')], next: [runbook('nats')] };
  return [
    windlassProblem('NATS', 'everything works until a server is lost', { ...finding, ...details }),
  ];
}

export function replicationProblems({ unreplicated, offline }: Replication): readonly Diagnosis[] {
  const streams = formatCount(unreplicated.length, 'stream has', 'streams have');
  const single = `${streams} only one replica on this cluster: set NATS_STREAM_REPLICAS=3`;
  const down = `${formatCount(offline.length, 'server is', 'servers are')} down`;
  return [
    ...natsWarning('one-replica', single, unreplicated),
    ...natsWarning('server-down', down, offline),
  ];
}

function leaderProblem({ leader, hasDatabases }: WindlassFacts, nowMs: number) {
  const since = leader.leasedUntil;
  const isElecting = since !== null && nowMs - since.getTime() < leaderlessMsMax;
  if (leader.instanceId !== null || !hasDatabases || isElecting) return null;
  const time = since === null ? '' : ` for ${formatAge(nowMs - since.getTime())}`;
  return windlassProblem('reconciler', 'databases and their operations work', {
    severity: 'warning',
    state: 'no-leader',
    since,
    summary: `no leader${time}: direct edits of databases aren't repaired, and backups aren't checked`,
    next: [runbook('no-leader')],
  });
}

function deadLetterProblem({ open, oldestAt, newest }: DeadLetterCounts, nowMs: number) {
  if (oldestAt === null || newest === null) return null;
  const subject = {
    kind: 'dead-letters',
    name: 'dead letters',
    namespace: null,
    stillWorks: 'what ran before these changes still runs',
  } as const;
  const when = `${open === 1 ? '' : ', the first'} ${formatAge(nowMs - oldestAt.getTime())} ago`;
  return toDiagnosis(subject, {
    severity: 'warning',
    state: 'open',
    since: oldestAt,
    summary: `${formatCount(open, 'change was', 'changes were')} given up${when}`,
    causes: [`${newest.identifier ?? 'an unknown message'}: ${newest.reason}`],
    next: [{ action: 'dead-letters', label: 'dead letters' }, runbook('dead-letters')],
  });
}

/** No worker has read the cluster, so the health of deployments or databases is unknown. */
export function clusterUnread(sinceMs: number, nowMs: number): Diagnosis {
  return windlassProblem('Kubernetes', 'what runs in the cluster does not depend on Windlass', {
    severity: 'critical',
    state: 'not-read',
    since: new Date(sinceMs),
    summary: `not read for ${formatAge(nowMs - sinceMs)}, so the health shown here is out of date`,
    causes: ['no worker runs, it cannot reach the cluster, or PostgreSQL was down until just now'],
    next: [runbook('watcher-stale')],
  });
}

/** What it means if a server doesn't answer the API. */
const outages = {
  NATS: { stillWorks: `${changesAreKept}, and their health is shown late`, page: 'nats' },
  Kubernetes: {
    stillWorks: `${changesAreKept}; the health shown here may be out of date`,
    page: 'watcher-stale',
  },
  PostgreSQL: {
    stillWorks: 'what runs in the cluster goes on, and so do locks and streams',
    page: 'postgres-down',
  },
  'lock manager': { stillWorks: 'deployments and databases work', page: 'lock-quorum-lost' },
} as const;

export type Server = keyof typeof outages;

export function outage(name: Server, failure: Failure, nowMs: number): Diagnosis {
  const { reason, sinceMs } = failure;
  const { stillWorks, page } = outages[name];
  const time = nowMs - sinceMs < 1_000 ? '' : ` for at least ${formatAge(nowMs - sinceMs)}`;
  return windlassProblem(name, stillWorks, {
    severity: 'critical',
    state: 'unavailable',
    since: new Date(sinceMs),
    summary: `unavailable${time}`,
    causes: [reason],
    next: [runbook(page)],
  });
}
