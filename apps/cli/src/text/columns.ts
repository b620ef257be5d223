/** The tables of `windlass get`. In each table, the longest text goes in the last column. */

import { type Schemas, sumUsage } from '@windlass/api-client';
import { formatAge } from '@windlass/base';
import { formatIdentifier, shortenUserName, shortName } from '@windlass/team-model';
import { ago, type Columns, formatFields, formatValue, type Tone } from './lines.ts';
import { adviseOnRisk } from './risk.ts';

export type Table<Item> = {
  /** For `-o name`. Other commands accept this name as an argument. */
  readonly name: (item: Item) => string;
  readonly columns: Columns<Item>;
  readonly tone?: (item: Item) => Tone | undefined;
};

const tones: Readonly<Record<string, Tone>> = {
  degraded: 'critical',
  unhealthy: 'critical',
  missing: 'critical',
  failed: 'critical',
  failure: 'critical',
  deadline: 'critical',
  lost: 'critical',
  unknown: 'warning',
  warning: 'warning',
  behind: 'warning',
  overdue: 'warning',
};
const getTone = (state: string) => tones[state.toLowerCase()];

export const deployments: Table<Schemas['Deployment']> = {
  name: (it) => `deployment/${it.identifier}`,
  tone: (it) => getTone(it.health),
  columns: {
    NAME: (it) => shortName(it.identifier),
    NAMESPACE: (it) => it.namespace,
    HEALTH: (it) => it.health.toLowerCase(),
    IMAGE: (it) => it.image,
    READY: (it) => `${it.readyReplicas}/${it.replicas}`,
    REVISION: (it) => (it.revision === 0 ? null : it.revision),
    BY: (it) => it.changedBy && shortenUserName(it.changedBy),
    CHANGED: (it, nowMs) => ago(it.changedAt, nowMs),
    MESSAGE: ({ health, healthMessage, failedRevision }) => {
      if (health !== 'Healthy') return healthMessage;
      return failedRevision ? `Revision ${failedRevision} failed` : '';
    },
  },
};

type Job = Schemas['Deployment']['jobs'][number] & { deployment: string; namespace: string };

export const jobs: Table<Job> = {
  name: (it) => it.name,
  tone: (it) => getTone(it.state) ?? getTone(it.lastRun?.state ?? ''),
  columns: {
    NAME: (it) => it.name,
    DEPLOYMENT: (it) => shortName(it.deployment),
    NAMESPACE: (it) => it.namespace,
    SCHEDULE: (it) => (it.timeZone === 'UTC' ? it.schedule : `${it.schedule} (${it.timeZone})`),
    STATE: (it) => it.state,
    NEXT: ({ nextRunAt }, nowMs) => {
      const ms = Date.parse(nextRunAt ?? '') - nowMs;
      return nextRunAt && (ms > 0 ? `in ${formatAge(ms)}` : 'due');
    },
    LAST: (it, nowMs) => it.lastRun && `${it.lastRun.state} ${ago(it.lastRun.at, nowMs)}`,
    RUN: (it) => it.lastRun?.name ?? null,
    MESSAGE: (it) => it.lastRun?.message ?? '',
  },
};

export const previews: Table<Schemas['Preview']> = {
  name: (it) => `${it.pool}/${it.name}`,
  tone: (it) => (it.state === 'occupied' ? 'warning' : undefined),
  columns: {
    NAME: (it) => it.name,
    NAMESPACE: (it) => it.namespace,
    STATE: (it) => it.state,
    EXPIRES: ({ state, expiresAt }, nowMs) => {
      if (expiresAt === null || state === 'closing') return null;
      return `in ${formatAge(Date.parse(expiresAt) - nowMs)}`;
    },
    URL: (it) => it.url,
    LEFTOVERS: (it) => it.leftovers.join(', '),
  },
};

export const secrets: Table<Schemas['Secret']> = {
  name: (it) => `secret/${it.name}`,
  columns: {
    NAME: (it) => it.name,
    CHANGED: (it, nowMs) => ago(it.changedAt, nowMs),
    BY: (it) => it.changedBy && shortenUserName(it.changedBy),
    TYPE: (it) => it.type,
    KEYS: (it) => it.keys.join(', '),
  },
};

function describeRevisionStatus(it: Schemas['Revision']): string {
  if (it.status === 'OPEN') return it.release ? 'releasing' : 'waiting';
  if (it.status === 'FAILURE') return 'failed';
  // A revision that has worked is still a good target for a rollback.
  return it.degraded && !it.healthy ? 'degraded' : 'applied';
}

