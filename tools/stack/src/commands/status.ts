/** `make status`: shows each component. The exit code is 0 only if all of them work. */

import { formatTable } from '@windlass/base';
import { isAlive } from '@windlass/testkit';
import { getConsumersFile } from '../components/streams.ts';
import { loopbackHost } from '../ports/probe.ts';
import { makeCommand, print } from '../print.ts';
import { readConsumers } from '../state/consumers.ts';
import type { StackFolder } from '../state/folder.ts';
import { readState } from '../state/state-file.ts';
import { statusView } from '../state/view.ts';
import { describePartialStack } from '../systems.ts';

export function status(folder: StackFolder): number {
  const state = readState(folder.stateFile);
  if (state === null) {
    const start = makeCommand(folder.stack, 'run');
    print(`Stack ${folder.stack} has not been started. Start it with ${start}.`);
    return 1;
  }
  const view = statusView(state, Date.now(), isAlive);
  for (const line of view.lines) print(line);
  // Without the supervisor, this list may be out of date.
  if (isAlive(state.supervisor)) for (const line of consumerLines(folder)) print(line);
  const { only } = state.plan;
  if (only !== null && isAlive(state.supervisor)) {
    print(`\n${describePartialStack(folder.stack, only)}`);
  }
  return view.allHealthy ? 0 : 1;
}

/** The lease consumers, one per pod, as the component `streams` recorded them. */
function consumerLines(folder: StackFolder): string[] {
  const rows = readConsumers(getConsumersFile(folder));
  if (rows.length === 0) return [];
  const cells = rows.map(({ isReady, pid, pod, port, restarts }) => [
    pod,
    isReady ? 'ready' : 'not ready',
    String(pid),
    `http://${loopbackHost}:${port}`,
    String(restarts),
  ]);
  return ['', ...formatTable([['POD', 'CONSUMER', 'PID', 'ADDRESS', 'RESTARTS'], ...cells])];
}
