/**
 * Makes sure that the tables are used for only one stream. If several streams shared them, some
 * shards would stay unread, and the leases of the other streams would be deleted.
 */
import { fail, ok, type Result } from '@windlass/base';
import type { StreamDirectory } from '@windlass/kinesis';
import type { LeaseTable, MetadataTable, StreamIdentity } from '@windlass/lease-table';
import type { Claim, ConsumerPorts, Unavailable } from '../ports/index.ts';
import { catchFailures } from './dynamodb-failures.ts';
import { isShardId } from './lease-table-port.ts';

/** DescribeStreamSummary allows 20 calls/s per account, and all workers may start together. */
const describeDeadlineMs = 30_000;

type ClaimDeps = {
  readonly directory: Pick<StreamDirectory, 'describe' | 'streamName'>;
  readonly leases: Pick<LeaseTable, 'scan' | 'tableName'>;
  /** When the lease table was created. null if unknown. */
  readonly leasesSince: Date | null;
  readonly metadata: Pick<MetadataTable, 'claim' | 'tableName'>;
  /** Called if the creation time is unknown. Only the stream's name is compared then. */
  readonly notDescribed: (reason: string) => void;
  readonly signal: AbortSignal;
};

export function tableClaim(deps: ClaimDeps): Pick<ConsumerPorts, 'claim' | 'recheckClaim'> {
  const { leases, leasesSince, metadata, notDescribed } = deps;
  /** The stream at the claim. The table lacks its time if the first worker had no permission. */
  let claimedStream: StreamIdentity | null = null;
  const claim: Claim = async () => {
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
    // and this worker would be skipped.
    const createdAt = scanned.leases.length > 0 ? (leasesSince?.toISOString() ?? null) : null;
    const claimed = await catchFailures(() => metadata.claim({ ...own.value, createdAt }));
    claimedStream = own.value;
    if (claimed.kind === 'done') return ok(null);
    if (claimed.kind === 'conflict')
      return ok(describeMismatch(metadata, claimed.current, own.value));
    return fail(claimed);
  };
  const recheckClaim: Claim = async () => {
    if (claimedStream === null) return ok(null);
    const own = await identify(deps);
    if (!own.ok) return own;
    if (claimedStream.streamCreatedAt === null || own.value.streamCreatedAt === null) {
      notDescribed(maybeRecreated);
    }
    return ok(describeMismatch(metadata, claimedStream, own.value));
  };
  return { claim, recheckClaim };
}

const otherName = 'Use a different application name';
const maybeRecreated =
  'the shards have changed as if the stream was recreated, in which case records may be skipped. To let the worker check this, allow kinesis:DescribeStreamSummary and restart it.';

async function identify(deps: ClaimDeps): Promise<Result<StreamIdentity, Unavailable>> {
  const { directory, notDescribed, signal } = deps;
  const described = await directory.describe({ deadlineMs: describeDeadlineMs, signal });
  if (described.ok) {
    const { createdMs, streamArn } = described.value;
    return ok({ stream: streamArn, streamCreatedAt: new Date(createdMs).toISOString() });
  }
  const { kind, message } = described.error;
  if (kind !== 'denied') return fail({ kind: 'unavailable', reason: message });
  notDescribed(message);
  return ok({ stream: directory.streamName, streamCreatedAt: null });
}

function describeMismatch(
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
