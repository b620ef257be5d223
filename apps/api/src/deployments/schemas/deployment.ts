/** Deployments as observed in the cluster, and their revisions. */
import { crc32 } from 'node:zlib';
import { Engine } from '@windlass/database-model';
import {
  type DeploymentSpec,
  describeRevision,
  diffSpecs,
  driftReasons,
  getShownHealth,
  healthReasons,
  Operation,
  RevisionStatus,
  ShownHealth,
  scheduleStates,
  summarizeRevision,
  toPublicWarning,
} from '@windlass/deployment-model';
import type { DeploymentRecord, ListedRevision } from '@windlass/deployment-store';
import { type Static, Type } from 'typebox';
import { toUnknownHealth } from '../../common/cluster/not-read.ts';
import type { CallerTeams } from '../../common/http/caller.ts';
import { entityTag } from '../../common/http/entity-tag.ts';
import { pageSchema } from '../../common/http/page.ts';
import { changeSummary } from '../../common/http/schemas/diagnosis.ts';
import {
  codeOf,
  nullableInteger,
  nullableText,
  nullableTimestamp,
  oneOf,
  openCodeOf,
  reference,
  teamSchema,
  timestamp,
} from '../../common/http/schemas/primitives.ts';
import { specChangesSchema } from './dry-run.ts';
import { revisionErrorSchema, warningSchema, warningsSchema } from './findings.ts';
import { releaseCommandSchema } from './release.ts';
import { putBodyReference } from './request.ts';

const conditionSchema = Type.Object({
  type: Type.String(),
  status: Type.String(),
  reason: Type.String(),
  message: Type.String(),
  lastTransitionTime: nullableTimestamp('When it last changed.'),
});

const lastRunSchema = Type.Object({
  name: Type.String(),
  state: oneOf('Its result.', ['succeeded', 'failed'] as const),
  exitCode: nullableInteger('Null unless the command has exited.'),
  message: nullableText('Why it failed, such as "exited with code 3".'),
  at: timestamp('When it finished, or was created if its pod cannot start.'),
});

const cronJobSchema = Type.Object({
  name: Type.String(),
  schedule: Type.String(),
  timeZone: Type.String(),
  state: oneOf(
    'overdue: a run has not started in time. missing: it has no CronJob.',
    scheduleStates,
  ),
  nextRunAt: nullableTimestamp('When the next run is due.'),
  lastRun: Type.Unsafe<Static<typeof lastRunSchema> | null>({
    ...lastRunSchema,
    type: ['object', 'null'],
  }),
});

const driftSchema = Type.Object({
  reason: codeOf('What is wrong.', driftReasons),
  kind: Type.String(),
  name: Type.String(),
  fields: Type.Optional(Type.Unsafe<readonly string[]>(Type.Array(Type.String()))),
  message: Type.String(),
  isCritical: Type.Boolean({ description: 'Whether requests or new pods may fail.' }),
});

const usedDatabaseSchema = Type.Object(
  {
    name: Type.String({ description: 'Its identifier.' }),
    namespace: Type.String(),
    engine: oneOf('The engine.', Object.values(Engine)),
    state: Type.String({
      description: 'Its `healthStatus` while it is present, or else its `status`.',
    }),
  },
  { description: 'A database whose Secret or host is in the spec of a deployment.' },
);
export type UsedDatabase = Static<typeof usedDatabaseSchema>;

