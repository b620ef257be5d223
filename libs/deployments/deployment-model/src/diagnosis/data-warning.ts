/** A rollback restores pods, but not data. This finds the releases that are newer than the pods. */
import { formatCount, formatNames } from '@windlass/base';
import {
  addCause,
  type Diagnosis,
  formatSince,
  type NextStep,
  toRestoredName,
} from '@windlass/diagnosis';
import { shortName } from '@windlass/team-model';
import type { ReleaseCommandRecord } from '../release/index.ts';
import type { DeploymentDetails, RestoreOptions, Revision } from './types.ts';

type Version = Pick<Revision, 'revision'> & { readonly spec: { readonly image: string } };
type Entry = Version & Pick<Revision, 'status' | 'release' | 'restoredRevision' | 'createdAt'>;
type Origin = Pick<Revision, 'revision' | 'release'>;

/** Newest first. It includes other deployments with the same databases. */
export type ReleaseCommandHistory = readonly (Entry & { readonly identifier: string })[];

/** More would hide the rest of a diagnosis. Older ones are only listed by number. */
const releasesDescribedMax = 3;

/** With these reasons, the command has never started. */
const notStarted = /Image|^(?:CreateContainerConfigError|FailedCreate|FailedMount|Unschedulable)$/;

/** A release that may have changed data since the target of a rollback. */
type LaterRelease = Omit<ReleaseCommandRecord, 'message'> & {
  readonly identifier: string;
  readonly revision: number;
  readonly message: string;
};

type DataWarning = {
  readonly message: string;
  readonly releases: LaterRelease[];
};

/** The warning for a rollback to `target`. Null if no release since then may have changed data. */
export function findDataWarning(
  history: ReleaseCommandHistory,
  target: Version & { readonly identifier: string },
  nowMs: number,
): DataWarning | null {
  const own = history.filter(({ identifier }) => identifier === target.identifier);
  const origin = findOrigin(own, target);
  const since = own.find(({ revision }) => revision <= origin.revision)?.createdAt ?? 0;
  // The pods are as old as the other deployment's release of that time, or of the same image.
  const isKnown = ({ release, createdAt, spec }: Entry) =>
    release?.status === 'succeeded' && (createdAt <= since || spec.image === target.spec.image);
  const groups = [...Map.groupBy(history, ({ identifier }) => identifier)];
  const releases = groups.flatMap(([identifier, entries]) => {
    const isOwn = identifier === target.identifier;
    const from = isOwn ? origin : (entries.find(isKnown) ?? { revision: 0, release: null });
    const found = listLaterReleaseCommands(
      entries,
      from,
      nowMs,
      isOwn ? '' : ` of ${shortName(identifier)}`,
    );
    return found.map((each) => ({ identifier, ...each }));
  });
  if (releases.length === 0) return null;
  const count = formatCount(releases.length, 'release');
  const message = `This rollback goes back past ${count}. It restores the pods, but not the data: ${advise(target)}.`;
  return { message, releases };
}

/** Adds the releases that a suggested rollback would go back past, or else those newer than the pods. */
export function addDataWarning(
  found: Diagnosis,
  { revisions, restoreOptions = new Map() }: DeploymentDetails,
  nowMs: number,
): Diagnosis {
  const rollback = found.next.find(({ action }) => action === 'rollback');
  const applied = revisions.filter(({ status }) => status === 'SUCCESS');
  const pods = applied.find(({ revision, healthy }) =>
    rollback?.revision === undefined ? healthy || !rollback : revision === rollback.revision,
  );
  const target = pods ?? { revision: 0, spec: { image: 'the earlier image' } };
  const finished = revisions.filter(({ status }) => status !== 'OPEN');
  const releases = listLaterReleaseCommands(finished, findOrigin(finished, target), nowMs);
  if (releases.length === 0) return found;
  const causes = releases.slice(0, releasesDescribedMax).map(({ message }) => message);
  const older = releases.slice(releasesDescribedMax).map(({ revision }) => String(revision));
  if (older.length > 0)
    causes.push(`Earlier revisions that may have changed data: ${formatNames(older)}`);
  if (rollback) causes.push(`A rollback restores the pods, but not the data: ${advise(target)}`);
  else if (pods) causes.push(`Windlass has not undone this: ${advise(target)}`);
  const restores = listRestores(releases, restoreOptions, nowMs);
  causes.push(...restores.map(({ message }) => message));
  // The runbook stays last.
  const steps = [...found.next, ...restores.flatMap(({ next }) => next)].toSorted(
    (left, right) => Number(left.action === 'runbook') - Number(right.action === 'runbook'),
  );
  return causes.reduce<Diagnosis>(addCause, { ...found, next: steps });
}

type RestoreAdvice = {
  readonly database: string;
  /** When the release started. */
  readonly time: string;
  /** From when a restore to `time` is accepted. Null if only a backup can be restored. */
  readonly acceptedAt: string | null;
  readonly message: string;
  /** Empty without a backup. */
  readonly next: NextStep[];
};

