/**
 * The supervisor: one process per stack. It has its own session, so that it outlives the terminal
 * that started it. `make run` starts it with the plan. SIGTERM stops everything. SIGHUP makes it
 * check the holds again.
 *
 * Read next: supervise.ts, components/infrastructure.ts, components/apps.ts.
 */
import { appendFileSync, writeSync } from 'node:fs';
import { required, systemClock } from '@windlass/base';
import { ownIdentity, releaseLock, takeLock } from '@windlass/testkit';
import { appComponents } from '../components/apps.ts';
import { infrastructure } from '../components/infrastructure.ts';
import { streamsComponents } from '../components/streams.ts';
import { keepReserved } from '../ports/reservations.ts';
import { makeStackFolder, stackFolder } from '../state/folder.ts';
import type { StackPlan } from '../state/plan.ts';
import { planVariable } from '../state/plan.ts';
import { type ComponentStatus, stateVersion, writeState } from '../state/state-file.ts';
import { errorMessage } from '../system-errors.ts';
import type { Component } from './component.ts';
import { findHold } from './find-hold.ts';
import { writeInto } from './folder-writes.ts';
import { logsIntervalMs, noteMark, trimLogs } from './log-files.ts';
import { stackTiming } from './options.ts';
import { supervise } from './supervise.ts';

/** Exit code if another supervisor is already running the stack. */
const exitAnother = 3;

/** If an app in a terminal is killed, the supervisor replaces it within this time. */
const holdsIntervalMs = 1_000;
/** Each layer of components stops within 20 s, or is killed. There are four layers. */
const stopDeadlineMs = 80_000;

const folder = stackFolder(process.env['STACK'] ?? 'default');
const plan: StackPlan = JSON.parse(required(process.env[planVariable], planVariable));
// The apps don't need it.
delete process.env[planVariable];
makeStackFolder(folder);

// Commands send SIGHUP as soon as they see the lock. Without a listener, it would end this process.
process.on('SIGHUP', () => undefined);
const own = ownIdentity();
const other = takeLock(folder.lockFile, own);
if (other !== null) {
  log(`supervisor ${other.pid} is already running this stack`);
  process.exit(exitAnother);
}

keepReserved(Object.values(plan.ports));
const startedAtMs = systemClock.nowMs();
const servers = await infrastructure(folder, plan);
const context = { folder, plan, connections: servers.connections };
const components: readonly Component[] = [
  ...servers.components,
  ...appComponents({ ...context, servers }),
  ...streamsComponents({ ...context, servers: servers.forStreams }),
];

log(`supervisor ${own.pid} started`);
let statuses: readonly ComponentStatus[] = [];
let areWritten = true;
const supervision = supervise({
  ...stackTiming,
  // A user who doesn't want to wait long still wants the stack to start in the background.
  readyDeadlineMs: Math.max(plan.readyDeadlineMs, stackTiming.readyDeadlineMs),
  components,
  findHold: (name) => findHold(name, folder),
  onChange: (next) => {
    statuses = next;
    writeStatuses();
  },
  note: (component, line) => {
    log(`${component.name}: ${line}`);
    const text = `${stamp()} ${noteMark} ${component.name}: ${line}\n`;
    write(() => appendFileSync(component.logFile, text));
  },
});

const timers = [
  setInterval(() => {
    supervision.wake();
    if (!areWritten) writeStatuses();
  }, holdsIntervalMs),
  setInterval(() => write(() => trimLogs(folder.logs)), logsIntervalMs),
];
process.on('SIGHUP', supervision.wake);
process.on('SIGTERM', () => void shutDown('SIGTERM', 0));
process.on('SIGINT', () => void shutDown('SIGINT', 0));
process.on('uncaughtException', (error) => {
  log(`uncaught exception: ${error.stack ?? String(error)}`);
  void shutDown('uncaught exception', 1);
});

let isStopping = false;
async function shutDown(why: string, exitCode: number): Promise<void> {
  if (isStopping) return;
  isStopping = true;
  log(`shutting down: ${why}`);
  for (const timer of timers) clearInterval(timer);
  // If something still runs after the deadline, this process exits anyway. The keepers then stop
  // the servers, and the command that waits for this process stops the apps.
  setTimeout(() => exit('shutdown timed out', 1), stopDeadlineMs);
  try {
    await supervision.stop();
    await servers.close();
    exit(why, exitCode);
  } catch (error) {
    exit(`shutdown failed: ${errorMessage(error)}`, 1);
  }
}

function exit(why: string, exitCode: number): never {
  log(`supervisor ${own.pid} exiting: ${why}`);
  releaseLock(folder.lockFile, own);
  process.exit(exitCode);
}

/** If the disk is full, the statuses are written later, because all commands depend on them. */
function writeStatuses(): void {
  areWritten = write(() =>
    writeState(folder.stateFile, {
      version: stateVersion,
      supervisor: own,
      startedAtMs,
      plan,
      connections: servers.connections(),
      components: statuses,
    }),
  );
}

function write(attempt: () => void): boolean {
  return writeInto(folder, attempt);
}

/**
 * Standard output is the supervisor's log. This writes to the descriptor, because a stream stops
 * working after its first failure.
 */
function log(line: string): void {
  write(() => writeSync(process.stdout.fd, `${stamp()} ${line}\n`));
}

function stamp(): string {
  return new Date().toISOString();
}
