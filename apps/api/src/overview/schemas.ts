/** The responses of /overview and /why. */
import type { Diagnosis, NextStep, Overview } from '@windlass/diagnosis';
import { type Static, type TSchema, Type } from 'typebox';
import {
  nullableText,
  nullableTimestamp,
  oneOf,
  reference,
  timestamp,
} from '../http/schemas/primitives.ts';

type DeepReadonly<Value> = { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };
type IfSame<Left, Right> = [Left, Right] extends [Right, Left] ? unknown : never;

/** Returns the schema unchanged. Compiles only if the schema matches the type `Model`. */
export function schemaFor<Model>() {
  return <Schema extends TSchema>(
    schema: Schema & IfSame<DeepReadonly<Static<Schema>>, DeepReadonly<Model>>,
  ): Schema => schema;
}

const stepSchema = schemaFor<NextStep>()(
  Type.Object(
    {
      action: oneOf('What to do with the resource. Clients should ignore unknown actions.', [
        'logs',
        'run-logs',
        'events',
        'compare',
        'rollback',
        'restart',
        'run-job',
        'resume',
        'recreate',
        'retry',
        'backups',
        'backup',
        'schedule-backups',
        'dead-letters',
        'replay',
        'drop',
        'delete',
        'lock',
        'locks',
        'streams',
        'runbook',
      ]),
      label: Type.String({
        description: 'A label for a link or button, such as `Roll back to revision 40`.',
      }),
      revision: Type.Optional(
        Type.Integer({
          description:
            'For `compare` and `rollback`. A rollback without it only restores the pods.',
        }),
      ),
      previous: Type.Optional(
        Type.Boolean({ description: 'For `logs`: read the logs of the crashed container.' }),
      ),
      id: Type.Optional(Type.String({ description: 'The operation, dead letter, run or job.' })),
      path: Type.Optional(Type.String({ description: 'For `runbook`: its path on this server.' })),
      primary: Type.Optional(
        Type.Boolean({
          description: 'The step that may fix the problem. If none has it, start with the first.',
        }),
      ),
    },
    { $id: 'NextStep', description: 'A suggested action.' },
  ),
);

export const changeSummary = {
  action: nullableText('Such as `rolled back`. Null if the fields say it all.'),
  fields: Type.Array(
    Type.Object({
      field: Type.String({ description: 'Such as `image` or `env DB_URL`.' }),
      type: oneOf('What happened to it.', ['added', 'changed', 'removed']),
      before: nullableText('Shortened. Null if it is unset, unknown, or not shown.'),
      after: nullableText('The same. Variables, files and long values are never shown.'),
    }),
  ),
  fieldsOmitted: Type.Integer({ description: 'How many more fields have changed.' }),
};

const suspectSchema = Type.Object(
  {
    label: Type.String({ description: 'Such as `This started with revision 41`.' }),
    revision: Type.Unsafe<number | null>({
      type: ['integer', 'null'],
      description: 'Null for the operation of a database.',
    }),
    userId: Type.String({ description: 'Who requested it.' }),
    at: timestamp('When it was accepted.'),
    ...changeSummary,
    text: Type.String({ description: 'The line of `causes` that says the same in words.' }),
  },
  { description: 'The change that has probably caused this state.' },
);

const diagnosisSchema = schemaFor<Diagnosis>()(
  Type.Object(
    {
      kind: oneOf('The kind of resource.', [
        'deployment',
        'database',
        'dead-letters',
        'locks',
        'stream',
        'windlass',
      ]),
      name: Type.String({ description: 'Such as `checkout`. For a stream, the application.' }),
      namespace: nullableText('For deployments and databases.'),
      userId: Type.Optional(
        Type.String({ description: 'For deployments and databases: the creator.' }),
      ),
      team: Type.Optional(
        nullableText('For deployments and databases: the team. Null in a shared namespace.'),
      ),
      scope: Type.Optional(oneOf('For locks.', ['REGIONAL', 'GLOBAL'])),
      severity: oneOf(
        'critical: something is failing now. warning: it will get worse without action. none: no problem.',
        ['critical', 'warning', 'none'],
      ),
      state: Type.String({ description: 'For programs, such as `degraded` or `backups-missing`.' }),
      since: nullableTimestamp('When this state began; null: unknown.'),
      title: Type.String({
        description: 'A short headline, such as `New pods crash on startup (exit code 1)`.',
      }),
      summary: Type.String({
        description:
          "The details, including Kubernetes' own reason. Same as `title` if there are none.",
      }),
      causes: Type.Array(Type.String(), {
        description: 'Causes and further notes, one line each.',
      }),
      suspect: Type.Optional(suspectSchema),
      stillWorks: nullableText('What is not affected, such as `3 pods are serving traffic`.'),
      next: Type.Array(Type.Unsafe<NextStep>({ $ref: 'NextStep#' }), {
        description: 'In the recommended order.',
      }),
    },
    { $id: 'Diagnosis', description: 'The state of one resource, its cause, and what to do next.' },
  ),
);

