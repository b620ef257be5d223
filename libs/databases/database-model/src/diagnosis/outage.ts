/** How a database looks to its clients. Unlike a problem, an outage can be intended, as a halt is. */
import { formatAge } from '@windlass/base';
import { formatSince, type LockWaits, type Outage } from '@windlass/diagnosis';
import { shortenUserName } from '@windlass/team-model';
import { isDiskFull } from '../drivers/full-disk.ts';
import { noStandbyReason } from '../drivers/instances.ts';
import type { Database, Operation } from '../operations/records.ts';
import { operationRules } from '../operations/types/index.ts';
import { isCreation, type OperationType } from '../spec/index.ts';
import { getCurrentUsage } from '../usage/current-usage.ts';

/** The last time that it was unhealthy, halted, missing or deleted. */
export type Downtime = {
  /** Null: it has never been down. */
  readonly downSince: Date | null;
  /** Null until it is seen healthy or degraded again. */
  readonly downUntil: Date | null;
};

type Facts = {
  readonly database: Database & Downtime;
  /** Newest first. */
  readonly operations: readonly Omit<Operation, 'canRetry'>[];
};

type Period = Omit<Outage, 'name' | 'namespace' | 'resourceName'>;

/** Three readiness probes must fail, and then the operator and a worker must see that. */
const detectionLagMs = 60_000;
/** PostgreSQL rejects new connections for up to 3 minutes before CloudNativePG stops it. */
const shutdownMsMax = 300_000;

/** The current outage, or else the last one. Null if it works, and has never been down. */
export function findOutage(facts: Facts, nowMs: number): Outage | null {
  const { name, namespace, resourceName } = facts.database;
  const period = findPeriod(facts, nowMs);
  return period && { name, namespace, resourceName, ...period };
}

/** Null unless a current reading shows queries that wait for locks. */
export function findLockWaits(database: Database, nowMs: number): LockWaits | null {
  const { activity } = getCurrentUsage(database, nowMs);
  if (!activity?.hasLockWaits) return null;
  const age = formatSince(new Date(activity.readAt), nowMs);
  const oldest = formatAge(activity.oldestTransactionSeconds * 1_000);
  const text = `had queries waiting for locks ${age} ago (oldest transaction: ${oldest})`;
  return { name: database.name, namespace: database.namespace, text };
}

function findPeriod(facts: Facts, nowMs: number): Period | null {
  const { database } = facts;
  const { status, health, healthSince, unreadSince, downSince, downUntil, usage } = database;
  const ongoing = { since: healthSince, lagMs: 0, until: null };
  if (status === 'present' && (unreadSince !== null || health === 'unknown'))
    return { ...ongoing, state: 'unknown', text: 'is in an unknown state' };
  if (downSince !== null && downUntil === null) return describeDowntime(facts, downSince, nowMs);
  if (isBeingCreated(facts)) return { ...ongoing, state: 'down', text: 'is not ready yet' };
  if (usage !== null && getCurrentUsage(database, nowMs).connectionsExhausted) {
    // They have run out at some time after the last successful reading.
    const since = new Date(usage.activity?.readAt ?? healthSince);
    return { ...ongoing, since, state: 'exhausted', text: 'has no free connections' };
  }
  if (downSince === null || downUntil === null) return null;
  const { since, lagMs } = findStart(facts, downSince);
  const duration = formatAge(downUntil.getTime() - downSince.getTime());
  const text = `was down for ${duration}, until ${formatSince(downUntil, nowMs)} ago`;
  return { state: 'recovered', since, lagMs, until: downUntil, text };
}

/** KubeDB also reports provisioning after each edit, whatever the pods do. */
function isBeingCreated({ database, operations }: Facts): boolean {
  const creation = operations.find(({ type }) => isCreation(type));
  return database.health === 'provisioning' && creation !== undefined && creation.status !== 'done';
}

function describeDowntime(facts: Facts, downSince: Date, nowMs: number): Period {
  const { since, lagMs, operation } = findStart(facts, downSince);
  const age = formatSince(since, nowMs);
  const time =
    operation === undefined
      ? `for ${age}`
      : `since ${shortenUserName(operation.createdBy)}'s ${operationRules[operation.type].disruption} ${age} ago`;
  const condition = describeCondition(facts.database, operation?.type);
  return {
    state: facts.database.status === 'gone' ? 'gone' : 'down',
    since,
    lagMs,
    until: null,
    text: condition === null ? `has been down ${time}` : `has been down ${time} (${condition})`,
  };
}

/** If it went down during an operation, clients may have noticed that from the operation's start. */
function findStart({ operations }: Facts, downSince: Date) {
  const operation = operations.find(({ type, startedAt, endedAt }) => {
    if (operationRules[type].disruption === null || startedAt === null) return false;
    const delayMs = downSince.getTime() - startedAt.getTime();
    const wasRunning = delayMs >= 0 && (endedAt === null || endedAt >= downSince);
    return wasRunning && delayMs <= shutdownMsMax;
  });
  if (operation?.startedAt) return { since: operation.startedAt, lagMs: 0, operation };
  return { since: downSince, lagMs: detectionLagMs };
}

/** Null if there is nothing to add to the operation with which the outage began. */
function describeCondition(database: Database, began: OperationType | undefined): string | null {
  const { status, health, healthReason } = database;
  if (status !== 'present') return began === 'delete' ? null : 'it was deleted';
  if (health === 'halted') return began === 'halt' ? null : 'it is halted';
  if (health === 'missing') return 'it is missing from the cluster';
  if (isDiskFull(database)) return 'its disk is full';
  return healthReason === noStandbyReason ? 'writes are waiting for a standby' : null;
}
