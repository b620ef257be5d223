/** Reads the last observed state of a Deployment, to compare it with a revision. */

import {
  containerName,
  type DeploymentNames,
  type DeploymentSpec,
  Health,
  type PutState,
} from '@windlass/deployment-model';
import { type Queryable, toInterval } from '@windlass/postgres/sql';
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
  // A revision can finish just before its result is observed, and the row then still has the old
  // state. So the row only counts if it has that revision, or was written after the revision
  // finished.
  const [seen] = await client.$queryRaw<ObservedStateRow[]>`
    SELECT d.health, d.running, d.running_before_edits AS "beforeEdits", d.labels,
           d.outside_changes AS "outsideChanges"
      FROM deployments d
      JOIN revisions r ON r.identifier = d.identifier AND r.revision = ${revision}
     WHERE d.identifier = ${names.identifier} AND NOT d.tombstone
       AND (d.revision >= r.revision
            OR (d.synced_at > r.ended_at
                AND clock_timestamp() >= r.ended_at + ${toInterval(graceMs)}))`;
  if (seen === undefined) return null;
  return {
    isMissing: seen.health === Health.Missing,
    container: containerName(names),
    running: seen.running ?? {},
    beforeEdits: seen.beforeEdits ?? {},
    labels: names.adopted ? {} : seen.labels,
    outsideFields: seen.outsideChanges.flatMap(({ fields }) => fields),
  };
}

type ObservedStateRow = Pick<DeploymentRecord, 'health' | 'labels' | 'outsideChanges'> &
  Record<'running' | 'beforeEdits', Partial<DeploymentSpec> | null>;
