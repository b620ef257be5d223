/** What the user should know about a change of a database that is accepted. */
import { type Static, Type } from 'typebox';
import { codeOf } from '../../common/http/schemas/primitives.ts';

const warningCodes = {
  'not-checked': 'The cluster was unavailable during a dry run, and may still reject the change.',
  'smaller-than-source':
    "The volumes of a restore are smaller than those of the backup's database.",
  'subscriptions-stopped':
    'A restored copy runs no logical subscriptions or pg_cron jobs until a `reconfigure` resumes them.',
} as const;

const warningSchema = Type.Object({
  code: codeOf('What it is about. Later versions may add codes.', warningCodes),
  message: Type.String({ description: 'For people. Its wording can change.' }),
});

export type DatabaseWarning = Static<typeof warningSchema>;

export const warningsSchema = Type.Optional(
  Type.Array(warningSchema, { description: "Problems that don't stop the change." }),
);
