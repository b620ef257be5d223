/**
 * The writes of a rewind: the rewind row as incomplete, each lease, then the row as complete. Each
 * write requires that its row is unchanged, so a worker or another rewind interrupts this one.
 */
import { fail, ok, type Result } from '@windlass/base';
import type { RewindPlan, RewindRow, ShardProgress } from '@windlass/stream-model';
import type { LeaseWrite } from '../ports/index.ts';
import { listChangedRows, readTables, type Tables } from './activity.ts';
import type { RewindPorts } from './types.ts';

/** A DynamoDB row has at most 400 KB. After an interruption, further shards count as unread. */
const savedShardsMax = 2_000;

/** The error says why the rewind was interrupted. */
type Step = Result<null, string>;

/** @param tables the rows that the plan is based on */
export async function applyPlan(
  ports: RewindPorts,
  tables: Tables,
  plan: RewindPlan,
  progress: readonly ShardProgress[],
): Promise<Step> {
  const row = {
    generation: plan.generation,
    position: plan.position,
    isComplete: false,
    progress: progress.slice(0, savedShardsMax),
  };
  const started = await saveRow(ports, tables.rewind, row);
  if (!started.ok) return started;

  // A worker writes its heartbeat, and then reads the rewind row. Here, it is the other way around.
  // So if a worker starts right now, at least one of the two notices the other.
  const stillStopped = await checkUnchanged(ports, tables);
  if (!stillStopped.ok) return stillStopped;

  const written = await writeLeases(ports, plan);
  if (!written.ok) return written;

  // KCL workers don't know the rewind row. One may have started, and taken a lease.
  const leases = plan.resets.map(({ after }) => after);
  const asPlanned = await checkUnchanged(ports, { ...tables, leases });
  if (!asPlanned.ok) return asPlanned;

  return saveRow(ports, row, { ...row, isComplete: true, progress: [] });
}

async function saveRow(
  { fleet }: RewindPorts,
  before: RewindRow | null,
  after: RewindRow,
): Promise<Step> {
  const saved = await fleet.saveRewind(before, after);
  if (!saved.ok) return fail(saved.error.reason);
  return saved.value === 'saved' ? ok(null) : fail('another rewind has started');
}

async function checkUnchanged(ports: RewindPorts, expected: Tables): Promise<Step> {
  const read = await readTables(ports);
  if (!read.ok) return fail(read.error.reason);
  const [changedRow] = listChangedRows(expected, read.value);
  return changedRow === undefined ? ok(null) : fail(`${changedRow} has changed`);
}

async function writeLeases({ leases }: RewindPorts, plan: RewindPlan): Promise<Step> {
  for (const { after, before } of plan.resets) {
    const reset = toStep(after.leaseKey, await leases.reset(before, after));
    if (!reset.ok) return reset;
  }
  for (const lease of plan.expired) {
    const removed = toStep(lease.leaseKey, await leases.remove(lease));
    if (!removed.ok) return removed;
  }
  return ok(null);
}

function toStep(leaseKey: string, write: LeaseWrite): Step {
  if (write.kind === 'written') return ok(null);
  return fail(write.kind === 'conflict' ? `the lease of ${leaseKey} has changed` : write.reason);
}
