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
  partNames,
} from '../state/plan.ts';
import { runningState, wakeSupervisor } from '../state/stack.ts';
import { ComponentState, type StackState } from '../state/state-file.ts';
import { CommandFailure } from './failure.ts';
import { runInForeground } from './foreground.ts';
import { bringUp } from './run.ts';
import { runStandaloneLockManager } from './run-standalone-lock-manager.ts';
import { waitForStart } from './wait-for-start.ts';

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
  if (app === 'app' && running?.some(({ name }) => name === app) === false) {
    const see = makeCommand(folder.stack, 'status');
    throw new CommandFailure(`The apps are running as separate processes. See ${see}.`);
  }
  makeStackFolder(folder);
  const isPart = partNames.some((part) => part === app);
  // The single pod in a terminal runs all parts.
  const holder = readHold(folder.holds, app) ?? (isPart ? readHold(folder.holds, 'app') : null);
  if (holder !== null) {
    throw new CommandFailure(`${app} is already running in a terminal (pid ${holder.pid}).`);
  }
  writeHold(folder.holds, app, ownIdentity());
  try {
    const split = app !== 'app';
    await bringUp(folder, { ...settings, split }, 'infrastructure');
    wakeSupervisor(folder);
    const isNeeded = (name: string) =>
      getComponentApp(name) === null && (needsCluster(app) || !needsCluster(name));
    const state = await waitForStart(folder, settings, isNeeded);
    await untilHandedOver(folder, app);
    const environment = foregroundEnvironment(folder, state, app);
    return await runInForeground({ folder, app, holdName: app, environment });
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
  // Otherwise, the single pod becomes separate processes now, and one process again at the end.
  const othersStay = plan.split || !partNames.some((part) => part === app);
  const others = othersStay
    ? 'The other apps keep running.'
    : 'The other apps restart now and after Ctrl-C, so the API may be unavailable for a few seconds.';
  print(`Running ${app} on 127.0.0.1:${plan.ports[app]}. Press Ctrl-C to stop it. ${others}`);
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