export const diagnosisSchemas = [stepSchema, diagnosisSchema];

const changeSchema = Type.Object({
  kind: oneOf('What was changed.', ['deployment', 'database']),
  name: Type.String(),
  at: timestamp('When the change was accepted.'),
  userId: Type.String({ description: 'Who requested it. `windlass` for an automatic repair.' }),
  summary: Type.String({ description: 'Such as `revision 41: image 1.9.2 -> 1.9.3`.' }),
  state: oneOf(
    'pending: includes the rollout. suspected: it was applied, and is the `suspect` of a problem.',
    ['pending', 'applied', 'suspected', 'failed', 'cancelled'],
  ),
  ...changeSummary,
});

const tileSchema = Type.Object({
  value: Type.Integer({ description: 'The headline, such as 203.' }),
  label: Type.String({ description: 'Follows the value, such as `of 207 healthy`.' }),
  segments: Type.Array(
    Type.Object({
      count: Type.Integer(),
      tone: oneOf('quiet: idle or unknown.', [
        'healthy',
        'progress',
        'warning',
        'critical',
        'quiet',
      ]),
      label: Type.String({ description: 'Such as `1 degraded`.' }),
    }),
    { description: 'The parts of a bar.' },
  ),
  alert: nullableText('What is wrong, such as `1 degraded`.'),
  detail: nullableText('Such as `3 rolling out`.'),
});

const freshness = {
  state: oneOf(
    'outdated: the last known data. unavailable: there is no data. not-connected: this region does not use the job.',
    ['current', 'outdated', 'unavailable', 'not-connected'],
  ),
  readAt: nullableTimestamp('When the data was read; null if there is none.'),
  note: nullableText('For outdated data, such as `as of 40 s ago`.'),
};

const partSchema = Type.Object({
  name: oneOf('A job, or Windlass itself.', [
    'deployments',
    'databases',
    'locks',
    'streams',
    'windlass',
  ]),
  summary: Type.String({ description: 'Such as `1,204 in total, 1 degraded, 3 rolling out`.' }),
  counts: Type.Unsafe<Readonly<Record<string, number>>>({
    type: 'object',
    additionalProperties: { type: 'number' },
    description: 'The numbers of the summary.',
  }),
  tile: Type.Unsafe<Static<typeof tileSchema> | null>({
    ...tileSchema,
    type: ['object', 'null'],
    description: 'The summary, for a dashboard. Null without data, and for Windlass itself.',
  }),
  problemCount: Type.Integer(),
  severity: oneOf('Of its worst problem.', ['critical', 'warning', 'none']),
  advice: nullableText('How to connect a job that is not connected.'),
  ...freshness,
});

const overviewSchema = schemaFor<Overview>()(
  Type.Object(
    {
      at: timestamp('When the overview was generated. Ages in its texts are relative to this.'),
      summary: Type.String({ description: 'Such as `3 issues need attention`.' }),
      problemCount: Type.Integer({
        description: 'Includes those that are omitted from `problems`.',
      }),
      problems: Type.Array(reference<Diagnosis>('Diagnosis'), {
        description: 'Most severe first; at most 50.',
      }),
      parts: Type.Array(partSchema, {
        description: 'Only viewers and admins get locks and streams.',
      }),
      changes: Type.Object(
        { items: Type.Array(changeSchema), ...freshness },
        { description: 'Of the last hour, newest first; at most 20, and 3 per resource.' },
      ),
    },
    {
      $id: 'Overview',
      description: 'The status of this region, limited to what the caller may see.',
    },
  ),
);

const diagnosisListSchema = Type.Object(
  {
    items: Type.Array(reference<Diagnosis>('Diagnosis'), { description: 'Most severe first.' }),
    note: nullableText('Set if the result may be incomplete because of an outage.'),
  },
  { $id: 'DiagnosisList', description: 'All resources with the same name.' },
);

export const overviewSchemas = [...diagnosisSchemas, overviewSchema, diagnosisListSchema];
