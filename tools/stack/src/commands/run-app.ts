/**
 * `make run-api`, `run-worker`, `run-watcher`, `run-reconciler`, `run-lockmgr`: runs one app in
 * this terminal, with the stack's servers. It replaces the supervised app, or its first copy if
 * there are several. When it exits, the supervisor restarts its own copy, if there was one.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ownIdentity } from '@windlass/testkit';
import { componentEnvironment } from '../components/apps.ts';
import { makeCommand, print } from '../print.ts';
import type { StackSettings } from '../settings.ts';
import { makeStackFolder, type StackFolder } from '../state/folder.ts';
import { readHold, removeHold, writeHold } from '../state/holds.ts';
import {
  type AppName,
  appNames,
  getComponentApp,
  httpPortName,
  needsCluster,
} from '../state/plan.ts';
import { runningState, wakeSupervisor } from '../state/stack.ts';
import { ComponentState, type StackState } from '../state/state-file.ts';
import { CommandFailure } from './failure.ts';
import { runInForeground } from './foreground.ts';
import { bringUp } from './run.ts';
import { runStandaloneLockManager } from './run-standalone-lock-manager.ts';
import { waitForStart } from './wait-for-start.ts';
import { rejectPartialStack } from './whole-stack.ts';

/** The supervised copy exits within its own grace period, or is killed. */
const handoverDeadlineMs = 20_000;
const pollMs = 50;

/** Resolves with the app's exit code. */
export async function runApp(
  folder: StackFolder,
  settings: StackSettings,
  app: AppName,
): Promise<number> {
  if (app === 'lockmgr' && !hasLockManagers(folder))
    return runStandaloneLockManager(folder, settings);
  const running = runningState(folder)?.components;
  const singlePod = app === 'app';
  if (running?.some(({ name }) => name === app) === false) {
    rejectPartialStack(folder, app);
    const mode = singlePod ? 'separate apps' : 'the single pod';
    const stop = makeCommand(folder.stack, 'stop');
    throw new CommandFailure(`The stack is running ${mode}. Run ${stop} first.`);
  }
  makeStackFolder(folder);
  const holder = readHold(folder.holds, app);
  if (holder !== null) {
    throw new CommandFailure(`${app} is already running in a terminal (pid ${holder.pid}).`);
  }
  writeHold(folder.holds, app, ownIdentity());
  try {
    await bringUp(folder, { ...settings, singlePod, only: null }, 'infrastructure');
    wakeSupervisor(folder);
    const isNeeded = (name: string) =>
      getComponentApp(name) === null && (needsCluster(app) || !needsCluster(name));
    const state = await waitForStart(folder, settings, isNeeded);
    await untilHandedOver(folder, app);
    const environment = foregroundEnvironment(folder, state, app);
    return await runInForeground({ folder, settings, app, holdName: app, environment });
  } finally {
    removeHold(folder.holds, app);
    wakeSupervisor(folder);
  }
}

async function untilHandedOver(folder: StackFolder, app: AppName): Promise<void> {
  const until = performance.now() + handoverDeadlineMs;
  for (;;) {
    const status = runningState(folder)?.components.find(({ name }) => name === app);
    if (status?.state === ComponentState.Foreground) return;
    if (performance.now() > until) {
      throw new CommandFailure(
        `The background ${app} did not stop (${status?.state ?? 'state unknown'}).`,
      );
    }
    await sleep(pollMs);
  }
}

/** The same environment as that of the supervised copy. */
function foregroundEnvironment(folder: StackFolder, state: StackState, app: AppName) {
  const { connections, plan } = state;
  print(
    `Running ${app} on 127.0.0.1:${plan.ports[app]}. Press Ctrl-C to stop it. The other apps keep running.`,
  );
  const port = plan.ports[httpPortName(app)] ?? null;
  return { connections, port, overrides: componentEnvironment(folder, plan, app) };
}

/** True if the supervisor runs lock managers, so that one of them can be replaced. */
function hasLockManagers(folder: StackFolder): boolean {
  const state = runningState(folder)?.components.find(({ name }) => name === 'lockmgr')?.state;
  return state !== undefined && state !== ComponentState.Off && state !== ComponentState.External;
}

/** The app of a command such as run-worker. Null for other commands. */
export function getCommandApp(command: string): AppName | null {
  return appNames.find((name) => command === `run-${name}`) ?? null;
}
