/** What a user asks to restore, and the rules for that. */
import { fail, ok, type Result, type SpecProblem } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import { OperationType, storageBytes } from './operations.ts';
import type { DatabaseSpec, RestoreSource } from './types.ts';

/** `database` with `backup`, `time` or neither. Or `store` and `archive`, with or without `time`. */
export type RestoreRequest = {
  readonly database?: string;
  readonly backup?: string;
  readonly store?: string;
  readonly archive?: string;
  readonly time?: string;
};

const reject = (name: string, message: string) => fail({ field: `restore.${name}`, message });

/** Checks the combination of fields, and converts `time` to UTC. */
export function parseRestore(request: RestoreRequest): Result<RestoreRequest, SpecProblem> {
  const has = (name: keyof RestoreRequest) => request[name] !== undefined;
  for (const name of ['store', 'archive'] as const) {
    if (has(name) !== has('database')) continue;
    return reject(
      name,
      has(name)
        ? 'must be left out if you name a database'
        : 'is required unless you name a database',
    );
  }
  if (has('backup') && !has('database'))
    return reject('backup', 'must be left out if you name a store');
  if (request.time === undefined) return ok(request);
  if (has('backup')) return reject('time', 'must be left out if you name a backup');
  const time = parseTime(request.time);
  return time === null
    ? reject('time', 'must be a valid time with its zone, such as 2026-12-27T09:30:00Z')
    : ok({ ...request, time });
}

/** RFC 3339. Keeps the microseconds of PostgreSQL, which `Date` drops. */
function parseTime(text: string): string | null {
  const form = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/;
  const [, day, clock, fraction = '', zone] = form.exec(text.toUpperCase()) ?? [];
  const time = new Date(`${day}T${clock}${zone}`);
  // `Date` reads February 30 as a day in March.
  if (Number.isNaN(time.getTime()) || new Date(`${day}`).toJSON()?.slice(0, 10) !== day)
    return null;
  const digits = fraction.slice(0, 6).replace(/0+$/, '');
  return time.toISOString().replace('.000', digits === '' ? '' : `.${digits}`);
}

/** Whether a database was created with this request, which must be parsed. */
export function isSameRestore(request: RestoreRequest, source: RestoreSource | null): boolean {
  const { database, backup, store, archive, time } = request;
  if (source === null || backup !== source.name || time !== source.time) return false;
  if (database === undefined) return store === source.store && archive === source.archive;
  return database === source.databaseId || shortName(database) === shortName(source.database ?? '');
}

/** With the default deadline of an hour, a restore may be as slow as 7 MiB per second. */
const restoredBytesPerDeadline = 25 * 2 ** 30;
/** The upper limit of OPERATION_DEADLINE_MS. */
const deadlineMsMax = 7 * 24 * 3_600_000;

/** How long an operation may run. A restore gets `usualMs` for each 25Gi of a volume, rounded up. */
export function computeDeadlineMs(
  type: OperationType,
  spec: DatabaseSpec,
  usualMs: number,
): number {
  if (type !== OperationType.Create || spec.restoredFrom === null) return usualMs;
  const volumeBytes = storageBytes({ ...spec, replicas: 1 });
  const factor = Math.max(1, Math.ceil(volumeBytes / restoredBytesPerDeadline));
  return Math.min(factor * usualMs, deadlineMsMax);
}
