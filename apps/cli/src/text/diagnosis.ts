/** The overview and diagnoses as text. The API provides the wording, and this file the layout. */
import type { Schemas } from '@windlass/api-client';
import { formatNames, formatNumber } from '@windlass/base';
import { formatGroupSize, groupProblems, type ProblemGroup } from '@windlass/diagnosis';
import { formatIdentifier, shortenUserName } from '@windlass/team-model';
import { ago, aligned, type Line, toned } from './lines.ts';
import { commandLine, type Endpoint, formatSteps } from './next-steps.ts';
import { adviseOnRisk } from './risk.ts';

type Diagnosis = Schemas['Diagnosis'];

/** More wouldn't fit a line. `status -o name` has them all. */
const sharedNamesMax = 5;

const marks = { critical: '!!', warning: '! ', none: '  ' };

/** The causes, the impact and the next steps. One command per line, so it can be copied. */
export function explanation(diagnosis: Diagnosis, endpoint: Endpoint): string[] {
  const { causes, stillWorks, next } = diagnosis;
  return [
    ...causes,
    ...(stillWorks === null ? [] : [stillWorks]),
    ...formatSteps(next, endpoint, diagnosis),
  ];
}

function formatSubject(kind: string, name: string): string {
  return `${kind} ${kind === 'deployment' || kind === 'database' ? formatIdentifier(name) : name}`;
}

/** @param prefix precedes the headline */
export function diagnosisLines(diagnosis: Diagnosis, endpoint: Endpoint, prefix = ''): Line[] {
  const { kind, name, title, summary, severity } = diagnosis;
  const subject = ['deployment', 'database', 'stream'].includes(kind)
    ? formatSubject(kind, name)
    : name;
  const details = [...(summary === title ? [] : [summary]), ...adviseOnRisk(diagnosis.errorCode)];
  const indent = ' '.repeat(prefix.length + 2);
  return [
    toned(`${prefix}${subject}: ${title}`, severity),
    ...[...details, ...explanation(diagnosis, endpoint)].map((line) => indent + line),
  ];
}

/** A problem, with its dependants indented below it. Or one line for an issue of several resources. */
function groupLines(
  group: ProblemGroup<Diagnosis>,
  endpoint: Endpoint,
  isComplete: boolean,
): Line[] {
  const { problem, dependants, repeats } = group;
  const { kind, name, namespace, severity, sharedIssue } = problem;
  if (repeats.length > 0) {
    const names = [problem, ...repeats].map((each) => formatIdentifier(each.name));
    const subject = `${formatGroupSize(group, isComplete)} (${formatNames(names, sharedNamesMax)})`;
    return [
      toned(`${marks[severity]} ${subject}: ${sharedIssue}`, severity),
      `     next: ${commandLine({ ...endpoint, namespace }, 'why', { kind, name })}`,
    ];
  }
  return [
    ...diagnosisLines(problem, endpoint, `${marks[severity]} `),
    ...dependants.flatMap((each) => {
      // The database's own steps are just above.
      const next = each.next.filter(({ action }) => action !== 'why');
      return diagnosisLines({ ...each, next }, endpoint, `     ${marks[each.severity]} `);
    }),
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
    ...groupProblems(problems).flatMap((group) => [
      '',
      ...groupLines(group, endpoint, hidden === 0),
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
