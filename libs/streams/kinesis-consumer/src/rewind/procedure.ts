/**
 * The steps of a rewind: fixes the position, checks that no worker runs (activity.ts), plans with
 * stream-model, looks for records that would be skipped (report.ts), and writes (apply.ts).
 *
 * Read next: last-rewind.ts (what workers do), and docs/design-decisions/0084-rewind.md.
 */
import { fail, ok, type Result } from '@windlass/base';
import { planRewind, type RewindRow } from '@windlass/stream-model';
import { watchActivity } from './activity.ts';
import { applyPlan } from './apply.ts';
import { listProgress } from './progress.ts';
import { buildReport } from './report.ts';
import {
  type RewindFailure,
  type RewindPorts,
  type RewindReport,
  type RewindRequest,
  type RewindTarget,
  toReadFailure,
} from './types.ts';

/**
 * Kinesis reports its time in whole seconds. After this pause, that time is later than all records
 * that were written before the rewind.
 */
const serviceClockStepMs = 1_000;

export async function runRewind(
  ports: RewindPorts,
  request: RewindRequest,
): Promise<Result<RewindReport, RewindFailure>> {
  await ports.time.sleep(serviceClockStepMs);
  const shards = await ports.shards.list();
  if (!shards.ok) return fail(toReadFailure(shards.error));
  const nowMs = ports.shards.serviceMs() ?? ports.time.nowMs();
  const position = toPosition(request.to, nowMs);
  if (!position.ok) return position;

  const activity = await watchActivity(ports, request.failoverMs);
  if (!activity.ok) return fail(toReadFailure(activity.error));
  const { changedRows, tables } = activity.value;
  const running = describeRunning(changedRows);
  if (running !== null && !request.dryRun) return fail({ kind: 'running', message: running });

  const plan = planRewind({
    shards: shards.value,
    leases: tables.leases,
    lastGeneration: tables.rewind?.generation ?? 0,
    position: position.value,
    nowMs,
  });
  if (!plan.ok) return fail({ kind: 'unavailable', message: plan.error });
  const progress = listProgress(tables, plan.value, ports.shards.serviceMs());
  const report = await buildReport(ports, { request, tables, plan: plan.value, progress, nowMs });
  if (request.dryRun) return ok(addNotice(report, running));

  const skipping = report.shards.filter(({ skipped }) => skipped.kind !== 'none');
  if (skipping.length > 0 && !request.allowSkipping) {
    const message = `The rewind would skip unread records in ${skipping.length} of ${report.shards.length} shards.`;
    return fail({ kind: 'would-skip', message, report });
  }

  const applied = await applyPlan(ports, tables, plan.value, progress);
  if (applied.ok) return ok(report);
  const message = `The rewind was interrupted: ${applied.error}. Make sure that no worker and no other rewind is running, and run it again.`;
  return fail({ kind: 'interrupted', message });
}

function toPosition(to: RewindTarget, nowMs: number): Result<RewindRow['position'], RewindFailure> {
  if (to === 'oldest') return ok({ kind: 'trim-horizon' });
  if (to === 'newest') return ok({ kind: 'at-timestamp', timestampMs: nowMs });
  if (to.getTime() <= nowMs) return ok({ kind: 'at-timestamp', timestampMs: to.getTime() });
  const message = `${to.toISOString()} is in the future: the time of Kinesis is ${new Date(nowMs).toISOString()}. Check the time zone, or rewind to newest.`;
  return fail({ kind: 'rejected', message });
}

function describeRunning([changedRow]: readonly string[]): string | null {
  if (changedRow === undefined) return null;
  return `A worker is running: ${changedRow} has just changed. Stop all workers before you rewind.`;
}

function addNotice(report: RewindReport, notice: string | null): RewindReport {
  return notice === null ? report : { ...report, notices: [...report.notices, notice] };
}
