/** What the overview reports after the PostgreSQL database of Windlass was restored or lost. */
import { formatCount } from '@windlass/base';
import { type Diagnosis, type Finding, formatSince, runbook, toDiagnosis } from './diagnosis.ts';
import { type NextStep } from './next-step.ts';

/** Nothing is left to repair, so the warning expires. The audit trail keeps the details. */
export const restoreShownMs = 3_600_000;
const namesShownMax = 10;

/** @param catchUps the records that were updated from the cluster, newest first */
export function diagnoseRestore(
  catchUps: readonly { readonly kind: string; readonly name: string; readonly at: Date }[],
  nowMs: number,
): readonly Diagnosis[] {
  const [newest] = catchUps;
  if (newest === undefined) return [];
  const names = new Set(catchUps.map(({ kind, name }) => `${kind} ${name}`));
  const problem = toProblem('records', 'Workloads do not need these records to keep running', {
    state: 'restored',
    since: newest.at,
    title: 'PostgreSQL was restored, or lost changes in a failover',
    summary: `The stored state was out of date, so Windlass updated it from the cluster ${formatSince(newest.at, nowMs)} ago`,
    causes: [`Updated: ${listNames([...names].toSorted())}`],
  });
  return [problem];
}

/** An object with the labels of Windlass, but without a record. Databases have no installation. */
type UnknownObject = {
  readonly installation: string | null;
  readonly namespace: string;
  readonly name: string;
  /** Its name in Windlass. */
  readonly identifier: string;
  /** Set for the temporary copy of a restore test. */
  readonly testOf?: string | null;
};

/** One problem for each installation that the objects belong to. */
export function diagnoseUnknownObjects(
  objects: readonly UnknownObject[],
  ownInstallation: string | null,
): readonly Diagnosis[] {
  return [...Map.groupBy(objects, (each) => each.installation)].map(([installation, group]) => {
    const noun = installation === null ? 'database' : 'Deployment';
    const stillWorks = 'They keep running, and this installation does not change them';
    return toProblem(`unknown ${noun.toLowerCase()}s`, stillWorks, {
      state: 'no-record',
      since: null,
      title: `${formatCount(group.length, `${noun} has`, `${noun}s have`)} Windlass labels, but no record`,
      summary: `Found in the cluster: ${listNames(group.map((each) => `${each.namespace}/${each.name}`))}`,
      ...(installation === null
        ? adviseAdoption(group)
        : adviseTakeover(installation, ownInstallation)),
    });
  });
}

type Advice = Required<Pick<Finding, 'causes' | 'next'>>;

function adviseAdoption(databases: readonly UnknownObject[]): Advice {
  const shown = databases.slice(0, namesShownMax);
  const causes = shown.map(({ namespace, name, testOf }) =>
    testOf
      ? `${namespace}/${name} is the temporary copy of a restore test. An admin can delete it, as the runbook shows`
      : `Unless another installation manages ${namespace}/${name}, an admin can adopt it`,
  );
  return { causes, next: shown.filter(({ testOf }) => !testOf).map(toAdoptionStep) };
}

function toAdoptionStep({ namespace, name, identifier }: UnknownObject): NextStep {
  return {
    action: 'adopt',
    label: `Adopt ${namespace}/${name}`,
    condition: 'unless another installation manages it',
    target: { kind: 'database', name: identifier, namespace },
    object: { name },
  };
}

function adviseTakeover(installation: string, ownInstallation: string | null): Advice {
  const takeover = { action: 'takeover', label: 'Take them over', id: installation } as const;
  if (installation === ownInstallation) {
    const cause = 'They are newer than the restored backup. An admin can take them over';
    return { causes: [cause], next: [takeover] };
  }
  return {
    causes: [
      `They belong to the installation ${installation}. If it is permanently lost, an admin can take them over`,
      'If it is still running, add its ID to the setting OTHER_INSTALLATIONS',
    ],
    next: [{ ...takeover, condition: 'only if that installation is permanently lost' }],
  };
}

function toProblem(name: string, stillWorks: string, finding: Omit<Finding, 'severity'>) {
  const next = [...(finding.next ?? []), runbook('backup-and-restore')];
  return toDiagnosis(
    { kind: 'windlass', name, stillWorks },
    { ...finding, severity: 'warning', next },
  );
}

function listNames(names: readonly string[]): string {
  const more = names.length - namesShownMax;
  return `${names.slice(0, namesShownMax).join(', ')}${more > 0 ? `, and ${more} more` : ''}`;
}
