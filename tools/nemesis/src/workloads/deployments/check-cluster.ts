/** Checks that the cluster matches the revisions, and the API matches the cluster. Pure. */
import type { Violation } from '../workload.ts';
import { difference } from './intent.ts';
import type { ClusterObject, RevisionRow, ShownDeployment, Snapshot } from './snapshot.ts';

export function checkCluster(snapshot: Snapshot): readonly Violation[] {
  const objects = new Map(snapshot.cluster.map((object) => [object.identifier, object]));
  const revisions = Map.groupBy(snapshot.revisions, (row) => row.identifier);
  const orphans = snapshot.cluster.filter(({ identifier }) => !revisions.has(identifier));
  return [
    ...[...revisions].flatMap(([identifier, rows]) => {
      return checkDeployment(identifier, rows, objects.get(identifier) ?? null);
    }),
    ...orphans.map((object) => ({
      rule: 'orphan',
      subject: object.identifier,
      detail: 'the Deployment exists, but was never requested',
      fields: { ...object },
    })),
    ...checkShown(snapshot),
  ];
}

/** Compares the object with the newest revision that succeeded. */
function checkDeployment(
  identifier: string,
  unsorted: readonly RevisionRow[],
  object: ClusterObject | null,
): readonly Violation[] {
  const rows = unsorted.toSorted((left, right) => left.revision - right.revision);
  const newest = rows.at(-1);
  // An open revision is reported as stuck.
  if (newest === undefined || newest.status === 'OPEN') return [];
  const violation = (rule: string, detail: string): readonly Violation[] => [
    { rule, subject: identifier, detail, fields: { newest, object } },
  ];
  const lastGood = rows.findLast(({ status }) => status === 'SUCCESS');
  const failedSince = rows.filter((row) => row.revision > (lastGood?.revision ?? 0));
  // A failed revision may still have changed the cluster, if every response was lost.
  const possible = [...(lastGood === undefined ? [] : [lastGood]), ...failedSince];
  const mayBeGone = lastGood === undefined || possible.some((row) => row.operation === 'DELETE');
  if (object === null) {
    if (mayBeGone) return [];
    return violation(
      'absent',
      `revision ${lastGood?.revision} succeeded, but the Deployment doesn't exist`,
    );
  }
  const applied = possible.find(
    (row) => row.revision === object.revision && row.operation !== 'DELETE',
  );
  if (applied !== undefined) {
    const differs = difference(applied.intent, object.intent);
    if (differs === null) return [];
    return violation('differs', `the cluster differs from revision ${object.revision}: ${differs}`);
  }
  if (lastGood?.operation === 'DELETE') {
    const detail = `deleted by revision ${lastGood.revision}, but it exists with revision ${object.revision}`;
    return violation('not-deleted', detail);
  }
  const expected = possible.map(({ revision }) => revision).join(' or ');
  return violation('older', `the cluster shows revision ${object.revision}, not ${expected}`);
}

/** GET /deployments of all users must match the cluster. */
function checkShown(snapshot: Snapshot): readonly Violation[] {
  const shown = Map.groupBy(snapshot.shown, ({ identifier }) => identifier);
  const objects = new Map(snapshot.cluster.map((object) => [object.identifier, object]));
  const names = [...new Set([...shown.keys(), ...objects.keys()])].toSorted();
  return names.flatMap((identifier): readonly Violation[] => {
    const items = shown.get(identifier) ?? [];
    const object = objects.get(identifier);
    const expected = object === undefined ? null : toShownDeployment(object);
    const isEqual =
      expected === null
        ? items.length === 0
        : items.length === 1 && shownNames.every((name) => items[0]?.[name] === expected[name]);
    if (isEqual) return [];
    const detail = 'GET /deployments differs from the cluster';
    return [
      { rule: 'api-differs', subject: identifier, detail, fields: { shown: items, expected } },
    ];
  });
}

const shownNames = [
  'uid',
  'resourceVersion',
  'revision',
  'image',
  'replicas',
  'readyReplicas',
  'paused',
] as const;

function toShownDeployment(object: ClusterObject): ShownDeployment {
  const { identifier, uid, resourceVersion, revision, readyReplicas, intent } = object;
  const { image, replicas, paused } = intent;
  return { identifier, uid, resourceVersion, revision, image, replicas, readyReplicas, paused };
}
