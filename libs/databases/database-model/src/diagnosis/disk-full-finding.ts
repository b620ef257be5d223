/** The finding about a disk that is full, and the advice for any disk that is too small. */

import { type Finding, runbook } from '@windlass/diagnosis';
import { isDiskFull, walVolumeFullReason } from '../drivers/full-disk.ts';
import type { Database } from '../operations/records.ts';
import { storageBytes } from '../spec/operations.ts';
import { type Advice, toAdvice } from './advice.ts';
import type { Context } from './types.ts';

const gibibyte = 2 ** 30;
/** Some providers only allow the next expansion hours later, so a small step is risky. */
const growthFactor = 1.5;

/**
 * Replaces the finding about the health. No running operation makes a full disk expected.
 *
 * @param causes what has filled the disk
 */
export function checkDiskFull(context: Context, causes: readonly string[]): Finding | null {
  const { database } = context;
  if (!isDiskFull(database)) return null;
  const isWalVolume = database.healthReason === walVolumeFullReason;
  const { text, next } = isWalVolume ? adviseWalVolume(database) : adviseGrow(context);
  return {
    // Even if only a replica has stopped: its slot now fills the primary, and nothing fails over.
    severity: 'critical',
    state: 'disk-full',
    since: database.healthSince,
    title: isWalVolume ? 'The WAL volume is full' : 'The disk is full',
    ...(database.healthMessage !== '' && { summary: database.healthMessage }),
    causes,
    advice: text,
    next: [...next, runbook('disk-full')],
  };
}

/** The step that adds space, or the state of the `grow` that was already requested. */
export function adviseGrow({ database, operations, accepts }: Context): Advice {
  const grows = operations.filter(({ type }) => type === 'grow');
  const open = grows.find(({ isSettled, isCancelled }) => !isSettled && !isCancelled);
  if (open !== undefined)
    return toAdvice(`A grow to ${open.change.storage} was requested. ${open.reason}`.trim());
  if (!accepts('grow'))
    return toAdvice("The volumes can't grow while the database is being halted or removed.");
  const storage = suggestStorage(database);
  const grow = { action: 'grow', label: `Grow the volumes to ${storage}`, storage } as const;
  if (grows[0]?.status !== 'failed')
    return { text: 'Grow the volumes, and set the same storage in your file.', next: [grow] };
  return {
    text: 'The last grow failed. Fix its cause, then grow the volumes again. The runbook has other ways out.',
    next: [{ ...grow, condition: 'after you have fixed the cause' }],
  };
}

/** In whole gibibytes, and at least one more. A volume can be larger than requested. */
function suggestStorage({ spec, usage }: Database): string {
  const bytes = Math.max(storageBytes({ ...spec, replicas: 1 }), usage?.disk?.capacityBytes ?? 0);
  return `${Math.ceil(Math.max(bytes * growthFactor, bytes + gibibyte) / gibibyte)}Gi`;
}

export function adviseWalVolume({ resourceName }: Database): Advice {
  return toAdvice(
    `The separate WAL volume is full, and a grow doesn't expand it. With kubectl, raise the request of each claim ${resourceName}-N-wal, and then spec.walStorage.size of the Cluster.`,
  );
}
