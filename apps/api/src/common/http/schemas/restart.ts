import { Type } from 'typebox';
import { nullableInteger, oneOf } from './primitives.ts';

/** The restart of a deployment after a change of a secret, or of a database's password. */
export const restartSchema = Type.Object({
  identifier: Type.String(),
  request: Type.String({ description: 'The ID of its request.' }),
  outcome: oneOf('After `queue-full`, repeat the call.', ['restarted', 'up-to-date', 'queue-full']),
  revision: nullableInteger('The revision whose pods get the new values.'),
});
