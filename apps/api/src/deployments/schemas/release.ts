/** The release of a revision, and the warning of a rollback that goes back past releases. */
import { type Static, Type } from 'typebox';
import { nextSteps } from '../../common/http/schemas/diagnosis.ts';
import {
  nullableInteger,
  nullableText,
  nullableTimestamp,
  oneOf,
  timestamp,
} from '../../common/http/schemas/primitives.ts';

export const releaseCommandSchema = Type.Object({
  job: Type.String({ description: 'The name of its Job. `logs?run=` returns its log.' }),
  startedAt: timestamp('The command did not run before this time.'),
  databases: Type.Unsafe<readonly string[]>(
    Type.Array(Type.String(), { description: 'The databases that its variables name.' }),
  ),
  uid: nullableText('The UID of its Job; null until that exists.'),
  status: oneOf('Its last known state.', ['running', 'succeeded', 'failed']),
  exitCode: nullableInteger('Null if the command has not exited.'),
  reason: nullableText('Why it failed, such as `OOMKilled`.'),
  schemaVersion: nullableText('What it wrote to /dev/termination-log, if it succeeded.'),
});

export const dataWarningSchema = Type.Object(
  {
    message: Type.String(),
    releases: Type.Array(
      Type.Object({
        identifier: Type.String({ description: 'This deployment, or one that shares a database.' }),
        revision: Type.Integer(),
        message: Type.String(),
        ...releaseCommandSchema.properties,
      }),
      { description: 'For each deployment, newest first. Includes failed ones.' },
    ),
    restores: Type.Optional(
      Type.Array(
        Type.Object({
          database: Type.String(),
          time: timestamp('The moment before the first of these releases.'),
          acceptedAt: nullableTimestamp(
            'From when a restore accepts `time`. Null: it needs a backup.',
          ),
          message: Type.String(),
          next: nextSteps,
        }),
        { description: 'How to get the earlier data of each database.' },
      ),
    ),
  },
  { description: 'Only for a rollback past releases that may have changed data.' },
);
export type DataWarning = Static<typeof dataWarningSchema>;
