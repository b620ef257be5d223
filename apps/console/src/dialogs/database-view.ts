/**
 * What a dialog shows of a database, and whether that is still true.
 *
 * The ETag covers more: it also changes with the health, and when an operation takes effect. So a
 * 412 doesn't always mean a concurrent change.
 */

import type { Schemas } from '@windlass/api-client';
import { canonicalJson } from '@windlass/base';
import {
  applyChange,
  checkChange,
  checkSynchronous,
  findDrivers,
  type SizeField,
  type SpecChange,
  sizeFormProblem,
  wantsSynchronous,
} from '@windlass/database-model';
import { shortName } from '@windlass/team-model';
import { hasStatus } from '../data/errors.ts';

type Database = Pick<Schemas['Database'], 'engine' | 'operator' | 'spec'>;
type Operation = Schemas['DatabaseOperation'];

export type DatabaseView = {
  readonly etag: string;
  readonly database: Database;
  /** The spec after all open operations. That is what a new operation would change. */
  readonly planned: Database['spec'];
  /** Each change by a person or the reconciler adds an operation. */
  readonly newest: Operation | undefined;
};

/** At the end of an operation, the ETag can change several times within a moment. */
const ATTEMPTS_MAX = 5;

/** Validates the input with the API's rules. Returns the error message, or null. */
export function sizeProblem(view: DatabaseView, field: SizeField, text: string): string | null {
  const { engine, operator } = view.database;
  const driver = findDrivers(engine, null).find(
    (each) => operator === null || each.operator === operator,
  );
  const malformed = sizeFormProblem(field, text);
  if (malformed !== null || driver === undefined) return malformed;
  const change = { [field]: field === 'replicas' ? Number(text) : text };
  const { storage } = view.database.spec;
  const isGrowing = storage !== view.planned.storage && view.newest?.status !== 'queued';
  // The same dialog may turn it off, so `findSynchronousProblem` checks the combination.
  const planned = { ...view.planned, restoredFrom: null, synchronous: false };
  return checkChange(driver, planned, change, isGrowing ? storage : undefined)[0]?.message ?? null;
}

/** Whether the replicas are synchronous after a `scale` that doesn't choose. */
export function predictSynchronous(
  planned: DatabaseView['planned'],
  change: { readonly replicas?: number },
): boolean {
  const spec = applyChange({ ...planned, restoredFrom: null }, change);
  return spec.synchronous || (spec.replicas !== planned.replicas && wantsSynchronous(spec));
}

/** Why a `scale` conflicts with synchronous replication, as a sentence. Null if it doesn't. */
export function findSynchronousProblem(
  { planned }: DatabaseView,
  change: SpecChange,
): string | null {
  const [problem] = checkSynchronous({ ...planned, restoredFrom: null }, change);
  return problem === undefined ? null : `The field ${problem.field} ${problem.message}.`;
}

/** Sends a change. After a 412, it retries, unless an operation was added or a field differs. */
export async function sendIfUnchanged<Result>(
  seen: DatabaseView,
  fields: readonly string[],
  calls: {
    readonly read: () => Promise<DatabaseView>;
    readonly send: (etag: string) => Promise<Result>;
  },
): Promise<Result> {
  const fingerprint = ({ newest, planned }: DatabaseView) =>
    canonicalJson([newest?.id ?? null, fields.map((field) => Reflect.get(planned, field) ?? null)]);
  let { etag } = seen;
  for (let attempts = 1; ; attempts += 1) {
    try {
      return await calls.send(etag);
    } catch (error) {
      if (!hasStatus(error, 412) || attempts === ATTEMPTS_MAX) throw error;
      const current = await calls.read();
      if (fingerprint(current) !== fingerprint(seen)) throw error;
      etag = current.etag;
    }
  }
}

/** The start of a `windlass db` command, and an option for each field. */
export function toCommand(
  verb: string,
  { name, namespace }: Pick<Schemas['Database'], 'name' | 'namespace'>,
  fields: Readonly<Record<string, string | number | boolean>> = {},
): string[] {
  const options = Object.entries(fields).flatMap(([field, value]) => [
    `--${field.replaceAll(/[A-Z]/g, '-$&').toLowerCase()}`,
    String(value),
  ]);
  return ['db', verb, shortName(name), '-n', namespace, ...options];
}
