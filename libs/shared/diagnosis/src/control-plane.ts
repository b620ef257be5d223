/** Problems of Windlass itself, and of the servers that it depends on. */
import { formatAge, formatCount } from '@windlass/base';
import { formatIdentifier } from '@windlass/team-model';
import {
  type Diagnosis,
  type Finding,
  formatSince,
  type PartReport,
  type ReadFailure,
  runbook,
  toDiagnosis,
} from './diagnosis.ts';

type ControlPlaneFacts = {
  /** Revisions and operations that are due, but that no worker has leased. */
  readonly stalled: readonly { readonly count: number; readonly oldestMs: number }[];
  /** The elected leader among the reconcilers. */
  readonly leader: { readonly instanceId: string | null; readonly leasedUntil: Date | null };
  readonly hasDatabases: boolean;
  readonly deadLetters: {
    readonly open: number;
    readonly oldestAt: Date | null;
    readonly newest: { readonly identifier: string; readonly reason: string } | null;
  };
};

/** The same threshold as in the runbook no-leader. */
const leaderlessMsMax = 10_000;
/** Longer than it takes another worker to receive the messages of one that has crashed. */
const stalledMsMax = 30_000;

/** Not "aren't affected": whatever has hit Windlass may have hit them too. */
const workloadsIndependent = 'Workloads do not need Windlass to keep running';
const changesQueued = 'The API still accepts changes and will apply them later';

export function reportControlPlane(facts: ControlPlaneFacts, nowMs: number): PartReport {
  const { stalled, leader, deadLetters } = facts;
  const problems = [
    checkWorkers(facts, nowMs),
    checkLeader(facts, nowMs),
    checkDeadLetters(facts, nowMs),
  ];
  return {
    // `assembleOverview` replaces this if there are problems.
    summary: 'Control plane is healthy',
    counts: {
      reconcilers: leader.instanceId === null ? 0 : 1,
      changesDue: countDue(stalled),
      deadLetters: deadLetters.open,
    },
    problems: problems.filter((problem) => problem !== null),
    readAtMs: nowMs,
  };
}

function toProblem(name: string, stillWorks: string, finding: Finding): Diagnosis {
  return toDiagnosis({ kind: 'windlass', name, stillWorks }, finding);
}

function checkWorkers({ stalled }: ControlPlaneFacts, nowMs: number) {
  const oldestMs = Math.max(0, ...stalled.map((each) => each.oldestMs));
  if (oldestMs < stalledMsMax) return null;
  const count = countDue(stalled);
  const subject = formatCount(count, 'change has', 'changes have');
  return toProblem('workers', changesQueued, {
    severity: 'critical',
    state: 'not-applied',
    since: new Date(nowMs - oldestMs),
    title: 'Changes are not being applied',
    summary: `${subject} been waiting for ${count === 1 ? '' : 'up to '}${formatAge(oldestMs)}`,
    causes: ['The workers are down, overloaded or not receiving messages. Check their logs.'],
    next: [runbook('changes-not-applied')],
  });
}

function countDue(stalled: ControlPlaneFacts['stalled']): number {
  return stalled.reduce((sum, each) => sum + each.count, 0);
}

function checkLeader({ leader, hasDatabases }: ControlPlaneFacts, nowMs: number) {
  const since = leader.leasedUntil;
  const isElecting = since !== null && nowMs - since.getTime() < leaderlessMsMax;
  if (leader.instanceId !== null || !hasDatabases || isElecting) return null;
  return toProblem('reconciler', 'Databases and their operations do not need the reconciler', {
    severity: 'warning',
    state: 'no-leader',
    since,
    title: since === null ? 'No leader' : `No leader for ${formatSince(since, nowMs)}`,
    summary: 'Database drift is not being repaired, and backups are not being checked',
    next: [runbook('no-leader')],
  });
}

function checkDeadLetters({ deadLetters }: ControlPlaneFacts, nowMs: number) {
  const { open, oldestAt, newest } = deadLetters;
  if (oldestAt === null || newest === null) return null;
  return toDiagnosis(
    { kind: 'dead-letters', name: 'dead letters', stillWorks: 'They do not block later changes' },
    {
      severity: 'warning',
      state: 'open',
      since: oldestAt,
      title: `${formatCount(open, 'change')} failed after all retries`,
      summary: `${open === 1 ? 'It' : 'The oldest'} failed ${formatSince(oldestAt, nowMs)} ago`,
      causes: [`Last error (deployment ${formatIdentifier(newest.identifier)}): ${newest.reason}`],
      next: [{ action: 'dead-letters', label: 'View dead letters' }, runbook('dead-letters')],
    },
  );
}

/** Warns if the NATS cluster wouldn't survive the loss of another server. */
export function diagnoseReplication(
  replication: Readonly<Record<'unreplicated' | 'offline', readonly string[]>>,
): readonly Diagnosis[] {
  const { unreplicated, offline } = replication;
  const warnings = [
    unreplicated.length > 0 && {
      state: 'one-replica' as const,
      title: `${formatCount(unreplicated.length, 'stream has', 'streams have')} only one replica`,
      summary: `Set NATS_STREAM_REPLICAS=3 to replicate ${unreplicated.join(', ')}`,
    },
    offline.length > 0 && {
      state: 'server-down' as const,
      title: `${formatCount(offline.length, 'server is', 'servers are')} down`,
      summary: `No response from ${offline.join(', ')}`,
    },
  ].filter((warning) => warning !== false);
  const common = { severity: 'warning', since: null, next: [runbook('nats')] } as const;
  const stillWorks = 'NATS is working, but may not survive a server failure';
  return warnings.map((warning) => toProblem('NATS', stillWorks, { ...common, ...warning }));
}

/** No worker has read the cluster, so the health of deployments or databases is unknown. */
export function diagnoseStaleCluster(sinceMs: number, nowMs: number): Diagnosis {
  return toProblem('Kubernetes', workloadsIndependent, {
    severity: 'critical',
    state: 'not-read',
    since: new Date(sinceMs),
    title: 'Health data is out of date',
    summary: `Windlass last read the cluster ${formatAge(nowMs - sinceMs)} ago`,
    causes: ['The workers are down or cannot reach the cluster, or PostgreSQL has just recovered'],
    next: [runbook('watcher-stale')],
  });
}

/** The impact if the API can't use a server. */
const outages = {
  NATS: { stillWorks: `${changesQueued}. Health updates are delayed.`, page: 'nats' },
  Kubernetes: {
    stillWorks: `${changesQueued}. Health data may be out of date.`,
    page: 'watcher-stale',
  },
  PostgreSQL: { stillWorks: workloadsIndependent, page: 'postgres-down' },
  'lock manager': {
    stillWorks: 'Deployments and databases do not need the lock manager',
    page: 'lock-quorum-lost',
  },
} as const;

export function diagnoseOutage(
  server: keyof typeof outages,
  { reason, sinceMs }: ReadFailure,
  nowMs: number,
): Diagnosis {
  const { stillWorks, page } = outages[server];
  const ageMs = nowMs - sinceMs;
  return toProblem(server, stillWorks, {
    severity: 'critical',
    state: 'unavailable',
    since: new Date(sinceMs),
    title: ageMs < 1_000 ? 'Unavailable' : `Unavailable for at least ${formatAge(ageMs)}`,
    causes: [reason],
    next: [runbook(page)],
  });
}