const deploymentSchema = Type.Object(
  {
    identifier: Type.String({
      description: 'Its name, or name.namespace. Unique among all users.',
    }),
    namespace: Type.String(),
    team: teamSchema,
    userId: Type.String({ description: 'The user who created it.' }),
    requestId: Type.String({ description: 'The ID of its request.' }),
    revision: Type.Integer({ description: 'The last applied revision.' }),
    changedBy: nullableText('The user who requested this revision; null if it is unknown.'),
    changedAt: nullableTimestamp('When this revision was accepted; null if it is unknown.'),
    failedRevision: nullableInteger('The newest revision, if it could not be applied.'),
    image: Type.String(),
    url: nullableText('The address of its `ingress`; null if it has none.'),
    serviceHost: Type.Optional(
      Type.String({ description: 'The DNS name of its `service` in the cluster. Not in lists.' }),
    ),
    databases: Type.Optional(
      Type.Array(usedDatabaseSchema, {
        description: 'Only with `includeDatabases`: those that it uses, and that you can see.',
      }),
    ),
    replicas: Type.Integer({ description: 'The requested number of pods.' }),
    readyReplicas: Type.Integer(),
    updatedReplicas: Type.Integer({ description: 'Pods that run the newest template.' }),
    availableReplicas: Type.Integer(),
    paused: Type.Boolean(),
    health: oneOf('The state of the rollout.', Object.values(ShownHealth)),
    healthReason: openCodeOf(
      'The reason for the health, for programs: one from Kubernetes, such as `CrashLoopBackOff`, the reason of the first `drift`, or one of these.',
      healthReasons,
    ),
    healthMessage: Type.String({ description: 'The reason for the health, as text.' }),
    healthSince: timestamp('When the health last changed. A new reason or message does not count.'),
    drift: Type.Array(driftSchema, {
      description: 'Problems of its other objects. Each one makes it Degraded.',
    }),
    warnings: warningsSchema('Problems of what it refers to. They do not affect its health.'),
    jobs: Type.Array(cronJobSchema, { description: 'Its scheduled jobs. Checked every minute.' }),
    conditions: Type.Array(conditionSchema, { description: "The Deployment's own conditions." }),
    labels: Type.Unsafe<Record<string, string>>({
      type: 'object',
      additionalProperties: { type: 'string' },
    }),
    outsideChanges: Type.Array(
      Type.Object({
        manager: Type.String({ description: 'The tool, for example `kubectl-edit`.' }),
        at: nullableTimestamp('The time of its last change.'),
        fields: Type.Array(Type.String(), {
          description: 'The changed fields, for example `spec.replicas`.',
        }),
      }),
      {
        description:
          'Fields that were changed with other tools, such as kubectl. They are kept until you change them through the API.',
      },
    ),
    uid: Type.String({ description: 'The UID of the object in the cluster.' }),
    resourceVersion: Type.String({ description: 'The version of the object in the cluster.' }),
    generation: Type.Integer(),
    observedGeneration: Type.Integer({
      description: 'Lower than `generation` until Kubernetes has seen the last change.',
    }),
    createdAt: timestamp('When the object was created in the cluster.'),
    syncedAt: timestamp('When this data was last updated.'),
  },
  { $id: 'Deployment', description: 'A deployment, with its state in the cluster.' },
);
export type Deployment = Static<typeof deploymentSchema>;

const deploymentListSchema = pageSchema<Deployment>('DeploymentList', 'Deployment');

export function presentDeployment(record: DeploymentRecord, teams: CallerTeams): Deployment {
  return {
    identifier: record.identifier,
    namespace: record.namespace,
    team: teams.findTeam(record.namespace),
    userId: record.userId,
    requestId: record.requestId,
    revision: record.revision,
    changedBy: record.changedBy,
    changedAt: record.changedAt?.toISOString() ?? null,
    failedRevision: record.failedRevision,
    image: record.image,
    url: record.url,
    replicas: record.replicas,
    readyReplicas: record.readyReplicas,
    updatedReplicas: record.updatedReplicas,
    availableReplicas: record.availableReplicas,
    paused: record.paused,
    ...presentHealth(record),
    drift: [...record.drift],
    warnings: record.warnings.map(toPublicWarning),
    jobs: [...record.jobs],
    conditions: record.conditions.map((condition) => ({ ...condition })),
    labels: { ...record.labels },
    outsideChanges: record.outsideChanges.map((each) => ({ ...each, fields: [...each.fields] })),
    uid: record.uid,
    resourceVersion: record.resourceVersion,
    generation: record.generation,
    observedGeneration: record.observedGeneration,
    createdAt: record.createdAt.toISOString(),
    syncedAt: record.syncedAt.toISOString(),
  };
}

/** The ETag also changes with the health and the jobs, even if the Deployment itself hasn't changed. */
export function getDeploymentEtag(
  requestVersion: number,
  { resourceVersion, healthVersion, unreadSince, jobs, drift, warnings }: DeploymentRecord,
): string {
  const newest = BigInt(healthVersion) > BigInt(resourceVersion) ? healthVersion : resourceVersion;
  const checked = [...jobs, ...drift, ...warnings];
  const suffix = checked.length === 0 ? '' : crc32(JSON.stringify(checked)) % 1e6;
  return entityTag(requestVersion, `${unreadSince?.getTime() ?? newest}${suffix}`);
}

