/** Reads a backup, in the format of services/backup.ts. */
import { LockMachine, SnapshotInspection, type SnapshotSummary } from '@windlass/lock-machine';
import { invalidArgument, type LockFailure } from '../base/lock-failure.ts';
import { backupHeader } from '../services/backup.ts';

/** Restores the state from a backup. Throws if the backup is invalid. */
export async function readBackup(chunks: AsyncIterable<Uint8Array>): Promise<LockMachine> {
  const restore = LockMachine.restore();
  await readSnapshotChunks(chunks, restore.push);
  const restored = restore.finish();
  if (restored.ok) return restored.value;
  throw invalidArgument(`the backup can't be restored: ${restored.error.message}`);
}

/**
 * Like readBackup(), but only counts the content. Needs little memory, so it can run in the pod.
 */
export async function inspectBackup(chunks: AsyncIterable<Uint8Array>): Promise<SnapshotSummary> {
  const inspection = new SnapshotInspection();
  await readSnapshotChunks(chunks, (chunk) => inspection.push(chunk));
  const summary = inspection.finish();
  if (summary.ok) return summary.value;
  throw invalidArgument(`the backup is damaged: ${summary.error}`);
}

/** Checks the file header, and passes the rest to `push`. */
async function readSnapshotChunks(
  chunks: AsyncIterable<Uint8Array>,
  push: (chunk: Uint8Array) => void,
): Promise<void> {
  let head = Buffer.alloc(0);
  let hasHeader = false;
  for await (const chunk of chunks) {
    if (hasHeader) {
      push(chunk);
      continue;
    }
    head = Buffer.concat([head, chunk]);
    if (head.length < backupHeader.length) continue;
    if (!head.subarray(0, backupHeader.length).equals(backupHeader)) throw toNotABackupFailure();
    hasHeader = true;
    push(head.subarray(backupHeader.length));
  }
  if (!hasHeader) throw toNotABackupFailure();
}

function toNotABackupFailure(): LockFailure {
  return invalidArgument("the file isn't a backup of the lock manager");
}
