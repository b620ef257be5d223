/**
 * `make run-lockmgr` if the stack's lock managers don't run: starts a single-node cluster in this
 * terminal, with its own data. It needs no other server. A stack that is started later doesn't
 * touch it.
 */

import { ownIdentity, pickPort } from '@windlass/testkit';
import { standaloneEnvironment, standaloneLockManager } from '../components/lock-managers.ts';
import { describePortProblem } from '../planning.ts';
import { choosePorts, type PortRequest } from '../ports/choose.ts';
import { isPortFree } from '../ports/probe.ts';
import { createReservations } from '../ports/reservations.ts';
import { print } from '../print.ts';
import { preferredPorts, type StackSettings } from '../settings.ts';
import { makeStackFolder, type StackFolder } from '../state/folder.ts';
import { readHold, removeHold, writeHold } from '../state/holds.ts';
import { CommandFailure } from './failure.ts';
import { runInForeground } from './foreground.ts';

const noServers = { databaseUrl: null, natsUrl: null, kubeconfig: null };

/** Resolves with its exit code. */
export async function runStandaloneLockManager(
  folder: StackFolder,
  settings: StackSettings,
): Promise<number> {
  makeStackFolder(folder);
  const holder = readHold(folder.holds, standaloneLockManager);
  if (holder !== null) {
    throw new CommandFailure(
      `A lock manager is already running in a terminal (pid ${holder.pid}).`,
    );
  }
  writeHold(folder.holds, standaloneLockManager, ownIdentity());
  try {
    const { grpc, http } = await ports(settings);
    print(`Running a single lock manager on 127.0.0.1:${grpc}. Press Ctrl-C to stop it.`);
    const overrides = standaloneEnvironment(folder, grpc);
    const environment = { connections: noServers, port: http, overrides };
    return await runInForeground({
      folder,
      settings,
      app: 'lockmgr',
      holdName: standaloneLockManager,
      environment,
    });
  } finally {
    removeHold(folder.holds, standaloneLockManager);
  }
}

async function ports(settings: StackSettings): Promise<{ grpc: number; http: number }> {
  const requests = [
    request('lockmgr', settings.lockmgrPort, 'LOCKMGR_PORT'),
    request('lockmgr-http', settings.lockmgrHttpPort, 'LOCKMGR_HTTP_PORT'),
  ];
  // Never released, because this process lives as long as the lock manager.
  const claim = createReservations().take;
  const chosen = await choosePorts(requests, {}, { isFree: isPortFree, claim, pickPort });
  if (!chosen.ok) {
    const problems = chosen.error.map((each) => describePortProblem(each, settings.stack));
    throw new CommandFailure(problems.join('\n'));
  }
  const getPort = (name: string) => chosen.value[name]?.port ?? 0;
  return { grpc: getPort('lockmgr'), http: getPort('lockmgr-http') };
}

function request(
  name: 'lockmgr' | 'lockmgr-http',
  set: number | null,
  variable: string,
): PortRequest {
  return { name, preferred: set ?? preferredPorts[name], explicit: set !== null, variable };
}