function describeRevisionChange({ summary, error, degraded, healthy }: Schemas['Revision']) {
  if (error !== null)
    return [`${summary}: ${error.message}`, ...adviseOnRisk(error.code)].join(' ');
  if (degraded === undefined) return summary;
  const exit = degraded.exitCode === null ? '' : `, exit code ${degraded.exitCode}`;
  return `${summary}${healthy ? '; was degraded' : ''}: ${degraded.reason}${exit}`;
}

export const revisions: Table<Schemas['Revision']> = {
  name: (it) => String(it.revision),
  tone: (it) => getTone(describeRevisionStatus(it)),
  columns: {
    REVISION: (it) => it.revision,
    STATUS: describeRevisionStatus,
    HEALTHY: (it) => (it.healthy ? 'yes' : '-'),
    BY: (it) => shortenUserName(it.createdBy),
    CREATED: (it, nowMs) => ago(it.createdAt, nowMs),
    CHANGE: describeRevisionChange,
  },
};

export const databases: Table<Schemas['Database']> = {
  name: (it) => `database/${it.name}`,
  tone: (it) => (it.status === 'deleted' ? undefined : getTone(it.healthStatus)),
  columns: {
    NAME: (it) => shortName(it.name),
    NAMESPACE: (it) => it.namespace,
    HEALTH: (it) => (it.status === 'present' ? it.healthStatus : it.status),
    ENGINE: (it) => it.engine,
    VERSION: (it) => it.spec.version,
    REPLICAS: (it) => it.spec.replicas,
    STORAGE: (it) => it.spec.storage,
    USED: ({ usage: { disk } }) => (disk === null ? 'unknown' : `${disk.usedPercent}%`),
    BACKUP: (it, nowMs) => ago(it.lastBackupAt, nowMs),
    MESSAGE: (it) => (it.healthStatus === 'healthy' ? '' : it.healthMessage),
  },
};

export const operations: Table<Schemas['DatabaseOperation']> = {
  name: (it) => it.id,
  tone: (it) => getTone(it.status),
  columns: {
    ID: (it) => it.id,
    TYPE: (it) => it.type,
    STATUS: (it) => it.status,
    BY: (it) => (it.origin === 'drift' ? 'drift' : shortenUserName(it.createdBy)),
    CREATED: (it, nowMs) => ago(it.createdAt, nowMs),
    DETAILS: (it) =>
      [it.type === 'create' ? '' : formatFields(it.change), it.reason].filter(Boolean).join(': '),
  },
};

export const backups: Table<Schemas['BackupList']['items'][number]> = {
  name: (it) => it.name,
  tone: (it) => getTone(it.status),
  columns: {
    NAME: (it) => it.name,
    STATUS: (it) => it.status,
    SIZE: (it) => it.size,
    CREATED: (it, nowMs) => ago(it.createdAt, nowMs),
    MESSAGE: (it) => it.reason,
  },
};

export const drift: Table<Schemas['DatabaseDrift']['items'][number]> = {
  name: (it) => it.field,
  columns: {
    FIELD: (it) => it.field,
    DESIRED: (it) => formatValue(it.wanted),
    LIVE: (it) => formatValue(it.found),
    ACTION: (it) => it.action,
    REASON: (it) => it.reason,
  },
};

export const engines: Table<Schemas['EngineList']['items'][number]> = {
  name: (it) => it.engine,
  columns: {
    ENGINE: (it) => it.engine,
    OPERATOR: (it) => it.operator,
    VERSIONS: (it) => it.versions.join(', ') || 'chosen by the operator',
  },
};

export const pods: Table<Schemas['Pod']> = {
  name: (it) => it.name,
  tone: (it) => (it.ready ? undefined : 'warning'),
  columns: {
    NAME: (it) => it.name,
    READY: (it) => (it.ready ? 'yes' : 'no'),
    STATUS: (it) => (it.deletedAt === null ? (it.reason ?? it.phase) : 'Terminating'),
    RESTARTS: (it) => it.restarts,
    CPU: (it) => sumUsage(it, 'cpu').text,
    MEMORY: (it) => sumUsage(it, 'memory').text,
    REVISION: (it) => it.revision,
    NODE: (it) => it.node,
    CREATED: (it, nowMs) => ago(it.createdAt, nowMs),
    MESSAGE: (it) => it.message ?? '',
  },
};

