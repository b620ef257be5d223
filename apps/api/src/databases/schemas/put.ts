/** The parameters, the body and the responses of PUT /databases/:id. */
import { OperationType } from '@windlass/database-model';
import { type Static, Type } from 'typebox';
import { dryRunProperties, problemSchema } from '../../common/http/dry-run.ts';
import { oneOf, reference } from '../../common/http/schemas/primitives.ts';
import { type CreateDatabaseBody, createDatabaseSchema, type Database } from './database.ts';
import { databaseNameSchema } from './fields.ts';
import { type Operation, operationSchema } from './operation.ts';
import { operationWaitQuery } from './parameters.ts';
import { warningsSchema } from './warnings.ts';

export const putParams = Type.Object({ id: databaseNameSchema });

export const putQuery = Type.Object(
  {
    ...operationWaitQuery.properties,
    wait: Type.Optional(oneOf('ended: wait until all listed operations have finished.', ['ended'])),
    dryRun: Type.Optional(oneOf('server: lists the changes, but accepts none.', ['server'])),
  },
  { additionalProperties: false },
);

const { name: _name, ...withoutName } = createDatabaseSchema.properties;

/** Without an `$id`, so that a route can compile it. */
export const adoptedSpecSchema = Type.Object(withoutName);

export const putDatabaseSchema = Type.Object(withoutName, {
  $id: 'PutDatabase',
  additionalProperties: false,
  description:
    'The desired state of a database. Omitted fields keep their value; a new database gets the defaults.',
  examples: [
    { engine: 'postgres' },
    { engine: 'postgres', version: '17', replicas: 3, storage: '20Gi', deletionProtection: true },
  ],
});
export const putDatabaseReference = reference<Omit<CreateDatabaseBody, 'name'>>('PutDatabase');

export const acceptedPutSchema = Type.Object(
  {
    database: reference<Database>('Database'),
    operations: Type.Array(reference<Operation>('DatabaseOperation'), {
      description:
        'The operations that were already open, then the new ones. When all are `done`, the database matches the request.',
    }),
    warnings: warningsSchema,
  },
  { $id: 'DatabaseWithOperations', description: 'The database, and its operations in order.' },
);
export type DatabaseWithOperations = Static<typeof acceptedPutSchema>;

export const databaseDryRunSchema = Type.Object(
  {
    ...dryRunProperties,
    problems: Type.Array(
      Type.Object({
        ...problemSchema.properties,
        operation: Type.Optional(
          oneOf(
            'Set if the request would be accepted, and this operation would fail. `code` is then that of the operation.',
            Object.values(OperationType),
          ),
        ),
      }),
    ),
    warnings: warningsSchema,
    operations: Type.Array(
      Type.Object({
        type: oneOf('The kind of operation.', Object.values(OperationType)),
        change: operationSchema.properties.change,
      }),
      { description: 'The operations that would be added, in order.' },
    ),
    settings: Type.Object(
      {
        deletionProtection: Type.Optional(Type.Boolean()),
        verifyEveryDays: withoutName.verifyEveryDays,
      },
      { description: 'The settings that would change.' },
    ),
  },
  { $id: 'DatabaseDryRun', description: 'The result of a dry run. Nothing was changed.' },
);
export type DatabaseDryRun = Static<typeof databaseDryRunSchema>;
