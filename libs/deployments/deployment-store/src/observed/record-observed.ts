/**
 * Records the state of deployments in the cluster. Observations may be late, repeated and in any
 * order. Only a newer resource version changes a row. Concurrent calls share one statement.
 */

import { assert } from '@windlass/base';
import { isCrash } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { createStatementBatcher, limitItems, sql, toSanitizedJson } from '@windlass/postgres/sql';
import { toStoredFacts } from '../stored-facts.ts';
import { changedData, holderColumns, listReadingColumns, writeNewer } from './deployment-row.ts';
import { firstRecheckSeconds } from './due-rechecks.ts';
import { isOurs } from './installation.ts';
import type { ObservedDeployment } from './observed.ts';
import { recordWorkingSpecs } from './working-specs.ts';

/** Writes the row, unless it has the same or a newer resource version. True if it changed. */
export function createRecordObserved(
  postgres: Postgres,
): (observed: ObservedDeployment) => Promise<boolean> {
  const batcher = createStatementBatcher<ObservedDeployment, boolean>({
    name: 'observed',
    metrics: postgres.metrics,
    isBackground: true,
    run: (items) => recordItems(postgres, items),
  });
  return (observed: ObservedDeployment): Promise<boolean> => {
    assert(/^\d{1,20}$/.test(observed.resourceVersion), 'a resource version is a whole number');
    return batcher.add(observed);
  };
}

async function recordItems(
  { hotPath }: Postgres,
  items: readonly ObservedDeployment[],
): Promise<readonly boolean[]> {
  const newest = keepNewest(items);
  const rows = await hotPath.$queryRaw<ObjectName[]>(upsertObserved([...newest.values()]));
  const written = new Set(rows.map(toObjectKey));
  return items.map(
    (item) => newest.get(toObjectKey(item)) === item && written.has(toObjectKey(item)),
  );
}

type ObjectName = Pick<ObservedDeployment, 'namespace' | 'identifier'>;

/** Includes the namespace: another one may have a copy of the object, with the same labels. */
function toObjectKey({ namespace, identifier }: ObjectName): string {
  return `${namespace}/${identifier}`;
}

/**
 * A statement writes each row only once, so older observations of the same deployment are left out.
 */
function keepNewest(items: readonly ObservedDeployment[]): ReadonlyMap<string, ObservedDeployment> {
  const newest = new Map<string, ObservedDeployment>();
  for (const item of items) {
    const other = newest.get(toObjectKey(item));
    if (other === undefined || isOlder(other, item)) newest.set(toObjectKey(item), item);
  }
  return newest;
}

function isOlder(one: ObservedDeployment, other: ObservedDeployment): boolean {
  const difference = BigInt(other.resourceVersion) - BigInt(one.resourceVersion);
  if (difference !== 0n) return difference > 0n;
  return BigInt(one.healthVersion) < BigInt(other.healthVersion);
}

function toInputRow(observed: ObservedDeployment) {
  return {
    identifier: observed.identifier,
    namespace: observed.namespace,
    request_id: observed.requestId,
    uid: observed.uid,
    installation: observed.installation,
    resource_version: observed.resourceVersion,
    health_version: observed.healthVersion,
    generation: observed.generation,
    observed_generation: observed.observedGeneration,
    revision: observed.revision,
    image: observed.image,
    replicas: observed.replicas,
    ready_replicas: observed.readyReplicas,
    updated_replicas: observed.updatedReplicas,
    available_replicas: observed.availableReplicas,
    paused: observed.paused,
    health: observed.health,
    health_reason: observed.healthReason,
    health_message: observed.healthMessage,
    health_facts: toStoredFacts(observed.healthMessage, observed.healthFacts ?? {}),
    conditions: observed.conditions,
    labels: observed.labels,
    outside_changes: observed.outsideChanges,
    running: observed.running,
    pod_hash: observed.podHash,
    exit_code: observed.exitCode,
    last_node: observed.node,
    settled: observed.isSettled,
    recheck_in_ms: observed.recheckInMs,
    crashed: isCrash(observed.healthReason),
    created_at: observed.createdAt.toISOString(),
  };
}

