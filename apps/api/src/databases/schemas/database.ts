/** Databases: the bodies that create or change them, and the response for a row. */
import { crc32 } from 'node:zlib';
import {
  canKeepData,
  DatabaseHealth,
  type DatabaseSpec,
  DriftAction,
  type DriftPolicy,
  driftFields,
  healthReasons,
  OperationType,
} from '@windlass/database-model';
import { type DatabaseRecord, DatabaseStatus } from '@windlass/database-store';
import { type Static, Type } from 'typebox';
import { toUnknownHealth } from '../../common/cluster/not-read.ts';
import type { CallerTeams } from '../../common/http/caller.ts';
import { entityTag } from '../../common/http/entity-tag.ts';
import { pageSchema } from '../../common/http/page.ts';
import { namespaceSchema } from '../../common/http/schemas/parameters.ts';
import {
  nullableText,
  nullableTimestamp,
  oneOf,
  openCodeOf,
  reference,
  subdomain,
  teamSchema,
  timestamp,
} from '../../common/http/schemas/primitives.ts';
import { changeable, databaseNameSchema, engineSchema, scheduleSchema } from './fields.ts';
import { databaseParams } from './parameters.ts';
import { presentRestoreTests, restoreTestsSchema, verifyEveryDaysSchema } from './restore-tests.ts';
import { presentUsage, usageSchema } from './usage.ts';

const restoreSchema = Type.Object(
  {
    database: Type.Optional(databaseParams.properties.id),
    backup: Type.Optional(Type.String({ maxLength: 253 })),
    time: Type.Optional(Type.String({ maxLength: 40, description: 'RFC 3339.' })),
    store: Type.Optional(subdomain('An ObjectStore in the namespace of the new database.')),
    // Becomes part of a path, and must not lead out of the store's folder.
    archive: Type.Optional(
      Type.String({
        maxLength: 253,
        pattern: '^[A-Za-z0-9][A-Za-z0-9._-]*$',
        'x-form': 'the name of one folder in the store, such as orders-x7k2p',
      }),
    ),
  },
  {
    additionalProperties: false,
    description:
      'Restores `database` to a `backup` or a `time`; without either, all archived data. Admins, and teams in their namespaces, can name `store` and `archive` instead of `database`, and must then set `version`. KubeDB only restores a `backup`.',
  },
);

export const createDatabaseSchema = Type.Object(
  {
    name: databaseNameSchema,
    engine: engineSchema,
    namespace: Type.Optional(namespaceSchema),
    ...changeable,
    storageClass: Type.Optional(subdomain("Can't be changed later.")),
    deletionProtection: Type.Optional(
      Type.Boolean({ description: 'Prevents the deletion of the database.' }),
    ),
    backupSchedule: Type.Optional(scheduleSchema),
    verifyEveryDays: Type.Optional(verifyEveryDaysSchema),
    restore: Type.Optional(restoreSchema),
  },
  {
    $id: 'CreateDatabase',
    additionalProperties: false,
    description:
      'A new database. Defaults: the newest version, and one replica with 500m CPU, 1Gi of memory and a volume of 10Gi.',
    examples: [
      { name: 'orders', engine: 'postgres' },
      { name: 'shop', engine: 'postgres', replicas: 3, storage: '100Gi', deletionProtection: true },
    ],
  },
);
export type CreateDatabaseBody = Static<typeof createDatabaseSchema>;
export const createDatabaseReference = reference<CreateDatabaseBody>('CreateDatabase');

const driftPolicySchema = Type.Object(
  Object.fromEntries(
    driftFields.map((field) => [
      field,
      Type.Optional(
        oneOf('What happens to a direct edit of this field.', Object.values(DriftAction)),
      ),
    ]),
  ),
  {
    additionalProperties: false,
    description: 'By field. Direct edits of fields that are left out are reverted.',
  },
);

export const changeDatabaseSchema = Type.Object(
  {
    deletionProtection: Type.Optional(Type.Boolean()),
    verifyEveryDays: Type.Optional(verifyEveryDaysSchema),
    driftPolicy: Type.Optional(Type.Unsafe<DriftPolicy>(driftPolicySchema)),
  },
  {
    $id: 'ChangeDatabase',
    additionalProperties: false,
    minProperties: 1,
    description: 'Changes that take effect immediately. All other changes are operations.',
    examples: [{ deletionProtection: false }, { driftPolicy: { replicas: 'ignore' } }],
  },
);
type ChangeDatabaseBody = Static<typeof changeDatabaseSchema>;
export const changeDatabaseReference = reference<ChangeDatabaseBody>('ChangeDatabase');

