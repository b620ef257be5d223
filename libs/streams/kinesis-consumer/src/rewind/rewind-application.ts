/** Connects a rewind to Kinesis and DynamoDB. Read next: procedure.ts. */
import { fail, ok, option, type Result } from '@windlass/base';
import { type KinesisConnection, type StreamDirectory, streamDirectory } from '@windlass/kinesis';
import {
  type Dynamodb,
  type MetadataTable,
  metadataTableName,
  openLeaseTable,
  openMetadataTable,
} from '@windlass/lease-table';
import { connectToStream, connectToTables, systemTime } from '../adapters/connections.ts';
import { catchFailures } from '../adapters/dynamodb-failures.ts';
import { createFleetTablePort } from '../adapters/fleet-table-port.ts';
import { openKclTables } from '../adapters/kcl-tables.ts';
import { createLeaseTablePort } from '../adapters/lease-table-port.ts';
import { createShardSource } from '../adapters/shard-source.ts';
import { describeMismatch, identify } from '../adapters/table-reservation.ts';
import type { KinesisConsumerOptions } from '../open.ts';
import { applyDefaults, checkOption, optionRules } from '../options.ts';
import { runRewind } from './procedure.ts';
import {
  type RewindFailure,
  type RewindReport,
  type RewindTarget,
  toReadFailure,
} from './types.ts';

/** The retention period is only needed for a notice. */
const retentionDeadlineMs = 5_000;
const hourMs = 3_600_000;

/** Of the `settings`, a rewind only uses `failoverMs`, for workers that don't report their own. */
export type RewindOptions = Pick<
  KinesisConsumerOptions,
  'application' | 'aws' | 'settings' | 'streamName'
> & {
  /** For a time, reading continues with the first record that arrived at that time or later. */
  readonly to: RewindTarget;
  /** Only returns the report, and writes nothing. Also works while workers are running. */
  readonly dryRun?: boolean;
  /** Confirms that records may be skipped which the application hasn't processed. */
  readonly allowSkipping?: boolean;
};

const optionsRule = option.object<RewindOptions>({
  application: optionRules.application,
  streamName: optionRules.streamName,
  aws: optionRules.aws,
  settings: optionRules.settings,
  to: option.that("'oldest', 'newest' or a valid Date since 1970", isTarget),
  dryRun: option.optional(option.boolean),
  allowSkipping: option.optional(option.boolean),
});

/**
 * Moves all checkpoints of an application to a time, to the oldest record or to the newest. Stop
 * its workers first. If the tables still name any, this watches them for their failover time.
 *
 * It creates no tables, and is safe to repeat after a crash, also with another target.
 *
 * @throws WindlassError `validation-failed` for an invalid option
 */
export async function rewindApplication(
  options: RewindOptions,
): Promise<Result<RewindReport, RewindFailure>> {
  checkOption(optionsRule, options, 'options');
  const dynamodb = connectToTables(options.aws);
  const kinesis = connectToStream(options.aws, options.streamName);
  try {
    return await checkAndRewind(dynamodb, kinesis, options);
  } finally {
    kinesis.close();
    dynamodb.close();
  }
}

async function checkAndRewind(
  dynamodb: Dynamodb,
  kinesis: KinesisConnection,
  options: RewindOptions,
): Promise<Result<RewindReport, RewindFailure>> {
  const { allowSkipping = false, application, dryRun = false, streamName, to } = options;
  // Never aborts: each request has its own deadline.
  const { signal } = new AbortController();
  const directory = streamDirectory(kinesis, { streamName });
  const metadata = openMetadataTable(dynamodb, metadataTableName(application));
  const checked = await checkReservation(metadata, directory, signal);
  if (!checked.ok) return checked;

  // KCL workers also show in their leases, and the plan rejects leases that can't be read.
  const kcl = await openKclTables({ dynamodb, application, time: systemTime, failed: ignore });
  const { marksEntityType } = kcl;
  const leaseTable = openLeaseTable(dynamodb, { tableName: application, marksEntityType });
  const retrieval = { mode: 'polling' } as const;
  const ports = {
    time: systemTime,
    leases: createLeaseTablePort(leaseTable, kcl, ignore),
    fleet: createFleetTablePort({ table: metadata, nowMs: systemTime.nowMs, version: null }),
    shards: createShardSource(kinesis, directory, { application, retrieval, signal }),
  };
  const { failoverMs } = applyDefaults(options.settings);
  const retentionMs = await findRetentionMs(directory, signal);
  return runRewind(ports, { to, dryRun, allowSkipping, failoverMs, retentionMs });
}

/** Checks that the tables exist, and belong to this stream. */
async function checkReservation(
  metadata: MetadataTable,
  directory: StreamDirectory,
  signal: AbortSignal,
): Promise<Result<null, RewindFailure>> {
  const scanned = await catchFailures(() => metadata.scan());
  if (scanned.kind !== 'read') return fail(toReadFailure(scanned));
  if (scanned.stream === null) {
    const message = `The table ${metadata.tableName} doesn't name its stream. Start a worker once.`;
    return fail({ kind: 'rejected', message });
  }
  const own = await identify({ directory, signal, notDescribed: ignore });
  if (!own.ok) return fail(toReadFailure(own.error));
  const mismatch = describeMismatch(metadata, scanned.stream, own.value);
  if (mismatch === null) return ok(null);
  return fail({ kind: 'rejected', message: `The application reads another stream: ${mismatch}` });
}

async function findRetentionMs(
  directory: StreamDirectory,
  signal: AbortSignal,
): Promise<number | null> {
  const described = await directory.describe({ deadlineMs: retentionDeadlineMs, signal });
  return described.ok ? described.value.retentionHours * hourMs : null;
}

function isTarget(value: unknown): boolean {
  return value instanceof Date ? value.getTime() >= 0 : value === 'oldest' || value === 'newest';
}

function ignore(): void {}
