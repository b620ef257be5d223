/**
 * What is said about one thing, by /overview and /why. The API writes the sentences, so that the
 * console and the command line say the same. They name ages, such as `14 min`, and no time of day,
 * because the API doesn't know the reader's time zone.
 */
import { formatAge, formatNumber } from '@windlass/base';
import type { Scope } from '@windlass/postgres';
import { type Static, Type } from 'typebox';
import { nullableText, nullableTimestamp, oneOf, timestamp } from '../http/schemas/primitives.ts';

const stepSchema = Type.Object(
  {
    action: oneOf(
      'What to do with the thing that the diagnosis is about. Skip actions that you do not know.',
      [
        'logs',
        'events',
        'compare',
        'rollback',
        'restart',
        'resume',
        'recreate',
        'retry',
        'backups',
        'backup',
        'dead-letters',
        'replay',
        'drop',
        'delete',
        'lock',
        'locks',
        'streams',
        'runbook',
      ],
    ),
    label: Type.String({ description: 'The step in a few words, such as `roll back to 40`.' }),
    revision: Type.Optional(
      Type.Integer({
        description: 'For `compare` and `rollback`. A rollback without it only restores the pods.',
      }),
    ),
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
    userId: Type.Optional(Type.String({ description: 'For those too: the creator.' })),
    team: Type.Optional(nullableText('For those too: the team; null in a shared namespace.')),
    scope: Type.Optional(oneOf('For locks.', ['REGIONAL', 'GLOBAL'])),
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
  /** Further problems that are only counted. */
  readonly problemsOmitted?: number;
  /** When the data was read, in milliseconds since 1970. Earlier than now if it was kept. */
  readonly readAtMs: number;
};

export const changeSchema = Type.Object({
  kind: oneOf('What was changed.', ['deployment', 'database']),
  name: Type.String(),
  at: timestamp('When the change was accepted.'),
  userId: Type.String({ description: 'Who asked for it. `windlass`: a repair.' }),
  summary: Type.String({ description: 'Such as `revision 41: image 1.9.2 -> 1.9.3`.' }),
});
export type Change = Static<typeof changeSchema>;

/** What deployments and databases provide. Each returns only what is in the scope. */
export type JobReports = {
  readonly report: (scope: Scope) => Promise<PartReport>;
  /** Empty if there is nothing with this name. */
  readonly diagnose: (scope: Scope, name: string) => Promise<readonly Diagnosis[]>;
  /** Newest first. */
  readonly changes: (scope: Scope, ageMs: number, limit: number) => Promise<readonly Change[]>;
};

/** Such as `1 degraded, 3 rolling`. Null if all counts are 0. */
export function formatCounts(counts: readonly (readonly [string, number])[]): string | null {
  const found = counts.filter(([, count]) => count > 0);
  return found.map(([words, count]) => `${formatNumber(count)} ${words}`).join(', ') || null;
}

/** @param page a file of docs/runbooks, without `.md` */
export function runbook(page: string): NextStep {
  return { action: 'runbook', label: 'runbook', path: `/runbooks/${page}` };
}

/** One thing that is wrong. A deployment or database can have several at once. */
export type Finding = Pick<Diagnosis, 'severity' | 'state' | 'summary'> & {
  readonly since: Date | null;
  readonly causes?: readonly string[];
  readonly next?: readonly NextStep[];
};

/** The first finding is the summary, and the others become causes. */
export function toDiagnosis(
  subject: Pick<Diagnosis, 'kind' | 'name' | 'namespace' | 'userId' | 'stillWorks'>,
  first: Finding,
  others: readonly Finding[] = [],
): Diagnosis {
  const steps = [first, ...others].flatMap(({ next = [] }) => next);
  // Only the runbook for the summary, and after all steps that can be taken at once.
  const [page] = steps.filter(({ action }) => action === 'runbook');
  const actions = new Map(
    steps.filter(({ action }) => action !== 'runbook').map((step) => [step.label, step]),
  );
  return {
    ...subject,
    severity: first.severity,
    state: first.state,
    since: first.since?.toISOString() ?? null,
    summary: first.summary,
    causes: [...(first.causes ?? []), ...others.map(({ summary }) => `also: ${summary}`)],
    next: [...actions.values(), ...(page === undefined ? [] : [page])],
  };
}

/**
 * How long a change may wait, and how long a failure stays a problem: over a weekend. A deleted
 * namespace is usually intended, and its team can no longer clear the problem, so that one ends soon.
 */
export const problemThresholds = {
  waitingMs: 120_000,
  failureMs: 3 * 86_400_000,
  namespaceDeletedMs: 3_600_000,
} as const;

export const namespaceDeletedState = 'namespace-deleted';

/** For a deployment or database that is missing since this time, because its namespace was deleted. */
export function namespaceDeletedFinding(namespace: string, since: Date, nowMs: number): Finding {
  const ageMs = nowMs - since.getTime();
  return {
    severity: ageMs < problemThresholds.namespaceDeletedMs ? 'warning' : 'none',
    state: namespaceDeletedState,
    since,
    summary: `missing for ${formatAge(ageMs)}: its namespace ${namespace} was deleted`,
    next: [{ action: 'delete', label: 'delete the record, to free its name' }],
  };
}

/** The steps that change nothing. Viewers can take them for everything that they see. */
const readingActions: readonly NextStep['action'][] = [
  'logs',
  'events',
  'compare',
  'backups',
  'runbook',
];

/** A cause that gives a command has it in backticks, and says nothing else. */
export function withoutChanges(diagnosis: Diagnosis): Diagnosis {
  return {
    ...diagnosis,
    causes: diagnosis.causes.filter((cause) => !cause.includes('`windlass ')),
    next: diagnosis.next.filter(({ action }) => readingActions.includes(action)),
  };
}

/** The overview explains this many problems, and counts the others. */
export const problemsShownMax = 50;
