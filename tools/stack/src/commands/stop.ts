/** `make stop`: stops all processes of the stack, no matter how they were started. */

import { rmSync } from 'node:fs';
import { relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatDuration } from '@windlass/base';
import { isAlive, liveHolder, type ProcessIdentity, signalProcess } from '@windlass/testkit';
import { print, printError, printSuccess, warn } from '../print.ts';
import { findLeftovers, stopLeftovers } from '../processes/clean-up.ts';
import type { StackFolder } from '../state/folder.ts';
import { repositoryDir } from '../state/folder.ts';
import { ComponentState, readKnownState, type StackState } from '../state/state-file.ts';

/**
 * Apps stop within their grace period. Then the servers stop, one layer after the other, each with
 * its own deadline. Together this takes less than the limit here. A supervisor that takes longer is
 * stuck, and is killed.
 */
const supervisorDeadlineMs = 90_000;
const pollMs = 50;

/** Resolves with the exit code: 0 if nothing of the stack runs any more. */
export async function stop(folder: StackFolder): Promise<number> {
  const startedMs = performance.now();
  const supervisor = liveHolder(folder.lockFile);
  if (supervisor !== null) await stopSupervisor(supervisor, folder);
  const cleaned = await cleanUp(folder, 'everything');
  if (cleaned.survivors > 0) return 1;
  if (supervisor === null && cleaned.stopped === 0) print(`Stack ${folder.stack} is not running.`);
  else
    printSuccess(
      `Stopped stack ${folder.stack} (${formatDuration(performance.now() - startedMs)})`,
    );
  return 0;
}

/**
 * Stops what a dead supervisor left behind, and reports it. With `background`, foreground apps
 * keep running: their servers come back when the stack starts again.
 */
export async function cleanUp(
  folder: StackFolder,
  what: 'everything' | 'background',
): Promise<{ readonly stopped: number; readonly survivors: number }> {
  const found = findLeftovers(folder, readKnownState(folder.stateFile));
  const leftovers = found.filter(({ inTerminal }) => what === 'everything' || !inTerminal);
  for (const { pid, name, inTerminal } of leftovers) {
    warn(`Stopping ${inTerminal ? 'foreground' : 'orphaned'} process ${pid} (${name})`);
  }
  const survivors = await stopLeftovers(folder, leftovers);
  for (const { pid, name } of survivors) printError(`Unable to stop process ${pid} (${name})`);
  return { stopped: leftovers.length - survivors.length, survivors: survivors.length };
}

/** Stops the supervisor and its components. Apps in terminals keep running. */
export async function stopSupervisor(
  supervisor: ProcessIdentity,
  folder: StackFolder,
): Promise<void> {
  const until = performance.now() + supervisorDeadlineMs;
  const shown = new Set<string>();
  signalProcess(supervisor, 'SIGTERM');
  signalProcess(supervisor, 'SIGCONT');
  while (isAlive(supervisor)) {
    showStopped(readKnownState(folder.stateFile), shown);
    if (performance.now() > until) {
      warn(`The supervisor did not stop within ${supervisorDeadlineMs / 1_000} s. Killing it.`);
      signalProcess(supervisor, 'SIGKILL');
    }
    await sleep(pollMs);
  }
  showStopped(readKnownState(folder.stateFile), shown);
}

function showStopped(state: StackState | null, shown: Set<string>): void {
  for (const { name, state: now } of state?.components ?? []) {
    if (now !== ComponentState.Stopped || shown.has(name)) continue;
    shown.add(name);
    print(`  ${name} stopped`);
  }
}

/** `make clean`: stops the stack, and deletes its data, logs, ports and credentials. */
export async function clean(folder: StackFolder): Promise<number> {
  const exitCode = await stop(folder);
  if (exitCode !== 0) return exitCode;
  rmSync(folder.path, { recursive: true, force: true });
  printSuccess(`Removed ${relative(repositoryDir, folder.path)}`);
  return 0;
}
