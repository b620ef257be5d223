/**
 * The state of the stack, as a file. The supervisor writes it at each change, and all commands read
 * it. The file outlives the supervisor. So leftovers of a crash can be found and stopped, and the
 * next start gets the same ports.
 */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { errorCode, isIdentity, type ProcessIdentity } from '@windlass/testkit';
import type { Connections } from '../components/environment.ts';
import { makeCommand } from '../print.ts';
import type { StackPlan } from './plan.ts';

export const ComponentState = {
  /** Waits until another component is ready. */
  Waiting: 'waiting',
  Starting: 'starting',
  /** Ready: its last probe passed. */
  Running: 'running',
  /** Was ready, but the last probe failed. */
  Unready: 'unready',
  /** Exited unexpectedly. Will be restarted after a delay. */
  BackingOff: 'backing-off',
  /** Runs only once, and has succeeded. */
  Done: 'done',
  /** The user runs this app in a terminal. */
  Foreground: 'foreground',
  /** The app wasn't requested to run. */
  Off: 'off',
  Stopping: 'stopping',
  Stopped: 'stopped',
  /** The user's own server is used instead. */
  External: 'external',
} as const;
export type ComponentState = (typeof ComponentState)[keyof typeof ComponentState];

export type ComponentStatus = {
  readonly name: string;
  readonly state: ComponentState;
  readonly process: ProcessIdentity | null;
  readonly port: number | null;
  /** When the current process started, in milliseconds since 1970. Null without one. */
  readonly startedAtMs: number | null;
  /** Milliseconds from its start to its first successful probe. Null until then. */
  readonly tookMs: number | null;
  /** Restarts since the supervisor started. */
  readonly restarts: number;
  /** Failed starts in a row, in which it never became ready. */
  readonly startFailures: number;
  /** Why it last exited, isn't ready, or is waiting. Null if there is nothing to report. */
  readonly reason: string | null;
  readonly logFile: string;
};

export type StackState = {
  readonly version: typeof stateVersion;
  readonly supervisor: ProcessIdentity;
  readonly startedAtMs: number;
  readonly plan: StackPlan;
  readonly connections: Connections;
  readonly components: readonly ComponentStatus[];
};

/** Increases with every change of the format. Files of other versions can't be read. */
export const stateVersion = 5;

/** The state. Null if the stack was never started. Throws if the file has another version. */
export function readState(path: string): StackState | null {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return null;
    throw error;
  }
  const state = parseState(text);
  if (state !== null) return state;
  const restart = makeCommand(basename(dirname(path)), 'restart');
  throw new Error(`${path} is invalid or from another version. Run ${restart} to recreate it.`);
}

/** The state. Null if there is none of this version. For callers that can do without it. */
export function readKnownState(path: string): StackState | null {
  return existsSync(path) ? parseState(readFileSync(path, 'utf8')) : null;
}

/** Parses a state. Null if the text isn't one of this version. */
export function parseState(text: string): StackState | null {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
  return isStackState(value) ? value : null;
}

/** Checking the version is enough, because the supervisor writes the file atomically. */
function isStackState(value: unknown): value is StackState {
  return (
    typeof value === 'object' &&
    value !== null &&
    'version' in value &&
    value.version === stateVersion &&
    'supervisor' in value &&
    isIdentity(value.supervisor) &&
    'components' in value &&
    Array.isArray(value.components)
  );
}

/** Replaces the file in one step. Readers see the old or the new state, never an incomplete one. */
export function writeState(path: string, state: StackState): void {
  const next = `${path}.next`;
  writeFileSync(next, `${JSON.stringify(state, null, 2)}\n`, { mode: 0o600 });
  renameSync(next, path);
}
