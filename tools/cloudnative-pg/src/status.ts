/**
 * The response of an instance manager for /pg/status. This is all that the operator knows about a
 * PostgreSQL server. The fields are those of `PostgresqlStatus` in the operator's
 * pkg/postgres/status.go. No I/O.
 */
import { createHash } from 'node:crypto';
import { type Cluster, getParameters, type Parameters } from './cluster.ts';

/**
 * Parameters of PostgreSQL 18 that only change with a restart: `postgres --describe-config`,
 * context postmaster.
 */
const restartParameters = `
  archive_mode autovacuum_freeze_max_age autovacuum_multixact_freeze_max_age autovacuum_worker_slots bonjour bonjour_name
  cluster_name commit_timestamp_buffers data_directory data_sync_retry dynamic_shared_memory_type event_source
  external_pid_file hba_file hot_standby huge_page_size huge_pages ident_file io_max_combine_limit io_max_concurrency
  io_method jit_provider listen_addresses logging_collector max_active_replication_origins max_connections
  max_files_per_process max_locks_per_transaction max_logical_replication_workers max_notify_queue_pages
  max_pred_locks_per_transaction max_prepared_transactions max_replication_slots max_wal_senders max_worker_processes
  min_dynamic_shared_memory multixact_member_buffers multixact_offset_buffers notify_buffers port reserved_connections
  serializable_buffers shared_buffers shared_memory_type shared_preload_libraries subtransaction_buffers
  superuser_reserved_connections track_activity_query_size track_commit_timestamp transaction_buffers
  unix_socket_directories unix_socket_group unix_socket_permissions wal_buffers wal_decode_buffer_size wal_level
  wal_log_hints`
  .trim()
  .split(/\s+/);

export type InstanceView = {
  readonly podName: string;
  readonly podUid: string;
  /** The parameters with which its PostgreSQL was started. */
  readonly startedWith: Parameters;
  /** True if the cluster's current primary is up. */
  readonly isPrimaryUp: boolean;
};

/** Nothing is ever written, so all instances are always at the same position in the log. */
const logPosition = '0/3000148';

export function buildInstanceStatus(cluster: Cluster, instance: InstanceView): object {
  const { currentPrimary, targetPrimary, timelineID } = cluster.status ?? {};
  const isPrimary = currentPrimary === instance.podName;
  // A replica can only be promoted when no replica receives from the old primary any more.
  const isReceiving = !isPrimary && instance.isPrimaryUp && currentPrimary === targetPrimary;
  return {
    systemID: computeSystemId(cluster),
    isPrimary,
    ...(isPrimary
      ? { currentLsn: logPosition }
      : { receivedLsn: logPosition, replayLsn: logPosition }),
    isWalReceiverActive: isReceiving,
    timeLineID: timelineID || 1,
    pendingRestart: needsRestart(instance.startedWith, getParameters(cluster)),
    loadedConfigurationHash: computeHash(getParameters(cluster)),
    executableHash: cluster.status?.cloudNativePGOperatorHash ?? '',
    instanceManagerVersion: 'stand-in',
    instanceArch: process.arch === 'x64' ? 'amd64' : process.arch,
    sessionID: instance.podUid,
  };
}

/** True if PostgreSQL needs a restart to apply these parameters. */
export function needsRestart(before: Parameters, now: Parameters): boolean {
  return restartParameters.some((name) => before[name] !== now[name]);
}

function computeSystemId({ metadata }: Cluster): string {
  return BigInt(`0x${computeHash(metadata.uid ?? '').slice(0, 15)}`).toString();
}

function computeHash(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}
