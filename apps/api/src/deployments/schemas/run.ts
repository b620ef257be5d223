/** Releases, one-off commands and runs of scheduled jobs. */
import { jobStates, jobTypes } from '@windlass/deployment-model';
import { Type } from 'typebox';
import { createSinglePageSchema } from '../../common/cluster/schemas.ts';
import {
  label,
  nullableInteger,
  nullableText,
  nullableTimestamp,
  oneOf,
  timestamp,
} from '../../common/http/schemas/primitives.ts';
import { jobCommand } from './spec.ts';

export const runNameSchema = label('Name of a release, a run or a run of a job.');

const { command, args, ...overrides } = jobCommand('one hour', 86_400);
export const runBody = Type.Object(
  { command, args, job: Type.Optional(label('One of `jobs`.')), ...overrides },
  { additionalProperties: false, examples: [{ command: ['bin/report', '--all'] }] },
);

const runSchema = Type.Object(
  {
    name: Type.String({ description: 'The name of its Kubernetes Job.' }),
    type: oneOf('job: started by its schedule. run: started by a user.', jobTypes),
    job: nullableText('The item of `jobs` that it runs.'),
    state: oneOf('It ends with the main container.', jobStates),
    active: Type.Boolean({ description: 'Whether it runs or may still start, even if it failed.' }),
    exitCode: nullableInteger('Null unless the command has exited.'),
    reason: nullableText('Why it failed or is pending, such as OOMKilled or Stopped.'),
    message: nullableText('The reason in words, such as "exited with code 3".'),
    startedBy: nullableText('The user who started it.'),
    node: nullableText('The node of its pod; null if it has no pod, or that is not scheduled.'),
    createdAt: timestamp('When it was created.'),
    startedAt: nullableTimestamp('When the command started.'),
    finishedAt: nullableTimestamp('When it finished.'),
  },
  { $id: 'Run', description: "A command in a deployment's pod." },
);

export const runSchemas = [runSchema, createSinglePageSchema('RunList', 'Run')];
