/** The body of an adoption. */

import { resourceNameLengthMax } from '@windlass/database-model';
import { userIdBytesMax, userIdForm, userIdPattern } from '@windlass/team-model';
import { type Static, Type } from 'typebox';
import { label, reference } from '../../common/http/schemas/primitives.ts';
import { engineSchema } from './fields.ts';

export const adoptDatabaseSchema = Type.Object(
  {
    namespace: label('Namespace of the resource: one of your teams, or any if you are an admin.'),
    resource: Type.Optional({
      ...label('Name of the resource. Default: the short name of the database.'),
      maxLength: resourceNameLengthMax,
    }),
    engine: Type.Optional(engineSchema),
    owner: Type.Optional(
      Type.String({
        description: 'Only for admins: the user who gets it.',
        pattern: userIdPattern,
        'x-form': userIdForm,
        maxLength: userIdBytesMax,
      }),
    ),
  },
  {
    $id: 'AdoptDatabase',
    additionalProperties: false,
    description: 'A resource of an operator. `engine` is only needed if several have this name.',
    examples: [{ namespace: 'shop', resource: 'orders-x7k2p' }],
  },
);
export type AdoptDatabaseBody = Static<typeof adoptDatabaseSchema>;
export const adoptDatabaseReference = reference<AdoptDatabaseBody>('AdoptDatabase');