export const runs: Table<Schemas['Run']> = {
  name: (it) => it.name,
  tone: (it) => getTone(it.state),
  columns: {
    NAME: (it) => it.name,
    TYPE: (it) => (it.job === null ? it.type : `job ${it.job}`),
    STATE: (it) => it.state,
    BY: (it) => it.startedBy && shortenUserName(it.startedBy),
    NODE: (it) => it.node,
    CREATED: (it, nowMs) => ago(it.createdAt, nowMs),
    MESSAGE: (it) => it.message ?? '',
  },
};

export const events: Table<Schemas['ClusterEvent']> = {
  name: (it) => `${it.object.kind.toLowerCase()}/${it.object.name}`,
  tone: (it) => getTone(it.type),
  columns: {
    SEEN: (it, nowMs) => ago(it.lastSeenAt, nowMs),
    COUNT: (it) => it.count,
    TYPE: (it) => it.type,
    REASON: (it) => it.reason,
    OBJECT: (it) => events.name(it),
    MESSAGE: (it) => it.message,
  },
};

export const deadLetters: Table<Schemas['DeadLetter']> = {
  name: (it) => it.id,
  columns: {
    ID: (it) => it.id,
    DEPLOYMENT: (it) => formatIdentifier(it.identifier),
    REVISION: (it) => it.revision,
    CREATED: (it, nowMs) => ago(it.createdAt, nowMs),
    REPLAY: (it) => it.replayMessage,
    REASON: (it) => it.reason,
  },
};

export const audit: Table<Schemas['AuditEntry']> = {
  name: (it) => it.id,
  columns: {
    TIME: (it) => it.at.replace(/\.\d+Z$/, 'Z'),
    USER: (it) => it.userId,
    ACTION: (it) => it.action,
    TARGET: ({ action, target }) =>
      target && /^(?:request|deployment|database)\./.test(action)
        ? formatIdentifier(target)
        : target,
    REVISION: (it) => it.revision,
    OUTCOME: (it) => it.outcome,
    FROM: (it) => it.remoteAddress,
    DETAIL: (it) => it.detail && [it.detail, ...adviseOnRisk(it.outcome)].join(' '),
  },
};

/** More would not fit on a line. */
const WAITERS_SHOWN_MAX = 3;

export const locks: Table<Schemas['Lock']> = {
  name: (it) => it.key,
  columns: {
    KEY: (it) => it.key,
    MODE: (it) => it.mode,
    HOLDER: (it) => it.summary,
    WAITING: ({ waiters, waiterCount }) => {
      const names = waiters
        .slice(0, WAITERS_SHOWN_MAX)
        .map(({ clientName, identity }) =>
          identity ? `${clientName} (${shortenUserName(identity)})` : clientName,
        );
      const more = waiterCount - names.length;
      return [...names, ...(more > 0 ? [`${more} more`] : [])].join(' <- ');
    },
  },
};

export const lockNodes: Table<Schemas['LockNode'] | Schemas['LockRegion']> = {
  name: (it) => it.name,
  tone: (it) => getTone(it.state),
  columns: {
    NAME: (it) => it.name,
    KIND: (it) => ('isVoter' in it ? 'node' : 'region'),
    STATE: (it) => it.summary,
    'KUBERNETES NODE': (it) => ('isVoter' in it ? it.kubernetesNode : null),
  },
};

type Application = Schemas['StreamApplication'];

export const streams: Table<Application> = {
  name: (it) => `stream/${it.name}`,
  tone: ({ diagnosis }) => (diagnosis.severity === 'none' ? undefined : diagnosis.severity),
  columns: {
    NAME: (it) => it.name,
    STREAM: (it) => it.stream,
    SHARDS: (it) => it.shardCount,
    WORKERS: (it) => it.workerCount,
    STATE: (it) => it.diagnosis.title,
  },
};

export const workers: Columns<Application['workers'][number]> = {
  WORKER: (it) => it.name,
  SHARDS: (it) => it.shards.length,
  LAG: ({ shards }) => formatAge(Math.max(0, ...shards.map((it) => it.lagSeconds)) * 1_000),
  STATE: (it) => it.summary,
};

export const behind: Columns<Application['behind'][number]> = {
  BEHIND: (it) => it.name,
  WORKER: (it) => it.worker,
  STATE: (it) => it.summary,
};

export const moves: Columns<Application['moves'][number]> = {
  MOVED: (it) => it.name,
  WHEN: (it, nowMs) => ago(it.at, nowMs),
  FROM: (it) => it.from,
  TO: (it) => it.to,
  REASON: (it) => it.reason,
};