const specSchema = Type.Object({
  version: nullableText('Null until the newest version is known from the cluster.'),
  replicas: Type.Integer(),
  synchronous: Type.Boolean(),
  synchronousByDefault: Type.Optional(
    Type.Boolean({ description: 'True if Windlass has chosen the value of synchronous.' }),
  ),
  synchronousDeclined: Type.Optional(
    Type.Boolean({ description: 'True if synchronous was set to false on purpose.' }),
  ),
  cpu: Type.String(),
  memory: Type.String(),
  storage: Type.String(),
  storageClass: nullableText('Null: the default of the cluster.'),
  config: Type.Unsafe<Record<string, string>>({
    type: 'object',
    additionalProperties: { type: 'string' },
  }),
  extensions: Type.Array(Type.String()),
  readOnlyLogin: Type.Boolean(),
  halted: Type.Boolean(),
  backupSchedule: nullableText('Cron schedule in UTC; null: no regular backups.'),
  backupsDeclined: Type.Boolean({
    description: 'True if backupSchedule was set to null on purpose.',
  }),
  restoredFrom: Type.Unsafe<DatabaseSpec['restoredFrom']>({
    type: ['object', 'null'],
    properties: {
      ...Object.fromEntries(
        [
          'database',
          'databaseId',
          'name',
          'time',
          'store',
          'archive',
          'backupId',
          'namespace',
          'repository',
        ].map((name) => [name, { type: 'string' }]),
      ),
      provenUntil: timestamp('It has all data that the original had archived by this time.'),
      isIncomplete: Type.Boolean({ description: 'It lacks data that the original had archived.' }),
      toEnd: Type.Boolean({ description: 'Nothing had changed since `time`.' }),
      mark: Type.Object(
        { archive: Type.String(), lsn: Type.String(), at: Type.String() },
        { description: "The original's last archived WAL segment, and its upload time." },
      ),
    },
    description: 'What it was restored from. `name` is that of a backup.',
  }),
});

export const databaseSchema = Type.Object(
  {
    id: Type.String({ format: 'uuid' }),
    name: Type.String(),
    namespace: Type.String(),
    team: teamSchema,
    userId: Type.String({ description: 'The user who created it.' }),
    engine: engineSchema,
    operator: nullableText('The Kubernetes operator that runs it; null: not chosen yet.'),
    canKeepData: Type.Boolean({
      description: 'False if it can only be deleted with its data.',
    }),
    resourceName: Type.String({ description: 'Name of its resource in the cluster.' }),
    spec: specSchema,
    status: oneOf(
      'deleted: its data is kept, and is used if you create the database again. gone: the data is removed too, or it was unadopted.',
      Object.values(DatabaseStatus),
    ),
    healthStatus: oneOf(
      'The state in the cluster. unknown: for example, the cluster is unreachable.',
      Object.values(DatabaseHealth),
    ),
    healthReason: openCodeOf(
      "The reason for the health, for programs: the operator's phase, or one of these.",
      healthReasons,
    ),
    healthMessage: Type.String({ description: 'The reason for the health, as text.' }),
    healthSince: timestamp('When the health last changed. A new reason or message does not count.'),
    usage: usageSchema,
    lastBackupAt: nullableTimestamp(
      'Time of its newest good backup; null if none is known. Updated every five minutes by default.',
    ),
    ...restoreTestsSchema.properties,
    deletionProtection: Type.Boolean(),
    driftPolicy: Type.Unsafe<DriftPolicy>(driftPolicySchema),
    createdAt: timestamp('When it was accepted.'),
    updatedAt: timestamp('When it was last changed.'),
  },
  { $id: 'Database', description: 'A database: the requested spec, and its state in the cluster.' },
);
export type Database = Static<typeof databaseSchema>;
export const databaseDetailsSchema = Type.Object(
  {
    ...databaseSchema.properties,
    plannedSpec: Type.Object(specSchema.properties, { description: 'After its open operations.' }),
    allowedOperations: Type.Array(oneOf('Possible after them.', Object.values(OperationType))),
    usedBy: Type.Array(Type.String(), {
      description: 'The deployments in its namespace that name it, as far as you can see them.',
    }),
  },
  { $id: 'DatabaseDetails', description: 'A database, with what can be done with it next.' },
);

export const databaseListSchema = pageSchema<Database>('DatabaseList', 'Database');

export function presentDatabase(record: DatabaseRecord, teams: CallerTeams): Database {
  return {
    id: record.id,
    name: record.name,
    namespace: record.namespace,
    team: teams.findTeam(record.namespace),
    userId: record.userId,
    engine: record.engine,
    operator: record.operator,
    canKeepData: canKeepData(record.engine, record.operator) && !record.adopted?.isForeign,
    resourceName: record.resourceName,
    spec: record.spec,
    status: record.status,
    ...presentHealth(record),
    usage: presentUsage(record),
    lastBackupAt: record.lastBackupAt?.toISOString() ?? null,
    ...presentRestoreTests(record),
    deletionProtection: record.deletionProtection,
    driftPolicy: record.driftPolicy,
    createdAt: record.createdAt.toISOString(),
    updatedAt: record.updatedAt.toISOString(),
  };
}

/**
 * The ETag also changes with `details`, an unknown health, the usage, and each backup or restore.
 * These don't change the version, so they don't make an If-Match fail.
 */
export function getDatabaseEtag(record: DatabaseRecord, details?: object): string {
  const observed = [record.unreadSince, record.lastBackupAt, presentRestoreTests(record), details];
  return entityTag(record.version, crc32(JSON.stringify([observed, presentUsage(record)])));
}

export type DatabaseSummary = Pick<Database, 'name' | 'namespace' | 'engine'> & {
  readonly state: string;
};

/** For the list of deployments. */
export function summarizeDatabase(record: DatabaseRecord): DatabaseSummary {
  const { name, namespace, engine, status } = record;
  const state = status === 'present' ? presentHealth(record).healthStatus : status;
  return { name, namespace, engine, state };
}

function presentHealth(record: DatabaseRecord) {
  const { health, healthReason, healthMessage, healthSince, unreadSince } = record;
  const since = { healthSince: healthSince.toISOString() };
  if (unreadSince === null) return { healthStatus: health, healthReason, healthMessage, ...since };
  const unread = { healthStatus: DatabaseHealth.Unknown, ...toUnknownHealth(unreadSince, health) };
  // If the health was already unknown, only the reason has changed.
  return health === DatabaseHealth.Unknown ? { ...unread, ...since } : unread;
}
