/** Checks that the rows match the cluster, and that data is only deleted on request. Pure. */
import {
  type ComparedField,
  type DatabaseSpec,
  isSameValue,
  type SpecChange,
} from '@windlass/database-model';
import type { Violation } from '../workload.ts';
import { isCreation } from './check-operations.ts';
import type { ClusterDatabase, DatabaseRow, OperationRow, Snapshot } from './snapshot.ts';

type Finding = Pick<Violation, 'rule' | 'detail'>;

export function checkDatabases(snapshot: Snapshot): readonly Violation[] {
  const resources = new Map(snapshot.cluster.map((each) => [each.resourceName, each]));
  const operations = Map.groupBy(snapshot.operations, ({ databaseId }) => databaseId);
  const known = new Set(snapshot.databases.map(({ resourceName }) => resourceName));
  return [
    ...snapshot.databases.flatMap((row) => {
      const resource = resources.get(row.resourceName) ?? null;
      const ofRow = operations.get(row.id) ?? [];
      const findings = [
        ...(row.status === 'present'
          ? checkPresent(row, resource, ofRow)
          : checkDeleted(row, resource, ofRow)),
        ...checkData(snapshot, row, ofRow),
      ];
      const fields = { row, resource, operations: ofRow.map(describeOperation) };
      return findings.map((finding) => ({ ...finding, subject: row.name, fields }));
    }),
    ...snapshot.cluster
      .filter(({ resourceName }) => !known.has(resourceName))
      .map((resource) => ({
        rule: 'orphan',
        subject: resource.resourceName,
        detail: 'the resource belongs to no database',
        fields: resource,
      })),
  ];
}

function describeOperation({ type, status, reason, origin }: OperationRow): string {
  return [type, status, reason, origin === 'user' ? '' : origin].join(' ').trim();
}

function checkPresent(
  row: DatabaseRow,
  resource: ClusterDatabase | null,
  operations: readonly OperationRow[],
): readonly Finding[] {
  if (resource === null) {
    const isExplained = operations.findLast(isCreation)?.status !== 'done';
    if (isExplained && row.health === 'missing') return [];
    return [{ rule: 'absent', detail: `the row says ${row.health}, but there is no resource` }];
  }
  const findings: Finding[] = comparedFields
    .filter((field) => !isSameValue(field, row.spec[field], resource.spec[field]))
    .map((field) => {
      const detail = `${field} is ${resource.spec[field]}, not ${row.spec[field]}`;
      return { rule: 'differs', detail };
    });
  if (row.health !== resource.health) {
    const detail = `the row says ${row.health}, the cluster ${resource.health}`;
    findings.push({ rule: 'health', detail });
  }
  for (const [field, value] of Object.entries(computeDesiredSpec(operations))) {
    const stored: unknown = Reflect.get(row.spec, field);
    if (isSameValue(field, value, stored)) continue;
    const [is, was] = [stored, value].map((each) => JSON.stringify(each));
    const detail = `${field} is ${is}, but the last successful change set it to ${was}`;
    findings.push({ rule: 'forgotten', detail });
  }
  return findings;
}

const comparedFields: readonly ComparedField[] = [
  'version',
  'replicas',
  'cpu',
  'memory',
  'storage',
  'halted',
];

/** Combines all successful changes since the creation. */
function computeDesiredSpec(operations: readonly OperationRow[]): SpecChange {
  const created = operations.findLastIndex(({ type }) => type === 'create');
  return operations
    .slice(created + 1)
    .filter(({ status }) => status === 'done')
    .reduce<Partial<DatabaseSpec>>((spec, { change }) => ({ ...spec, ...change }), {});
}

function checkDeleted(
  row: DatabaseRow,
  resource: ClusterDatabase | null,
  operations: readonly OperationRow[],
): readonly Finding[] {
  const findings: Finding[] = [];
  if (resource !== null) {
    findings.push({
      rule: 'not-deleted',
      detail: `the row says ${row.status}, but the resource exists`,
    });
  }
  const last = operations.findLast(({ status }) => status === 'done');
  if (last?.type === 'delete') return findings;
  const detail = `the row says ${row.status}, but the last successful operation was ${last?.type ?? 'none'}`;
  return [...findings, { rule: 'wrongly-deleted', detail }];
}

/** Only a deletion with `?data=delete` removes data, and it removes all of it. */
function checkData(
  { volumes, credentials }: Snapshot,
  { status, resourceName }: DatabaseRow,
  operations: readonly OperationRow[],
): readonly Finding[] {
  const removed = operations.findLastIndex((row) => row.removesData && row.status === 'done');
  const creations = operations.slice(removed + 1).filter(isCreation);
  const hasData = volumes.has(resourceName) && credentials.has(resourceName);
  if (creations.some((row) => row.status === 'done') && !hasData) {
    return [{ rule: 'data-lost', detail: 'its data is gone, but no request deleted it' }];
  }
  // A creation that has failed may have left some data.
  if (creations.length > 0) return [];
  if (volumes.has(resourceName) || credentials.has(resourceName)) {
    return removed === -1
      ? []
      : [{ rule: 'data-left', detail: 'its data should have been deleted' }];
  }
  if (status !== 'deleted' || removed === -1) return [];
  return [
    { rule: 'data-gone', detail: 'the row says that its data is retained, but the data is gone' },
  ];
}
