/** Query and path parameters that several endpoints of databases share. */
import { Type } from 'typebox';
import { timeoutSecondsSchema } from '../../http/schemas/parameters.ts';
import { oneOf } from '../../http/schemas/primitives.ts';

/** Accepts a name or an ID. Names are shorter than IDs, so they can't be confused. */
export const databaseParams = Type.Object({
  id: Type.String({
    description: 'Name or ID of the database.',
    minLength: 1,
    maxLength: 36,
    pattern: '^[a-z0-9](?:[a-z0-9-]*[a-z0-9])?$',
    'x-form': "lowercase letters, digits and '-' between them, such as orders-2",
  }),
});

/** Delays the response until an operation has finished. */
export const operationWaitQuery = Type.Object(
  {
    wait: Type.Optional(oneOf('ended: wait until the operation has finished.', ['ended'])),
    timeoutSeconds: timeoutSecondsSchema,
  },
  { additionalProperties: false },
);

export const operationParams = Type.Object({
  id: Type.String({ format: 'uuid', description: 'ID of the operation.' }),
});
