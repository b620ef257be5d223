/**
 * The commands for streams. They run the scripts of tools/streams with the addresses of the stack's
 * servers. Another command runs one lease consumer in this terminal, instead of the first
 * supervised one.
 */
import { join } from 'node:path';
import { ownIdentity } from '@windlass/testkit';
import { getReplicasFile, streamsEnvironment } from '../components/streams.ts';
import { makeCommand, print } from '../print.ts';
import { stackMarker } from '../processes/marker.ts';
import type { StackSettings } from '../settings.ts';
import { readReplicas } from '../state/consumers.ts';
import type { StackFolder } from '../state/folder.ts';
import { readHold, removeHold, writeHold } from '../state/holds.ts';
import { runningState, wakeSupervisor } from '../state/stack.ts';
import type { StackState } from '../state/state-file.ts';
import { hasSystem } from '../systems.ts';
import { CommandFailure } from './failure.ts';
import { inTerminal, runMainFile } from './foreground.ts';

const scripts = ['test-shards', 'test-workers', 'test-all', 'metadata', 'monitor'] as const;
const consumerMainFile = join('apps', 'lease-consumer', 'src', 'main.ts');

/** The script of a command. Null for other commands. */
export function streamsScript(command: string): string | null {
  const name = scripts.find((each) => each === command);
  return name === undefined ? null : join('tools', 'streams', 'commands', `${name}.ts`);
}

/** Runs the streams part of the tour. Resolves with its exit code. */
export function runStreamsTour(folder: StackFolder, state: StackState): Promise<number> {
  return inTerminal(
    [join('tools', 'streams', 'commands', 'tour.ts')],
    scriptEnvironment(folder, state),
  );
}

/** Resolves with the script's exit code. */
export function runStreamsScript(folder: StackFolder, script: string): Promise<number> {
  const state = stateWithStreams(folder);
  return inTerminal([script], scriptEnvironment(folder, state));
}

/** The environment of the scripts in tools/streams. */
function scriptEnvironment(folder: StackFolder, state: StackState): NodeJS.ProcessEnv {
  const { connections, plan } = state;
  const environment: NodeJS.ProcessEnv = streamsEnvironment(process.env, folder, plan, connections);
  // The script belongs to the user, and keeps running when the stack stops.
  delete environment[stackMarker];
  return environment;
}

/** `make run-lease-consumer`. When it exits, the supervisor restarts its own copy. */
export async function runLeaseConsumer(
  folder: StackFolder,
  settings: StackSettings,
): Promise<number> {
  const state = stateWithStreams(folder);
  const statefulSet = process.env['STATEFULSET_NAME'] ?? 'kds-consumer';
  const worker = process.env['WORKER_ID'] ?? `${statefulSet}-0`;
  const holder = readHold(folder.holds, worker);
  if (holder !== null) {
    throw new CommandFailure(`${worker} is already running in a terminal (pid ${holder.pid}).`);
  }
  writeHold(folder.holds, worker, ownIdentity());
  wakeSupervisor(folder);
  print(`Running ${worker}. Press Ctrl-C to stop it. The other apps keep running.`);
  try {
    const env = {
      STREAM_NAME: 'test-stream',
      APPLICATION_NAME: 'kds-consumer',
      ...workerCountEnvironment(folder, state, statefulSet),
      ...scriptEnvironment(folder, state),
      ...(process.env['LOG_FORMAT'] === undefined ? { LOG_FORMAT: '' } : {}),
      WORKER_ID: worker,
      HTTP_PORT: '0',
    };
    return await runMainFile({ mainFile: consumerMainFile, nodeOptions: [], env }, settings);
  } finally {
    removeHold(folder.holds, worker);
  }
}

/** The settings from which a consumer learns the number of workers. */
function workerCountEnvironment(folder: StackFolder, { plan }: StackState, statefulSet: string) {
  if (plan.kubernetes.kind === 'none') {
    return { WORKER_COUNT: String(readReplicas(getReplicasFile(folder))) };
  }
  const namespace = process.env['STREAMS_NAMESPACE'] ?? 'kds-test';
  return { STATEFULSET_NAME: statefulSet, STATEFULSET_NAMESPACE: namespace };
}

function stateWithStreams(folder: StackFolder): StackState {
  const state = runningState(folder);
  if (state === null || !hasSystem(state.plan.only, 'streams')) {
    const start = makeCommand(folder.stack, 'run ONLY=streams');
    throw new CommandFailure(`Streams are not running. Start them with ${start}.`);
  }
  if (state.plan.streams) return state;
  throw new CommandFailure(
    'Streams are disabled in this stack by STREAMS or KUBECONFIG. See docs/reference/make.md.',
  );
}
