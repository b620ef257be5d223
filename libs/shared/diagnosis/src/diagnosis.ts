/**
 * What /overview and /why report about one resource. The texts have ages, such as `14 min`, and no
 * time of day, because the API doesn't know the reader's time zone.
 */

import { formatAge, formatNumber } from '@windlass/base';
import {
  acceptRiskRole,
  databaseOperationRoles,
  includesRole,
  routeRoles,
  shortName,
  type TeamRole,
} from '@windlass/team-model';
import { type NextStep, type StepAction } from './next-step.ts';
import type { DiagnosisState } from './states.ts';
import type { Tile } from './tile.ts';

const readActions: readonly StepAction[] = [
  'why',
  'logs',
  'run-logs',
  'events',
  'compare',
  'backups',
  'runbook',
];

/** These fix a problem, and lose nothing. */
const remedies = ['rollback', 'restart', 'resume', 'recreate', 'retry', 'backup', 'replay'];

/** The steps that change something. */
const stepRoles: Partial<Record<StepAction, TeamRole>> = {
  rollback: routeRoles.rollbackDeployment,
  restart: routeRoles.restartDeployment,
  resume: routeRoles.resumeDeployment,
  'run-job': routeRoles.startRun,
  drop: routeRoles.dropDeadLetter,
  delete: routeRoles.deleteDeployment,
  adopt: routeRoles.adoptDeployment,
  unadopt: routeRoles.unadoptDeployment,
  takeover: routeRoles.adoptDeployment,
  cancel: routeRoles.cancelOperation,
  unprotect: routeRoles.changeDatabase,
  verify: routeRoles.verifyDatabase,
  restore: routeRoles.putDatabase,
  'set-secret': routeRoles.patchSecret,
  'set-certificate': routeRoles.patchSecret,
  create: databaseOperationRoles.create,
  recreate: databaseOperationRoles.recreate,
  grow: databaseOperationRoles.grow,
  halt: databaseOperationRoles.halt,
  'turn-on-synchronous': databaseOperationRoles.scale,
  'turn-off-synchronous': databaseOperationRoles.scale,
  'turn-on-read-only-login': databaseOperationRoles['set-access'],
  'rotate-credentials': databaseOperationRoles['rotate-credentials'],
  'rotate-read-only-credentials': databaseOperationRoles['rotate-read-only-credentials'],
  backup: databaseOperationRoles.backup,
  'schedule-backups': databaseOperationRoles['schedule-backups'],
  'decline-backups': databaseOperationRoles['schedule-backups'],
};

/** A change in a few words. Never has the value of a variable, or the contents of a file. */
export type ChangeSummary = {
  readonly action: string | null;
  readonly fields: readonly {
    readonly field: string;
    readonly type: 'added' | 'changed' | 'removed';
    readonly before: string | null;
    readonly after: string | null;
  }[];
  readonly fieldsOmitted: number;
};

export type Suspect = ChangeSummary & {
  readonly label: string;
  readonly revision: number | null;
  readonly userId: string;
  readonly at: string;
  /** Invariant: one of the diagnosis's `causes`. */
  readonly text: string;
};

/** A deployment or database. `name` is the identifier. */
export type Resource = { readonly name: string; readonly namespace: string };

/** A deployment that uses a database. */
export type Dependant = Resource & { readonly isFailing: boolean };

export const externalCauses = ['database', 'secret', 'node'] as const;

/** The API's schema documents the public fields. */
export type Diagnosis = {
  readonly kind: 'deployment' | 'database' | 'dead-letters' | 'locks' | 'stream' | 'windlass';
  readonly name: string;
  readonly namespace: string | null;
  readonly userId?: string;
  readonly team?: string | null;
  readonly scope?: 'REGIONAL' | 'GLOBAL';
  readonly severity: 'critical' | 'warning' | 'none';
  readonly state: string;
  readonly since: string | null;
  readonly title: string;
  readonly summary: string;
  readonly causes: readonly string[];
  readonly suspect?: Suspect;
  readonly dependency?: Resource & { readonly text: string };
  readonly dependants?: { readonly text: string; readonly deployments: readonly Dependant[] };
  /** Set if the pods fail for a cause that a rollback is unlikely to remove. */
  readonly externalCause?: (typeof externalCauses)[number];
  /** The code of the deployment's last revision, if its failure is among the findings. */
  readonly errorCode?: string;
  /** For a warning whose cause can affect many resources. It must tell different causes apart. */
  readonly sharedIssue?: string;
  readonly stillWorks: string | null;
  readonly next: readonly NextStep[];
  /** Instructions for the resource's team or creator: see `restrictToAccess`. */
  readonly advice?: string;
  /** Not public. Replaces `advice` in a shared namespace, where some commands don't work. */
  readonly adviceWithoutTeam?: string;
  /** Not public. Ranks a stream as an outage. */
  readonly isLosingData?: boolean;
};

