/** Fields that databases and their changes share. */
import {
  Engine,
  nameLengthMax,
  quantityForms,
  quantityLengthMax,
  replicasMax,
} from '@windlass/database-model';
import { Type } from 'typebox';
import { integer, oneOf, qualifiedName } from '../../common/http/schemas/primitives.ts';

export const databaseNameSchema = qualifiedName(
  'A name that is unique among all users, such as orders, or name.namespace, such as orders.shop.',
  { lengthMax: nameLengthMax, startsWithLetter: true },
);

export const engineSchema = oneOf('The kind of database.', Object.values(Engine));

/**
 * Generous limits for an engine's parameters. Values are single lines, so that they can't add lines
 * to its configuration file.
 */
const parametersMax = 500;
const parameterLengthMax = 1_024;

function quantity(field: keyof typeof quantityForms, description: string) {
  const { pattern, example } = quantityForms[field];
  return Type.String({
    description: `${description}, such as ${example}.`,
    minLength: 1,
    maxLength: quantityLengthMax,
    pattern,
    'x-form': `a quantity such as ${example}`,
    'x-coerce': true,
  });
}

const versionSchema = Type.String({
  description:
    'Version that the operator offers, such as 17.2. `GET /api/v1/databases/engines` lists them.',
  minLength: 1,
  // For CloudNativePG, it can be an image with a digest.
  maxLength: 512,
  'x-coerce': true,
});

const configSchema = Type.Unsafe<Record<string, string>>({
  type: 'object',
  description: 'Parameters of the engine, such as max_connections.',
  maxProperties: parametersMax,
  propertyNames: {
    pattern: '^[A-Za-z_][A-Za-z0-9_.-]{0,127}$',
    'x-form': 'the name of a parameter, such as max_connections',
  },
  additionalProperties: {
    type: 'string',
    maxLength: parameterLengthMax,
    pattern: '^[^\\x00-\\x1f\\x7f]*$',
    'x-form': 'one line without control characters',
    'x-coerce': true,
  },
});

/** Fields for new databases and for changes. All are optional. */
export const changeable = {
  version: Type.Optional(versionSchema),
  replicas: Type.Optional(integer('Number of pods, each with a copy of the data.', 1, replicasMax)),
  synchronous: Type.Optional(
    Type.Boolean({
      description:
        'Each commit waits for a standby, so that a failover loses no acknowledged write. Needs at least 3 replicas, and CloudNativePG 1.28 or later. There, it is the default when you create or scale to 3 or more replicas, and 2 replicas need the value false.',
    }),
  ),
  cpu: Type.Optional(quantity('cpu', 'CPU for each replica')),
  memory: Type.Optional(quantity('memory', 'Memory for each replica')),
  storage: Type.Optional(quantity('storage', "Size of each replica's volume; it can only grow")),
  config: Type.Optional(configSchema),
  readOnlyLogin: Type.Optional(
    Type.Boolean({
      description:
        'Adds a login that can read all tables, and change none. Only with CloudNativePG, and PostgreSQL 15 or newer.',
    }),
  ),
  extensions: Type.Optional(
    Type.Array(Type.String({ maxLength: 63 }), {
      maxItems: 50,
      uniqueItems: true,
      description:
        'PostgreSQL extensions, such as vector. Only with CloudNativePG, and an image that has them. Removing a name drops nothing.',
    }),
  ),
};

export const scheduleSchema = Type.Unsafe<string | null>({
  type: ['string', 'null'],
  maxLength: 100,
  description:
    'Backup schedule: a cron schedule in UTC, as Kubernetes reads it, such as `0 3 * * *`; null: backups on demand only.',
});
