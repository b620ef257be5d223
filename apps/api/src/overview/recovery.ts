/** What the overview says after the database of Windlass was restored or lost. */
import { formatAge, formatCount } from '@windlass/base';
import type { CatchUp, MarkedObject, RecoveryStore } from '@windlass/postgres';
import { type Diagnosis, type Finding, runbook, toDiagnosis } from './diagnosis.ts';

export type RecoverySource = Pick<RecoveryStore, 'listUnknown' | 'listCatchUps'> & {
  readonly installation: () => Promise<string>;
};

/** Nothing is left to repair, so the warning ends by itself. The audit trail keeps the details. */
const catchUpShownMs = 3_600_000;
const namesShownMax = 10;

/** Only for callers who may see everything. */
export async function readRecoveryProblems(
  source: RecoverySource,
  nowMs: number,
): Promise<readonly Diagnosis[]> {
  const [unknown, catchUps] = await Promise.all([
    source.listUnknown(),
    source.listCatchUps(catchUpShownMs),
  ]);
  const own = unknown.length === 0 ? null : await source.installation();
  const groups = Map.groupBy(unknown, ({ installation }) => installation);
  return [
    ...catchUpProblems(catchUps, nowMs),
    ...[...groups].map(([installation, objects]) => unknownProblem(installation, objects, own)),
  ];
}

function catchUpProblems(catchUps: readonly CatchUp[], nowMs: number): readonly Diagnosis[] {
  const [newest] = catchUps;
  if (newest === undefined) return [];
  const names = new Set(catchUps.map(({ kind, name }) => `${kind} ${name}`));
  const problem = toProblem('records', 'Windlass has kept what runs, and updated its records', {
    state: 'restored',
    since: newest.at,
    summary: `older than the cluster ${formatAge(nowMs - newest.at.getTime())} ago: PostgreSQL was restored, or lost changes in a failover`,
    causes: [`newer in the cluster: ${listNames([...names].toSorted())}`],
  });
  return [problem];
}

function unknownProblem(
  installation: string | null,
  objects: readonly MarkedObject[],
  own: string | null,
): Diagnosis {
  const names = listNames(objects.map(({ namespace, name }) => `${namespace}/${name}`));
  const stillWorks = "they keep running, and this installation doesn't change them";
  const finding = { state: 'no-record', since: null };
  if (installation === null) {
    return toProblem('unknown databases', stillWorks, {
      ...finding,
      summary: `${formatCount(objects.length, 'database has', 'databases have')} the labels of Windlass, but no record`,
      causes: [names],
    });
  }
  const count = formatCount(objects.length, 'Deployment has', 'Deployments have');
  // Not a next step, so that nobody pastes it without reading the condition.
  const command = `an admin can run \`windlass takeover ${installation}\``;
  const advice =
    installation === own
      ? [`they are newer than the backup that was restored. To manage them again, ${command}`]
      : [
          `they belong to another installation. Only if that one is lost, ${command}`,
          'if it still runs, add its ID to the setting OTHER_INSTALLATIONS',
        ];
  return toProblem('unknown deployments', stillWorks, {
    ...finding,
    summary: `${count} the labels of Windlass, but no record`,
    causes: [names, ...advice],
  });
}

function toProblem(
  name: string,
  stillWorks: string,
  finding: Omit<Finding, 'severity'>,
): Diagnosis {
  return toDiagnosis(
    { kind: 'windlass', name, namespace: null, stillWorks },
    { ...finding, severity: 'warning', next: [runbook('backup-and-restore')] },
  );
}

function listNames(names: readonly string[]): string {
  const more = names.length - namesShownMax;
  return `${names.slice(0, namesShownMax).join(', ')}${more > 0 ? `, and ${more} more` : ''}`;
}