/**
 * Writes the observations, and returns the names of the rows that have changed.
 *
 * 1. `written` drops observations of other installations, of released identifiers, and of a
 *    previous owner's revisions. It inserts or updates the others, and `writeNewer` rejects those
 *    that are outdated. It locks the rows of `deployments` in the order of their identifiers, so
 *    two such batches can't deadlock on them. For an unsettled deployment, it also sets the next
 *    recheck. While the resource version stays the same, a recheck that is already planned is never
 *    delayed.
 * 2. The steps of `recordWorkingSpecs` remember which specs have worked.
 * 3. `announced` writes activity for the rows in which a column that users see has changed.
 *
 * Steps 2 and 3 read the rows that `written` returns. So they ignore outdated observations, and run
 * after the deployment's row is locked. The identifier is read without a lock. If a deletion
 * finishes at the same time, the tombstone's `first_revision` rejects the observation.
 */
const upsertObserved = (rows: readonly ObservedDeployment[]) => sql`
WITH input AS MATERIALIZED (
  SELECT * FROM jsonb_to_recordset(${toSanitizedJson(rows.map(toInputRow))}::jsonb) AS i(
    identifier text, namespace text, request_id text, uid text, installation text, resource_version numeric(20, 0),
    health_version numeric(20, 0),
    generation bigint, observed_generation bigint, revision bigint, image text, replicas integer,
    ready_replicas integer, updated_replicas integer, available_replicas integer, paused boolean,
    health text, health_reason text, health_message text, conditions jsonb, labels jsonb,
    outside_changes jsonb, running jsonb, pod_hash text, settled boolean, recheck_in_ms float8,
    crashed boolean, exit_code integer, health_facts jsonb, last_node text, created_at timestamptz)
  ${limitItems(rows.length)}
), written AS (
  INSERT INTO deployments AS d (${listReadingColumns()}, ${holderColumns})
  SELECT ${listReadingColumns('i.')},
         x.user_id, x.first_revision, false, pg_current_xact_id(),
         CASE WHEN NOT i.settled THEN least(
           now() + i.recheck_in_ms * interval '1 millisecond',
           coalesce((SELECT o.recheck_at FROM deployments o
                      WHERE o.identifier = i.identifier AND o.resource_version = i.resource_version),
                    now() + ${firstRecheckSeconds} * interval '1 second')) END,
         i.last_node
    FROM input i
    JOIN LATERAL (
      SELECT x.user_id, x.first_revision FROM identifiers x
       WHERE x.identifier = i.identifier AND x.namespace = i.namespace
         AND x.released_at IS NULL
         AND (i.revision = 0 OR i.revision >= x.first_revision)
       LIMIT 1
    ) x ON true
   WHERE ${isOurs(sql`i.installation`)}
   ORDER BY i.identifier
  ${writeNewer}
  RETURNING d.namespace, d.identifier, d.user_id, d.replicas, d.ready_replicas, d.health, d.health_reason,
            d.revision, d.image, d.running, d.pod_hash, (d.running_before_edits <> d.running) IS TRUE AS edited,
            d.down_since, d.rollout_since,
            d.drift, d.running_before_edits, d.outside_changes, d.shown_txid = pg_current_xact_id() AS shown
), ${recordWorkingSpecs}, announced AS (
  INSERT INTO activity (user_id, namespace, identifier, request_id, type, data)
  SELECT w.user_id, w.namespace, w.identifier, x.request_id, 'deployment.changed', ${changedData}
    FROM written w JOIN identifiers x ON x.identifier = w.identifier
   WHERE w.shown
)
SELECT namespace, identifier FROM written`;
