/**
 * What must hold at the end of every run, even after a cancellation or deletion. It compares what
 * the user is told with what the cluster has.
 */
import { isDeepStrictEqual } from 'node:util';
import {
  type ClusterObject,
  cloudNativePgKinds,
  type DatabaseSpec,
  type Driver,
} from '@windlass/database-model';
import { isManaged, type PersistentVolumeClaim } from '@windlass/kube-model';
import type { Cluster, Database } from './cloudnative-pg-model.ts';
import { getName, getRequestedSize } from './controller.ts';
import { type History, toId } from './history.ts';
import { resourceName, type UserView } from './user.ts';

export type Ending = UserView & {
  readonly driver: Driver;
  readonly objects: readonly ClusterObject[];
  readonly history: History;
};

const backupKinds = ['Backup', 'Snapshot'];
const dataKinds = ['PersistentVolumeClaim', 'Secret'];

export function listViolations(ending: Ending): readonly string[] {
  return [...checkData(ending), ...checkStatus(ending), ...checkLeftovers(ending)];
}

function listKind({ objects }: Ending, kind: string): readonly ClusterObject[] {
  return objects.filter((object) => object.kind === kind);
}

function isDone({ operations }: Ending, type: string): boolean {
  return operations.some((each) => each.type === type && each.status === 'done');
}

/** Data is only deleted on request, or from a copy that was never finished. */
function checkData({ operations, objects, history }: Ending): readonly string[] {
  if (operations.some(({ removesData, status }) => removesData && status === 'done')) return [];
  // Cancelling a stuck `scale` asks the operator to remove the replicas that it has added.
  const isUndone = operations.some(
    ({ type, status }) => type === 'scale' && status === 'cancelled',
  );
  const volumes = [...history.volumes].slice(0, isUndone ? 1 : undefined);
  return volumes
    .filter(([uid]) => !objects.some(({ metadata }) => metadata.uid === uid))
    .map(([, name]) => `The data of the volume ${name} is lost.`);
}

/** The status that the user sees agrees with the cluster. */
function checkStatus(ending: Ending): readonly string[] {
  const { database, driver } = ending;
  const [resource] = listKind(ending, driver.resource.kind);
  if (isDone(ending, 'unadopt')) {
    const isFree = resource !== undefined && !isManaged(resource.metadata);
    return isFree ? [] : ['The unadopted resource is missing, or still managed.'];
  }
  const last = ending.operations.at(-1);
  if (last?.type === 'delete' && last.status !== 'cancelled') {
    const isDeleted = last.status === 'done' && database.status !== 'present';
    if (!isDeleted || resource !== undefined)
      return [`The deletion is ${last.status}, but incomplete.`];
  }
  if (database.status !== 'present') return [];
  const health = resource === undefined ? 'missing' : driver.read(resource).health;
  if (database.health !== health)
    return [`The user sees the health ${database.health}, but it is ${health}.`];
  if (resource === undefined || hasFailedCreation(ending)) return [];
  return readFields(ending, resource)
    .filter(([name, value]) => !isDeepStrictEqual(database.spec[name], value))
    .filter(([name]) => !wasLeftUnfinished(ending, name))
    .map(([name, value]) => {
      const [seen, found] = [database.spec[name], value].map((each) => JSON.stringify(each));
      return `The user sees ${name} ${seen}, but the cluster has ${found}.`;
    });
}

/** The user knows that the database is incomplete. */
function hasFailedCreation({ operations }: Ending): boolean {
  return operations.some(({ type, status }) => type === 'create' && status === 'failed');
}

/** The user is told that the cluster may keep a part of this change. */
function wasLeftUnfinished({ operations }: Ending, field: string): boolean {
  return operations.some(({ change, reason }) => field in change && reason.includes('not undone'));
}

type Field = readonly [keyof DatabaseSpec, unknown];

/** The fields of the spec, from each object that shows them. */
function readFields(ending: Ending, resource: ClusterObject): readonly Field[] {
  const { database, driver } = ending;
  const { spec } = driver.read(resource);
  const { schedules } = driver.backups;
  const claims = listKind(ending, 'PersistentVolumeClaim') as PersistentVolumeClaim[];
  const active = listKind(ending, schedules.kind.kind).flatMap(
    (each) => schedules.read(each) ?? [],
  );
  const cron = active.map((each) => each.cron).join(' and ') || null;
  // A halt suspends the schedule.
  const isSuspended = spec.halted && cron === null;
  return [
    ...(Object.entries(spec) as [keyof DatabaseSpec, unknown][]),
    ...claims.map((claim): Field => ['storage', getRequestedSize(claim)]),
    ['replicas', claims.length],
    ['backupSchedule', isSuspended ? database.spec.backupSchedule : cron],
    ...(driver.operator === 'cloudnative-pg' ? readClusterFields(ending, resource as Cluster) : []),
  ];
}

function readClusterFields(ending: Ending, { spec }: Cluster): readonly Field[] {
  const { 'windlass.reconfigured': _marker, ...config } = spec.postgresql.parameters ?? {};
  const [database] = listKind(ending, cloudNativePgKinds.databases.kind) as Database[];
  const secrets = listKind(ending, 'Secret').map(getName);
  const isArchiving = (spec.plugins ?? []).length > 0;
  return [
    ['config', config],
    ['extensions', database?.spec.extensions.map(({ name }) => name) ?? []],
    ['readOnlyLogin', secrets.includes(`${resourceName}-reader`)],
    ['backupSchedule', isArchiving ? (ending.database.spec.backupSchedule ?? 'an archive') : null],
  ];
}

/** No object is left, except the data and backups that a deletion keeps. */
function checkLeftovers(ending: Ending): readonly string[] {
  const { database, driver, objects } = ending;
  const [resource] = listKind(ending, driver.resource.kind);
  if (resource?.metadata.annotations?.['cnpg.io/validation'] !== undefined)
    return ["The operator's validation is still turned off."];
  const isUnmanaged = resource !== undefined && !isManaged(resource.metadata);
  if (isUnmanaged || (resource !== undefined && database.status === 'present')) return [];
  const kept = database.status === 'gone' ? backupKinds : [...backupKinds, ...dataKinds];
  return objects
    .filter(({ kind = '' }) => !kept.includes(kind))
    .map((object) => `${toId(object)} is left, although the database is ${database.status}.`);
}
