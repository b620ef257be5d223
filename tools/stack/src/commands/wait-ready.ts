/** Waits for the components of a starting stack, and prints a line for each. */
import { relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatDuration } from '@windlass/base';
import { kubernetesComponents, liveHolder } from '@windlass/testkit';
import { readLastLines } from '../logs/tail.ts';
import { makeCommand, printSuccess, warn } from '../print.ts';
import { getLogFile, repositoryDir, type StackFolder } from '../state/folder.ts';
import { runningState } from '../state/stack.ts';
import { ComponentState, type ComponentStatus, type StackState } from '../state/state-file.ts';
import { isHealthy } from '../state/view.ts';
import { supervisorName } from '../supervisor/log-files.ts';
import { CommandFailure } from './failure.ts';

const pollMs = 50;
/** The supervisor writes its first state within this time, or never. */
const supervisorDeadlineMs = 15_000;
/** Consecutive failed starts before the command gives up. The supervisor keeps trying. */
const startFailuresMax = 3;
/** How many lines to show of a failing component's log. */
const tailLinesMax = 25;

export type ReadyWait = {
  readonly deadlineMs: number;
  /** By default, all components. */
  readonly only?: (name: string) => boolean;
  /** Components that already have a line. New ones are added. */
  readonly shown?: Set<string>;
  /** Called repeatedly while something isn't ready. */
  readonly whileWaiting?: (components: readonly ComponentStatus[]) => void;
};

/**
 * Waits until every selected component is ready, and prints a line for each.
 *
 * @throws CommandFailure with the end of the log, if a component doesn't start
 */
export async function waitUntilReady(folder: StackFolder, wait: ReadyWait): Promise<StackState> {
  const { deadlineMs, only = () => true, shown = new Set(), whileWaiting } = wait;
  const startedMs = performance.now();
  const failures = new Map<string, number>();
  for (;;) {
    const state = runningState(folder);
    const elapsedMs = performance.now() - startedMs;
    if (state === null) checkSupervisor(folder, elapsedMs);
    const components = state?.components.filter(({ name }) => only(name)) ?? [];
    showReady(components, shown);
    showFailures(components, failures);
    if (state !== null && components.every(isSettled)) return state;
    const stuck = components.find(({ startFailures }) => startFailures >= startFailuresMax);
    if (stuck !== undefined) throw toStartFailure(folder, stuck, 'failed to start');
    if (elapsedMs > deadlineMs) {
      const late = components.find((each) => !isSettled(each) && each.state !== 'waiting');
      const why = `is not ready after ${formatDuration(deadlineMs)} (READY_DEADLINE_MS)`;
      if (late !== undefined) throw toStartFailure(folder, late, why);
      throw new CommandFailure(`The stack ${why}.`);
    }
    whileWaiting?.(components);
    await sleep(pollMs);
  }
}

function isSettled(status: ComponentStatus): boolean {
  return isHealthy(status) || status.state === ComponentState.Off;
}

function checkSupervisor(folder: StackFolder, elapsedMs: number): void {
  if (liveHolder(folder.lockFile) !== null || elapsedMs < supervisorDeadlineMs) return;
  const logFile = getLogFile(folder, supervisorName);
  throw new CommandFailure(withTail('The supervisor failed to start.', logFile));
}

/** The five processes of the control plane start together and share one line. */
function showReady(components: readonly ComponentStatus[], shown: Set<string>): void {
  const cluster = new Set<string>(kubernetesComponents);
  const parts = components.filter(({ name }) => cluster.has(name));
  const groups = components
    .filter(({ name }) => !cluster.has(name))
    .map((each) => ({ name: each.name, members: [each] }));
  if (parts.length > 0) groups.push({ name: 'kubernetes', members: parts });
  for (const { name, members } of groups) {
    if (shown.has(name) || !members.every(isHealthy)) continue;
    shown.add(name);
    printSuccess(readyLine(name, members));
  }
}

function readyLine(name: string, members: readonly ComponentStatus[]): string {
  const tookMs = members.reduce((sum, each) => sum + (each.tookMs ?? 0), 0);
  const port = members.find((each) => each.port !== null)?.port;
  const label = name.padEnd(11);
  const [first] = members;
  if (first?.state === ComponentState.External) return `${label} external`;
  if (first?.state === ComponentState.Foreground) return `${label} ${first.reason}`;
  const at = port === undefined || port === null ? '' : `  127.0.0.1:${port}`;
  return `${label} ${formatDuration(tookMs).padStart(7)}${at}`.trimEnd();
}

function showFailures(components: readonly ComponentStatus[], failures: Map<string, number>): void {
  for (const { name, startFailures, reason } of components) {
    if (startFailures <= (failures.get(name) ?? 0)) continue;
    failures.set(name, startFailures);
    warn(`Restarting ${name}: ${reason}`);
  }
}

function toStartFailure(folder: StackFolder, status: ComponentStatus, why: string): CommandFailure {
  const { name, reason, logFile } = status;
  const { stack } = folder;
  const hint = [
    '',
    `The stack keeps running, and ${name} will be retried:`,
    `  ${makeCommand(stack, `logs APP=${name}`)} shows its log,`,
    `  ${makeCommand(stack, 'status')} shows its state,`,
    `  ${makeCommand(stack, 'stop')} stops everything.`,
  ];
  const what = reason === null ? `${name} ${why}` : `${name} ${why}: ${reason}`;
  return new CommandFailure([withTail(what, logFile), ...hint].join('\n'));
}

function withTail(message: string, logFile: string): string {
  const lines = readLastLines(logFile, tailLinesMax).map((line) => `  | ${line}`);
  const shownPath = relative(repositoryDir, logFile);
  return [message, `Last lines of ${shownPath}:`, ...lines].join('\n');
}
