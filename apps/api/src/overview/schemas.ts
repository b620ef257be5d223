/** The responses of /overview and /why. */

import type { Diagnosis, Overview } from '@windlass/diagnosis';
import { type Static, Type } from 'typebox';
import { changeSummary, diagnosisSchemas, schemaFor } from '../common/http/schemas/diagnosis.ts';
import {
  nullableText,
  nullableTimestamp,
  oneOf,
  reference,
  timestamp,
} from '../common/http/schemas/primitives.ts';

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