export function presentHealth(
  record: DeploymentRecord,
): Pick<Deployment, 'health' | 'healthReason' | 'healthMessage' | 'healthSince'> {
  const { healthSince, unreadSince } = record;
  const health = getShownHealth(record);
  if (unreadSince !== null)
    return { health: ShownHealth.Unknown, ...toUnknownHealth(unreadSince, health) };
  const drift = record.health === ShownHealth.Healthy ? record.drift : [];
  const healthReason = drift[0]?.reason ?? record.healthReason;
  const healthMessage = drift.map(({ message }) => message).join('. ') || record.healthMessage;
  return { health, healthReason, healthMessage, healthSince: healthSince.toISOString() };
}

const degradedSchema = Type.Object(
  {
    reason: Type.String({ description: 'For programs, such as CrashLoopBackOff or OOMKilled.' }),
    message: Type.String({ description: 'The reason as text. It contains no log lines.' }),
    exitCode: nullableInteger('Null unless a container has exited.'),
    at: timestamp('When this was last seen.'),
    hasLog: Type.Boolean({ description: 'Whether `logs?revision=` has its last lines.' }),
  },
  { description: 'Only if its rollout or its pods have failed, even if they recovered later.' },
);

const revisionSchema = Type.Object(
  {
    revision: Type.Integer(),
    requestId: Type.String({ description: 'The ID of its request.' }),
    operation: oneOf('The operation.', Object.values(Operation)),
    status: oneOf('Its result, or OPEN.', Object.values(RevisionStatus)),
    summary: Type.String({ description: 'Such as `image 1.9.2 -> 1.9.3, env DB_URL removed`.' }),
    summaryParts: Type.Object(changeSummary, { description: 'The `summary` as data.' }),
    changes: specChangesSchema('Compared with the last revision before it that has not failed.'),
    spec: reference<DeploymentSpec>('DeploymentSpec'),
    healthy: Type.Boolean({
      description: 'Whether its image ran with ready pods, and without a crash loop soon after.',
    }),
    crashed: Type.Boolean({ description: 'Whether its pods were ready, but crashed soon after.' }),
    error: revisionErrorSchema('Why it failed, or why its last attempt did.'),
    degraded: Type.Optional(degradedSchema),
    release: Type.Optional(releaseCommandSchema),
    warnings: warningsSchema('What the preflight check found before it was applied.'),
    acceptedRisk: nullableText('The value of `acceptRisk` with which it was requested.'),
    attempts: Type.Integer(),
    createdBy: Type.String({ description: 'The user who requested it.' }),
    createdAt: timestamp('When it was accepted.'),
    endedAt: nullableTimestamp('When it finished; null until then.'),
  },
  { $id: 'Revision', description: 'One accepted change to a deployment.' },
);
type Revision = Static<typeof revisionSchema>;

const revisionListSchema = pageSchema<Revision>('RevisionList', 'Revision');

export function presentChange(
  record: ListedRevision,
): Pick<Revision, 'summary' | 'summaryParts' | 'changes'> {
  if (record.isPreviousPruned) {
    const summary = `${record.operation.toLowerCase()}; the previous revision is no longer kept`;
    return {
      summary,
      summaryParts: { action: summary, fields: [], fieldsOmitted: 0 },
      changes: [],
    };
  }
  const change = [record.operation, record.previousSpec, record.spec, record.restartCause] as const;
  const parts = summarizeRevision(...change);
  return {
    summary: describeRevision(...change),
    summaryParts: { ...parts, fields: [...parts.fields] },
    changes: [...diffSpecs(record.previousSpec, record.spec)],
  };
}

export function presentRevision(record: ListedRevision): Revision {
  const { degraded } = record;
  return {
    revision: record.revision,
    requestId: record.requestId,
    operation: record.operation,
    status: record.status,
    ...presentChange(record),
    spec: record.spec,
    healthy: record.healthy,
    crashed: record.wasHealthy && !record.healthy,
    error: record.error,
    ...(degraded && { degraded: { ...degraded, at: new Date(degraded.at).toISOString() } }),
    ...(record.release !== null && { release: record.release }),
    warnings: [...record.warnings],
    acceptedRisk: record.acceptedRisk,
    attempts: record.attempts,
    createdBy: record.createdBy,
    createdAt: record.createdAt.toISOString(),
    endedAt: record.endedAt?.toISOString() ?? null,
  };
}

const exportSchema = Type.Object(
  {
    spec: putBodyReference,
    warnings: warningsSchema(
      "What differs from the stored spec, what a spec can't express, and what a new deployment can't have.",
    ),
  },
  { $id: 'DeploymentExport', description: 'A deployment as it is in the cluster.' },
);

export const deploymentSchemas = [
  warningSchema,
  exportSchema,
  deploymentSchema,
  deploymentListSchema,
  revisionSchema,
  revisionListSchema,
];
