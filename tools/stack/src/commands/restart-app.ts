/** `make restart APP=worker`: stops one supervised app, and waits until the next one is ready. */
import { setTimeout as sleep } from 'node:timers/promises';
import { signalProcess } from '@windlass/testkit';
import { makeCommand, print, printSuccess } from '../print.ts';
import type { StackSettings } from '../settings.ts';
import type { StackFolder } from '../state/folder.ts';
import { appNames, getComponentApp, partNames } from '../state/plan.ts';
import { runningState } from '../state/stack.ts';
import { CommandFailure } from './failure.ts';
import { waitUntilReady } from './wait-ready.ts';
import { rejectPartialStack } from './whole-stack.ts';

/** From the signal until the supervisor reports the exit: the app's grace period, plus a margin. */
const stopDeadlineMs = 20_000;
const pollMs = 50;

export async function restartApp(
  folder: StackFolder,
  settings: StackSettings,
  requested: string,
): Promise<number> {
  const state = runningState(folder);
  const names = state?.components.map(({ name }) => name) ?? appNames;
  const known = names.filter((name) => getComponentApp(name) !== null);
  const isMissingApp = getComponentApp(requested) !== null && !known.includes(requested);
  if (isMissingApp) rejectPartialStack(folder, requested);
  const app = resolveComponent(known, requested);
  if (!known.includes(app)) {
    throw new CommandFailure(`APP=${requested} is not an app. Choose one of: ${known.join(', ')}`);
  }
  const before = findProcess(folder, app);
  if (before === null) {
    const see = makeCommand(folder.stack, 'status');
    throw new CommandFailure(`${app} is not running. See ${see}.`);
  }
  signalProcess(before, 'SIGTERM');
  const until = performance.now() + stopDeadlineMs;
  while (findProcess(folder, app)?.startTime === before.startTime) {
    if (performance.now() > until) throw new CommandFailure(`${app} did not stop in time.`);
    await sleep(pollMs);
  }
  const { readyDeadlineMs: deadlineMs } = settings;
  await waitUntilReady(folder, { deadlineMs, only: (name) => name === app });
  printSuccess(`Restarted ${app}`);
  return 0;
}

/** A part of the single pod can only be restarted together with the other parts. */
function resolveComponent(known: readonly string[], requested: string): string {
  if (known.includes(requested) || !partNames.some((part) => part === requested)) return requested;
  print(`The ${requested} shares a process with other apps, so all of them will restart.`);
  return 'app';
}

function findProcess(folder: StackFolder, app: string) {
  const components = runningState(folder)?.components ?? [];
  return components.find(({ name }) => name === app)?.process ?? null;
}
