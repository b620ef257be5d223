/** The overview and diagnoses as text. The API provides the wording, and this file the layout. */
import type { Schemas } from '@windlass/api-client';
import { formatIdentifier, formatNumber, shortenUserName } from '@windlass/base';
import { ago, aligned, type Line, toned } from './lines.ts';
import { addContext, type Endpoint, nextSteps } from './next-steps.ts';

type Diagnosis = Schemas['Diagnosis'];

const marks = { critical: '!!', warning: '! ', none: '  ' };

/** The causes, the impact and the next steps. One command per line, so it can be copied. */
export function explanation(diagnosis: Diagnosis, region: Endpoint): string[] {
  const endpoint = { ...region, namespace: diagnosis.namespace };
  const { causes, stillWorks } = diagnosis;
  const steps = nextSteps(diagnosis, endpoint);
  return [
    ...causes.map((cause) => addContext(cause, endpoint)),
    ...(stillWorks === null ? [] : [stillWorks]),
    ...steps.map((step, index) => `${index === 0 ? 'next:' : '     '} ${step}`),
  ];
}

function formatSubject(kind: string, name: string): string {
  return `${kind} ${kind === 'deployment' || kind === 'database' ? formatIdentifier(name) : name}`;
}

/** @param prefix precedes the headline */
export function diagnosisLines(diagnosis: Diagnosis, region: Endpoint, prefix = ''): Line[] {
  const endpoint = { ...region, namespace: diagnosis.namespace };
  const { kind, name, title, summary, severity } = diagnosis;
  const subject = ['deployment', 'database', 'stream'].includes(kind)
    ? formatSubject(kind, name)
    : name;
  const details = summary === title ? [] : [addContext(summary, endpoint)];
  const indent = ' '.repeat(prefix.length + 2);
  return [
    toned(`${prefix}${subject}: ${addContext(title, endpoint)}`, severity),
    ...[...details, ...explanation(diagnosis, endpoint)].map((line) => indent + line),
  ];
}

export function overviewLines(overview: Schemas['Overview'], endpoint: Endpoint): Line[] {
  const { problems, problemCount, parts, changes } = overview;
  const nowMs = Date.parse(overview.at);
  const hidden = problemCount - problems.length;
  const changed = changes.items.map((each) => [
    `  ${ago(each.at, nowMs)}`,
    shortenUserName(each.userId),
    formatSubject(each.kind, each.name),
    each.summary,
  ]);
  return [
    toned(overview.summary, 'heading'),
    ...problems.flatMap((problem) => [
      '',
      ...diagnosisLines(problem, endpoint, `${marks[problem.severity]} `),
    ]),
    ...(hidden > 0 ? ['', `   ... and ${formatNumber(hidden)} more`] : []),
    '',
    ...aligned(
      parts.map(({ name, summary, note }) => [name, note ? `${summary} (${note})` : summary]),
    ),
    ...(changed.length > 0 || changes.note
      ? ['', toned('Changes in the last hour', 'heading')]
      : []),
    ...aligned(changed),
    ...(changes.note ? [`  (${changes.note})`] : []),
  ];
}