/** One observation about a resource. A resource can have several. */
export type Finding = Pick<
  Diagnosis,
  'severity' | 'title' | 'advice' | 'adviceWithoutTeam' | 'isLosingData' | 'sharedIssue'
> &
  Partial<
    Pick<Diagnosis, 'summary' | 'causes' | 'suspect' | 'next' | 'externalCause' | 'errorCode'>
  > & {
    readonly state: DiagnosisState;
    readonly since: Date | null;
  };

type Subject = Pick<Diagnosis, 'kind' | 'name'> &
  Partial<Pick<Diagnosis, 'namespace' | 'userId' | 'scope' | 'stillWorks'>>;

/** The main finding provides the title. The others are appended to its causes. */
export function toDiagnosis(
  subject: Subject,
  main: Finding,
  others: readonly Finding[] = [],
): Diagnosis {
  const steps = [main, ...others].flatMap(({ next = [] }) => next);
  const actions = new Map(
    steps.filter(({ action }) => action !== 'runbook').map((step) => [step.label, step]),
  );
  const runbooks = steps.filter(({ action }) => action === 'runbook');
  const remedy = main.next?.find(isRemedy);
  if (remedy) actions.set(remedy.label, { ...remedy, primary: true });
  const { sharedIssue, ...finding } = main;
  // One line for many resources must not hide a finding that only this one has.
  const issues = [sharedIssue, ...others.map((each) => each.sharedIssue)];
  const isShared = !issues.includes(undefined);
  const errorCode = others.find((each) => each.errorCode !== undefined)?.errorCode;
  return {
    namespace: null,
    stillWorks: null,
    ...subject,
    ...(errorCode && { errorCode }),
    ...finding,
    ...(isShared && { sharedIssue: issues.join('. ') }),
    since: main.since?.toISOString() ?? null,
    summary: main.summary ?? main.title,
    causes: [...(main.causes ?? []), ...others.map(describeOther)],
    next: [...actions.values(), ...runbooks.slice(0, 1)],
  };
}

function isRemedy({ action, condition }: NextStep): boolean {
  return remedies.includes(action) && condition === undefined;
}

function describeOther({ title, summary }: Finding): string {
  return summary === undefined ? `Also: ${title}` : `Also: ${title}. ${summary}`;
}

/**
 * A member sees all steps, with `requiredRole` on those that need a colleague with a higher role.
 *
 * @param role null for a global viewer outside the team, who only gets the steps that read
 */
export function restrictToAccess(
  { advice, adviceWithoutTeam = advice, ...diagnosis }: Diagnosis,
  role: TeamRole | null,
): Diagnosis {
  if (role === null) {
    const next = diagnosis.next.filter(({ action }) => readActions.includes(action));
    return { ...diagnosis, next };
  }
  const hasTeam = diagnosis.team !== null;
  // Windlass only manages the secrets of teams.
  const steps = diagnosis.next.filter(({ target }) => hasTeam || target?.kind !== 'secret');
  const marked = { ...diagnosis, next: steps.map((step) => markIfDenied(step, role)) };
  const text = hasTeam ? advice : adviceWithoutTeam;
  return text === undefined ? marked : { ...addCause(marked, text), advice: text };
}

function markIfDenied({ requiredRole, ...step }: NextStep, role: TeamRole): NextStep {
  const usualRole = step.acceptRisk ? acceptRiskRole : stepRoles[step.action];
  const needed = requiredRole ?? usualRole ?? 'reader';
  return includesRole(role, needed) ? step : { ...step, requiredRole: needed };
}

