/**
 * Makes sure that the tables are used for only one stream. If several streams shared them, some
 * shards would stay unread, and the leases of the other streams would be deleted.
 */
import { fail, ok, type Result } from '@windlass/base';
import type { StreamDirectory } from '@windlass/kinesis';
import type { LeaseTable, MetadataTable, StreamIdentity } from '@windlass/lease-table';
import type { ConsumerPorts, ReservationCheck, Unavailable } from '../ports/index.ts';
import { catchFailures } from './dynamodb-failures.ts';
import { isShardId } from './lease-table-port.ts';

/** DescribeStreamSummary allows 20 calls/s per account, and all workers may start together. */
const describeDeadlineMs = 30_000;

type ReservationDeps = {
  readonly directory: Pick<StreamDirectory, 'describe' | 'streamName'>;
  readonly leases: Pick<LeaseTable, 'scan' | 'tableName'>;
  /** When the lease table was created. null if unknown. */
  readonly leasesSince: Date | null;
  readonly metadata: Pick<MetadataTable, 'reserveTables' | 'tableName'>;
  /** Called if the creation time is unknown. Only the stream's name is compared then. */
  readonly notDescribed: (reason: string) => void;
  readonly signal: AbortSignal;
};

export function createTableReservation(
  deps: ReservationDeps,
): Pick<ConsumerPorts, 'reserveTables' | 'recheckReservation'> {
  const { leases, leasesSince, metadata, notDescribed } = deps;
  /** The reservation's stream. The table lacks its time if the first worker had no permission. */
  let reservedStream: StreamIdentity | null = null;
  const reserveTables: ReservationCheck = async () => {
    const own = await identify(deps);
    if (!own.ok) return own;
    const scanned = await catchFailures(() => leases.scan());
    if (scanned.kind !== 'read') return fail(scanned);
    const other = scanned.leases.find(({ leaseKey }) => !isShardId(leaseKey));
    if (other !== undefined) {
      const problem = `the table ${leases.tableName} belongs to an application that reads several streams`;
      return ok(`${problem} (see lease ${other.leaseKey}). ${otherName}.`);
    }
    // If KCL created the table, LATEST means that time. Otherwise, records that arrived between KCL
    // and this worker would be skipped. If that time is unknown, an earlier one skips nothing either.
    const leasesCreatedAt = leasesSince?.toISOString() ?? own.value.streamCreatedAt;
    const createdAt = scanned.leases.length > 0 ? leasesCreatedAt : null;
    const reserved = await catchFailures(() => metadata.reserveTables({ ...own.value, createdAt }));
    reservedStream = own.value;
    if (reserved.kind === 'done') return ok(null);
    if (reserved.kind === 'conflict')
      return ok(describeMismatch(metadata, reserved.current, own.value));
    return fail(reserved);
  };
  const recheckReservation: ReservationCheck = async () => {
    if (reservedStream === null) return ok(null);
    const own = await identify(deps);
    if (!own.ok) return own;
    if (reservedStream.streamCreatedAt === null || own.value.streamCreatedAt === null) {
      notDescribed(maybeRecreated);
    }
    return ok(describeMismatch(metadata, reservedStream, own.value));
  };
  return { reserveTables, recheckReservation };
}

const otherName = 'Use a different application name';
const maybeRecreated =
  'the shards have changed as if the stream was recreated, in which case records may be skipped. To let the worker check this, allow kinesis:DescribeStreamSummary and restart it.';

/** Without permission to describe the stream, only its name is known. */
export async function identify(
  deps: Pick<ReservationDeps, 'directory' | 'notDescribed' | 'signal'>,
): Promise<Result<StreamIdentity, Unavailable>> {
  const { directory, notDescribed, signal } = deps;
  const described = await directory.describe({ deadlineMs: describeDeadlineMs, signal });
  if (described.ok) {
    const { createdMs, streamArn } = described.value;
    return ok({ stream: streamArn, streamCreatedAt: new Date(createdMs).toISOString() });
  }
  const { kind, message } = described.error;
  if (kind === 'not-found') return fail({ kind: 'unavailable', reason: message, isMissing: true });
  if (kind !== 'denied') return fail({ kind: 'unavailable', reason: message });
  notDescribed(message);
  return ok({ stream: directory.streamName, streamCreatedAt: null });
}

/** null if the tables are for this stream. */
export function describeMismatch(
  { tableName }: Pick<MetadataTable, 'tableName'>,
  theirs: StreamIdentity,
  own: StreamIdentity,
): string | null {
  const isSame =
    isArn(theirs) === isArn(own) ? theirs.stream === own.stream : getName(theirs) === getName(own);
  if (!isSame)
    return `the table ${tableName} is for ${theirs.stream}, not for ${own.stream}. ${otherName}.`;
  const [before, now] = [theirs.streamCreatedAt, own.streamCreatedAt];
  if (before === null || now === null || before === now) return null;
  const problem = `${own.stream} was recreated at ${now}, but the table ${tableName} is for the stream created at ${before}`;
  return `${problem}. ${otherName}, or delete both tables and the records stored from the old stream.`;
}

function isArn({ stream }: StreamIdentity): boolean {
  return stream.startsWith('arn:');
}

function getName({ stream }: StreamIdentity): string {
  return stream.slice(stream.lastIndexOf('/') + 1);
}
