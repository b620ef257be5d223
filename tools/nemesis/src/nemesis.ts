/**
 * One run: the workload runs, and faults are injected and reverted as scheduled. Then the checks
 * are repeated until they pass, or until the deadline.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { pause, type Random } from '@windlass/base';
import type { Undo } from './faults/fault.ts';
import type { ScheduledFault } from './faults/schedule.ts';
import type { StackProcesses } from './faults/stack-processes.ts';
import type { Violation, Workload } from './workloads/workload.ts';

export type RunOptions = {
  readonly processes: StackProcesses;
  readonly schedule: readonly ScheduledFault[];
  readonly workload: Workload;
  readonly durationMs: number;
  readonly settleMs: number;
  /** Each fault gets a child of it. */
  readonly random: Random;
  /** Aborts the run: all faults are reverted, and nothing is checked. */
  readonly signal: AbortSignal;
  readonly print: (line: string) => void;
};

export type RunResult = {
  readonly violations: readonly Violation[];
  /** How often each fault happened, by name. */
  readonly faultCounts: ReadonlyMap<string, number>;
  /** From the end of all faults to the first check without violations. Null: never. */
  readonly settledAfterMs: number | null;
};

const progressMs = 10_000;
/** The supervisor waits up to 15 s before it restarts a process that keeps exiting. */
const healDeadlineMs = 180_000;
const healPollMs = 500;
const checkPauseMs = 2_000;

export async function runNemesis(options: RunOptions): Promise<RunResult> {
  const { workload, schedule, durationMs, signal, print, processes } = options;
  print(`${schedule.length} faults in ${durationMs / 60_000} min:`);
  for (const { number, atMs, holdMs, fault } of schedule) {
    print(
      `  ${number}. ${formatClock(atMs)} ${fault.name}${holdMs > 0 ? ` for ${formatClock(holdMs)}` : ''}`,
    );
  }
  const startedMs = performance.now();
  const log = (line: string) => print(`${formatClock(performance.now() - startedMs)} ${line}`);
  await workload.start();
  const quiet = new AbortController();
  const progressing = reportProgress(workload, log, quiet.signal);
  const faultCounts = new Map<string, number>();
  try {
    await runSchedule({ ...options, log, startedMs, faultCounts });
  } finally {
    processes.thawAll();
    log('reverting all faults');
    // On a small machine, restarted servers can't catch up while the clients continue.
    await Promise.all([heal(processes, log), workload.stop()]);
    quiet.abort();
    await progressing;
  }
  if (signal.aborted) return { violations: [], faultCounts, settledAfterMs: null };
  const settled = await settle(options, log);
  return { ...settled, faultCounts };
}

type ScheduleOptions = RunOptions & {
  readonly log: (line: string) => void;
  readonly startedMs: number;
  readonly faultCounts: Map<string, number>;
};

/** Injects and reverts each fault on time. Resolves when all are reverted. */
async function runSchedule(options: ScheduleOptions): Promise<void> {
  const { schedule, signal, startedMs, durationMs } = options;
  const until = (atMs: number) =>
    sleep(Math.max(0, startedMs + atMs - performance.now()), undefined, { signal });
  const held: Promise<void>[] = [];
  try {
    for (const scheduled of schedule) {
      await until(scheduled.atMs);
      held.push(runFault(scheduled, options));
    }
    await until(durationMs);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    await Promise.all(held);
  }
}

async function runFault(scheduled: ScheduledFault, options: ScheduleOptions): Promise<void> {
  const { number, holdMs, fault } = scheduled;
  const { log, signal, faultCounts, processes, random, workload } = options;
  const note = (text: string) => log(`fault ${number} ${fault.name}: ${text}`);
  faultCounts.set(fault.name, (faultCounts.get(fault.name) ?? 0) + 1);
  const undo: Undo = await fault.inject(
    { processes, note, burst: workload.burst },
    random.child(`fault/${number}`),
  );
  await pause(holdMs, signal);
  await undo();
}

async function reportProgress(
  workload: Workload,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await pause(progressMs, signal);
    if (!signal.aborted) log(await workload.progress());
  }
}

/** Waits until all components are running again. */
async function heal(processes: StackProcesses, log: (line: string) => void): Promise<void> {
  const endMs = performance.now() + healDeadlineMs;
  let unready = processes.unready();
  while (unready !== null && performance.now() < endMs) {
    await sleep(healPollMs);
    unready = processes.unready();
  }
  log(unready === null ? 'all components are running again' : `still not ready: ${unready}`);
}

/** Repeats the checks until they pass, or until the deadline. */
export async function settle(
  { workload, settleMs, signal }: Pick<RunOptions, 'workload' | 'settleMs' | 'signal'>,
  log: (line: string) => void,
): Promise<Omit<RunResult, 'faultCounts'>> {
  const startedMs = performance.now();
  let violations: readonly Violation[] = [];
  let reportedAtMs = startedMs;
  do {
    violations = await workload.check();
    if (violations.length === 0) {
      const settledAfterMs = performance.now() - startedMs;
      log('all checks passed');
      return { violations, settledAfterMs };
    }
    if (performance.now() - reportedAtMs >= progressMs) {
      reportedAtMs = performance.now();
      const [first] = violations;
      log(
        `${violations.length} violations so far, for example ${first?.subject}: ${first?.detail}`,
      );
    }
    const leftMs = startedMs + settleMs - performance.now();
    if (leftMs <= 0) break;
    await pause(Math.min(checkPauseMs, leftMs), signal);
  } while (!signal.aborted);
  return { violations, settledAfterMs: null };
}

/** Minutes and seconds: 1:05.3 */
export function formatClock(durationMs: number): string {
  const tenths = Math.round(durationMs / 100);
  const minutes = Math.floor(tenths / 600);
  const seconds = ((tenths % 600) / 10).toFixed(1).padStart(4, '0');
  return `${minutes}:${seconds}`;
}
