/**
 * Compares a database's spec with its resource in the cluster. Direct edits of the resource are drift, and
 * are undone. Changes by a request to the operator are kept, no matter who made the request (KubeDB's
 * autoscaler, for example): the spec is updated instead.
 */

import { getOperationType } from '../operations/types/index.ts';
import {
  type ComparedField,
  comparedFields,
  type DatabaseSpec,
  isLarger,
  isOlder,
  isSameValue,
  type OperationType,
  parseVersion,
  type Reading,
  type SpecChange,
} from '../spec/index.ts';
import { DriftAction, type DriftField, type DriftPolicy } from './policy.ts';

/** A successful request to the operator. */
export type FinishedRequest = {
  readonly name: string;
  /** Made by one of our operations, which has already updated the spec. */
  readonly isOurs: boolean;
  readonly change: SpecChange;
};

export type Difference = {
  readonly field: DriftField;
  readonly wanted: string | number | boolean | null;
  readonly found: string | number | boolean | null;
  /** adopt: copy the found value into the spec. */
  readonly action: DriftAction | 'adopt';
  readonly reason: string;
};

/** @param requests successful requests for this database, oldest first */
export function planDatabase(
  desired: DatabaseSpec,
  found: Pick<DatabaseSpec, ComparedField>,
  policy: DriftPolicy,
  requests: readonly FinishedRequest[],
): readonly Difference[] {
  return comparedFields
    .filter((field) => !isSameValue(field, desired[field], found[field]))
    .map((field) => {
      const { action, reason } = chooseAction(field, desired, found, policy, requests);
      return { field, wanted: desired[field], found: found[field], action, reason };
    });
}

/**
 * Compares the schedule, which is an object of its own. Not if the resource no longer archives,
 * because that repair would restart it: `checkSchedule` reports it instead.
 *
 * @param active the database's schedules that aren't suspended, in cron format
 */
export function planSchedule(
  { backupSchedule: wanted, halted }: DatabaseSpec,
  { spec, archiving }: Reading,
  policy: DriftPolicy,
  active: readonly string[],
): readonly Difference[] {
  if (wanted === null || halted || spec.halted || archiving?.store === null) return [];
  if (active.map(normalize).includes(normalize(wanted))) return [];
  const action = policy.backupSchedule ?? DriftAction.Fix;
  const reason = 'the schedule was deleted, suspended or edited';
  return [{ field: 'backupSchedule', wanted, found: active[0] ?? null, action, reason }];
}

const normalize = (cron: string) => cron.trim().replaceAll(/\s+/g, ' ');

function chooseAction(
  field: ComparedField,
  desired: DatabaseSpec,
  found: Pick<DatabaseSpec, ComparedField>,
  policy: DriftPolicy,
  requests: readonly FinishedRequest[],
): Pick<Difference, 'action' | 'reason'> {
  const last = requests.findLast(({ change }) => change[field] !== undefined);
  if (last?.isOurs === false && isSameValue(field, last.change[field], found[field])) {
    return { action: 'adopt', reason: `${last.name} changed it` };
  }
  if (desired[field] === null) return { action: 'adopt', reason: 'the cluster chose this value' };
  const action = policy[field] ?? DriftAction.Fix;
  const problem = findRevertProblem(field, desired, found);
  if (problem !== null) {
    const reason = `the resource was edited, and ${problem}`;
    return { action: action === DriftAction.Fix ? DriftAction.Report : action, reason };
  }
  return { action, reason: 'the resource was edited' };
}

/** Why an edit can't be undone; null if it can. */
function findRevertProblem(
  field: ComparedField,
  desired: DatabaseSpec,
  found: Pick<DatabaseSpec, ComparedField>,
): string | null {
  if (field === 'storage' && isLarger(found.storage, desired.storage))
    return "volumes can't shrink";
  if (field !== 'version' || desired.version === null || found.version === null) return null;
  // Of a variant such as `percona-8.0.40`, all numbers in the name are compared.
  const from = parseVersion(found.version) ?? found.version;
  return isOlder(parseVersion(desired.version) ?? desired.version, from)
    ? "databases can't be downgraded"
    : null;
}

export type Fix = { readonly type: OperationType; readonly change: SpecChange };

/** The operation that fixes the first difference, and all others of the same type. Null: nothing to fix. */
export function nextFix(differences: readonly Difference[]): Fix | null {
  const fixes = differences
    .filter(({ action }) => action === DriftAction.Fix)
    .map(({ field, wanted: value }) => ({
      field,
      value,
      type: getOperationType(field, { [field]: value }),
    }));
  const type = fixes[0]?.type;
  if (type === undefined) return null;
  const together = fixes.filter((fix) => fix.type === type);
  return { type, change: Object.fromEntries(together.map(({ field, value }) => [field, value])) };
}

/** The values to copy from the cluster into the spec; null if there are none. */
export function toAdoptedChange(differences: readonly Difference[]): SpecChange | null {
  const adopted = differences.filter(({ action }) => action === 'adopt');
  if (adopted.length === 0) return null;
  return Object.fromEntries(adopted.map(({ field, found }) => [field, found]));
}
