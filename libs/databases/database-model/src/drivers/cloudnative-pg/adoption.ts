/** Reads a Cluster of CloudNativePG for its adoption. */

import type { ClusterObject } from '../../spec/types.ts';
import type { AdoptionDriver } from '../driver.ts';
import { asString, field, listField } from '../fields.ts';
import { findArchivingProblem } from './archive.ts';
import { findArchive, findSchedules, pluginName, toFiveFields } from './backups.ts';
import { findRoleProblem } from './login.ts';

/** The operator adds these parameters to every Cluster, and adds them again if they are removed. */
const defaultParameters: Readonly<Record<string, string>> = {
  archive_mode: 'on',
  archive_timeout: '5min',
  dynamic_shared_memory_type: 'posix',
  full_page_writes: 'on',
  log_destination: 'csvlog',
  log_directory: '/controller/log',
  log_filename: 'postgres',
  log_rotation_age: '0',
  log_rotation_size: '0',
  log_truncate_on_rotation: 'false',
  logging_collector: 'on',
  max_parallel_workers: '32',
  max_replication_slots: '32',
  max_worker_processes: '32',
  shared_memory_type: 'mmap',
  shared_preload_libraries: '',
  ssl_max_protocol_version: 'TLSv1.3',
  ssl_min_protocol_version: 'TLSv1.3',
  wal_keep_size: '512MB',
  wal_level: 'logical',
  wal_log_hints: 'on',
  wal_receiver_timeout: '5s',
  wal_sender_timeout: '5s',
};

export const cloudNativePgAdoption: AdoptionDriver = {
  derivedSuffixes: /^-(app|superuser|ca|server|replication|rw|ro|r|\d+(-wal|-tbs-.+)?)$/,
  toSelector: (resourceName) => `cnpg.io/cluster=${resourceName}`,
  read: (resource, schedules, knownConfig) => {
    const { spec } = resource;
    const parameters = Object.entries(field(spec, 'postgresql', 'parameters') ?? {}).filter(
      ([name, value]) =>
        !name.startsWith('windlass.') && (name in knownConfig || value !== defaultParameters[name]),
    );
    const storageClass =
      field(spec, 'storage', 'storageClass') ??
      field(spec, 'storage', 'pvcTemplate', 'storageClassName');
    const [schedule] = findSchedules(resource, schedules);
    return {
      config: Object.fromEntries(parameters),
      storageClass: asString(storageClass) || null,
      backupSchedule: schedule === undefined ? null : toFiveFields(schedule),
      problem:
        findProblem(spec) ??
        findRoleProblem(resource) ??
        findArchivingProblem(resource) ??
        findBackupProblem(resource, schedules),
    };
  },
};

function findProblem(spec: unknown): string | null {
  if (field(spec, 'replica') !== undefined && field(spec, 'replica', 'enabled') !== false)
    return 'is part of a replica cluster (spec.replica)';
  if (field(spec, 'imageCatalogRef', 'kind') === 'ImageCatalog')
    return 'uses an ImageCatalog. Use a ClusterImageCatalog or imageName instead';
  for (const [method, login] of Object.entries(field(spec, 'bootstrap') ?? {})) {
    if (['database', 'owner'].some((name) => (field(login, name) ?? 'app') !== 'app'))
      return `has another database or owner than app (spec.bootstrap.${method}), so Windlass would give deployments the wrong login`;
    if (field(login, 'secret') !== undefined)
      return `has its own Secret (spec.bootstrap.${method}.secret). Windlass needs the one that the operator generates`;
  }
  return listField(spec, 'managed', 'roles').some((role) => field(role, 'name') === 'app')
    ? 'manages the role app (spec.managed.roles). Windlass needs the password that the operator generates'
    : null;
}

/** Operations on backups would replace or break any other setup. */
function findBackupProblem(resource: ClusterObject, all: readonly ClusterObject[]): string | null {
  const { spec, metadata } = resource;
  const hasOtherArchiver = listField(spec, 'plugins').some(
    (each) => (field(each, 'name') === pluginName) !== (field(each, 'isWALArchiver') === true),
  );
  if (hasOtherArchiver || field(spec, 'backup', 'barmanObjectStore') !== undefined)
    return 'has backups, but not with the Barman Cloud plugin as its WAL archiver. Switch to the plugin first';
  const [schedule, second] = findSchedules(resource, all);
  if (second !== undefined) return 'has several ScheduledBackups. Keep one of them';
  if (all.some((each) => each !== schedule && each.metadata.name === metadata.name))
    return `needs the name ${metadata.name} for its ScheduledBackup, but another one has it`;
  if (schedule === undefined) return null;
  const isHalted = metadata.annotations?.['cnpg.io/hibernation'] === 'on';
  return findArchive(resource) === null || (field(schedule.spec, 'suspend') === true && !isHalted)
    ? `has the ScheduledBackup ${schedule.metadata.name}, which is suspended or has no store. Repair or delete it first`
    : null;
}