/** How to get each database as it was before the first of these releases that has used it. */
export function listRestores(
  releases: readonly Pick<ReleaseCommandRecord, 'databases' | 'startedAt'>[],
  options: RestoreOptions,
  nowMs: number,
): RestoreAdvice[] {
  const uses = releases
    .flatMap(({ databases, startedAt }) =>
      databases.flatMap((name) => {
        const option = options.get(name);
        return option === undefined ? [] : { ...option, time: new Date(startedAt).toISOString() };
      }),
    )
    .toSorted((left, right) => left.time.localeCompare(right.time));
  // A variable can use either form of a name.
  const firstUses = uses.filter((use) => uses.find(({ name }) => name === use.name) === use);
  return firstUses.map(({ name: database, namespace, backupsSince, archive, time }) => {
    const name = shortName(database);
    if (backupsSince === null || backupsSince > new Date(time)) {
      const message = `No backup of ${name} from before ${time} is known, so you would have to undo the changes yourself`;
      return { database, time, acceptedAt: null, message, next: [] };
    }
    const start = `To get ${name} as it was before`;
    const target = { kind: 'database', name: database, namespace } as const;
    if (archive === null || archive.since > new Date(time)) {
      const message = `${start}, you need a backup from before ${time}`;
      const step = { action: 'backups', label: `View the backups of ${name}`, target } as const;
      return { database, time, acceptedAt: null, message, next: [step] };
    }
    const accepted = new Date(Math.ceil((Date.parse(time) + archive.delayMs) / 1_000) * 1_000);
    const acceptedAt = accepted.toISOString().replace('.000', '');
    const copy = toRestoredName(database);
    const wait =
      accepted.getTime() > nowMs
        ? `will be accepted from ${acceptedAt}, in ${formatSince(new Date(nowMs), accepted.getTime())}`
        : `is accepted from ${acceptedAt}, so you can start it now`;
    const message = `${start}, restore a copy as of ${time}. The restore ${wait}`;
    const label = `Restore a copy of ${name}`;
    const condition = `from ${acceptedAt} on, if you need the earlier data`;
    const step = { action: 'restore', label, target, copy, time, condition } as const;
    return { database, time, acceptedAt, message, next: [step] };
  });
}

function advise({ spec }: Version): string {
  return `check that ${spec.image} works with the current schema`;
}

/** Newest first. Omits those that have never started, or report an unchanged schema version. */
function listLaterReleaseCommands(
  history: readonly Entry[],
  origin: Origin,
  nowMs: number,
  of = '',
) {
  const later = history.filter(({ revision }) => revision > origin.revision);
  // A replay has a copy of the record, with the final result.
  const runs = later.flatMap(({ revision, status, release }) =>
    release !== null &&
    later.find((each) => each.release?.job === release.job)?.revision === revision
      ? { revision, release, isOpen: status === 'OPEN' }
      : [],
  );
  return runs.flatMap(({ revision, release, isOpen }, index) => {
    const { uid, exitCode, reason, databases, schemaVersion } = release;
    if ((uid === null && !isOpen) || (exitCode === null && notStarted.test(reason ?? '')))
      return [];
    const before =
      runs.slice(index + 1).find((each) => each.release.status === 'succeeded')?.release ??
      origin.release;
    const previous = before?.databases.join() === databases.join() ? before.schemaVersion : null;
    if (release.status === 'succeeded' && previous !== null && previous === schemaVersion)
      return [];
    const result = describeResult(release, previous, isOpen, nowMs);
    const message = `Revision ${revision}${of} may have changed ${formatDatabases(databases)}: its release ${result}`;
    return { revision, ...release, message };
  });
}

/** Pods that a rollback has restored are as old as that rollback's target. */
function findOrigin(history: readonly Entry[], { revision, spec }: Version): Origin {
  const last = history.find(
    (each) =>
      each.revision <= revision &&
      each.status !== 'FAILURE' &&
      (each.restoredRevision !== null || each.release?.status === 'succeeded'),
  );
  if (last === undefined || last.spec.image !== spec.image) return { revision, release: null };
  if (last.restoredRevision === null) return { revision, release: last.release };
  return findOrigin(history, { revision: last.restoredRevision, spec });
}

/** A release can also reach databases that Windlass doesn't manage. */
function formatDatabases(databases: readonly string[]): string {
  if (databases.length === 0) return 'data';
  return `the database${databases.length > 1 ? 's' : ''} ${formatNames(databases.map(shortName))}`;
}

function describeResult(
  { status, startedAt, message, schemaVersion }: ReleaseCommandRecord,
  previous: string | null,
  isOpen: boolean,
  nowMs: number,
): string {
  const age = `${formatSince(new Date(startedAt), nowMs)} ago`;
  if (status === 'running')
    return `started ${age} and ${isOpen ? 'is still running' : 'has no known result'}`;
  if (status === 'failed') return `started ${age} and ${message?.replace(/\.$/, '') ?? 'failed'}`;
  if (schemaVersion === null) return `ran ${age}`;
  return `ran ${age} (schema version ${previous === null ? '' : `${previous} -> `}${schemaVersion})`;
}
