/** The overview and diagnoses as text. The API writes the sentences; this only arranges them. */
import type { Schemas } from '@windlass/api-client';
import { ago, aligned, type Line, toned } from './lines.ts';
import { addContext, type Endpoint, nextSteps } from './next-steps.ts';

type Diagnosis = Schemas['Diagnosis'];

const marks = { critical: '!!', warning: '! ', none: '  ' };

/** What led to it, what still works, and what to do. One command per line, so it can be copied. */
export function explanation(diagnosis: Diagnosis, endpoint: Endpoint): string[] {
  const { causes, stillWorks } = diagnosis;
  const steps = nextSteps(diagnosis, endpoint);
  return [
    ...causes.map((cause) => addContext(cause, endpoint)),
    ...(stillWorks === null ? [] : [stillWorks]),
    ...steps.map((step, index) => `${index === 0 ? 'next:' : '     '} ${step}`),
  ];
}

function headline({ kind, name, summary }: Diagnosis): string {
  const hasKind = kind === 'deployment' || kind === 'database' || kind === 'stream';
  return `${hasKind ? `${kind} ` : ''}${name}: ${summary}`;
}

export function diagnosisLines(diagnosis: Diagnosis, endpoint: Endpoint): Line[] {
  const lines = explanation(diagnosis, endpoint).map((line) => `  ${line}`);
  return [toned(addContext(headline(diagnosis), endpoint), diagnosis.severity), ...lines];
}

export function overviewLines(overview: Schemas['Overview'], endpoint: Endpoint): Line[] {
  const { summary, problems, problemCount, parts, changes } = overview;
  const nowMs = Date.parse(overview.at);
  const hidden = problemCount - problems.length;
  const changed = changes.items.map((each) => [
    `  ${ago(each.at, nowMs)}`,
    each.userId,
    `${each.kind} ${each.name}`,
    each.summary,
  ]);
  return [
    toned(summary, 'heading'),
    ...problems.flatMap((problem) => [
      toned(
        `${marks[problem.severity]} ${addContext(headline(problem), endpoint)}`,
        problem.severity,
      ),
      ...explanation(problem, endpoint).map((line) => `     ${line}`),
    ]),
    ...(hidden > 0 ? [`   and ${hidden} more`] : []),
    '',
    ...aligned(
      parts.map(({ name, summary, note }) => [
        name,
        note === null || note === summary ? summary : `${summary} (${note})`,
      ]),
    ),
    ...(changed.length > 0 || changes.note
      ? ['', toned('Changed in the last hour', 'heading')]
      : []),
    ...aligned(changed),
    ...(changes.note ? [`  ${changes.note}`] : []),
  ];
}
