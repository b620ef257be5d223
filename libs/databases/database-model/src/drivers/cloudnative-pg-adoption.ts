/** Reads a Cluster of CloudNativePG for its adoption. */
import type { ClusterObject } from '../spec/types.ts';
import type { AdoptionDriver } from './driver.ts';
import { asString, field, listField } from './fields.ts';
import { toObjectKind } from './manifests.ts';

const pluginName = 'barman-cloud.cloudnative-pg.io';
const storeName = 'windlass-backups';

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
  schedules: toObjectKind('postgresql.cnpg.io', 'v1', 'ScheduledBackup'),
  derivedSuffixes: /^-(app|superuser|ca|server|replication|rw|ro|r|\d+(-wal|-tbs-.+)?)$/,
  toSelector: (resourceName) => `cnpg.io/cluster=${resourceName}`,
  read: (resource, schedules, knownConfig) => {
    const { spec, metadata } = resource;
    const parameters = Object.entries(field(spec, 'postgresql', 'parameters') ?? {}).filter(
      ([name, value]) =>
        !name.startsWith('windlass.') && (name in knownConfig || value !== defaultParameters[name]),
    );
    const storageClass =
      field(spec, 'storage', 'storageClass') ??
      field(spec, 'storage', 'pvcTemplate', 'storageClassName');
    const own = schedules.filter((each) => field(each.spec, 'cluster', 'name') === metadata.name);
    // The operator's schedules start with the seconds.
    const schedule = asString(field(own[0]?.spec, 'schedule')).replace(
      /^\d+ (?=(\S+ ){4}\S+$)/,
      '',
    );
    return {
      config: Object.fromEntries(parameters),
      storageClass: asString(storageClass) || null,
      backupSchedule: schedule || null,
      problem: findProblem(spec) ?? findBackupProblem(resource, own, schedules),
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

/** Operations on backups would replace or break any other setup than that of Windlass. */
function findBackupProblem(
  { spec, metadata: { name, annotations } }: ClusterObject,
  own: readonly ClusterObject[],
  all: readonly ClusterObject[],
): string | null {
  const archivers = listField(spec, 'plugins').filter(
    (each) => field(each, 'name') === pluginName || field(each, 'isWALArchiver') === true,
  );
  const isOurs = (plugin: unknown) =>
    field(plugin, 'parameters', 'barmanObjectName') === storeName &&
    field(plugin, 'isWALArchiver') === true &&
    field(plugin, 'enabled') !== false;
  if (field(spec, 'backup', 'barmanObjectStore') !== undefined || !archivers.every(isOurs))
    return `has another archive than the ObjectStore ${storeName}. Switch it to that store first`;
  const schedule = all.find(({ metadata }) => metadata.name === name);
  if (own.length > 1 || own[0] !== schedule)
    return `can only have one ScheduledBackup, which must be called ${name}`;
  if (schedule === undefined) return null;
  const isSuspended = field(schedule.spec, 'suspend') === true;
  if (isSuspended && annotations?.['cnpg.io/hibernation'] !== 'on')
    return 'has a suspended ScheduledBackup. Resume or delete it first';
  return archivers.length === 0 || field(schedule.spec, 'method') !== 'plugin'
    ? `has a ScheduledBackup that doesn't use the ObjectStore ${storeName}`
    : null;
}
