/**
 * What is said about one thing, by /overview and /why. The API writes the sentences, so that the
 * console and the command line say the same. They name ages, such as `14 min`, and no time of day,
 * because the API doesn't know the reader's time zone.
 */
import { type Static, Type } from 'typebox';
import { nullableText, nullableTimestamp, oneOf } from '../http/schemas/primitives.ts';

const stepSchema = Type.Object(
  {
    action: oneOf(
      'What to do with the thing that the diagnosis is about. Skip actions that you do not know.',
      [
        'logs',
        'events',
        'compare',
        'rollback',
        'resume',
        'retry',
        'cancel',
        'backups',
        'backup',
        'dead-letters',
        'replay',
        'drop',
        'locks',
        'streams',
        'runbook',
      ],
    ),
    label: Type.String({ description: 'The step in a few words, such as `roll back to 40`.' }),
    revision: Type.Optional(Type.Integer({ description: 'For `compare` and `rollback`.' })),
    previous: Type.Optional(Type.Boolean({ description: 'For `logs`: of the run that crashed.' })),
    id: Type.Optional(Type.String({ description: 'The operation or dead letter.' })),
    path: Type.Optional(Type.String({ description: 'For `runbook`: its path on this server.' })),
  },
  { $id: 'NextStep', description: 'Something that the reader can do next.' },
);
export type NextStep = Static<typeof stepSchema>;

const diagnosisSchema = Type.Object(
  {
    kind: oneOf('What it is about.', [
      'deployment',
      'database',
      'dead-letters',
      'locks',
      'stream',
      'windlass',
    ]),
    name: Type.String({ description: 'Such as `checkout`. For a stream, the application.' }),
    namespace: nullableText('For deployments and databases.'),
    severity: oneOf(
      'critical: something does not work now. warning: it will get worse if nobody acts. none: no problem.',
      ['critical', 'warning', 'none'],
    ),
    state: Type.String({ description: 'For programs, such as `degraded` or `backups-missing`.' }),
    since: nullableTimestamp('When this state began; null: unknown.'),
    summary: Type.String({
      description: 'Follows the name, such as `degraded for 14 min: container app keeps crashing`.',
    }),
    causes: Type.Array(Type.String(), { description: 'What led to it, one line each.' }),
    stillWorks: nullableText('Such as `3 pods of revision 40 serve`.'),
    next: Type.Array(Type.Unsafe<NextStep>({ $ref: 'NextStep#' }), {
      description: 'In the order in which to try them.',
    }),
  },
  { $id: 'Diagnosis', description: 'The state of one thing, its cause, and what to do next.' },
);
export type Diagnosis = Static<typeof diagnosisSchema>;

export const diagnosisSchemas = [stepSchema, diagnosisSchema];

/** What one job adds to the overview. */
export type PartReport = {
  /** One line, such as `30 shards on 3 workers, 1 behind`. */
  readonly summary: string;
  /** The numbers of that line, for programs. */
  readonly counts: Readonly<Record<string, number>>;
  readonly problems: readonly Diagnosis[];
  /** When the data was read, in milliseconds since 1970. Earlier than now if it was kept. */
  readonly readAtMs: number;
};

/** @param page a file of docs/runbooks, without `.md` */
export function runbook(page: string): NextStep {
  return { action: 'runbook', label: 'runbook', path: `/runbooks/${page}` };
}
