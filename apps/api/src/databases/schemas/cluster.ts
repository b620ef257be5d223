import { DriftAction } from '@windlass/database-model';
import { Type } from 'typebox';
import {
  nullableText,
  nullableTimestamp,
  oneOf,
  timestamp,
} from '../../common/http/schemas/primitives.ts';
import { engineSchema } from './fields.ts';

const addressSchema = {
  host: { type: 'string' },
  port: { type: 'integer' },
} as const;

const connectionSchema = Type.Object(
  {
    host: Type.String({ description: 'Address inside the cluster.' }),
    port: Type.Integer(),
    database: nullableText(
      'Name of the database in the engine; null if the engine has no named databases.',
    ),
    secret: Type.Object(
      { name: Type.String(), usernameKey: Type.String(), passwordKey: Type.String() },
      { description: 'For `secretKeyRef` in the `env` of your deployments.' },
    ),
    external: Type.Unsafe<{ host: string; port: number } | null>({
      type: ['object', 'null'],
      required: ['host', 'port'],
      properties: addressSchema,
      description: 'Address outside the cluster; null if its Service has no load balancer.',
    }),
  },
  {
    $id: 'DatabaseConnection',
    description: 'The address of a database. Never contains a password.',
  },
);
const credentialsSchema = Type.Object(
  { username: Type.String(), password: Type.String() },
  { $id: 'DatabaseCredentials', description: 'Each read is in the audit trail.' },
);

const backupListSchema = Type.Object(
  {
    items: Type.Array(
      Type.Object({
        name: Type.String(),
        status: oneOf('Its result, or `running`.', ['running', 'done', 'failed']),
        reason: Type.String({ description: "The operator's error message, or empty." }),
        size: nullableText('For example `2.2 KiB`.'),
        createdAt: timestamp('The time of the data in the backup.'),
      }),
    ),
    engine: engineSchema,
    archive: nullableText(
      "The database's folder in its backup store, for `restore.archive`. Null with KubeDB.",
    ),
    isArchiving: Type.Boolean({
      description: 'True if its changes reach the archive. False with KubeDB.',
    }),
    earliestRestoreAt: nullableTimestamp(
      'The earliest `restore.time`: the end of the oldest backup. Null: there is no backup.',
    ),
    latestRestoreAt: nullableTimestamp(
      'The latest `restore.time`: six minutes ago, or before uploads stopped. Null: no time can be restored.',
    ),
    releases: Type.Array(
      Type.Object({
        deployment: Type.String(),
        revision: Type.Integer(),
        status: oneOf('Its result, or `running`.', ['running', 'succeeded', 'failed']),
        startedAt: timestamp('The `restore.time` for the data before this release.'),
      }),
      {
        description:
          'The release commands that have used the database since its oldest backup: the newest 100 of the deployments that you can see in its namespace.',
      },
    ),
  },
  { $id: 'BackupList', description: 'The existing backups, newest first.' },
);

const engineListSchema = Type.Object(
  {
    items: Type.Array(
      Type.Object({
        engine: engineSchema,
        operator: Type.String(),
        versions: Type.Array(Type.String(), {
          description: 'Versions for new databases, newest last.',
        }),
      }),
    ),
  },
  { $id: 'EngineList', description: 'The engines and versions that the cluster offers.' },
);

const driftSchema = Type.Object(
  {
    items: Type.Array(
      Type.Object({
        field: Type.String(),
        wanted: Type.Unsafe<string | number | boolean | null>({}),
        found: Type.Unsafe<string | number | boolean | null>({}),
        action: oneOf("adopt: the database's spec is changed to match the resource.", [
          ...Object.values(DriftAction),
          'adopt',
        ]),
        reason: Type.String(),
      }),
    ),
  },
  {
    $id: 'DatabaseDrift',
    description: 'The differences between the resource and the spec; empty: none.',
  },
);

export const clusterDataSchemas = [
  connectionSchema,
  credentialsSchema,
  backupListSchema,
  engineListSchema,
  driftSchema,
];
