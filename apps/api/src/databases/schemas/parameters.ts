/** Query and path parameters that several endpoints of databases share. */
import { Type } from 'typebox';
import { timeoutSecondsSchema } from '../../common/http/schemas/parameters.ts';
import { oneOf, qualifiedName } from '../../common/http/schemas/primitives.ts';

/** Accepts a name or an ID. Plain names are shorter than IDs, so they can't be confused. */
export const databaseParams = Type.Object({
  id: qualifiedName('Name or ID of the database.', { lengthMax: 36 }),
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
