/** The responses of /overview and /why. */
import { type Static, Type } from 'typebox';
import {
  nullableText,
  nullableTimestamp,
  oneOf,
  reference,
  timestamp,
} from '../http/schemas/primitives.ts';
import { changeSchema, type Diagnosis, diagnosisSchemas } from './diagnosis.ts';

const freshness = {
  state: oneOf(
    'outdated: this is the last that is known. unavailable: nothing is known. not-connected: this region does not use the job.',
    ['current', 'outdated', 'unavailable', 'not-connected'],
  ),
  readAt: nullableTimestamp('When the data was read; null if there is none.'),
  note: nullableText('For outdated data, such as `40 s old`.'),
};

const partSchema = Type.Object({
  name: oneOf('A job, or Windlass itself.', [
    'deployments',
    'databases',
    'locks',
    'streams',
    'windlass',
  ]),
  summary: Type.String({ description: 'Such as `1,204 in total, 1 degraded, 3 rolling`.' }),
  counts: Type.Unsafe<Readonly<Record<string, number>>>({
    type: 'object',
    additionalProperties: { type: 'number' },
    description: 'The numbers of the summary.',
  }),
  ...freshness,
});
export type Part = Static<typeof partSchema>;
export type Freshness = Pick<Part, keyof typeof freshness>;

const overviewSchema = Type.Object(
  {
    at: timestamp('When this was written. Ages in the sentences count from here.'),
    summary: Type.String({ description: 'Such as `3 things need somebody`.' }),
    problemCount: Type.Integer({ description: 'Also those that are left out of `problems`.' }),
    problems: Type.Array(reference<Diagnosis>('Diagnosis'), {
      description: 'Worst first; at most 50.',
    }),
    parts: Type.Array(partSchema, {
      description: 'Only viewers and admins get locks and streams.',
    }),
    changes: Type.Object(
      { items: Type.Array(changeSchema), ...freshness },
      { description: 'Of the last hour, newest first; at most 20, and 3 of each thing.' },
    ),
  },
  {
    $id: 'Overview',
    description: 'What is wrong in this region, as far as the caller may see it.',
  },
);
export type Overview = Static<typeof overviewSchema>;

const diagnosisListSchema = Type.Object(
  {
    items: Type.Array(reference<Diagnosis>('Diagnosis'), { description: 'Worst first.' }),
    note: nullableText('Says so if a part could not be asked.'),
  },
  { $id: 'DiagnosisList', description: 'All things with one name.' },
);

export const overviewSchemas = [...diagnosisSchemas, overviewSchema, diagnosisListSchema];
