/** Reads the last observed state of a Deployment, to compare it with a revision. */

import {
  containerName,
  type DeploymentNames,
  type DeploymentSpec,
  Health,
  type PutState,
} from '@windlass/deployment-model';
import { type Queryable, type Sql, sql, toInterval } from '@windlass/postgres/sql';
import type { DeploymentRecord } from './requests.ts';

/**
 * Null if the cluster hasn't been read since the revision was applied.
 *
 * @param graceMs ignores a row with an older revision for this long after the revision has finished
 */
export async function readObservedState(
  client: Queryable,
  names: DeploymentNames,
  revision: number | bigint,
  graceMs: number,
): Promise<PutState['seen']> {
  const selected = selectObservedState(sql`${names.identifier}`, sql`${revision}`, graceMs);
  const [{ seen }] = await client.$queryRaw<[{ seen: ObservedStateRow | null }]>`
    SELECT ${selected} AS seen`;
  return toObservedState(seen, names);
}

/**
 * SQL: an ObservedStateRow, or null. A revision can finish just before its result is observed, and
 * the row then still has the old state. So the row only counts if it has that revision, or was
 * written after the revision finished.
 */
export const selectObservedState = (identifier: Sql, revision: Sql, graceMs: number): Sql => sql`(
  SELECT jsonb_build_object('health', d.health, 'running', d.running, 'beforeEdits', d.running_before_edits,
                            'labels', d.labels, 'outsideChanges', d.outside_changes)
    FROM deployments d
    JOIN revisions s ON s.identifier = d.identifier AND s.revision = ${revision}
   WHERE d.identifier = ${identifier} AND NOT d.tombstone
     AND (d.revision >= s.revision
          OR (d.synced_at > s.ended_at AND clock_timestamp() >= s.ended_at + ${toInterval(graceMs)})))`;

export function toObservedState(
  seen: ObservedStateRow | null,
  names: DeploymentNames,
): PutState['seen'] {
  if (seen === null) return null;
  return {
    isMissing: seen.health === Health.Missing,
    container: containerName(names),
    running: seen.running ?? {},
    beforeEdits: seen.beforeEdits ?? {},
    labels: names.adopted ? {} : seen.labels,
    outsideFields: seen.outsideChanges.flatMap(({ fields }) => fields),
  };
}

export type ObservedStateRow = Pick<DeploymentRecord, 'health' | 'labels' | 'outsideChanges'> &
  Record<'running' | 'beforeEdits', Partial<DeploymentSpec> | null>;