export function addCause<Value extends Pick<Finding, 'causes'>>(
  value: Value,
  cause: string,
): Value {
  return { ...value, causes: [...(value.causes ?? []), cause] };
}

/** @param page a file in docs/runbooks, without `.md` */
export function runbook(page: string): NextStep {
  return { action: 'runbook', label: 'Runbook', path: `/runbooks/${page}` };
}

export const showEvents: NextStep = { action: 'events', label: 'View events' };
export const showLogs: NextStep = { action: 'logs', label: 'View logs' };

/** With `-restored`, a database's name has at most 35 characters. */
const restoredPrefixLengthMax = 26;

/** The name that a suggested restore gives to the copy of a database. */
export function toRestoredName(identifier: string): string {
  return `${shortName(identifier).slice(0, restoredPrefixLengthMax)}-restored`;
}

/** These apply to both deployments and databases. */
export const problemThresholds = {
  /** A change or deletion that is pending for this long is a problem. */
  pendingMs: 120_000,
  /** A failure stays a problem for this long, so that it is still visible after a weekend. */
  failureMs: 3 * 86_400_000,
  /** Short, because the deletion is usually intended, and the team can no longer resolve it. */
  namespaceDeletedMs: 3_600_000,
} as const;

export const namespaceDeletedState = 'namespace-deleted';

export function describeDeletedNamespace(
  namespace: string,
  since: Date,
  nowMs: number,
): Required<Pick<Finding, 'state' | 'since' | 'title' | 'summary' | 'sharedIssue' | 'next'>> {
  return {
    state: namespaceDeletedState,
    since,
    title: 'Namespace was deleted',
    summary: `The namespace ${namespace} was deleted ${formatSince(since, nowMs)} ago`,
    sharedIssue: `The namespace ${namespace} was deleted`,
    next: [{ action: 'delete', label: 'Delete it from Windlass to free its name' }],
  } as const;
}

/** For a resource whose health is out of date. */
export function describeUnknownHealth(lastHealth: string, since: Date, nowMs: number): Finding {
  return {
    severity: 'none',
    state: 'unknown',
    since,
    title: 'Health is unknown',
    summary: `Windlass last read the cluster ${formatSince(since, nowMs)} ago. The last known health is ${lastHealth}.`,
    next: [runbook('watcher-stale')],
  };
}

/** Such as `14 min`. */
export function formatSince(since: Date, nowMs: number): string {
  return formatAge(nowMs - since.getTime());
}

/** Such as `1,204 in total, 1 degraded, 3 paused`. Omits the labels whose count is 0. */
export function formatTotals(
  total: number,
  countsByLabel: readonly (readonly [string, number])[],
  ifAllZero: string,
): string {
  if (total === 0) return 'None';
  const counts = countsByLabel
    .filter(([, count]) => count > 0)
    .map(([label, count]) => `${formatNumber(count)} ${label}`);
  return `${formatNumber(total)} in total, ${counts.join(', ') || ifAllZero}`;
}

/** What one system (such as locks), or the control plane, contributes to the overview. */
export type PartReport = {
  /** One line, such as `30 shards on 3 workers, 1 behind`. */
  readonly summary: string;
  /** The numbers of that line, for programs. */
  readonly counts: Readonly<Record<string, number>>;
  /** The control plane has none. */
  readonly tile?: Tile;
  readonly problems: readonly Diagnosis[];
  /** Further problems that are only counted. */
  readonly problemsOmitted?: number;
  /** When the data was read, in milliseconds since 1970. In the past if it was cached. */
  readonly readAtMs: number;
};

/** The fields of a `PartReport` that are computed from the numbers of resources. */
export type PartSummary = Required<Pick<PartReport, 'summary' | 'counts' | 'tile'>>;

/** Why a server or a part of the overview couldn't be read. */
export type ReadFailure = {
  readonly reason: string;
  /** False if it may only be slow. */
  readonly isCertain: boolean;
  /** The first failure since its last response. */
  readonly sinceMs: number;
};

export function capitalize(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}
