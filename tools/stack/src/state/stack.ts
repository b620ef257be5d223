/** A stack as the commands see it: its folder, its state, and whether its supervisor is running. */

import { liveHolder, type ProcessIdentity, signalProcess } from '@windlass/testkit';
import type { StackFolder } from './folder.ts';
import { readState, type StackState } from './state-file.ts';

/** The state of the live supervisor. Null if none runs, or if it hasn't written its state yet. */
export function runningState(folder: StackFolder): StackState | null {
  const supervisor = liveHolder(folder.lockFile);
  if (supervisor === null) return null;
  const state = readState(folder.stateFile);
  return state !== null && isWrittenBy(state, supervisor) ? state : null;
}

function isWrittenBy(state: StackState, supervisor: ProcessIdentity): boolean {
  const { pid, startTime } = state.supervisor;
  return pid === supervisor.pid && startTime === supervisor.startTime;
}

/** Makes the supervisor check the holds now. */
export function wakeSupervisor(folder: StackFolder): void {
  const supervisor = liveHolder(folder.lockFile);
  if (supervisor !== null) signalProcess(supervisor, 'SIGHUP');
}
