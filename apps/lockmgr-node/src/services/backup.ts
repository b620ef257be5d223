/**
 * Backups: a snapshot at one log index, streamed by any node. A new cluster can start from it. The
 * file is a header followed by the snapshot, whose format detects truncation.
 */
import type { Writable } from 'node:stream';
import type { ServerWritableStream } from '@grpc/grpc-js';
import { raceDeadline } from '@windlass/base';
import type { MachineSnapshot } from '@windlass/lock-machine';
import { LockCode } from '@windlass/lock-wire';
import { LockFailure } from '../base/lock-failure.ts';
import type { LockCalls } from '../group/lock-calls.ts';
import type { SnapshotQueue } from '../replica/snapshot-queue.ts';
import type { CatchUp } from './catch-up.ts';
import { createStreamContext } from './stream-context.ts';

/** The first bytes of a backup of this format. */
export const backupHeader = Buffer.from('WINDLASS LOCKS 1\n');

const chunkBytes = 64 * 1024;

/** The limit in the description of BackupResponse. */
const chunkBytesMax = 1024 * 1024;

/** Timeout for readers. A running backup keeps old data in memory, and delays log compaction. */
const unreadMsMax = 30_000;

/** The backup has all locks, so any key will do. */
const anyKey = '-';

/** Streams a snapshot that includes everything committed before the call. */
export async function sendBackup(
  { calls, catchUp }: { readonly calls: LockCalls; readonly catchUp: CatchUp },
  stream: ServerWritableStream<unknown, { chunk?: Uint8Array }>,
): Promise<void> {
  const context = createStreamContext(stream);
  await catchUp(anyKey, context);
  const { snapshotQueue } = calls.runner();
  await sendSnapshotChunks(snapshotQueue, stream, (chunk) => ({ chunk }), context.signal);
  stream.end();
}

/** Writes the header and the snapshot. Rejects if the reader is too slow. */
export function sendSnapshotChunks(
  snapshotQueue: SnapshotQueue,
  stream: Writable,
  respond: (chunk: Uint8Array) => unknown,
  cancelled: AbortSignal,
): Promise<void> {
  return snapshotQueue.runForBackup(async ({ image }, preempted) => {
    const interrupted = AbortSignal.any([cancelled, preempted]);
    stream.write(respond(backupHeader));
    for (const chunk of splitIntoChunks(image)) {
      if (cancelled.aborted) return;
      if (preempted.aborted) {
        const message =
          "ownWaitMsMax: the backup is read too slowly, and delays the node's own snapshot";
        throw new LockFailure(LockCode.ResourceExhausted, message);
      }
      if (!stream.write(respond(chunk))) await waitForDrain(stream, interrupted);
      else await new Promise<void>((resolve) => setImmediate(resolve));
    }
  });
}

/** Splits oversized chunks. The machine emits each session as one chunk, whatever its size. */
export function* splitIntoChunks({ next }: Pick<MachineSnapshot, 'next'>): Generator<Uint8Array> {
  for (let chunk = next(chunkBytes); chunk !== null; chunk = next(chunkBytes)) {
    for (let at = 0; at < chunk.length; at += chunkBytesMax) {
      yield chunk.subarray(at, at + chunkBytesMax);
    }
  }
}

/** Waits for the reader. Rejects if it reads nothing for too long. */
async function waitForDrain(stream: Writable, signal: AbortSignal): Promise<void> {
  const resumed = new Promise((resolve) => {
    stream.once('drain', resolve);
    signal.addEventListener('abort', resolve, { once: true });
  });
  await raceDeadline(resumed, unreadMsMax, () => {
    const message = 'unreadMsMax: the client has stopped reading the backup';
    throw new LockFailure(LockCode.ResourceExhausted, message);
  });
}
